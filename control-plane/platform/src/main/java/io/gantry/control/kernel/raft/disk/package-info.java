/** Validates and syncs the files of the Raft log. */
@NullMarked
package io.gantry.control.kernel.raft.disk;

import org.jspecify.annotations.NullMarked;
