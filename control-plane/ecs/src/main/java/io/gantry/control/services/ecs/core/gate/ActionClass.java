package io.gantry.control.services.ecs.core.gate;

import io.gantry.common.check.Check;
import io.gantry.control.aws.core.Limit;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Operations of ECS that share a limit, with the limits of ECS. Operations that ECS's list leaves
 * out are with those that are closest to them.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonECS/latest/APIReference/request-throttling.html">Request
 *     throttling for the Amazon ECS API</a>
 */
@SuppressWarnings("ImmutableEnumChecker") // its limit and its operations never change
public enum ActionClass {
    CLUSTER_MODIFY(
            new Limit(20, 1),
            "CreateCluster",
            "DeleteCluster",
            "PutClusterCapacityProviders",
            "UpdateCluster",
            "UpdateClusterSettings"),
    CLUSTER_READ(new Limit(50, 20), "DescribeClusters", "ListClusters"),
    TASK_DEFINITION_MODIFY(
            new Limit(20, 1),
            "DeregisterTaskDefinition",
            "RegisterTaskDefinition",
            "RegisterDaemonTaskDefinition"),
    TASK_DEFINITION_READ(
            new Limit(50, 20),
            "DescribeTaskDefinition",
            "ListTaskDefinitions",
            "ListTaskDefinitionFamilies",
            "DescribeDaemonTaskDefinition",
            "ListDaemonTaskDefinitions"),
    TASK_DEFINITION_DELETE(new Limit(5, 1), "DeleteTaskDefinitions", "DeleteDaemonTaskDefinition"),
    CAPACITY_PROVIDER_MODIFY(
            new Limit(10, 1),
            "CreateCapacityProvider",
            "DeleteCapacityProvider",
            "UpdateCapacityProvider"),
    CAPACITY_PROVIDER_READ(new Limit(50, 20), "DescribeCapacityProviders"),
    TAG_MODIFY(new Limit(20, 10), "TagResource", "UntagResource"),
    TAG_READ(new Limit(50, 20), "ListTagsForResource"),
    SETTING_MODIFY(
            new Limit(10, 1),
            "DeleteAccountSetting",
            "PutAccountSetting",
            "PutAccountSettingDefault"),
    SETTING_READ(new Limit(50, 20), "ListAccountSettings"),
    CLUSTER_RESOURCE_MODIFY(
            new Limit(100, 40),
            "DeleteAttributes",
            "DeregisterContainerInstance",
            "ExecuteCommand",
            "PutAttributes",
            "RunTask",
            "StartTask",
            "StopTask",
            "UpdateContainerAgent",
            "UpdateContainerInstancesState"),
    CLUSTER_RESOURCE_READ(
            new Limit(100, 20),
            "DescribeContainerInstances",
            "DescribeTasks",
            "ListAttributes",
            "ListContainerInstances",
            "ListTasks"),
    AGENT_MODIFY(
            new Limit(200, 120),
            "DiscoverPollEndpoint",
            "RegisterContainerInstance",
            "SubmitAttachmentStateChanges",
            "SubmitContainerStateChange",
            "SubmitTaskStateChange"),
    SERVICE_MODIFY(
            new Limit(50, 5),
            "CreateService",
            "DeleteService",
            "UpdateService",
            "ContinueServiceDeployment",
            "StopServiceDeployment",
            "CreateTaskSet",
            "DeleteTaskSet",
            "UpdateTaskSet",
            "UpdateServicePrimaryTaskSet",
            "CreateDaemon",
            "DeleteDaemon",
            "UpdateDaemon",
            "CreateExpressGatewayService",
            "DeleteExpressGatewayService",
            "UpdateExpressGatewayService"),
    SERVICE_READ(
            new Limit(100, 20),
            "DescribeServices",
            "ListServices",
            "DescribeTaskSets",
            "DescribeDaemon",
            "ListDaemons",
            "DescribeExpressGatewayService"),
    SERVICE_DEPLOYMENT_READ(
            new Limit(50, 20),
            "DescribeServiceDeployments",
            "ListServiceDeployments",
            "DescribeDaemonDeployments",
            "ListDaemonDeployments"),
    SERVICE_REVISION_READ(new Limit(50, 20), "DescribeServiceRevisions", "DescribeDaemonRevisions"),
    TASK_PROTECTION(new Limit(200, 80), "UpdateTaskProtection", "GetTaskProtection"),
    NAMESPACE_READ(new Limit(10, 1), "ListServicesByNamespace");

    private static final Map<String, ActionClass> BY_OPERATION = new HashMap<>();

    static {
        for (ActionClass each : values()) {
            for (String operation : each.operations) {
                Check.that(BY_OPERATION.put(operation, each) == null, operation);
            }
        }
    }

    private final Limit limit;
    private final Set<String> operations;

    ActionClass(Limit limit, String... operations) {
        this.limit = limit;
        this.operations = Set.of(operations);
    }

    /** The class of an operation of ECS; null if there is no such operation. */
    public static @Nullable ActionClass of(String operation) {
        return BY_OPERATION.get(operation);
    }

    public Set<String> operations() {
        return operations;
    }

    /** That of ECS. */
    public Limit limit() {
        return limit;
    }

    /** As settings name it, such as {@code service-modify}. */
    public String key() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The class of that name; null if there is none. */
    public static @Nullable ActionClass ofKey(String key) {
        return Arrays.stream(values())
                .filter(each -> each.key().equals(key))
                .findFirst()
                .orElse(null);
    }
}
