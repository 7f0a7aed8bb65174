package io.gantry.control.services.ecs.agent.telemetry;

import io.gantry.common.acs.TcsMessage;
import io.gantry.common.acs.TcsMessage.AckPublishHealth;
import io.gantry.common.acs.TcsMessage.AckPublishInstanceStatus;
import io.gantry.common.acs.TcsMessage.AckPublishMetric;
import io.gantry.common.acs.TcsMessage.ContainerHealth;
import io.gantry.common.acs.TcsMessage.PublishHealthRequest;
import io.gantry.common.acs.TcsMessage.PublishInstanceStatusRequest;
import io.gantry.common.acs.TcsMessage.PublishMetricsRequest;
import io.gantry.common.acs.TcsMessage.TaskHealth;
import io.gantry.common.acs.TcsMessage.TaskMetric;
import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.live.LiveStore;
import io.gantry.control.live.LiveStore.MachineHealth;
import io.gantry.control.services.ecs.agent.OutdatedWorkers;
import io.gantry.control.services.ecs.agent.WorkerSession;
import io.gantry.control.services.ecs.agent.WorkerStates;
import io.gantry.control.services.ecs.api.common.Observations;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.command.TaskCommand.Observation;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.metric.TaskMetrics;
import io.gantry.control.services.ecs.metric.TrafficMetrics;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Processes the usage and health that agents report, independently of the transport. Thread-safe. */
public final class Telemetry {
    private static final long MAX_TRAFFIC_AGE_MILLIS = 600_000;

    private final Observations observations;
    private final Replica replica;
    private final LiveStore live;
    private final Clock clock;
    private final TaskMetrics tasks;
    private final TrafficMetrics traffic;
    private final WorkerDisks disks;
    private final WorkerReports reports;
    private final ImpairmentReporter impairments;

    public Telemetry(Observations observations, NodeContext node) {
        this.observations = observations;
        replica = node.replica();
        live = node.live();
        clock = node.clock();
        tasks = new TaskMetrics(node.metrics(), clock, node.loops().patrol());
        traffic = new TrafficMetrics(node.metrics());
        disks = new WorkerDisks(clock);
        reports = new WorkerReports(replica::state, clock);
        impairments = new ImpairmentReporter(node.commands());
    }

    public TaskMetrics tasks() {
        return tasks;
    }

    public WorkerDisks disks() {
        return disks;
    }

    public WorkerReports reports() {
        return reports;
    }

    public TrafficMetrics traffic() {
        return traffic;
    }

    /** A reporting worker, with its account and region. */
    public record Reporter(AccountRegion namespace, WorkerId worker) {}

    /**
     * Processes an agent's message.
     *
     * @return the reply; null for none
     */
    public @Nullable TcsMessage answer(Reporter from, TcsMessage message) {
        return switch (message) {
            case PublishMetricsRequest metrics -> {
                record(from, metrics);
                yield new AckPublishMetric("ok");
            }
            case TcsMessage.GantryTrafficMessage(long age, var counts) -> {
                if (age <= MAX_TRAFFIC_AGE_MILLIS) {
                    traffic.record(
                            replica.state(),
                            from.worker(),
                            states(from).all(),
                            counts,
                            clock.nowMillis() - Math.max(0, age));
                }
                yield null;
            }
            case TcsMessage.GantryDiskMessage disk -> {
                disks.record(from, disk);
                yield null;
            }
            case TcsMessage.GantryCheckReportMessage results -> reports.record(from.worker(), results);
            case PublishHealthRequest health -> {
                health.tasks().forEach(task -> report(from, task));
                yield new AckPublishHealth("ok");
            }
            case PublishInstanceStatusRequest status -> {
                MachineHealth health = InstanceStatuses.health(status.statuses(), clock.nowMillis());
                ClusterState region = ClusterState.of(replica.state().in(from.namespace()));
                if (!OutdatedWorkers.includes(region.workers().get(from.worker()))) {
                    impairments.report(replica.state(), from.namespace(), from.worker(), health);
                }
                live.health(from.worker(), health);
                yield new AckPublishInstanceStatus("ok");
            }
            default -> null;
        };
    }

    private WorkerStates states(Reporter from) {
        return WorkerStates.of(replica.state().in(from.namespace()), from.worker());
    }

    private void record(Reporter from, PublishMetricsRequest metrics) {
        WorkerStates states = states(from);
        Worker worker = states.own().workers().get(from.worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return;
        }
        var reported = new ArrayList<TaskMetrics.Reported>();
        for (TaskMetric metric : metrics.taskMetrics()) {
            TaskId id = WorkerSession.taskId(metric.taskArn());
            if (id == null) {
                continue;
            }
            ClusterState state = states.stateOf(id);
            Task task = state.tasks().get(id);
            if (task != null && task.alive() && task.worker().equals(from.worker())) {
                reported.add(new TaskMetrics.Reported(state, task, metric.containerMetrics()));
            }
        }
        var cluster = states.own().clusters().get(worker.cluster());
        boolean unused = cluster == null || cluster.running() + cluster.pending() + cluster.services() == 0;
        tasks.record(from.namespace(), worker, reported, metrics.metadata().fin(), unused);
    }

    /** Only what has changed goes into the log. */
    private void report(Reporter from, TaskHealth health) {
        ClusterState state = ClusterState.of(replica.state());
        TaskId id = WorkerSession.taskId(health.taskArn());
        if (id == null) {
            return;
        }
        ClusterState owner = WorkerStates.of(state.state().in(from.namespace()), from.worker())
                .stateOf(id);
        Task task = owner.tasks().get(id);
        if (task == null || !task.worker().equals(from.worker())) {
            return;
        }
        List<ContainerSeen> changed = health.containers().stream()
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
                .anyMatch(known -> known.name().equals(seen.containerName())
                        && known.health() != Health.UNCHECKED
                        && known.health() != health(seen));
    }

    private static ContainerSeen seen(ContainerHealth seen) {
        return new ContainerSeen(seen.containerName(), null, null, null, null, null, null, health(seen));
    }

    private static Health health(ContainerHealth seen) {
        return switch (seen.healthStatus()) {
            case "HEALTHY" -> Health.HEALTHY;
            case "UNHEALTHY" -> Health.UNHEALTHY;
            case null, default -> Health.UNKNOWN;
        };
    }
}
