/** Launches and terminates the machines of groups. */
@NullMarked
package io.gantry.control.services.autoscaling.controller;

import org.jspecify.annotations.NullMarked;
