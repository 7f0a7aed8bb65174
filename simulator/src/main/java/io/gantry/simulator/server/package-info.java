/** Runs databases, caches and queues through lost disks and restores, with an operator who follows their messages. */
@NullMarked
package io.gantry.simulator.server;

import org.jspecify.annotations.NullMarked;
