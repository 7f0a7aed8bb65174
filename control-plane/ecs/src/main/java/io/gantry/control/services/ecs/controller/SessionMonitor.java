package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.common.time.Timers.Timer;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.live.LiveStore;
import io.gantry.control.live.LiveStore.Heartbeat;
import io.gantry.control.services.ecs.core.command.InstanceCommand.DisconnectWorker;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Ends the sessions of a node that has failed and cannot report them. Missing heartbeats do not prove a failure, so
 * silence counts from the start of this leader's term, and only while the leader was running; ending a session by
 * mistake costs its agent a reconnect. Reading heartbeats may block, so it has its own {@link Timers}.
 */
public final class SessionMonitor {
    /** The minimum timeout; nodes publish their sessions' heartbeats every five seconds. */
    static final Duration SILENCE = Duration.ofSeconds(15);

    private static final Duration ROUND = Duration.ofSeconds(5);

    private final Replica replica;
    private final CommandLog commands;
    private final LiveStore live;
    private final Clock clock;
    private final Timers timers;
    private final Map<WorkerId, Seen> seen = new HashMap<>();

    private @Nullable Timer next;
    private long roundNanos;

    private record Seen(@Nullable Heartbeat heartbeat, long session, long silentNanos) {}

    public SessionMonitor(Replica replica, CommandLog commands, LiveStore live, Clock clock, Timers timers) {
        this.replica = replica;
        this.commands = commands;
        this.live = live;
        this.clock = clock;
        this.timers = timers;
    }

    /** The same for another region or account. */
    SessionMonitor in(AccountRegion namespace) {
        return new SessionMonitor(replica.in(namespace), commands.within(namespace), live, clock, timers);
    }

    /** Starts a term: the silence of each session counts from zero. May be called from any thread. */
    void start() {
        timers.run(() -> {
            end();
            seen.clear();
            roundNanos = clock.nanoTime();
            round();
        });
    }

    /** May be called from any thread. */
    void stop() {
        timers.run(this::end);
    }

    private void end() {
        if (next != null) {
            next.cancel();
        }
    }

    private void round() {
        next = timers.after(ROUND, this::round);
        long now = clock.nanoTime();
        long passed = Math.min(now - roundNanos, 2 * ROUND.toNanos());
        roundNanos = now;
        if (live.nodes() == 0) {
            // Without the store no heartbeat is seen, which says nothing about the agents.
            seen.clear();
        } else {
            check(ClusterState.of(replica.state()), passed);
        }
    }

    private void check(ClusterState state, long passedNanos) {
        long limit = Math.max(SILENCE.toNanos(), state.policy().disconnectedAfterMillis() * 1_000_000);
        var connected = new ArrayList<Worker>();
        state.workers().forEach((id, worker) -> {
            if (worker.connected() && !FargatePool.isProxy(worker)) {
                connected.add(worker);
            } else {
                seen.remove(id);
            }
        });
        Map<WorkerId, Heartbeat> heartbeats =
                live.heartbeats(connected.stream().map(Worker::id).collect(Collectors.toSet()));
        connected.forEach(worker -> check(worker, heartbeats.get(worker.id()), passedNanos, limit));
        seen.keySet().removeIf(id -> state.workers().get(id) == null);
    }

    private void check(Worker worker, @Nullable Heartbeat heartbeat, long passedNanos, long limitNanos) {
        Seen known = seen.get(worker.id());
        if (known == null
                || known.session != worker.session()
                || (heartbeat != null && !heartbeat.equals(known.heartbeat))) {
            seen.put(worker.id(), new Seen(heartbeat, worker.session(), 0));
        } else if (known.silentNanos + passedNanos <= limitNanos) {
            seen.put(worker.id(), new Seen(heartbeat, worker.session(), known.silentNanos + passedNanos));
        } else {
            seen.remove(worker.id());
            // If the log does not take it, the time runs once more.
            var _ = commands.submit(new DisconnectWorker(worker.id(), worker.session()));
        }
    }
}
