/**
 * The replicated log and this node's copy of the state, made with Apache Ratis; the only package that knows that
 * library. Commands that wait together become one entry of the log, entries become states through
 * {@link io.gantry.control.kernel.state.Transitions}, and states become snapshot files. Start with
 * {@link io.gantry.control.kernel.raft.RaftNode}.
 */
@NullMarked
package io.gantry.control.kernel.raft;

import org.jspecify.annotations.NullMarked;
