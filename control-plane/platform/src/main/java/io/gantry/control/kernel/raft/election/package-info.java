/**
 * Decides how long a node waits during elections. {@link io.gantry.control.kernel.raft.election.ElectionTimeouts} gives
 * Ratis timeouts that depend on the node's role and back off, and
 * {@link io.gantry.control.kernel.raft.election.LeaderContact} records what the node has heard from a leader or
 * candidate.
 */
@NullMarked
package io.gantry.control.kernel.raft.election;

import org.jspecify.annotations.NullMarked;
