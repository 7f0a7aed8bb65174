/**
 * The decisions of a load balancer, without I/O, clock or randomness of their own: which rule applies, which target is
 * next, whether a target is healthy, and what is written to the wire.
 */
@NullMarked
package io.gantry.worker.balancer.core;

import org.jspecify.annotations.NullMarked;
