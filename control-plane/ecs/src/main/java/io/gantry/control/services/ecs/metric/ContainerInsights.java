package io.gantry.control.services.ecs.metric;

import io.gantry.common.acs.TcsMessage.ContainerMetric;
import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.metric.SampleBuffer.Metric;
import io.gantry.control.services.ecs.metric.SampleBuffer.Scope;
import io.gantry.control.services.ecs.metric.TaskMetrics.Reported;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.ecs.model.ClusterSetting;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;

/** Records what tasks and containers use in {@code ECS/ContainerInsights}. */
final class ContainerInsights {
    static final String NAMESPACE = "ECS/ContainerInsights";

    /** The cluster setting {@code containerInsights}. */
    enum Level {
        DISABLED,
        STANDARD,
        ENHANCED;

        static Level of(@Nullable Cluster cluster) {
            if (cluster != null && cluster.active()) {
                for (ClusterSetting setting : cluster.spec().settings()) {
                    if ("enabled".equals(setting.value())) {
                        return STANDARD;
                    } else if ("enhanced".equals(setting.value())) {
                        return ENHANCED;
                    }
                }
            }
            return DISABLED;
        }
    }

    private record Sink(SampleBuffer buffer, List<Scope> scopes, long atMillis) {
        void add(String name, StandardUnit unit, double value) {
            var metric = new Metric(NAMESPACE, name, unit);
            scopes.forEach(scope -> buffer.add(scope, metric, atMillis, value, 1));
        }
    }

    private final SampleBuffer buffer;

    ContainerInsights(SampleBuffer buffer) {
        this.buffer = buffer;
    }

    /** Records a task's usage if {@code detailed}, which it is once a minute, and each restart. */
    void record(Reported reported, long atMillis, boolean detailed) {
        List<ContainerMetric> containers = reported.containers();
        double restarts = Usage.total(containers, Usage::restarts);
        if (!detailed && !(restarts > 0)) {
            return;
        }
        Task task = reported.task();
        Level level = Level.of(reported.state().clusters().get(task.cluster()));
        if (level == Level.DISABLED) {
            return;
        }
        var sink = new Sink(buffer, scopes(reported, level), atMillis);
        sink.add("RestartCount", StandardUnit.COUNT, restarts);
        if (!detailed) {
            return;
        }
        Resources reserved = task.footprint().resources();
        // The containers of a task that shares a network namespace each report all its traffic.
        recordUsage(
                sink,
                "",
                containers,
                task.attachment() == null
                        ? containers
                        : containers.stream().limit(1).toList(),
                reserved);
        if (level == Level.ENHANCED) {
            recordUtilization(sink, "Task", containers, reserved);
            containers.forEach(container -> recordContainer(sink, reported, container));
        }
    }

    /** The cluster comes first. */
    private static List<Scope> scopes(Reported reported, Level level) {
        Task task = reported.task();
        Scope cluster = Scope.of(reported.region(), task.cluster());
        var groups = new ArrayList<Scope>();
        groups.add(cluster.and("TaskDefinitionFamily", task.taskDefinition().family()));
        ServiceKey service = task.service();
        if (service != null) {
            groups.add(Scope.of(reported.region(), service));
        }
        var scopes = new ArrayList<>(List.of(cluster));
        scopes.addAll(groups);
        if (level == Level.ENHANCED) {
            groups.forEach(group -> scopes.add(group.and("TaskId", task.id().toString())));
        }
        return scopes;
    }

    private void recordContainer(Sink ofTask, Reported reported, ContainerMetric container) {
        Task task = reported.task();
        String name = container.containerName();
        TaskDefinitionRow row = reported.state().taskDefinitions().get(task.taskDefinition());
        ContainerDefinition definition = row == null
                ? null
                : row.definition().containerDefinitions().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElse(null);
        if (definition == null) {
            return;
        }
        var sink = new Sink(
                buffer,
                Stream.concat(
                                ofTask.scopes().stream().limit(1),
                                ofTask.scopes().stream().skip(1).map(scope -> scope.and("ContainerName", name)))
                        .toList(),
                ofTask.atMillis());
        Resources size = task.footprint().resources();
        var reserved = new Resources(
                positiveOr(definition.cpu(), size.cpuUnits()),
                positiveOr(definition.memoryReservation(), positiveOr(definition.memory(), size.memoryMib())));
        List<ContainerMetric> one = List.of(container);
        recordUsage(sink, "Container", one, one, reserved);
        recordUtilization(sink, "Container", one, reserved);
        task.containers().stream()
                .filter(each -> each.name().equals(name) && each.health() != Task.Health.UNCHECKED)
                .forEach(each -> sink.add(
                        "UnHealthyContainerHealthStatus",
                        StandardUnit.COUNT,
                        each.health() == Task.Health.UNHEALTHY ? 1 : 0));
    }

    private static int positiveOr(@Nullable Integer value, int fallback) {
        return value == null || value <= 0 ? fallback : value;
    }

    private static void recordUsage(
            Sink sink,
            String prefix,
            List<ContainerMetric> containers,
            List<ContainerMetric> networks,
            Resources reserved) {
        sink.add(prefix + "CpuUtilized", StandardUnit.NONE, Usage.total(containers, Usage::cpuUnits));
        sink.add(prefix + "CpuReserved", StandardUnit.NONE, reserved.cpuUnits());
        sink.add(prefix + "MemoryUtilized", StandardUnit.MEGABYTES, Usage.total(containers, Usage::memoryMib));
        sink.add(prefix + "MemoryReserved", StandardUnit.MEGABYTES, reserved.memoryMib());
        sink.add(prefix + "NetworkRxBytes", StandardUnit.BYTES_SECOND, Usage.total(networks, Usage::receivedPerSecond));
        sink.add(prefix + "NetworkTxBytes", StandardUnit.BYTES_SECOND, Usage.total(networks, Usage::sentPerSecond));
        sink.add(prefix + "StorageReadBytes", StandardUnit.BYTES, Usage.total(containers, Usage::readBytes));
        sink.add(prefix + "StorageWriteBytes", StandardUnit.BYTES, Usage.total(containers, Usage::writtenBytes));
    }

    private static void recordUtilization(
            Sink sink, String prefix, List<ContainerMetric> containers, Resources reserved) {
        sink.add(
                prefix + "CpuUtilization",
                StandardUnit.PERCENT,
                100 * Usage.total(containers, Usage::cpuUnits) / reserved.cpuUnits());
        sink.add(
                prefix + "MemoryUtilization",
                StandardUnit.PERCENT,
                100 * Usage.total(containers, Usage::memoryMib) / reserved.memoryMib());
    }
}
