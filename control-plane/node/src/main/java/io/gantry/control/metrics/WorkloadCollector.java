package io.gantry.control.metrics;

import io.gantry.common.model.Resources;
import io.gantry.common.time.Clock;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.AutomaticSnapshots;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.metric.TaskMetrics.TaskUsage;
import io.gantry.control.services.ecs.metric.TrafficTotals;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import io.gantry.control.services.elb.metric.BalancerMetrics;
import io.gantry.control.services.rds.core.BackupStatus;
import io.gantry.control.services.rds.core.Database;
import io.gantry.control.services.rds.core.RdsState;
import io.prometheus.client.Collector;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of clusters, services, target groups, volumes and databases. Usage and traffic are those of the workers
 * that report to this node, so the nodes' figures add up; the others are equal on all nodes.
 */
public final class WorkloadCollector extends Collector {
    private static final int MAX_SERVICES = 10_000;
    private static final int MAX_GROUPS = 2_000;
    private static final double MIB = 1 << 20;

    private static final Map<String, Counter> TARGET_CODES = new TreeMap<>(Map.of(
            "2xx",
            Counter.TARGET_2XX,
            "3xx",
            Counter.TARGET_3XX,
            "4xx",
            Counter.TARGET_4XX,
            "5xx",
            Counter.TARGET_5XX));
    private static final Map<String, Counter> PROXY_CODES =
            new TreeMap<>(Map.of("3xx", Counter.PROXY_3XX, "4xx", Counter.PROXY_4XX, "5xx", Counter.PROXY_5XX));

    private final Supplier<State> state;
    private final Telemetry telemetry;
    private final Clock clock;
    private final Audience audience;

    public WorkloadCollector(Supplier<State> state, Telemetry telemetry, Clock clock, Audience audience) {
        this.state = state;
        this.telemetry = telemetry;
        this.clock = clock;
        this.audience = audience;
    }

    @Override
    public List<MetricFamilySamples> collect() {
        var families = new Families();
        Map<AccountRegion, ClusterState> visible = audience.visible(state.get());
        visible.forEach((region, there) -> there.clusters()
                .values()
                .filter(cluster -> cluster.active())
                .forEach(cluster -> addCluster(families, region, there, cluster.name())));
        visible.entrySet().stream()
                .flatMap(entry -> entry.getValue()
                        .services()
                        .values()
                        .filter(Service::active)
                        .map(service -> Map.entry(entry.getKey(), service)))
                .limit(MAX_SERVICES)
                .forEach(entry -> addService(families, entry.getKey(), entry.getValue()));
        visible.entrySet().stream()
                .flatMap(entry ->
                        ElbState.GROUPS.list(entry.getValue().state(), "").map(group -> Map.entry(entry, group.id())))
                .limit(MAX_GROUPS)
                .forEach(entry -> addTargets(
                        families, entry.getKey().getKey(), entry.getKey().getValue(), entry.getValue()));
        visible.forEach((region, there) -> RdsState.DATABASES
                .list(there.state(), "")
                .forEach(row ->
                        addBackups(families, region, row, BackupStatus.of(there.state(), row, clock.nowMillis()))));
        visible.forEach((region, there) -> AutomaticSnapshots.failing(there.state())
                .forEach(volume -> families.add(
                        "gantry_volume_snapshot_failed",
                        "1 for a volume whose last automatic snapshot has failed.",
                        labels(region, "volume", volume),
                        1)));
        telemetry.tasks().latest().stream()
                .filter(task -> visible.containsKey(task.region()))
                .collect(Collectors.groupingBy(task -> labels(
                        task.region(),
                        "cluster",
                        task.cluster(),
                        "service",
                        task.service() == null ? "" : task.service().name())))
                .entrySet()
                .stream()
                .limit(MAX_SERVICES)
                .forEach(entry -> addUsage(families, entry.getKey(), entry.getValue()));
        telemetry.traffic().totals().read(clock.nowMillis()).forEach((key, totals) -> {
            if (visible.containsKey(key.region())) {
                addTraffic(families, key, totals);
            }
        });
        return families.list();
    }

    private static List<String> labels(AccountRegion region, String... more) {
        return Families.with(List.of("account", region.account(), "region", region.region()), more);
    }

    private static void addBackups(
            Families families, AccountRegion region, Resource<Database> row, @Nullable BackupStatus status) {
        if (status == null) {
            return;
        }
        List<String> labels =
                labels(region, "database", row.id().substring(row.id().indexOf(':') + 1));
        families.add(
                "gantry_database_snapshot_age_seconds",
                "Age of the last daily snapshot.",
                labels,
                status.snapshotAgeMillis() / 1e3);
        if (status.lagMillis() >= 0) {
            families.add(
                    "gantry_database_archive_lag_seconds",
                    "How far the WAL archive is behind.",
                    labels,
                    status.lagMillis() / 1e3);
        }
        if (status.gapAgeMillis() >= 0) {
            families.add(
                    "gantry_database_archive_gap_age_seconds",
                    "Age of the last gap in the WAL archive.",
                    labels,
                    status.gapAgeMillis() / 1e3);
        }
    }

