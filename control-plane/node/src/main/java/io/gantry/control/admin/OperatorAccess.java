package io.gantry.control.admin;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiCatalog;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.operator.OperatorApi;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.ManagedResourceGuard;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.DescribeContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTasksRequest;
import software.amazon.awssdk.services.ecs.model.ListClustersRequest;
import software.amazon.awssdk.services.ecs.model.ListContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesRequest;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import tools.jackson.databind.JsonNode;

/** Authorizes operator calls. A few are also allowed to those who may describe their subject. */
public record OperatorAccess(Authorizer authorizer, ApiCatalog catalog) implements OperatorApi.Access {
    @Override
    public void require(Caller caller, String call, Supplier<JsonNode> request) {
        authorizer.requireOperator(
                caller,
                call,
                switch (call) {
                    case "why" -> scope -> describing(scope, request.get());
                    case "summary" -> this::summarizing;
                    case "status" -> _ -> List.of(Permission.of("ecs:DescribeClusters", Permission.ANY_RESOURCE));
                    // A link grants only what its creator's key does.
                    case "console-link" -> _ -> List.of();
                    // They tell a worker only about itself.
                    case "own-findings", "own-drain-status" -> _ -> List.of();
                    default -> null;
                });
        if (!Authorizer.isRoot(caller.identity())
                && Subjects.clusterOf(request.get()).equals(ManagedTasks.CLUSTER)) {
            throw ManagedResourceGuard.denial(ManagedTasks.CLUSTER, false);
        }
    }

    /** What listing and describing all that a {@link Summary} holds would need. */
    private List<Permission> summarizing(Scope scope) {
        ClusterState state = ClusterState.of(scope.state());
        var needed = new ArrayList<>(of(scope, ListClustersRequest.builder().build()));
        for (String cluster : Summary.clusters(state, false)) {
            List<String> services = Summary.services(state, cluster)
                    .map(each -> each.key().name())
                    .toList();
            List<String> workers = Summary.workers(state, cluster)
                    .map(each -> each.id().toString())
                    .toList();
            needed.addAll(
                    of(scope, ListServicesRequest.builder().cluster(cluster).build()));
            needed.addAll(of(scope, ListTasksRequest.builder().cluster(cluster).build()));
            needed.addAll(of(
                    scope,
                    ListContainerInstancesRequest.builder().cluster(cluster).build()));
            needed.addAll(of(
                    scope,
                    DescribeServicesRequest.builder()
                            .cluster(cluster)
                            .services(services)
                            .build()));
            needed.addAll(of(
                    scope,
                    DescribeContainerInstancesRequest.builder()
                            .cluster(cluster)
                            .containerInstances(workers)
                            .build()));
        }
        return needed;
    }

    /** A subject that this state lacks may be either a service or a task. */
    private List<Permission> describing(Scope scope, JsonNode request) {
        var subjects = new Subjects(ClusterState.of(scope.state()), Subjects.clusterOf(request));
        String name = request.path("subject").asString("");
        boolean service = subjects.service(name) != null;
        String task = service ? null : taskId(subjects, name);
        var needed = new ArrayList<Permission>();
        if (task == null) {
            needed.addAll(of(
                    scope,
                    DescribeServicesRequest.builder()
                            .cluster(subjects.cluster())
                            .services(Subjects.last(name))
                            .build()));
        }
        if (!service) {
            needed.addAll(of(
                    scope,
                    DescribeTasksRequest.builder()
                            .cluster(subjects.cluster())
                            .tasks(task == null ? Subjects.last(name) : task)
                            .build()));
        }
        return needed;
    }

    private static @Nullable String taskId(Subjects subjects, String name) {
        Job job = subjects.job(name);
        if (job != null) {
            return job.id().toString();
        }
        Task task = subjects.task(name);
        return task == null ? null : task.id().toString();
    }

    private List<Permission> of(Scope scope, SdkPojo request) {
        return catalog.operationOf(request).permissionsOf(scope, request);
    }
}
