package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.CommandLog.Committed;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand.PlaceJobs;
import io.gantry.control.services.ecs.core.command.TaskCommand.Placing;
import io.gantry.control.services.ecs.core.job.JobPlanner;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes placements for waiting jobs when they arrive, when their turn comes, or when a container instance changes
 * that may have room for them. A cluster has at most one proposal in flight.
 */
public final class JobLoop {
    private static final Logger log = LoggerFactory.getLogger(JobLoop.class);

    /** How long to wait after a proposal was lost. */
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final Replica replica;
    private final CommandLog commands;
    private final Timers timers;
    private final RandomGenerator random;
    private final Set<TaskId> changed = ConcurrentHashMap.newKeySet();
    private final Set<WorkerId> dirtyWorkers = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Map<String, Hints> hints = new HashMap<>();
    private final Set<String> inFlight = new HashSet<>();
    private volatile boolean running;

    /** The dirty jobs and workers of a cluster. */
    private record Hints(Set<TaskId> jobs, Set<WorkerId> workers) {
        Hints() {
            this(new HashSet<>(), new HashSet<>());
        }
    }

    public JobLoop(Replica replica, CommandLog commands, Timers timers, RandomGenerator random) {
        this.replica = replica;
        this.commands = commands;
        this.timers = timers;
        this.random = random;
    }

    /** The same for another region or account. */
    JobLoop in(AccountRegion namespace) {
        return new JobLoop(replica.in(namespace), commands.within(namespace), timers, random);
    }

    /** Starts a term, in which all waiting jobs are reconciled first. */
    void start() {
        running = true;
        inFlight.clear();
        hints.clear();
        markAllDirty();
    }

    void stop() {
        running = false;
        changed.clear();
        dirtyWorkers.clear();
    }

    /** May be called from any thread. */
    void markDirty(ClusterState state, DirtyKeys what) {
        if (!running || state.jobs().rows().size() == 0) {
            return;
        }
        changed.addAll(what.jobs());
        dirtyWorkers.addAll(what.workers());
        // What is kept for the tasks of a daemon is free once the daemon is gone.
        what.services().stream()
                .map(key -> state.services().get(key))
                .filter(service -> service != null && service.daemon() && !service.active())
                .map(service -> service.key().cluster())
                .distinct()
                .forEach(cluster -> markAllDirty(state, cluster));
        if (!changed.isEmpty() || !dirtyWorkers.isEmpty()) {
            schedule();
        }
    }

    /** May be called from any thread. */
    void markAllDirty() {
        if (running) {
            ClusterState state = ClusterState.of(replica.state());
            state.clusters().forEach((cluster, row) -> markAllDirty(state, cluster));
            schedule();
        }
    }

    private void markAllDirty(ClusterState state, String cluster) {
        state.jobs().waitingIn(cluster).map(Job::id).forEach(changed::add);
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            timers.run(this::reconcileAll);
        }
    }

    private void reconcileAll() {
        scheduled.set(false);
        ClusterState state = ClusterState.of(replica.state());
        for (TaskId id : drained(changed)) {
            Job job = state.jobs().rows().get(id);
            if (job != null && job.isWaiting()) {
                hints(job.cluster()).jobs().add(id);
            }
        }
        for (WorkerId id : drained(dirtyWorkers)) {
            Worker worker = state.workers().get(id);
            if (worker != null && FargatePool.contains(state.state(), worker)) {
                state.clusters().forEach((cluster, _) -> {
                    if (state.jobs().waitingIn(cluster).findAny().isPresent()) {
                        hints(cluster).workers().add(id);
                    }
                });
            } else if (worker != null) {
                hints(worker.cluster()).workers().add(id);
            }
        }
        // Each in a task of its own: one that fails must not keep the others waiting.
        hints.keySet().forEach(cluster -> timers.run(() -> reconcile(cluster)));
    }

    private static <T> List<T> drained(Set<T> set) {
        List<T> all = List.copyOf(set);
        all.forEach(set::remove);
        return all;
    }

    private Hints hints(String cluster) {
        return hints.computeIfAbsent(cluster, _ -> new Hints());
    }

    private void reconcile(String cluster) {
        Hints why = running && !inFlight.contains(cluster) ? hints.remove(cluster) : null;
        if (why == null) {
            return;
        }
        JobPlanner.Step step =
                JobPlanner.next(ClusterState.of(replica.state()), cluster, why.jobs(), why.workers(), random);
        if (!step.left().isEmpty()) {
            hints(cluster).jobs().addAll(step.left());
        }
        PlaceJobs place = step.command();
        if (place != null) {
            inFlight.add(cluster);
            var _ = commands.submit(place)
                    .whenComplete(
                            (committed, failure) -> timers.run(() -> proposalCompleted(place, committed, failure)));
        } else if (!step.left().isEmpty()) {
            schedule();
        }
    }

    private void proposalCompleted(PlaceJobs place, @Nullable Committed committed, @Nullable Throwable failure) {
        inFlight.remove(place.cluster());
        if (failure != null) {
            if (!(failure instanceof LogUnavailable)) {
                log.atWarn()
                        .setCause(failure)
                        .addKeyValue("cluster", place.cluster())
                        .log("placing jobs failed");
            }
            place.placings().stream().map(Placing::task).forEach(changed::add);
            timers.after(RETRY, this::schedule);
            return;
        }
        if (committed != null && committed.reply() instanceof EcsReply.Started(var _, List<TaskId> refused)) {
            changed.addAll(refused);
        }
        if (!changed.isEmpty() || hints.containsKey(place.cluster())) {
            schedule();
        }
    }
}
