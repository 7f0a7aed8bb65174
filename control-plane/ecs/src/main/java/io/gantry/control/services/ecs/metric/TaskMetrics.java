package io.gantry.control.services.ecs.metric;

import io.gantry.common.acs.TcsMessage.*;
import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.metric.Intervals;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.metric.SampleBuffer.Metric;
import io.gantry.control.services.ecs.metric.SampleBuffer.Scope;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/**
 * Records the utilization and reservation of {@code AWS/ECS} for the workers that report to this node. A worker counts
 * once in each interval, however often it reports. Thread-safe.
 */
public final class TaskMetrics {
    private static final Metric CPU = percent("CPUUtilization");
    private static final Metric GROUP_CPU = new Metric("AWS/EC2", "CPUUtilization", StandardUnit.PERCENT);
    private static final Metric MEMORY = percent("MemoryUtilization");
    private static final Metric CPU_RESERVATION = percent("CPUReservation");
    private static final Metric MEMORY_RESERVATION = percent("MemoryReservation");
    private static final Metric GPU_RESERVATION = percent("GPUReservation");

    /** Amazon's agent reports every 20 s. A longer gap is missing data. */
    private static final long MAX_GAP_MILLIS = 25_000;

    /** A task in an agent's report, and the state that has it. */
    public record Reported(ClusterState state, Task task, List<ContainerMetric> containers) {
        AccountRegion region() {
            return Check.present(state.realm(), "realm").home();
        }
    }

    /** A task's latest usage, in CPU units and MiB; 0 if that is unknown. */
    public record TaskUsage(
            AccountRegion region,
            String cluster,
            @Nullable ServiceKey service,
            Resources reserved,
            double cpuUnits,
            double memoryMib) {}

    /** The frames of one report, which stands for the intervals from {@code first} to {@code last}. */
    private static final class Report {
        final long first;
        final long last;
        final List<TaskUsage> tasks = new ArrayList<>();
        List<TaskUsage> complete = List.of();
        boolean open = true;
        boolean detailed;
        long detailedMinute = -1;

        Report(@Nullable Report previous, long now) {
            last = now;
            first = previous == null || now - previous.last > MAX_GAP_MILLIS ? now : previous.last + Intervals.MILLIS;
            if (previous != null) {
                complete = previous.complete;
                detailedMinute = previous.detailedMinute;
            }
        }
    }

    private final Clock clock;
    private final SampleBuffer buffer;
    private final ContainerInsights insights;
    private final Map<WorkerId, Report> reports = new HashMap<>();
    private long prunedMillis;

    public TaskMetrics(NodeMetrics metrics, Clock clock, Timers timers) {
        this.clock = clock;
        buffer = new SampleBuffer(metrics, clock, timers);
        insights = new ContainerInsights(buffer);
    }

    private static Metric percent(String name) {
        return new Metric("AWS/ECS", name, StandardUnit.PERCENT);
    }

    /**
     * Records one frame of a worker that is registered in {@code region}.
     *
     * @param unused whether its cluster has no task or service; an idle worker of such a cluster gives no sample, so
     *     that nothing is stored
     */
    public synchronized void record(
            AccountRegion region, Worker worker, List<Reported> tasks, boolean lastFrame, boolean unused) {
        long now = Intervals.start(clock.nowMillis());
        prune(now);
        Report report = reports.get(worker.id());
        if (report == null || !report.open || now - report.last > Intervals.MILLIS) {
            report = new Report(report, now);
            reports.put(worker.id(), report);
        }
        for (Reported task : tasks) {
            recordTask(report, worker, task);
        }
        if (lastFrame) {
            report.open = false;
            report.complete = report.tasks;
            String group = worker.attributes().get(Machine.GROUP_ATTRIBUTE);
            if (group != null) {
                add(
                        report,
                        new Scope(region, List.of("AutoScalingGroupName", group)),
                        GROUP_CPU,
                        report.tasks.stream().mapToDouble(TaskUsage::cpuUnits).sum(),
                        worker.total().cpuUnits(),
                        1);
            }
            if (!unused || !report.tasks.isEmpty()) {
                recordInstance(report, Scope.of(region, worker.cluster()), worker);
            }
        }
    }

