/** Connections between the nodes of a Raft group. */
@NullMarked
package io.gantry.control.kernel.raft.transport;

import org.jspecify.annotations.NullMarked;
