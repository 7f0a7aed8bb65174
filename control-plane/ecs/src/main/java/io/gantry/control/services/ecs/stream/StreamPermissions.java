package io.gantry.control.services.ecs.stream;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/** Declares the permission that a client needs to open a stream. */
final class StreamPermissions {
    private StreamPermissions() {}

    /** The action on the task; on the name as given if that names no container. */
    static List<Permission> of(ClusterState state, StreamRequest request) {
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        String cluster = lastPart(request.cluster());
        String action = request.kind() == StreamRequest.Kind.EXEC ? "ecs:ExecuteCommand" : "gantry:StreamLogs";
        String id = lastPart(request.task());
        String container = request.container();
        var tags = new HashMap<String, String>();
        try {
            Task task = Target.task(state, cluster, request.task());
            id = task.id().toString();
            task.tags().forEach(tag -> tags.put(tag.key(), Objects.requireNonNullElse(tag.value(), "")));
            container = Target.container(task, container).name();
        } catch (StreamRefused notFound) {
            // An authorized caller gets this error when the stream is opened.
        }
        String task = Arn.ecs(realm.region(), realm.account(), "task/" + cluster + '/' + id)
                .toString();
        return List.of(Permission.of(action, task)
                .with(
                        "ecs:cluster",
                        Arn.ecs(realm.region(), realm.account(), "cluster/" + cluster)
                                .toString())
                .with("ecs:task", task)
                .with("ecs:container-name", container)
                .withResourceTags(tags));
    }

    private static String lastPart(String name) {
        return name.substring(name.lastIndexOf('/') + 1);
    }
}
