package io.gantry.control.services.ecs.workerauth;

import io.gantry.common.model.Arn;
import io.gantry.common.model.AwsLogsOptions;
import io.gantry.common.model.SecretReference;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.common.traffic.AccessLogs;
import io.gantry.common.wire.AssumedRole;
import io.gantry.control.aws.core.WorkerKey;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.instance.AgentModel;
import io.gantry.control.services.ecs.api.instance.Agents;
import io.gantry.control.services.ecs.auth.ExecutionRights;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import io.gantry.control.services.elb.core.S3AccessLogs;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.CreateLogStreamRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.PutLogEventsRequest;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.DiscoverPollEndpointRequest;
import software.amazon.awssdk.services.ecs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecs.model.LogConfiguration;
import software.amazon.awssdk.services.ecs.model.Secret;
import software.amazon.awssdk.services.ecs.model.SubmitAttachmentStateChangesRequest;
import software.amazon.awssdk.services.ecs.model.SubmitContainerStateChangeRequest;
import software.amazon.awssdk.services.ecs.model.SubmitTaskStateChangeRequest;
import software.amazon.awssdk.services.secretsmanager.model.GetSecretValueRequest;
import software.amazon.awssdk.services.ssm.model.GetParametersRequest;

/**
 * Decides whether a request concerns only a worker and the tasks placed on it. The request is not validated yet, so any
 * member can be null.
 *
 * @param region that the request is signed for
 */
record WorkerScope(State root, WorkerKey key, String region) {
    private static final String DEFAULT_CLUSTER = "default";

    /** A container of a task on the worker, in the region of that task. */
    private record Placed(
            InstallationIdentity realm, Task task, TaskDefinitionRow row, ContainerDefinition container) {}

    /** Whether the worker may make the request in its own right. */
    boolean covers(SdkPojo request) {
        boolean home = region.equals(key.region().region());
        return switch (request) {
            // Apply validates the cluster and the container instance.
            case AgentModel.RegisterContainerInstanceRequest _ -> home;
            case DiscoverPollEndpointRequest _, SubmitAttachmentStateChangesRequest _ -> true;
            case CreateClusterRequest create ->
                home
                        && key.cluster().equals(DEFAULT_CLUSTER)
                        && create.equalsBySdkFields(CreateClusterRequest.builder()
                                .clusterName(DEFAULT_CLUSTER)
                                .build());
            case SubmitTaskStateChangeRequest _, SubmitContainerStateChangeRequest _ ->
                ownsTask(Agents.task(subject(request))) || reportsUnknownTask(root, request);
            case ListTagsForResourceRequest tags -> ownsArn(tags.resourceArn());
            case CreateLogStreamRequest create -> hostsBalancerOf(create.logGroupName(), create.logStreamName());
            case PutLogEventsRequest put -> hostsBalancerOf(put.logGroupName(), put.logStreamName());
            default -> false;
        };
    }

    /** The execution roles, named or implicit, of the worker's tasks that need the request. */
    Stream<AssumedRole> rolesNeeding(SdkPojo request) {
        Stream<Placed> needing = switch (request) {
            case GetParametersRequest get ->
                withoutRole()
                        .filter(placed ->
                                !get.names().isEmpty() && secrets(placed).containsAll(get.names()));
            case GetSecretValueRequest get ->
                withoutRole()
                        .filter(placed ->
                                secrets(placed).stream().anyMatch(from -> isVersion(SecretReference.parse(from), get)));
            case CreateLogGroupRequest create -> loggingTo(create.logGroupName(), null);
            case CreateLogStreamRequest create -> loggingTo(create.logGroupName(), create.logStreamName());
            case PutLogEventsRequest put -> loggingTo(put.logGroupName(), put.logStreamName());
            default -> Stream.empty();
        };
        return needing.map(placed -> ExecutionRights.roleOf(placed.realm(), placed.task(), placed.row()))
                .distinct();
    }

    /** The resource that a request names, for the message of a denial. */
    static String subject(SdkPojo request) {
        String named = switch (request) {
            case SubmitTaskStateChangeRequest report -> report.task();
            case SubmitContainerStateChangeRequest report -> report.task();
            case ListTagsForResourceRequest tags -> tags.resourceArn();
            case GetParametersRequest get -> String.join(", ", get.names());
            case GetSecretValueRequest get -> get.secretId();
            case CreateLogGroupRequest create -> create.logGroupName();
            case CreateLogStreamRequest create -> create.logGroupName();
            case PutLogEventsRequest put -> put.logGroupName();
            default -> null;
        };
        return Objects.requireNonNullElse(named, Permission.ANY_RESOURCE);
    }

