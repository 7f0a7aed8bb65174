package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.IdSource;
import io.gantry.common.time.Timers;
import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.CommandLog.Committed;
import io.gantry.control.kernel.log.LogUnavailable;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.reconcile.ManagedPlan;
import io.gantry.control.services.ecs.core.reconcile.PullWait;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.reconcile.Reconciler.Result;
import io.gantry.control.services.ecs.core.reconcile.StaleHealth;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.Priority;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.UnverifiedWorker;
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
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles each dirty service and proposes its next step. Notifications only mark services as dirty, so a burst of
 * them costs one reconciliation; a service has at most one plan in flight.
 */
public final class ServiceLoop {
    private static final Logger log = LoggerFactory.getLogger(ServiceLoop.class);

    /** How often services with unplaced tasks are reconciled again, as resources may have become free. */
    static final Duration RETRY = Duration.ofSeconds(1);

    /**
     * A service's cooldown after a step, per task; several times what reconciling it takes. Large services are dirty
     * all the time while their tasks start.
     */
    private static final Duration COOLDOWN_PER_TASK = Duration.ofNanos(10_000);

    /** The same after a reconciliation that found nothing to do. */
    private static final Duration IDLE_COOLDOWN_PER_TASK = COOLDOWN_PER_TASK.multipliedBy(10);

    private static final long UNSEEN = -1;

    private final Replica replica;
    private final CommandLog commands;
    private final Timers timers;
    private final IdSource ids;
    private final RandomGenerator random;
    private final Predicate<Worker> reconnecting;
    private final BiFunction<ClusterState, Service, PullWait> pulls;
    private final Set<ServiceKey> dirty = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final InFlightPlans underWay = new InFlightPlans();

    /** Services that lack something, with the last command that was applied when that was seen. */
    private final Map<ServiceKey, Long> lacking = new HashMap<>();

    /** Services in their cooldown. */
    private final Set<ServiceKey> coolingDown = new HashSet<>();

    private final Set<ServiceKey> awaitingPulls = new HashSet<>();

    private volatile boolean running;
    private boolean retrying;

    /** Whether a plan found too few resources beside those reserved by in-flight plans. */
    private boolean contended;

    public ServiceLoop(Replica replica, CommandLog commands, Timers timers, IdSource ids, RandomGenerator random) {
        this(replica, commands, timers, ids, random, _ -> false, (_, _) -> PullWait.NONE);
    }

    /** Trusts no failed health check of a worker that may be {@code reconnecting}. */
    public ServiceLoop(
            Replica replica,
            CommandLog commands,
            Timers timers,
            IdSource ids,
            RandomGenerator random,
            Predicate<Worker> reconnecting,
            BiFunction<ClusterState, Service, PullWait> pulls) {
        this.pulls = pulls;
        this.reconnecting = reconnecting;
        this.replica = replica;
        this.commands = commands;
        this.timers = timers;
        this.ids = ids;
        this.random = random;
    }

    /** The same for another region or account. */
    ServiceLoop in(AccountRegion namespace) {
        return new ServiceLoop(
                replica.in(namespace), commands.within(namespace), timers, ids, random, reconnecting, pulls);
    }

    /** Starts a term, in which all services are reconciled first. */
    void start() {
        running = true;
        // A plan of an earlier term may still commit. Two plans in flight do no harm: the service's version admits
        // only one of them.
        underWay.clear();
        lacking.clear();
        markAllDirty();
    }

    void stop() {
        running = false;
        dirty.clear();
    }

    /** May be called from any thread. */
    void markDirty(DirtyKeys touched) {
        if (running && !touched.services().isEmpty()) {
            dirty.addAll(touched.services());
            schedule();
        }
    }

    /** May be called from any thread. */
    void markAllDirty() {
        if (running) {
            ClusterState.of(replica.state()).services().forEach((key, service) -> dirty.add(key));
            ClusterState.of(replica.state()).managed().daemons().forEach((key, daemon) -> dirty.add(key));
            schedule();
        }
    }

    private void schedule() {
        if (scheduled.compareAndSet(false, true)) {
            timers.run(this::reconcileDirty);
        }
    }

    private void reconcileDirty() {
        scheduled.set(false);
        // Each in a task of its own: one that fails must not keep the others waiting.
        inOrder().forEach(key -> timers.run(() -> reconcileIfDirty(key)));
    }

