package io.gantry.simulator.forecast;

import io.gantry.common.check.Check;
import io.gantry.control.aws.metric.Intervals;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;

/** Spreads the stated load of each service over its serving tasks, and records their CPU metric. */
final class Loads {
    private static final double MAX_PERCENT = 100;

    private final ClusterState snapshot;
    private final ServiceMonitor monitor;
    private final Map<ServiceKey, CpuLoad> cpu = new TreeMap<>();
    private final Map<ServiceKey, Double> requestRates = new TreeMap<>();

    private static final class CpuLoad {
        /** The sum of the percentages of all tasks. */
        double total;

        double peakPercent;
        long overloadedSeconds;
    }

    Loads(ClusterState snapshot, ServiceMonitor monitor) {
        this.snapshot = snapshot;
        this.monitor = monitor;
    }

    void set(Load load) {
        Service service = load.resolve(snapshot);
        if (load.unit() == Load.Unit.CPU_PERCENT) {
            cpu.computeIfAbsent(service.key(), _ -> new CpuLoad()).total =
                    load.amount() * Math.max(1, service.desiredCount());
        } else {
            requestRates.put(service.key(), load.amount());
        }
    }

    boolean isStated(ServiceKey service) {
        return cpu.containsKey(service) || requestRates.containsKey(service);
    }

    /**
     * Advances by one second.
     *
     * @param metrics null unless samples are due
     */
    void tick(@Nullable NodeMetrics metrics, long nowMillis) {
        cpu.forEach((service, load) -> {
            List<Task> running =
                    monitor.state().aliveOf(service).filter(monitor::runs).toList();
            long healthy =
                    running.stream().filter(ServiceMonitor::hasHealthyTargets).count();
            // Without a healthy target, a balancer sends requests to all of them.
            long serving = healthy > 0 ? healthy : running.size();
            if (serving == 0) {
                load.overloadedSeconds += load.total > 0 ? 1 : 0;
                return;
            }
            double percent = load.total / serving;
            load.peakPercent = Math.max(load.peakPercent, percent);
            load.overloadedSeconds += percent > MAX_PERCENT ? 1 : 0;
            if (metrics != null) {
                double used = Math.min(MAX_PERCENT, percent);
                double weight = Intervals.weight(nowMillis);
                record(
                        metrics,
                        service,
                        nowMillis,
                        Statistics.summary(
                                weight * running.size(),
                                weight * serving * used,
                                serving < running.size() ? 0 : used,
                                used));
            }
        });
    }

    private void record(NodeMetrics metrics, ServiceKey service, long nowMillis, Statistics samples) {
        metrics.record(
                Check.present(snapshot.realm(), "realm").home(),
                MetricId.of(
                        "AWS/ECS", "CPUUtilization", "ClusterName", service.cluster(), "ServiceName", service.name()),
                StandardUnit.PERCENT,
                nowMillis,
                samples);
    }

    /**
     * The requests per second for a target group; null if they are unknown.
     *
     * @param scalesFromZero whether its service stops without requests; CPU load then implies some
     */
    @Nullable Double requestRate(String groupArn, boolean scalesFromZero) {
        for (Map.Entry<ServiceKey, Double> rate : requestRates.entrySet()) {
            if (uses(rate.getKey(), groupArn)) {
                return rate.getValue();
            }
        }
        boolean busy = scalesFromZero
                && cpu.entrySet().stream().anyMatch(each -> each.getValue().total > 0 && uses(each.getKey(), groupArn));
        return busy ? Double.valueOf(1) : null;
    }

    private boolean uses(ServiceKey key, String groupArn) {
        Service service = monitor.state().services().get(key);
        return service != null && service.spec().loadBalancers().stream().anyMatch(each -> names(each, groupArn));
    }

    private static boolean names(LoadBalancer balancer, String groupArn) {
        var advanced = balancer.advancedConfiguration();
        return groupArn.equals(balancer.targetGroupArn())
                || (advanced != null && groupArn.equals(advanced.alternateTargetGroupArn()));
    }

    List<Report.LoadReport> report() {
        return cpu.entrySet().stream()
                .map(each -> new Report.LoadReport(
                        each.getKey().cluster(),
                        each.getKey().name(),
                        Math.round(each.getValue().peakPercent),
                        each.getValue().overloadedSeconds))
                .toList();
    }
}
