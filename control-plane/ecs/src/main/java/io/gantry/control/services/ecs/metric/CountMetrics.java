package io.gantry.control.services.ecs.metric;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.metric.Intervals;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Records the counts of Container Insights on the leader: {@code RunningTaskCount}, which scaling policies divide by,
 * in each interval, and the others once a minute.
 */
public final class CountMetrics implements RegionLoop.Step {
    private long lastMillis;

    private CountMetrics() {}

    public static RegionLoop loop(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().patrol(),
                        Duration.ofMillis(Intervals.MILLIS / 2),
                        state -> ClusterState.of(state).clusters().size() > 0,
                        false,
                        CountMetrics::new));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = Intervals.start(scope.node().clock().nowMillis());
        if (now > lastMillis) {
            boolean all = now / Intervals.MINUTE_MILLIS != lastMillis / Intervals.MINUTE_MILLIS;
            lastMillis = now;
            ClusterState state = ClusterState.of(scope.state());
            state.clusters().forEach((name, cluster) -> {
                if (ContainerInsights.Level.of(cluster) != ContainerInsights.Level.DISABLED) {
                    if (all) {
                        recordCluster(recorder(scope, "ClusterName", name), cluster);
                    }
                    state.servicesOf(name)
                            .filter(Service::active)
                            .forEach(service -> recordService(serviceRecorder(scope, name, service), service, all));
                }
            });
        }
        return CompletableFuture.completedFuture(null);
    }

    private MetricRecorder serviceRecorder(RegionLoop.Scope scope, String cluster, Service service) {
        return recorder(
                scope, "ClusterName", cluster, "ServiceName", service.key().name());
    }

    private MetricRecorder recorder(RegionLoop.Scope scope, String... dimensions) {
        return new MetricRecorder(
                scope.node().metrics(),
                scope.region(),
                ContainerInsights.NAMESPACE,
                lastMillis,
                List.of(List.of(dimensions)));
    }

    private static void recordCluster(MetricRecorder recorder, Cluster cluster) {
        recorder.count("ContainerInstanceCount", cluster.instances());
        recorder.count("ServiceCount", cluster.services());
        recorder.count("TaskCount", cluster.running());
    }

    private static void recordService(MetricRecorder recorder, Service service, boolean all) {
        List<Deployment> deployments = service.deployments();
        recorder.gauge(
                "RunningTaskCount",
                deployments.stream().mapToInt(each -> each.tasks().running()).sum());
        if (all) {
            long sets = deployments.stream().filter(each -> each.set() != null).count();
            recorder.count(
                    "PendingTaskCount",
                    deployments.stream()
                            .mapToInt(each -> each.tasks().pending())
                            .sum());
            recorder.count("DesiredTaskCount", service.desiredCount());
            recorder.count("DeploymentCount", (double) (deployments.size() - sets));
            recorder.count("TaskSetCount", (double) sets);
        }
    }
}
