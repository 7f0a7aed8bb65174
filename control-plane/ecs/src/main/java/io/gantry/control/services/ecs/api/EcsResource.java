package io.gantry.control.services.ecs.api;

import io.gantry.common.model.Arn;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.Refs;
import io.gantry.control.services.ecs.api.common.Tags;
import io.gantry.control.services.ecs.api.daemon.DaemonRefs;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Job;
import io.gantry.control.services.ecs.core.state.ManagedDefinition;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.tagging.Tagged;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.EcsException;

/**
 * The types of resource of ECS. Turns any spelling of a name into a permission on its one ARN, and rejects no name: the
 * handlers do that. Most names depend on the request's cluster, so operations declare {@link #named} or
 * {@link #created} as their permissions.
 */
@SuppressWarnings("ImmutableEnumChecker") // The members never change.
enum EcsResource {
    CLUSTER("clusterName", "cluster", "clusters"),
    CAPACITY_PROVIDER("name", "capacityProvider", "capacityProviders"),
    CONTAINER_INSTANCE("containerInstance", "containerInstances", "attributes.targetId"),
    TASK_DEFINITION("taskDefinition", "taskDefinitions"),
    TASK("task", "tasks"),
    SERVICE("serviceName", "service", "services", "serviceArn"),
    TASK_SET("taskSet", "taskSets"),
    DAEMON_TASK_DEFINITION("daemonTaskDefinition"),
    DAEMON("daemonName", "daemonArn");

    private static final String DEFAULT_CLUSTER = "default";

    private final String type = name().toLowerCase(Locale.ROOT).replace('_', '-');
    private final String[] members;

    EcsResource(String... members) {
        this.members = members;
    }

    /** The declaration for the tagging API, which has only the active resources. */
    ApiResource<String> declaration() {
        return new ApiResource<String>(
                        "ecs:" + type,
                        type + '/',
                        (scope, name) -> active(scope, arn(scope, name)),
                        scope -> arns(ClusterState.of(scope.state()))
                                .flatMap(arn -> Stream.ofNullable(active(scope, arn))),
                        ResourceTags::unknown)
                .tags(Tags.RULES);
    }

    private static @Nullable Resource<String> active(Scope scope, String arn) {
        Tagged found = ResourceTags.find(ClusterState.of(scope.state()), arn);
        return found == null || found.refusal() != null || ManagedTasks.hides(arn)
                ? null
                : Resource.of(arn, arn).withTags(Tags.asMap(found.tags()));
    }

    private Stream<String> arns(ClusterState state) {
        EcsArns arns = EcsArns.of(state);
        return switch (this) {
            case CLUSTER -> state.clusters().values().map(row -> arns.cluster(row.name()));
            case CAPACITY_PROVIDER -> state.capacityProviders().values().map(row -> arns.capacityProvider(row.name()));
            case CONTAINER_INSTANCE -> state.workers().values().map(row -> arns.instance(row.cluster(), row.id()));
            case TASK_DEFINITION ->
                state.taskDefinitions()
                        .values()
                        .filter(row -> !row.key().isDaemon())
                        .map(row -> arns.taskDefinition(row.key()));
            case TASK ->
                Stream.concat(
                                state.tasks().values(),
                                state.jobs().rows().values().map(Job::shown))
                        .map(row -> arns.task(row.cluster(), row.id()))
                        .distinct();
            case SERVICE -> state.services().values().map(row -> arns.service(row.key()));
            case TASK_SET -> state.services().values().flatMap(row -> taskSets(arns, row));
            case DAEMON_TASK_DEFINITION ->
                state.managed().definitions().values().map(row -> arns.taskDefinition(row.key()));
            case DAEMON -> state.managed().daemons().values().map(row -> arns.daemon(row.key()));
        };
    }

    private static Stream<String> taskSets(EcsArns arns, Service service) {
        return service.deployments().stream().map(each -> arns.taskSet(service.key(), each.number()));
    }

    /** The action on each resource that a request names. */
    List<Permission> named(Scope scope, SdkPojo request) {
        List<String> names = RequestMembers.texts(request, members);
        String parent = parentIn(scope, request);
        return switch (this) {
            case CLUSTER, TASK_SET ->
                each(scope, parent, names.isEmpty() ? List.of(this == CLUSTER ? "" : "*") : names);
            default -> names.isEmpty() ? inCluster(scope, request) : each(scope, parent, names);
        };
    }

    private List<Permission> each(Scope scope, String parent, List<String> names) {
        return names.stream().map(name -> permission(scope, parent, name)).toList();
    }

    /** The action on all of this type in the request's cluster. */
    List<Permission> all(Scope scope, SdkPojo request) {
        return List.of(permission(scope, parentIn(scope, request), "*"));
    }

    /** The action on a new resource, and the tag action if the request has tags. */
    List<Permission> created(Scope scope, SdkPojo request) {
        String name = switch (this) {
            case TASK_DEFINITION, DAEMON_TASK_DEFINITION -> RequestMembers.text(request, "family") + ":*";
            case TASK_SET -> "*";
            default -> RequestMembers.text(request, members);
        };
        Permission create = permission(scope, parentIn(scope, request), name);
        return withTagAction(request, create, create.resource());
    }

    static List<Permission> withTagAction(SdkPojo request, Permission create, String tagged) {
        return RequestMembers.tags(request).isEmpty()
                ? List.of(create)
                : List.of(
                        create,
                        new Permission("ecs:TagResource", tagged, create.context())
                                .with("ecs:CreateAction", create.action().substring("ecs:".length())));
    }

