/** Delivers messages, on the leader. */
@NullMarked
package io.gantry.control.services.sns.controller;

import org.jspecify.annotations.NullMarked;
