/** Measures the resource usage of containers. */
@NullMarked
package io.gantry.worker.docker.stats;

import org.jspecify.annotations.NullMarked;
