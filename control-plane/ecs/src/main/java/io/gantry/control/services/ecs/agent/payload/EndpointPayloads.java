package io.gantry.control.services.ecs.agent.payload;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides for which services a task's SDKs call the installation. */
final class EndpointPayloads {
    private EndpointPayloads() {}

    /** Empty for a task without a role, or on an agent without a relay. */
    static List<AcsTask.Attachment> of(
            ClusterState state,
            InstallationIdentity realm,
            Task task,
            TaskDefinitionRow row,
            @Nullable PublicS3Endpoint outside) {
        Worker worker = state.workers().get(task.worker());
        boolean function = task.cluster().equals(ManagedTasks.CLUSTER)
                && task.containers().getFirst().name().equals(ManagedTasks.FUNCTION);
        if (worker == null
                || !worker.attributes().containsKey(AwsEndpoints.CAPABILITY)
                || (!function && TaskRoles.assumedBy(realm, task, row).stream().noneMatch(AssumedRole::application))) {
            return List.of();
        }
        Service service = task.service() == null ? null : state.services().get(task.service());
        var tags = new ArrayList<>(service == null ? task.tags() : service.tags());
        tags.addAll(row.tags());
        Cluster cluster = state.clusters().get(task.cluster());
        List<String> chosen = GantryTag.AWS_ENDPOINTS.namesIn(tags, cluster);
        boolean all = chosen.isEmpty()
                ? function || Boolean.TRUE.equals(state.policy().awsEndpoints())
                : chosen.contains("all");
        String tagged = GantryTag.S3_ENDPOINT.in(tags, cluster);
        // A presigned URL has the host of the endpoint.
        String s3 = tagged == null && outside != null && outside.isReachableBy(state, task) ? outside.url() : tagged;
        var services = GantryTag.SDK_SERVICES.stream()
                .filter(name -> all || chosen.contains(name))
                .map(name -> new AcsTask.AttachmentProperty(name, name.equals("s3") ? s3 : null))
                .toList();
        return services.isEmpty()
                ? List.of()
                : List.of(new AcsTask.Attachment(null, AwsEndpoints.ATTACHMENT, services));
    }
}
