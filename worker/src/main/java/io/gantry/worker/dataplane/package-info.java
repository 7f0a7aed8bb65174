/**
 * The process that serves a worker's load balancers, and the worker's side of it. The two communicate through files, so
 * that either can restart without the other.
 */
@NullMarked
package io.gantry.worker.dataplane;

import org.jspecify.annotations.NullMarked;