    private static void addCluster(Families families, AccountRegion region, ClusterState state, String cluster) {
        List<Worker> workers = state.workersOf(cluster)
                .filter(worker -> worker.status() != Worker.Status.INACTIVE)
                .toList();
        List<String> labels = labels(region, "cluster", cluster);
        addResources(
                families,
                "cluster",
                "registered",
                "that container instances offer",
                labels,
                workers.stream().map(Worker::total).toList());
        addResources(
                families,
                "cluster",
                "reserved",
                "that tasks reserve",
                labels,
                workers.stream().map(Worker::used).toList());
    }

    private static void addResources(
            Families families, String owner, String kind, String help, List<String> labels, List<Resources> all) {
        families.add(
                "gantry_%s_cpu_%s_cores".formatted(owner, kind),
                "CPU " + help + '.',
                labels,
                all.stream().mapToDouble(Resources::cpuUnits).sum() / 1024);
        families.add(
                "gantry_%s_memory_%s_bytes".formatted(owner, kind),
                "Memory " + help + '.',
                labels,
                all.stream().mapToDouble(Resources::memoryMib).sum() * MIB);
    }

    private static void addService(Families families, AccountRegion region, Service service) {
        List<String> labels = labels(
                region,
                "cluster",
                service.key().cluster(),
                "service",
                service.key().name());
        families.add("gantry_service_desired_tasks", "The desired count.", labels, service.desiredCount());
        families.add(
                "gantry_service_running_tasks",
                "Running tasks.",
                labels,
                service.deployments().stream()
                        .mapToInt(each -> each.tasks().running())
                        .sum());
    }

    private static void addUsage(Families families, List<String> labels, List<TaskUsage> tasks) {
        String whose = "the tasks that report to this node";
        families.add(
                "gantry_service_cpu_used_cores",
                "CPU that " + whose + " use.",
                labels,
                tasks.stream().mapToDouble(TaskUsage::cpuUnits).sum() / 1024);
        families.add(
                "gantry_service_memory_used_bytes",
                "Memory that " + whose + " use.",
                labels,
                tasks.stream().mapToDouble(TaskUsage::memoryMib).sum() * MIB);
        addResources(
                families,
                "service",
                "reserved",
                "that " + whose + " reserve",
                labels,
                tasks.stream().map(TaskUsage::reserved).toList());
    }

    private static void addTargets(Families families, AccountRegion region, ClusterState state, String group) {
        Map<TargetRow.Health, Long> counts = Targets.countByHealth(state.state(), group);
        for (TargetRow.Health health : TargetRow.Health.values()) {
            families.add(
                    "gantry_target_group_targets",
                    "Targets by state.",
                    labels(
                            region,
                            "target_group",
                            BalancerMetrics.groupDimension(group),
                            "state",
                            health.name().toLowerCase(Locale.ROOT)),
                    counts.getOrDefault(health, 0L).doubleValue());
        }
    }

    private static void addTraffic(Families families, TrafficTotals.Key key, TrafficTotals.Totals totals) {
        ToDoubleFunction<Counter> total =
                counter -> totals.counters().getOrDefault(counter, 0L).doubleValue();
        List<String> balancer =
                labels(key.region(), "load_balancer", BalancerMetrics.balancerDimension(key.balancerArn()));
        if (key.groupArn().isEmpty()) {
            PROXY_CODES.forEach((code, counter) -> families.add(
                    "gantry_load_balancer_responses_total",
                    "Responses that the load balancer generated.",
                    Families.with(balancer, "code", code),
                    total.applyAsDouble(counter)));
            return;
        }
        List<String> group = Families.with(balancer, "target_group", BalancerMetrics.groupDimension(key.groupArn()));
        families.add(
                "gantry_target_group_requests_total",
                "Requests for which a target was chosen.",
                group,
                total.applyAsDouble(Counter.REQUESTS));
        families.add(
                "gantry_target_group_flows_total",
                "TCP connections and UDP flows of a network load balancer.",
                group,
                total.applyAsDouble(Counter.NEW_CONNECTIONS));
        families.add(
                "gantry_target_group_bytes_total",
                "Payload in both directions.",
                group,
                total.applyAsDouble(Counter.BYTES));
        TARGET_CODES.forEach((code, counter) -> families.add(
                "gantry_target_group_responses_total",
                "Responses of targets.",
                Families.with(group, "code", code),
                total.applyAsDouble(counter)));
        families.histogram(
                "gantry_target_group_response_seconds",
                "Time until a target's response headers.",
                group,
                TrafficTotals.BOUNDS,
                totals.buckets(),
                totals.seconds());
    }
}
