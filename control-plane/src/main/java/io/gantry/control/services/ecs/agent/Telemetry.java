package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.TcsMessage;
import io.gantry.common.acs.TcsMessage.AckPublishHealth;
import io.gantry.common.acs.TcsMessage.AckPublishInstanceStatus;
import io.gantry.common.acs.TcsMessage.AckPublishMetric;
import io.gantry.common.acs.TcsMessage.ContainerHealth;
import io.gantry.common.acs.TcsMessage.ContainerMetric;
import io.gantry.common.acs.TcsMessage.PublishHealthRequest;
import io.gantry.common.acs.TcsMessage.PublishInstanceStatusRequest;
import io.gantry.common.acs.TcsMessage.PublishMetricsRequest;
import io.gantry.common.acs.TcsMessage.StatsSet;
import io.gantry.common.acs.TcsMessage.TaskHealth;
import io.gantry.common.acs.TcsMessage.TaskMetric;
import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.control.kernel.live.LiveStore;
import io.gantry.control.kernel.live.LiveStore.Utilisation;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.api.common.Observations;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What agents tell of their tasks, whatever carries it: what they use and how their health checks
 * go. Safe for use by many threads.
 */
public final class Telemetry {
    private static final double CPU_UNITS_PER_PERCENT = 10.24;

    private final Observations observations;
    private final Replica replica;
    private final LiveStore live;
    private final Clock clock;

    public Telemetry(Observations observations, Replica replica, LiveStore live, Clock clock) {
        this.observations = observations;
        this.replica = replica;
        this.live = live;
        this.clock = clock;
    }

    /** An agent, and whose it is. */
    public record Reporter(AccountRegion namespace, WorkerId worker) {}

    /**
     * Takes what an agent tells.
     *
     * @return what it is answered; null for nothing
     */
    public @Nullable TcsMessage answer(Reporter from, TcsMessage message) {
        return switch (message) {
            case PublishMetricsRequest metrics -> {
                keep(from, metrics.taskMetrics());
                yield new AckPublishMetric("ok");
            }
            case PublishHealthRequest health -> {
                health.tasks().forEach(task -> report(from, task));
                yield new AckPublishHealth("ok");
            }
            case PublishInstanceStatusRequest status -> {
                live.health(
                        from.worker(), MachineParts.health(status.statuses(), clock.nowMillis()));
                yield new AckPublishInstanceStatus("ok");
            }
            default -> null;
        };
    }

    private void keep(Reporter from, List<TaskMetric> metrics) {
        WorkerStates states = WorkerStates.of(replica.state().in(from.namespace()), from.worker());
        Map<TaskId, Utilisation> used = new HashMap<>();
        for (TaskMetric metric : metrics) {
            TaskId id = WorkerSession.taskId(metric.taskArn());
            Task task = id == null ? null : states.find(id);
            if (task != null && task.worker().equals(from.worker())) {
                used.put(task.id(), utilisation(metric.containerMetrics()));
            }
        }
        if (!used.isEmpty()) {
            live.utilisation(used);
        }
    }

    private Utilisation utilisation(List<ContainerMetric> containers) {
        double cpu = 0;
        double memory = 0;
        for (ContainerMetric container : containers) {
            cpu += average(container.cpuStatsSet()) * CPU_UNITS_PER_PERCENT;
            memory += average(container.memoryStatsSet());
        }
        return new Utilisation(cpu, memory, clock.nowMillis());
    }

    private static double average(@Nullable StatsSet stats) {
        return stats == null || stats.sampleCount() == 0 ? 0 : stats.sum() / stats.sampleCount();
    }

    /** Only what has changed goes into the log. */
    private void report(Reporter from, TaskHealth health) {
        ClusterState state = ClusterState.of(replica.state());
        TaskId id = WorkerSession.taskId(health.taskArn());
        if (id == null) {
            return;
        }
        ClusterState owner =
                WorkerStates.of(state.state().in(from.namespace()), from.worker()).stateOf(id);
        Task task = owner.tasks().get(id);
        if (task == null || !task.worker().equals(from.worker())) {
            return;
        }
        List<ContainerSeen> changed =
                health.containers().stream()
                        .filter(seen -> differs(task, seen))
                        .map(Telemetry::seen)
                        .toList();
        if (!changed.isEmpty()) {
            // If the log does not take it, the difference is there at the agent's next report.
            AccountRegion region = Check.present(owner.realm(), "realm").home();
            Observations log = state.isHome(region) ? observations : observations.in(region);
            var _ = log.report(new Observation(task.id(), null, null, changed, 0, 0, 0));
        }
    }

    private static boolean differs(Task task, ContainerHealth seen) {
        return task.containers().stream()
                .anyMatch(
                        known ->
                                known.name().equals(seen.containerName())
                                        && known.health() != Health.UNCHECKED
                                        && known.health() != health(seen));
    }

    private static ContainerSeen seen(ContainerHealth seen) {
        return new ContainerSeen(
                seen.containerName(), null, null, null, null, null, null, health(seen));
    }

    private static Health health(ContainerHealth seen) {
        return switch (seen.healthStatus()) {
            case "HEALTHY" -> Health.HEALTHY;
            case "UNHEALTHY" -> Health.UNHEALTHY;
            case null, default -> Health.UNKNOWN;
        };
    }
}