    /** The tasks in the last report of each worker that still reports to this node. */
    public synchronized List<TaskUsage> latest() {
        prune(Intervals.start(clock.nowMillis()));
        return reports.values().stream()
                .flatMap(report -> report.complete.stream())
                .toList();
    }

    /** The size that is 100 % for a task: its reservation, or without one its container instance. */
    public static Resources measuredAgainst(Task task, Worker worker) {
        Resources reserved = task.footprint().resources();
        return new Resources(
                reserved.cpuUnits() > 0 ? reserved.cpuUnits() : worker.total().cpuUnits(),
                reserved.memoryMib() > 0 ? reserved.memoryMib() : worker.total().memoryMib());
    }

    /** Reads a statistic of a service's {@code CPUUtilization} or {@code MemoryUtilization}. */
    public static MetricDataQuery query(ServiceKey service, String name, String statistic, int periodSeconds) {
        List<Dimension> dimensions = List.of(
                Dimension.builder().name("ClusterName").value(service.cluster()).build(),
                Dimension.builder().name("ServiceName").value(service.name()).build());
        return MetricDataQuery.builder()
                .id(statistic.toLowerCase(Locale.ROOT))
                .metricStat(stat -> stat.period(periodSeconds)
                        .stat(statistic)
                        .metric(metric -> metric.namespace(CPU.namespace())
                                .metricName(name)
                                .dimensions(dimensions)))
                .build();
    }

    private void prune(long now) {
        if (now != prunedMillis) {
            prunedMillis = now;
            reports.values().removeIf(report -> now - report.last > MAX_GAP_MILLIS);
        }
    }

    private void recordTask(Report report, Worker worker, Reported reported) {
        Task task = reported.task();
        AccountRegion region = reported.region();
        double cpu = Usage.total(reported.containers(), Usage::cpuUnits);
        double memory = Usage.total(reported.containers(), Usage::memoryMib);
        Resources reserved = task.footprint().resources();
        ServiceKey service = task.service();
        report.tasks.add(new TaskUsage(
                region,
                task.cluster(),
                service,
                reserved,
                Double.isNaN(cpu) ? 0 : cpu,
                Double.isNaN(memory) ? 0 : memory));
        if (task.cluster().equals(ManagedTasks.CLUSTER)) {
            return;
        }
        if (service != null) {
            Resources whole = measuredAgainst(task, worker);
            Scope scope = Scope.of(region, service);
            add(report, scope, CPU, cpu, whole.cpuUnits(), 1);
            add(report, scope, MEMORY, memory, whole.memoryMib(), 1);
        }
        long minute = report.last / Intervals.MINUTE_MILLIS;
        if (minute != report.detailedMinute
                && reported.containers().stream().anyMatch(container -> container.storageStatsSet() != null)) {
            report.detailed = true;
            report.detailedMinute = minute;
        }
        insights.record(reported, report.last, report.detailed);
    }

    /** Instances weigh by their size, so that the average is the cluster's share. */
    private void recordInstance(Report report, Scope cluster, Worker worker) {
        int cpu = worker.total().cpuUnits();
        int memory = worker.total().memoryMib();
        int gpus = worker.gpus().size();
        add(
                report,
                cluster,
                CPU,
                report.tasks.stream().mapToDouble(TaskUsage::cpuUnits).sum(),
                cpu,
                cpu / 1024.0);
        add(
                report,
                cluster,
                MEMORY,
                report.tasks.stream().mapToDouble(TaskUsage::memoryMib).sum(),
                memory,
                memory / 1024.0);
        add(report, cluster, CPU_RESERVATION, worker.used().cpuUnits(), cpu, cpu / 1024.0);
        add(report, cluster, MEMORY_RESERVATION, worker.used().memoryMib(), memory, memory / 1024.0);
        add(report, cluster, GPU_RESERVATION, worker.usedGpus().size(), gpus, gpus);
    }

    private void add(Report report, Scope scope, Metric metric, double part, int whole, double weight) {
        for (long at = report.first; at <= report.last; at += Intervals.MILLIS) {
            buffer.add(scope, metric, at, 100 * part / whole, weight * Intervals.weight(at));
        }
    }
}
