/** Limits the CPU, memory and processes of a whole task. */
@NullMarked
package io.gantry.worker.docker.cgroup;

import org.jspecify.annotations.NullMarked;
