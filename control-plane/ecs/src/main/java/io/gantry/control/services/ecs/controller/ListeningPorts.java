package io.gantry.control.services.ecs.controller;

import io.gantry.common.model.TaskId;
import io.gantry.common.traffic.TargetReport;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Adds the ports that a task listens on to the report that it cannot be reached, as its port is often wrong. */
@NullMarked
final class ListeningPorts {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_LOOKUPS = 10;
    private static final int MAX_TEXT_LENGTH = 400;
    private static final Set<String> UNREACHABLE = Set.of("Target.FailedHealthChecks", "Target.Timeout");

    private ListeningPorts() {}

    /** Any other command stays as it is, and so does a report whose worker does not answer in time. */
    static CompletableFuture<Command> add(Command command, State root, TaskCommands workers) {
        if (!(command
                instanceof Command.Within(AccountRegion region, Targets.ReportHealth(List<TargetReport> reports)))) {
            return CompletableFuture.completedFuture(command);
        }
        var described = new ArrayList<CompletableFuture<TargetReport>>();
        int lookups = 0;
        for (TargetReport report : reports) {
            Task task = unreachableTask(root.in(region), report);
            described.add(
                    task == null || ++lookups > MAX_LOOKUPS
                            ? CompletableFuture.completedFuture(report)
                            : workers.listeners(region, task, TIMEOUT)
                                    .handle((ports, failure) -> failure == null ? withPorts(report, ports) : report));
        }
        return CompletableFuture.allOf(described.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> new Command.Within(
                        region,
                        new Targets.ReportHealth(
                                described.stream().map(CompletableFuture::join).toList())));
    }

    /** A healthy target is not delayed: its failure must take effect at once. */
    private static @Nullable Task unreachableTask(State state, TargetReport report) {
        if (report.reason() == null || !UNREACHABLE.contains(report.reason())) {
            return null;
        }
        TargetRow target = Targets.find(state, report.key());
        return target == null || target.owner() == null || target.health() != TargetRow.Health.INITIAL
                ? null
                : ClusterState.of(state).tasks().get(TaskId.parse(target.owner()));
    }

    private static TargetReport withPorts(TargetReport report, String ports) {
        return new TargetReport(
                report.key(),
                false,
                report.reason(),
                report.description() + "; the task listens on "
                        + ports.substring(0, Math.min(ports.length(), MAX_TEXT_LENGTH)));
    }
}
