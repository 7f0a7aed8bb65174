/** Writes, reads and keeps snapshots of the state. */
@NullMarked
package io.gantry.control.kernel.raft.snapshot;

import org.jspecify.annotations.NullMarked;
