/** Provisions and supervises servers on the leader. */
@NullMarked
package io.gantry.control.services.engines.controller;

import org.jspecify.annotations.NullMarked;
