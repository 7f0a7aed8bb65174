/** Runs the autoscaling decision against a model of a service under changing load. */
@NullMarked
package io.gantry.simulator.autoscaling;

import org.jspecify.annotations.NullMarked;
