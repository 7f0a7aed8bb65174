package io.gantry.control.aws;

import io.gantry.common.model.IdSource;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.common.time.Waiting;
import io.gantry.control.kernel.live.LiveStore;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import java.util.random.RandomGenerator;

/**
 * What a node offers to its services, in a process or in the simulator.
 *
 * @param node the node's id
 * @param random safe for use by many threads
 * @param waiting how a request waits for the log
 */
public record NodeContext(
        String node,
        CommandLog commands,
        Replica replica,
        LiveStore live,
        Clock clock,
        IdSource ids,
        RandomGenerator random,
        Loops loops,
        Waiting waiting) {
    /**
     * The node's single-threaded executors.
     *
     * @param leader runs controllers; tasks must not block
     * @param patrol runs controllers that may wait for the live store
     * @param sessions runs the sessions of agents
     */
    public record Loops(Timers leader, Timers patrol, Timers sessions) {}
}
