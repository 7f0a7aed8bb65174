/** Reads metrics on the leader and submits the decisions. */
@NullMarked
package io.gantry.control.services.applicationautoscaling.controller;

import org.jspecify.annotations.NullMarked;
