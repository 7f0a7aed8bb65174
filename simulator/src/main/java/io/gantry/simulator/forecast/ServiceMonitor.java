package io.gantry.simulator.forecast;

import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.raft.ReplicatedState.Applied;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskTargets;
import io.gantry.control.services.elb.core.TargetRow.Health;
import io.gantry.control.services.elb.core.Targets;
import io.gantry.simulator.check.Step;
import io.gantry.simulator.node.World;
import io.gantry.simulator.time.EventQueue;
import io.gantry.worker.core.ContainerKey;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Observes the simulation and keeps statistics for every service. A task counts as running only while its containers
 * actually run, whatever the control plane records.
 */
final class ServiceMonitor implements World.Observer {
    private final Consumer<Step> steps;
    private final EventQueue eventQueue;

    /** By task id, when its latest container started; not for those of the snapshot. */
    private final Map<String, Long> startedNanos = new HashMap<>();

    private final Map<String, Integer> containers = new HashMap<>();
    private final Map<ServiceKey, ServiceStatistics> statistics = new TreeMap<>();
    private final TreeSet<ServiceKey> dirty = new TreeSet<>();
    private ClusterState state;
    private ClusterState seen;
    private long changedNanos;
    private long incidentNanos = -1;
    private @Nullable Throwable bug;

    /**
     * Starts from the given state.
     *
     * @param steps receives every applied command
     */
    ServiceMonitor(ClusterState first, EventQueue eventQueue, Consumer<Step> steps) {
        this.eventQueue = eventQueue;
        this.state = first;
        this.seen = first;
        this.steps = steps;
        first.services().forEach((key, _) -> dirty.add(key));
    }

    /** The latest state that any node has applied. */
    ClusterState state() {
        return state;
    }

    @Override
    public void applied(String node, List<Command> commands, Applied done) {
        ClusterState before = ClusterState.of(done.before());
        for (int i = 0; i < done.after().size(); i++) {
            ClusterState after = ClusterState.of(done.after().get(i));
            if (after.sequence() > state.sequence()) {
                steps.accept(new Step(commands.get(i), before, after));
                state = after;
            }
            before = after;
        }
    }

    @Override
    public void bug(Throwable found) {
        bug = bug == null ? found : bug;
    }

    /** Throws if simulated code has thrown an unexpected exception. */
    void throwIfFailed() {
        if (bug != null) {
            throw new IllegalStateException("the simulation failed", bug);
        }
    }

    @Override
    public void container(String worker, ContainerKey container, boolean runs) {
        containers.merge(container.taskId(), runs ? 1 : -1, Integer::sum);
        if (runs && eventQueue.nowNanos() > 0) {
            startedNanos.put(container.taskId(), eventQueue.nowNanos());
        }
        markDirty(state.tasks().get(TaskId.parse(container.taskId())));
    }

    private void markDirty(@Nullable Task task) {
        ServiceKey service = task == null ? null : task.service();
        if (service != null && !service.isDaemon()) {
            dirty.add(service);
        }
    }

    /** Whether a task's containers are running, and have been for a given time. */
    boolean hasRunFor(Task task, Duration time) {
        Long started = startedNanos.get(task.id().toString());
        return containers.getOrDefault(task.id().toString(), 0) > 0
                && (started == null || eventQueue.nowNanos() - started >= time.toNanos());
    }

    /** Also true for a task without targets. */
    static boolean hasHealthyTargets(Task task) {
        return task.targets() == null || task.hasTargets(TaskTargets.State.HEALTHY);
    }

    boolean runs(Task task) {
        return task.last() == Status.RUNNING
                && task.wanted()
                && containers.getOrDefault(task.id().toString(), 0) > 0;
    }

    /** Called just before an incident is applied. */
    void incident(long nowNanos) {
        update(nowNanos);
        if (incidentNanos < 0) {
            statistics.values().forEach(each -> each.begin(nowNanos));
        }
        incidentNanos = nowNanos;
    }

    /** The machine of a task has failed. */
    void lost(Task task) {
        ServiceKey service = task.service();
        if (service != null && !service.isDaemon()) {
            statisticsOf(service).countLost();
        }
    }

    ServiceStatistics statisticsOf(ServiceKey service) {
        return statistics.computeIfAbsent(service, _ -> new ServiceStatistics());
    }

    /** Updates the statistics of the services that changed. */
    void update(long nowNanos) {
        state.tasks().forEachChange(seen.tasks(), (id, task) -> {
            Task before = seen.tasks().get(id);
            markDirty(task == null ? before : task);
            if (before == null && task != null) {
                began(task);
            }
            changedNanos = nowNanos;
        });
        state.services().forEachChange(seen.services(), (key, _) -> dirty.add(key));
        seen = state;
        for (ServiceKey key : dirty) {
            Service service = state.services().get(key);
            if (service != null) {
                boolean scalable = ScalingState.TARGETS.find(state.state(), TargetRow.PREFIX + key) != null;
                int scaledTo = scalable ? service.desiredCount() : 0;
                statisticsOf(key)
                        .update(
                                running(service),
                                isWhole(service, serving(service)),
                                scaledTo,
                                nowNanos,
                                incidentNanos);
            }
        }
        dirty.clear();
    }

    private void began(Task task) {
        ServiceKey service = task.service();
        if (service != null && !service.isDaemon()) {
            statisticsOf(service).countStarted();
        }
    }

    private int running(Service service) {
        return Math.toIntExact(state.aliveOf(service.key()).filter(this::runs).count());
    }

    /** How many of its tasks run and have healthy targets. */
    int serving(Service service) {
        return Math.toIntExact(state.aliveOf(service.key())
                .filter(this::runs)
                .filter(ServiceMonitor::hasHealthyTargets)
                .count());
    }

    private static boolean isWhole(Service service, int serving) {
        if (!service.active() || service.deployments().isEmpty()) {
            return true;
        }
        boolean through = service.byLanes()
                ? service.steady()
                : service.deployments().size() == 1 && service.primary().rollout() == Rollout.COMPLETED;
        return through && serving >= service.desiredCount();
    }

    /** Whether all services have their desired tasks, no target is draining, and no task has changed for a while. */
    boolean isQuiet(long nowNanos, Duration quiet) {
        return nowNanos - changedNanos >= quiet.toNanos()
                && state.state().get(Targets.TABLE).values().noneMatch(target -> target.health() == Health.DRAINING)
                && statistics.values().stream().allMatch(ServiceStatistics::isWhole);
    }

    /** Tasks of a service that should run and do not, as their machines have failed. */
    List<Task> missed(Service service) {
        return state.aliveOf(service.key())
                .filter(task -> task.last() == Status.RUNNING && task.wanted() && !runs(task))
                .toList();
    }
}
