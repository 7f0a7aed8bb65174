package io.gantry.control.services.ecs.api;

import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.daemon.DaemonRefs;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.ManagedDefinition;
import io.gantry.control.services.ecs.core.state.Taggable;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.tagging.Tagged;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.EcsException;

/**
 * Turns any spelling of a resource's name into a permission on its one ARN. It rejects no name: the
 * handlers do that.
 */
final class EcsResources {
    private final Scope scope;
    private final ClusterState state;
    private final EcsArns arns;

    EcsResources(Scope scope) {
        this.scope = scope;
        this.state = ClusterState.of(scope.state());
        this.arns = EcsArns.of(state);
    }

    static String lastPart(String given) {
        return given.substring(given.lastIndexOf('/') + 1);
    }

    static String clusterName(String given) {
        return given.isEmpty() ? "default" : lastPart(given);
    }

    /** The parts of an ARN that follow its resource type. */
    private static List<String> path(String given) {
        Arn arn = Arn.parse(given);
        return arn == null ? List.of(given) : List.of(arn.resourceName().split("/", -1));
    }

    Permission cluster(String given) {
        return in(clusterName(given), arns.cluster(clusterName(given)));
    }

    /** An action without a resource, for which policies can test the cluster. */
    Permission within(String cluster) {
        return scope.on(Permission.ANY_RESOURCE).with("ecs:cluster", arns.cluster(cluster));
    }

    /** A service or a daemon; an ARN's own cluster counts. */
    Permission named(String type, String cluster, String given) {
        List<String> path = path(given);
        String own = path.size() > 1 ? path.getFirst() : cluster;
        return in(
                own, scope.arn("ecs", type + '/' + own + '/' + path.get(path.size() > 1 ? 1 : 0)));
    }

    /**
     * The service or daemon that a deployment or revision belongs to, and then the deployment or
     * revision.
     */
    List<Permission> withOwner(String type, String given) {
        Permission owner = named(type, "default", given);
        Arn arn = Arn.parse(given);
        return arn == null
                ? List.of(owner)
                : List.of(
                        owner,
                        new Permission(
                                scope.action(), scope.arn("ecs", arn.resource()), owner.context()));
    }

    Permission taskSet(String cluster, String service, String given) {
        Permission owner = named("service", cluster, service);
        String number = lastPart(given).replaceFirst("^0+(?=.)", "");
        String arn = owner.resource().replace(":service/", ":task-set/") + "/ecs-svc/" + number;
        return in(cluster, arn).with("ecs:service", owner.resource());
    }

    Permission task(String cluster, String given) {
        TaskId id = TaskId.find(lastPart(given));
        Task task = id == null ? null : state.tasks().get(id);
        String own = task == null ? cluster : task.cluster();
        return in(own, arns.task(own, id == null ? lastPart(given) : id.toString()));
    }

    Permission instance(String cluster, String given) {
        WorkerId id = WorkerId.find(lastPart(given));
        Worker worker = id == null ? null : state.workers().get(id);
        String own = worker == null || FargatePool.isProxy(worker) ? cluster : worker.cluster();
        return in(own, arns.instance(own, id == null ? lastPart(given) : id.toString()));
    }

    Permission capacityProvider(String given) {
        return tagged(arns.capacityProvider(lastPart(given)));
    }

    /** A revision of either type of definition. */
    record Revision(TaskDefinitionKey key, SdkPojo model) {}

    /** The revision that a name means; null if there is none. */
    @Nullable Revision findDefinition(String given, boolean daemon) {
        try {
            if (daemon) {
                ManagedDefinition row = new DaemonRefs(state).definition(state, given);
                return row == null ? null : new Revision(row.key(), row.definition());
            }
            var refs = new Refs(arns);
            TaskDefinitionRow row = refs.find(state, refs.definition(given));
            return row == null ? null : new Revision(row.key(), row.definition());
        } catch (EcsException malformed) {
            return null;
        }
    }

    Permission definition(String given, boolean daemon) {
        Revision row = findDefinition(given, daemon);
        String name = lastPart(given);
        String type = daemon ? "daemon-task-definition/" : "task-definition/";
        return tagged(
                row != null
                        ? arns.taskDefinition(row.key())
                        : scope.arn("ecs", type + (name.contains(":") ? name : name + ":*")));
    }

    /** Any resource that can have tags, by its ARN. */
    Permission byArn(String given) {
        Arn arn = Arn.parse(given);
        List<String> path = path(given);
        return switch (arn == null ? "" : arn.resourceType()) {
            case "cluster" -> cluster(given);
            case "service" -> named("service", "default", given);
            case "daemon" -> named("daemon", "default", given);
            case "task" -> task(path.getFirst(), given);
            case "container-instance" -> instance(path.getFirst(), given);
            case "task-set" -> taskSet(path.getFirst(), given, given);
            case "task-definition" -> definition(given, false);
            case "daemon-task-definition" -> definition(given, true);
            case "capacity-provider" -> capacityProvider(given);
            default -> scope.on(Permission.ANY_RESOURCE);
        };
    }

    private Permission in(String cluster, String arn) {
        return tagged(arn).with("ecs:cluster", arns.cluster(cluster));
    }

    private Permission tagged(String arn) {
        var tags = new HashMap<String, String>();
        try {
            Taggable resource = ResourceTags.resource(state, arn);
            if (resource != null) {
                Tagged.of(state, resource)
                        .tags()
                        .forEach(
                                tag ->
                                        tags.put(
                                                tag.key(),
                                                Objects.requireNonNullElse(tag.value(), "")));
            }
        } catch (EcsException notAResource) {
            return scope.on(arn);
        }
        return scope.on(arn).withResourceTags(tags);
    }
}
