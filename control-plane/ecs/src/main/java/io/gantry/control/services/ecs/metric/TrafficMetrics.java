package io.gantry.control.services.ecs.metric;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.TrafficCounts;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.connect.ServiceConnectMember;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.metric.BalancerMetrics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Records what a worker's balancer nodes and Service Connect proxies counted. Thread-safe. */
public final class TrafficMetrics {
    private record Endpoint(String namespaceId, String discoveryName) {}

    private record Servers(Object table, Map<Endpoint, ServiceConnectMember> byEndpoint) {}

    private final NodeMetrics metrics;
    private final TrafficTotals totals = new TrafficTotals();
    private final Map<AccountRegion, Servers> servers = new ConcurrentHashMap<>();

    public TrafficMetrics(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    public TrafficTotals totals() {
        return totals;
    }

    /**
     * Ignores counts about the balancer nodes and tasks of other workers.
     *
     * @param states those in which the worker has tasks
     */
    public void record(State root, WorkerId worker, List<ClusterState> states, List<TrafficCounts> all, long atMillis) {
        var balancerNodes = new HashMap<String, Placement>();
        BalancerNodes.placements(root).forEach(placement -> {
            Placement.Node balancerNode = placement.nodeOn(worker);
            if (balancerNode != null) {
                balancerNodes.put(balancerNode.id(), placement);
            }
        });
        for (TrafficCounts counts : all) {
            Placement placement = balancerNodes.get(counts.source());
            if (placement != null) {
                if (new BalancerMetrics(metrics, root, placement, atMillis).record(counts)) {
                    totals.add(
                            new TrafficTotals.Key(placement.region(), placement.balancerArn(), counts.target()),
                            counts,
                            atMillis);
                }
                continue;
            }
            TaskId id = TaskId.find(counts.source());
            for (ClusterState state : states) {
                Task task = id == null ? null : state.tasks().get(id);
                if (task != null && task.worker().equals(worker)) {
                    recordCalls(state, task, counts, atMillis);
                }
            }
        }
    }

    /** Only callers have a proxy, so their counts also give the metrics of the called service. */
    private void recordCalls(ClusterState state, Task task, TrafficCounts counts, long atMillis) {
        ServiceKey caller = task.service();
        ServiceConnectMember connectMember =
                caller == null ? null : state.state().get(ServiceConnectMember.TABLE, caller);
        ServiceConnectMember.Revision revision =
                connectMember == null ? null : connectMember.revision(task.deployment());
        if (caller == null || revision == null) {
            return;
        }
        AccountRegion region = Check.present(state.realm(), "realm").home();
        String name = counts.target();
        ServiceConnectMember server = servers(region, state).get(new Endpoint(revision.namespaceId(), name));
        if (server == null) {
            return;
        }
        MetricRecorder outbound = recorder(region, "TargetDiscoveryName", name, caller, atMillis);
        MetricRecorder inbound = recorder(region, "DiscoveryName", name, server.service(), atMillis);
        outbound.responses(counts, StandardUnit.MILLISECONDS);
        outbound.nonZero("TargetProcessedBytes", counts, Counter.BYTES);
        inbound.nonZero("ProcessedBytes", counts, Counter.BYTES);
        inbound.nonZero("RequestCount", counts, Counter.REQUESTS);
        inbound.nonZero("NewConnectionCount", counts, Counter.NEW_CONNECTIONS);
        inbound.gauge("ActiveConnectionCount", (double) counts.get(Counter.ACTIVE_CONNECTIONS));
        double requests = (double) counts.get(Counter.REQUESTS);
        if (requests > 0) {
            long ready = server.revisions().stream()
                    .flatMap(each -> each.instances().stream())
                    .filter(ServiceConnectMember.Instance::ready)
                    .count();
            outbound.count("RequestCountPerTarget", requests / Math.max(1, ready));
        }
    }

    private MetricRecorder recorder(
            AccountRegion region, String dimension, String name, ServiceKey service, long atMillis) {
        return new MetricRecorder(
                metrics,
                region,
                "AWS/ECS",
                atMillis,
                List.of(
                        List.of(dimension, name),
                        List.of(dimension, name, "ClusterName", service.cluster(), "ServiceName", service.name())));
    }

    /** The index is kept until the table changes. */
    private Map<Endpoint, ServiceConnectMember> servers(AccountRegion region, ClusterState state) {
        var table = state.state().get(ServiceConnectMember.TABLE);
        Servers known = servers.get(region);
        if (known == null || known.table() != table) {
            var index = new HashMap<Endpoint, ServiceConnectMember>();
            table.forEach((_, connectMember) -> addEndpoints(index, connectMember));
            known = new Servers(table, index);
            servers.put(region, known);
        }
        return known.byEndpoint();
    }

    private static void addEndpoints(Map<Endpoint, ServiceConnectMember> index, ServiceConnectMember connectMember) {
        for (ServiceConnectMember.Revision revision : connectMember.revisions()) {
            for (var port : revision.ports()) {
                index.put(new Endpoint(revision.namespaceId(), port.settings().discoveryName()), connectMember);
            }
        }
    }
}
