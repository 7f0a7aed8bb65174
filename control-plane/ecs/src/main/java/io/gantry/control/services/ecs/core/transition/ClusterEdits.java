package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.services.ecs.core.command.ClusterCommand.CreateCluster;
import io.gantry.control.services.ecs.core.command.ClusterCommand.DeleteCluster;
import io.gantry.control.services.ecs.core.command.ClusterCommand.UpdateCluster;
import io.gantry.control.services.ecs.core.connect.DiscoveryServices;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ClusterServiceConnectDefaults;

/** Changes to clusters. */
final class ClusterEdits {
    /** How long a deleted cluster can still be described; ECS only says "for a while". */
    private static final long KEPT_MILLIS = 60L * 60 * 1000;

    private final Transaction edit;

    ClusterEdits(Transaction edit) {
        this.edit = edit;
    }

    Reply create(CreateCluster create) {
        String name = create.spec().clusterName();
        if (edit.activeCluster(name) == null) {
            Refused wrong = edit.capacity().refusal(create.spec());
            if (wrong != null) {
                return wrong;
            }
            return put(Cluster.created(name, create.spec()), create.spec().serviceConnectDefaults());
        }
        return Transaction.done();
    }

    Reply update(UpdateCluster update) {
        Cluster cluster = edit.activeCluster(update.name());
        if (cluster == null) {
            return Transaction.noCluster();
        }
        var next = cluster.spec().toBuilder();
        if (update.change().hasSettings()) {
            next.settings(update.change().settings());
        }
        if (update.change().configuration() != null) {
            next.configuration(update.change().configuration());
        }
        return put(cluster.with(next.build()), update.change().serviceConnectDefaults());
    }

    /** Stores a cluster with the ARN of its default namespace, if a request names one. */
    private Reply put(Cluster cluster, @Nullable ClusterServiceConnectDefaults defaults) {
        if (defaults == null) {
            edit.clusterRows().put(cluster.name(), cluster);
            return Transaction.done();
        }
        ClusterServiceConnectDefaults resolved = null;
        if (!defaults.namespace().isEmpty()) {
            String arn = DiscoveryServices.provideNamespace(edit.tx, defaults.namespace());
            if (arn == null) {
                return Transaction.refused(
                        Cause.INVALID_PARAMETER,
                        "The namespace %s does not exist and cannot be created; check the quota of Cloud Map namespaces."
                                .formatted(defaults.namespace()));
            }
            resolved = ClusterServiceConnectDefaults.builder().namespace(arn).build();
        }
        return put(
                cluster.with(cluster.spec().toBuilder()
                        .serviceConnectDefaults(resolved)
                        .build()),
                null);
    }

    /** The guards and their order are those of ECS. */
    Reply delete(DeleteCluster delete) {
        Cluster cluster = edit.activeCluster(delete.name());
        if (cluster == null) {
            return Transaction.noCluster();
        }
        if (cluster.services() > 0) {
            return Transaction.refused(
                    Cause.CLUSTER_CONTAINS_SERVICES, "The Cluster cannot be deleted while Services are active.");
        }
        if (edit.before.managed().daemonsOf(cluster.name()).findFirst().isPresent()) {
            return Transaction.refused(
                    Cause.CLUSTER_CONTAINS_SERVICES, "The Cluster cannot be deleted while Daemons are active.");
        }
        if (cluster.instances() > 0) {
            return Transaction.refused(
                    Cause.CLUSTER_CONTAINS_INSTANCES,
                    "The Cluster cannot be deleted while Container Instances are active or" + " draining.");
        }
        if (cluster.tasks().alive() > 0) {
            return Transaction.refused(
                    Cause.CLUSTER_CONTAINS_TASKS, "The Cluster cannot be deleted while Tasks are active.");
        }
        edit.clusterRows().put(cluster.name(), cluster.deleted(edit.nowMillis));
        edit.due(KEPT_MILLIS, EcsDeadline.FORGET_CLUSTER, cluster.name());
        return Transaction.done();
    }

    /** A cluster that was created and deleted again meanwhile has a later deadline of its own. */
    void forget(String name) {
        Cluster cluster = edit.clusterRows().get(name);
        if (cluster != null && !cluster.active() && cluster.deletedAtMillis() + KEPT_MILLIS <= edit.nowMillis) {
            edit.clusterRows().remove(name);
        }
    }
}
