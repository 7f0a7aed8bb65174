/** Orders and renews certificates on the leader. */
@NullMarked
package io.gantry.control.services.acm.controller;

import org.jspecify.annotations.NullMarked;
