package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.common.time.Timers.Timer;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.command.InstanceCommand.LoseWorker;
import io.gantry.control.services.ecs.core.command.SuspectWorker;
import io.gantry.control.services.ecs.core.reconcile.Losses;
import io.gantry.control.services.ecs.core.reconcile.Suspicions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Declares silent workers lost. Silence is measured on this node's monotonic clock, and only while the node was running
 * and leading, so neither a clock change, nor a pause, nor an outage of the control plane loses a worker. The measured
 * silence never exceeds the real time since the worker last renewed its lease, which fencing relies on.
 */
public final class FailureDetector {
    private static final Logger log = LoggerFactory.getLogger(FailureDetector.class);

    static final Duration ROUND = Duration.ofSeconds(1);

    private final Replica whole;
    private final Replica replica;
    private final CommandLog commands;
    private final Clock clock;
    private final Timers timers;
    private final LossBudget budget;
    private final Predicate<Worker> reconnecting;
    private final Map<WorkerId, Silence> silences = new HashMap<>();
    private final Set<WorkerId> inFlight = new HashSet<>();
    private @Nullable Timer next;
    private long roundNanos;
    private boolean fresh;

    private record Silence(long session, long millis) {}

    public FailureDetector(Replica replica, CommandLog commands, Clock clock, Timers timers) {
        this(replica, commands, clock, timers, _ -> false);
    }

    /** Loses no worker while it may be {@code reconnecting}; see {@link ReconnectGrace}. */
    public FailureDetector(
            Replica replica, CommandLog commands, Clock clock, Timers timers, Predicate<Worker> reconnecting) {
        this(replica, replica, commands, clock, timers, new LossBudget(clock), reconnecting);
    }

    private FailureDetector(
            Replica whole,
            Replica replica,
            CommandLog commands,
            Clock clock,
            Timers timers,
            LossBudget budget,
            Predicate<Worker> reconnecting) {
        this.reconnecting = reconnecting;
        this.whole = whole;
        this.replica = replica;
        this.commands = commands;
        this.clock = clock;
        this.timers = timers;
        this.budget = budget;
    }

    /** The same for another region or account; all share one loss budget. */
    FailureDetector in(AccountRegion namespace) {
        return new FailureDetector(
                whole, replica.in(namespace), commands.within(namespace), clock, timers, budget, reconnecting);
    }

    /** Starts a term: the silence of each disconnected worker counts from zero. */
    void start() {
        stop();
        silences.clear();
        inFlight.clear();
        fresh = true;
        roundNanos = clock.nanoTime();
        next = timers.after(Duration.ZERO, this::round);
    }

    void stop() {
        if (next != null) {
            next.cancel();
        }
    }

    private void round() {
        next = timers.after(ROUND, this::round);
        long now = clock.nanoTime();
        // A late round indicates a pause of this node, during which no worker could reach it.
        long passed = Math.min(now - roundNanos, 2 * ROUND.toNanos()) / 1_000_000;
        roundNanos = now;
        ClusterState state = ClusterState.of(replica.state());
        state.workers().forEach((id, worker) -> count(worker, passed));
        silences.keySet().removeIf(id -> state.workers().get(id) == null);
        fresh = false;
        budget.update(ClusterState.of(whole.state()));
        silences.forEach((id, silence) -> declare(state, id, silence));
    }

    private void count(Worker worker, long passedMillis) {
        if (worker.connected() || worker.session() == 0 || isGone(worker)) {
            silences.remove(worker.id());
            return;
        }
        Silence known = silences.get(worker.id());
        long millis = known != null && known.session == worker.session()
                ? known.millis + passedMillis
                : fresh ? 0 : worker.silentMillis();
        silences.put(worker.id(), new Silence(worker.session(), millis));
    }

    private static boolean isGone(Worker worker) {
        return worker.status() == Worker.Status.INACTIVE;
    }

    private void declare(ClusterState state, WorkerId id, Silence silence) {
        Worker worker = state.workers().get(id);
        if (worker == null || inFlight.contains(id) || reconnecting.test(worker)) {
            return;
        }
        if (!Losses.isDue(state, worker, silence.millis)) {
            if (silence.millis >= Suspicions.silenceMillis(state)
                    && !budget.isCautious()
                    && !Suspicions.of(state, worker).isEmpty()) {
                submit(id, new SuspectWorker(id, silence.session));
            }
            return;
        }
        if (!budget.allows(worker)) {
            return;
        }
        log.atWarn()
                .addKeyValue("worker", id)
                .addKeyValue("silent_ms", silence.millis)
                .addKeyValue(
                        "tasks", Losses.tasks(state, worker, silence.millis).count())
                .log(Losses.isLost(state, worker, silence.millis) ? "worker lost" : "tasks of a silent worker lost");
        submit(id, new LoseWorker(id, silence.session, silence.millis));
    }

    /** If the command is not committed, or too late, the next round checks again. */
    private void submit(WorkerId id, Command command) {
        inFlight.add(id);
        var _ = commands.submit(command).whenComplete((_, _) -> timers.run(() -> inFlight.remove(id)));
    }
}