    /** The action on deployments or revisions, and on the service or daemon of each. */
    List<Permission> owning(Scope scope, SdkPojo request) {
        var needed = new ArrayList<Permission>();
        for (String given :
                RequestMembers.texts(request, type + "DeploymentArn", type + "DeploymentArns", type + "RevisionArns")) {
            Permission named = permission(scope, DEFAULT_CLUSTER, given);
            Permission owner = named.with("ecs:" + type, named.resource());
            needed.add(owner);
            Arn arn = Arn.parse(given);
            if (arn != null) {
                needed.add(new Permission(scope.action(), scope.arn("ecs", arn.resource()), owner.context()));
            }
        }
        return needed.isEmpty() ? inCluster(scope, request) : needed;
    }

    /** An action without a resource, for which policies can test the cluster. */
    static List<Permission> inCluster(Scope scope, SdkPojo request) {
        return List.of(scope.on(Permission.ANY_RESOURCE)
                .with("ecs:cluster", CLUSTER.arn(scope, CLUSTER.parentIn(scope, request))));
    }

    /** The action on a resource of any type. */
    static List<Permission> byArn(Scope scope, SdkPojo request) {
        String given = RequestMembers.text(request, "resourceArn");
        Arn arn = Arn.parse(given);
        for (EcsResource each : values()) {
            if (arn != null && each.type.equals(arn.resourceType())) {
                String parent = switch (each) {
                    case SERVICE, DAEMON -> DEFAULT_CLUSTER;
                    case TASK_SET -> SERVICE.nameOf(scope, DEFAULT_CLUSTER, given);
                    default -> firstPart(arn.resourceName());
                };
                return List.of(each.permission(scope, parent, given));
            }
        }
        return List.of(scope.on(Permission.ANY_RESOURCE));
    }

    /** The parent is the name of the cluster, or for a task set {@code cluster/service}. */
    Permission permission(Scope scope, String parent, String given) {
        String name = nameOf(scope, parent, given);
        Permission own = scope.on(arn(scope, name));
        Tagged found = ResourceTags.find(ClusterState.of(scope.state()), own.resource());
        if (found != null && !found.tags().isEmpty()) {
            own = own.withResourceTags(Tags.asMap(found.tags()));
        }
        return switch (this) {
            case CAPACITY_PROVIDER, TASK_DEFINITION, DAEMON_TASK_DEFINITION -> own;
            default ->
                own.with("ecs:cluster", CLUSTER.arn(scope, firstPart(name)))
                        .with("ecs:service", this == TASK_SET ? SERVICE.arn(scope, parent) : null);
        };
    }

    private String parentIn(Scope scope, SdkPojo request) {
        String cluster = CLUSTER.nameOf(scope, "", RequestMembers.text(request, "cluster", "clusterArn"));
        return this == TASK_SET ? SERVICE.nameOf(scope, cluster, RequestMembers.text(request, "service")) : cluster;
    }

    /** What follows the type in the ARN. The cluster of a row or an ARN overrides the parent. */
    private String nameOf(Scope scope, String parent, String given) {
        ClusterState state = ClusterState.of(scope.state());
        String last = given.substring(given.lastIndexOf('/') + 1);
        return switch (this) {
            case CLUSTER -> given.isEmpty() ? DEFAULT_CLUSTER : last;
            case CAPACITY_PROVIDER -> last;
            case CONTAINER_INSTANCE -> {
                WorkerId id = WorkerId.find(last);
                Worker row = id == null ? null : state.workers().get(id);
                yield (row == null || FargatePool.isProxy(row) ? parent : row.cluster())
                        + '/'
                        + Objects.toString(id, last);
            }
            case TASK -> {
                TaskId id = TaskId.find(last);
                Task row = id == null ? null : state.described(id);
                yield (row == null ? parent : row.cluster()) + '/' + Objects.toString(id, last);
            }
            case SERVICE, DAEMON -> {
                Arn arn = Arn.parse(given);
                List<String> path = arn == null
                        ? List.of(given)
                        : List.of(arn.resourceName().split("/", -1));
                yield path.size() > 1 ? path.getFirst() + '/' + path.get(1) : parent + '/' + path.getFirst();
            }
            case TASK_SET -> parent + "/ecs-svc/" + last.replaceFirst("^0+(?=.)", "");
            case TASK_DEFINITION, DAEMON_TASK_DEFINITION -> {
                Revision row = revision(scope, given);
                yield row != null ? row.name() : last.contains(":") ? last : last + ":*";
            }
        };
    }

    /** A revision of either type of definition. */
    record Revision(String name, SdkPojo model) {}

    /** The revision that a name of this type means; null if there is none. */
    @Nullable Revision revision(Scope scope, String given) {
        ClusterState state = ClusterState.of(scope.state());
        try {
            if (this == DAEMON_TASK_DEFINITION) {
                ManagedDefinition row = new DaemonRefs(state).definition(state, given);
                return row == null ? null : new Revision(row.key().plain(), row.definition());
            }
            var refs = new Refs(EcsArns.of(state));
            TaskDefinitionRow row = refs.find(state, refs.definition(given));
            return row == null ? null : new Revision(row.key().toString(), row.definition());
        } catch (EcsException malformed) {
            return null;
        }
    }

    private String arn(Scope scope, String name) {
        return scope.arn("ecs", type + '/' + name);
    }

    private static String firstPart(String name) {
        return name.split("/", 2)[0];
    }
}