    /** The dirty services by descending priority, so that the highest get scarce resources. */
    private List<ServiceKey> inOrder() {
        ClusterState state = ClusterState.of(replica.state());
        var priorities = new HashMap<ServiceKey, Integer>();
        for (ServiceKey key : dirty) {
            if (!coolingDown.contains(key)) {
                Service service = state.services().get(key);
                priorities.put(key, service == null ? 0 : Priority.of(state, service));
            }
        }
        return priorities.entrySet().stream()
                .sorted(Map.Entry.<ServiceKey, Integer>comparingByValue()
                        .reversed()
                        .thenComparing(Map.Entry.comparingByKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private void reconcileIfDirty(ServiceKey key) {
        boolean ready = !underWay.has(key) && !coolingDown.contains(key) && !isBusy();
        if (running && ready && dirty.remove(key)) {
            reconcile(key);
        }
    }

    private void startCooldown(Service service, Duration forEachTask) {
        coolingDown.add(service.key());
        timers.after(forEachTask.multipliedBy(service.desiredCount()), () -> endCooldown(service.key()));
    }

    private void endCooldown(ServiceKey key) {
        coolingDown.remove(key);
        reconcileIfDirty(key);
    }

    /** Services that wait because of this are reconciled when a plan completes. */
    private boolean isBusy() {
        return underWay.isFull() || (contended && !underWay.isEmpty());
    }

    private void reconcile(ServiceKey key) {
        ClusterState state = ClusterState.of(replica.state());
        // After a restore, workers that are about to report may already run the tasks that seem to be missing.
        if (UnverifiedWorker.awaited(state.state())
                .anyMatch(worker -> worker.connected() || reconnecting.test(worker))) {
            remember(key, true, UNSEEN);
            return;
        }
        boolean stale = StaleHealth.affects(state, key, reconnecting);
        if (key.isDaemon()) {
            remember(key, stale, UNSEEN);
            if (!stale) {
                reconcileDaemon(state, state.managed().daemons().get(key));
            }
            return;
        }
        Service service = state.services().get(key);
        if (service == null || !service.active()) {
            lacking.remove(key);
            return;
        }
        Result found =
                Reconciler.reconcile(underWay.withReservations(state), service, ids, random, pullWait(state, service));
        CommitPlan plan = stale ? StaleHealth.restrict(state, service, found.plan()) : found.plan();
        startCooldown(service, plan == null ? IDLE_COOLDOWN_PER_TASK : COOLDOWN_PER_TASK);
        contended = plan != null && plan.complaint() != null && !underWay.isEmpty();
        if (contended) {
            // Some of that room may stay free: this is for the state to say, not for our guess.
            dirty.add(key);
            return;
        }
        remember(key, stale || found.missing() > 0, stale ? UNSEEN : state.sequence());
        if (plan != null) {
            submit(key, plan);
        }
    }

    /** Also schedules the next reconciliation of a service that waits. */
    private PullWait pullWait(ClusterState state, Service service) {
        PullWait wait = pulls.apply(state, service);
        ServiceKey key = service.key();
        Duration poll = wait.poll();
        if (poll != null && awaitingPulls.add(key)) {
            timers.after(poll, () -> {
                awaitingPulls.remove(key);
                dirty.add(key);
                reconcileIfDirty(key);
            });
        }
        return wait;
    }

    private void reconcileDaemon(ClusterState state, @Nullable ManagedDaemon daemon) {
        Command step = daemon == null ? null : ManagedPlan.next(state, daemon, ids);
        if (daemon != null && step != null) {
            submit(daemon.key(), step);
        }
    }

    private void submit(ServiceKey key, Command plan) {
        underWay.add(key, plan);
        var _ = commands.submit(plan)
                .whenComplete((committed, failure) -> timers.run(() -> planCompleted(key, committed, failure)));
    }

    private void planCompleted(ServiceKey key, @Nullable Committed committed, @Nullable Throwable failure) {
        underWay.remove(key);
        if (failure != null) {
            if (!(failure instanceof LogUnavailable)) {
                log.atWarn().setCause(failure).addKeyValue("service", key).log("plan failed");
            }
            remember(key, true, UNSEEN);
        }
        boolean again = committed != null
                && switch (committed.reply()) {
                    case Reply.Refused refused -> true;
                    case EcsReply.Started started -> !started.refused().isEmpty();
                    default -> false;
                };
        if (again) {
            dirty.add(key);
        }
        if (!dirty.isEmpty()) {
            schedule();
        }
    }

    /** Services with unplaced tasks are retried periodically, as resources may become free. */
    private void remember(ServiceKey key, boolean lacks, long sequence) {
        if (lacks) {
            lacking.put(key, sequence);
            retryLater();
        } else {
            lacking.remove(key);
        }
    }

    private void retryLater() {
        if (!retrying) {
            retrying = true;
            timers.after(RETRY, this::retry);
        }
    }

    /** Skips services for which no command was applied meanwhile, as the result would be the same. */
    private void retry() {
        retrying = false;
        if (!running || lacking.isEmpty()) {
            return;
        }
        long now = replica.state().sequence();
        lacking.forEach((key, seen) -> {
            if (seen != now) {
                dirty.add(key);
            }
        });
        lacking.keySet().removeAll(dirty);
        if (!lacking.isEmpty()) {
            retryLater();
        }
        if (!dirty.isEmpty()) {
            schedule();
        }
    }
}