    /** Such a report changes nothing, and an agent would repeat it for ever if it were denied. */
    static boolean reportsUnknownTask(State root, SdkPojo request) {
        if (!(request instanceof SubmitTaskStateChangeRequest
                || request instanceof SubmitContainerStateChangeRequest)) {
            return false;
        }
        TaskId id = Agents.task(subject(request));
        return id == null || root.everywhere().allMatch(state -> state.get(EcsTables.TASKS, id) == null);
    }

    private List<ClusterState> states() {
        WorkerId instance = key.instance();
        return instance == null ? List.of() : FargatePool.statesOf(root.in(key.region()), instance);
    }

    private boolean ownsTask(@Nullable TaskId id) {
        return id != null
                && states().stream()
                        .map(state -> state.tasks().get(id))
                        .anyMatch(task -> task != null && task.worker().equals(key.instance()));
    }

    private boolean ownsArn(@Nullable String text) {
        Arn arn = text == null ? null : Arn.parse(text);
        WorkerId instance = key.instance();
        if (arn == null || instance == null) {
            return false;
        }
        return arn.resourceType().equals("task")
                ? ownsTask(Agents.task(text))
                : EcsArns.of(ClusterState.of(root.in(key.region())))
                        .instance(key.cluster(), instance)
                        .equals(text);
    }

    /** The containers of the worker's tasks in its own account, those of running tasks first. */
    private Stream<Placed> containers(boolean alsoStopped) {
        WorkerId instance = key.instance();
        if (instance == null) {
            return Stream.empty();
        }
        return states().stream()
                .filter(state ->
                        EcsArns.of(state).realm().account().equals(key.region().account()))
                .flatMap(state -> (alsoStopped ? state.tasksOn(instance) : state.aliveOn(instance))
                        .flatMap(task -> containers(state, task)));
    }

    private static Stream<Placed> containers(ClusterState state, Task task) {
        TaskDefinitionRow row = state.taskDefinitions().get(task.taskDefinition());
        if (row == null) {
            return Stream.empty();
        }
        return row.definition().containerDefinitions().stream()
                .map(each -> new Placed(EcsArns.of(state).realm(), task, row, each));
    }

    /** A task with an execution role gets its secrets with that role, whose policies decide. */
    private Stream<Placed> withoutRole() {
        return containers(false).filter(placed -> ExecutionRights.namedRole(placed.task(), placed.row()) == null);
    }

    /** The container's references to secrets in the region of the request. */
    private List<String> secrets(Placed placed) {
        return ExecutionRights.secretsOf(placed.container())
                .map(Secret::valueFrom)
                .filter(from -> {
                    Arn arn = Arn.parse(from);
                    return region.equals(arn == null ? placed.realm().region() : arn.region());
                })
                .toList();
    }

    private static boolean isVersion(@Nullable SecretReference reference, GetSecretValueRequest get) {
        return reference != null
                && reference.secretId().equals(get.secretId())
                && reference.versionStage().equals(Objects.requireNonNullElse(get.versionStage(), ""))
                && reference.versionId().equals(Objects.requireNonNullElse(get.versionId(), ""));
    }

    /** The last lines of a task can arrive after it has stopped. */
    private Stream<Placed> loggingTo(@Nullable String group, @Nullable String stream) {
        return group == null ? Stream.empty() : containers(true).filter(placed -> logsTo(placed, group, stream));
    }

    private boolean logsTo(Placed placed, String group, @Nullable String stream) {
        LogConfiguration logging = placed.container().logConfiguration();
        if (logging == null || !AwsLogsOptions.DRIVER.equals(logging.logDriverAsString())) {
            return false;
        }
        Map<String, String> options = logging.options();
        // Without a prefix, a stream has its container's id, which only the worker knows.
        String prefix = options.getOrDefault(AwsLogsOptions.STREAM_PREFIX, "");
        return group.equals(options.get(AwsLogsOptions.GROUP))
                && region.equals(options.get(AwsLogsOptions.REGION))
                && (stream == null || prefix.isEmpty() || stream.equals(streamName(prefix, placed)));
    }

    private static String streamName(String prefix, Placed placed) {
        return prefix + '/' + placed.container().name() + '/' + placed.task().id();
    }

    /** Whether the stream holds the access logs of a balancer that has a balancer node on the worker. */
    private boolean hostsBalancerOf(@Nullable String group, @Nullable String stream) {
        WorkerId instance = key.instance();
        return instance != null
                && group != null
                && stream != null
                && BalancerNodes.placements(root)
                        .anyMatch(placement ->
                                placement.nodeOn(instance) != null && isAccessLog(placement, group, stream));
    }

    private boolean isAccessLog(Placement placement, String group, String stream) {
        return placement.region().region().equals(region)
                && placement.region().account().equals(key.region().account())
                && stream.startsWith(AccessLogs.streamPrefix(placement.balancerArn()))
                && S3AccessLogs.logGroups(root.in(placement.region()), placement.balancerArn())
                        .contains(group);
    }
}
