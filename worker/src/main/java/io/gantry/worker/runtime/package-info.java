/**
 * The interfaces between the worker and its container runtime. {@link io.gantry.worker.runtime.ContainerRuntime} has
 * one implementation for a container engine and one for plain processes. Actions return at once; their results arrive
 * as events.
 */
@NullMarked
package io.gantry.worker.runtime;

import org.jspecify.annotations.NullMarked;
