/** Reads the output of containers, and runs commands in them. */
@NullMarked
package io.gantry.worker.docker.output;

import org.jspecify.annotations.NullMarked;
