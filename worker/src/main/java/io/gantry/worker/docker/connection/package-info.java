/** Finds the container engine, and calls it within time limits. */
@NullMarked
package io.gantry.worker.docker.connection;

import org.jspecify.annotations.NullMarked;
