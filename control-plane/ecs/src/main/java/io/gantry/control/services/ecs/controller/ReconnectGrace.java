package io.gantry.control.services.ecs.controller;

import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;

/**
 * Gives workers time to reconnect and report after an outage of the control plane. They have backed off meanwhile and
 * may try failed nodes first, so their silence and their last reports prove nothing. It runs on every node, as any may
 * become the leader, on the controllers' {@link Timers}.
 */
public final class ReconnectGrace {
    /** Workers stay with a node that renews no lease for so long, so their sessions survive. */
    private static final Duration MAX_FAILOVER = Duration.ofSeconds(5);

    /** Several times a worker's longest pause between two attempts. */
    private static final Duration GRACE = Duration.ofSeconds(60);

    private static final Duration ROUND = Duration.ofSeconds(1);

    private final Replica replica;
    private final Clock clock;
    private final Timers timers;
    private long leaderSeenNanos;
    private long leaderSeenMillis;
    private long outageBeganMillis;
    private long graceEndNanos;

    public ReconnectGrace(Replica replica, Clock clock, Timers timers) {
        this.replica = replica;
        this.clock = clock;
        this.timers = timers;
        // A node that starts cannot know how long the control plane was away.
        leaderSeenNanos = clock.nanoTime() - GRACE.toNanos();
        leaderSeenMillis = clock.nowMillis();
        graceEndNanos = clock.nanoTime();
    }

    /** Begins to watch for outages; call once. */
    public void start() {
        timers.after(ROUND, this::round);
    }

    private void round() {
        timers.after(ROUND, this::round);
        observe();
    }

    /** A pause of this node counts as an outage too. */
    private void observe() {
        if (replica.role().leader().isEmpty()) {
            return;
        }
        long now = clock.nanoTime();
        if (now - leaderSeenNanos > MAX_FAILOVER.toNanos()) {
            outageBeganMillis = leaderSeenMillis;
            graceEndNanos = now + GRACE.toNanos();
        }
        leaderSeenNanos = now;
        leaderSeenMillis = clock.nowMillis();
    }

    /** Whether a worker may not have been able to report yet. */
    public boolean covers(Worker worker) {
        observe();
        return clock.nanoTime() - graceEndNanos < 0 && worker.registeredAtMillis() < outageBeganMillis;
    }
}
