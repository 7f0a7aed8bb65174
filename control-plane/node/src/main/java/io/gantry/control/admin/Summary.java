package io.gantry.control.admin;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * One compact row for each of a region's {@code services} and {@code workers}, a small fraction of the size of their
 * descriptions. Only an account's own key gets the services and groups of the managed tasks.
 */
public record Summary(Replica replica) implements OperatorCall {
    @Override
    public JsonNode answer(JsonNode request) {
        return summarize(true);
    }

    @Override
    public JsonNode answer(JsonNode request, Identity caller) {
        return summarize(Authorizer.isRoot(caller));
    }

    private JsonNode summarize(boolean withManaged) {
        ClusterState state = Subjects.fresh(replica);
        ObjectNode summary = JsonMapper.shared().createObjectNode();
        ArrayNode services = summary.putArray("services");
        ArrayNode workers = summary.putArray("workers");
        for (String cluster : clusters(state, withManaged)) {
            services(state, cluster).forEach(each -> describe(state, each, services.addObject()));
            workers(state, cluster)
                    .forEach(each -> describe(each, groups(state, each, withManaged), workers.addObject()));
        }
        return summary;
    }

    static List<String> clusters(ClusterState state, boolean withManaged) {
        return state.clusters()
                .values()
                .filter(Cluster::active)
                .map(Cluster::name)
                .filter(name -> withManaged || !name.equals(ManagedTasks.CLUSTER))
                .toList();
    }

    static Stream<Service> services(ClusterState state, String cluster) {
        return state.servicesOf(cluster).filter(each -> each.status() != Service.LifeStatus.INACTIVE);
    }

    static Stream<Worker> workers(ClusterState state, String cluster) {
        return state.workersOf(cluster).filter(each -> each.status() != Worker.Status.INACTIVE);
    }

    private static void describe(ClusterState state, Service service, ObjectNode row) {
        List<Deployment> all = service.deployments();
        Deployment primary = service.external() ? service.primarySet() : service.primary();
        int failed = primary == null ? 0 : primary.failed();
        if (failed > 0 && !service.steady()) {
            row.put("failure", WhyRollout.latestFailure(state, service));
        }
        row.put("cluster", service.key().cluster())
                .put("name", service.key().name())
                .put("status", service.status().name())
                .put(
                        "definition",
                        primary == null ? "" : primary.taskDefinition().toString())
                .put("desired", service.desiredCount())
                .put("running", all.stream().mapToInt(Deployment::running).sum())
                .put("pending", all.stream().mapToInt(Deployment::pending).sum())
                .put(
                        "rollout",
                        service.external() ? "" : service.primary().rollout().name())
                .put("failed", failed)
                .put(
                        "event",
                        service.events().isEmpty()
                                ? ""
                                : service.events().getFirst().message());
    }

    /** The number of tasks of each group on a worker. */
    private static Map<String, Integer> groups(ClusterState state, Worker worker, boolean withManaged) {
        var groups = new TreeMap<String, Integer>();
        if (withManaged || !FargatePool.contains(state.state(), worker)) {
            worker.groups().wanted().forEach(groups::put);
        } else {
            state.aliveOn(worker.id())
                    .filter(task -> task.wanted() && !task.cluster().equals(ManagedTasks.CLUSTER))
                    .forEach(task -> groups.merge(task.group(), 1, Integer::sum));
        }
        return groups;
    }

    private static void describe(Worker worker, Map<String, Integer> groups, ObjectNode row) {
        String id = worker.id().toString();
        row.put("id", id)
                .put("cluster", worker.cluster())
                .put("name", worker.attributes().getOrDefault("gantry.worker-name", id))
                .put("zone", worker.attributes().getOrDefault("ecs.availability-zone", ""))
                .put("status", worker.status().name())
                .put("connected", worker.connected())
                .put("cpu", worker.total().cpuUnits())
                .put("memory", worker.total().memoryMib())
                .put("freeCpu", worker.free().cpuUnits())
                .put("freeMemory", worker.free().memoryMib())
                .put("tasks", worker.running() + worker.pending());
        groups.forEach(row.putObject("groups")::put);
    }
}
