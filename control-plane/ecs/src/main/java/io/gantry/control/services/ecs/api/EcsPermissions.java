package io.gantry.control.services.ecs.api;

import static io.gantry.control.aws.RequestMembers.text;
import static io.gantry.control.aws.RequestMembers.texts;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.api.instance.AgentModel;
import io.gantry.control.services.ecs.auth.TaskPrincipals;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.ContinueServiceDeploymentRequest;
import software.amazon.awssdk.services.ecs.model.CreateCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.CreateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DeleteAccountSettingRequest;
import software.amazon.awssdk.services.ecs.model.DeleteAttributesRequest;
import software.amazon.awssdk.services.ecs.model.DeleteCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.DeleteClusterRequest;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DeleteDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DeleteExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteServiceRequest;
import software.amazon.awssdk.services.ecs.model.DeleteTaskDefinitionsRequest;
import software.amazon.awssdk.services.ecs.model.DeleteTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.DeregisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.DeregisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeCapacityProvidersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeClustersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonRevisionsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServiceDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServiceRevisionsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeServicesRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTaskSetsRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTasksRequest;
import software.amazon.awssdk.services.ecs.model.DiscoverPollEndpointRequest;
import software.amazon.awssdk.services.ecs.model.ExecuteCommandRequest;
import software.amazon.awssdk.services.ecs.model.GetTaskProtectionRequest;
import software.amazon.awssdk.services.ecs.model.ListAccountSettingsRequest;
import software.amazon.awssdk.services.ecs.model.ListAttributesRequest;
import software.amazon.awssdk.services.ecs.model.ListClustersRequest;
import software.amazon.awssdk.services.ecs.model.ListContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonTaskDefinitionsRequest;
import software.amazon.awssdk.services.ecs.model.ListDaemonsRequest;
import software.amazon.awssdk.services.ecs.model.ListServiceDeploymentsRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesByNamespaceRequest;
import software.amazon.awssdk.services.ecs.model.ListServicesRequest;
import software.amazon.awssdk.services.ecs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.ecs.model.ListTaskDefinitionFamiliesRequest;
import software.amazon.awssdk.services.ecs.model.ListTaskDefinitionsRequest;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.PutAccountSettingDefaultRequest;
import software.amazon.awssdk.services.ecs.model.PutAccountSettingRequest;
import software.amazon.awssdk.services.ecs.model.PutAttributesRequest;
import software.amazon.awssdk.services.ecs.model.PutClusterCapacityProvidersRequest;
import software.amazon.awssdk.services.ecs.model.RegisterDaemonTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.StartTaskRequest;
import software.amazon.awssdk.services.ecs.model.StopServiceDeploymentRequest;
import software.amazon.awssdk.services.ecs.model.StopTaskRequest;
import software.amazon.awssdk.services.ecs.model.SubmitAttachmentStateChangesRequest;
import software.amazon.awssdk.services.ecs.model.SubmitContainerStateChangeRequest;
import software.amazon.awssdk.services.ecs.model.SubmitTaskStateChangeRequest;
import software.amazon.awssdk.services.ecs.model.TagResourceRequest;
import software.amazon.awssdk.services.ecs.model.UntagResourceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.UpdateClusterRequest;
import software.amazon.awssdk.services.ecs.model.UpdateClusterSettingsRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerAgentRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;
import software.amazon.awssdk.services.ecs.model.UpdateDaemonRequest;
import software.amazon.awssdk.services.ecs.model.UpdateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServicePrimaryTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskProtectionRequest;
import software.amazon.awssdk.services.ecs.model.UpdateTaskSetRequest;

/**
 * Declares the actions and resources of ECS, as AWS's service authorization reference lists them.
 */
public final class EcsPermissions {
    private final Scope scope;
    private final SdkPojo request;
    private final EcsResources resources;
    private final String cluster;

    private EcsPermissions(Scope scope, SdkPojo request) {
        this.scope = scope;
        this.request = request;
        this.resources = new EcsResources(scope);
        this.cluster = EcsResources.clusterName(text(request, "cluster", "clusterArn"));
    }

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                ListClustersRequest.class,
                                ListServicesByNamespaceRequest.class,
                                ListTaskDefinitionsRequest.class,
                                ListTaskDefinitionFamiliesRequest.class,
                                DescribeTaskDefinitionRequest.class,
                                DeregisterTaskDefinitionRequest.class,
                                ListDaemonTaskDefinitionsRequest.class,
                                DiscoverPollEndpointRequest.class,
                                ListAccountSettingsRequest.class,
                                PutAccountSettingRequest.class,
                                PutAccountSettingDefaultRequest.class,
                                DeleteAccountSettingRequest.class);
        add(
                all,
                EcsPermissions::cluster,
                DeleteClusterRequest.class,
                UpdateClusterRequest.class,
                UpdateClusterSettingsRequest.class,
                PutClusterCapacityProvidersRequest.class,
                ListAttributesRequest.class,
                ListContainerInstancesRequest.class,
                DeregisterContainerInstanceRequest.class,
                SubmitTaskStateChangeRequest.class,
                SubmitContainerStateChangeRequest.class,
                SubmitAttachmentStateChangesRequest.class);
        add(all, EcsPermissions::clusters, DescribeClustersRequest.class);
        add(
                all,
                p -> p.create(p.resources.cluster(text(p.request, "clusterName"))),
                CreateClusterRequest.class);
        add(
                all,
                p -> p.create(p.resources.cluster(p.cluster)),
                AgentModel.RegisterContainerInstanceRequest.class);
        add(
                all,
                p -> List.of(p.resources.within(p.cluster)),
                ListServicesRequest.class,
                ListDaemonsRequest.class);
        add(all, p -> List.of(p.resources.instance(p.cluster, "*")), ListTasksRequest.class);
        add(
                all,
                p -> p.each(p.resources::instance, "containerInstance", "containerInstances"),
                DescribeContainerInstancesRequest.class,
                UpdateContainerInstancesStateRequest.class,
                UpdateContainerAgentRequest.class);
        add(
                all,
                EcsPermissions::attributes,
                PutAttributesRequest.class,
                DeleteAttributesRequest.class);
        add(
                all,
                p -> p.create(p.resources.capacityProvider(text(p.request, "name"))),
                CreateCapacityProviderRequest.class);
        add(
                all,
                p ->
                        p.each(
                                (_, name) -> p.resources.capacityProvider(name),
                                "name",
                                "capacityProvider",
                                "capacityProviders"),
                UpdateCapacityProviderRequest.class,
                DeleteCapacityProviderRequest.class,
                DescribeCapacityProvidersRequest.class);
        add(
                all,
                p ->
                        List.of(
                                RequestMembers.withTagsOf(
                                        p.request,
                                        p.resources.byArn(text(p.request, "resourceArn")))),
                TagResourceRequest.class,
                UntagResourceRequest.class,
                ListTagsForResourceRequest.class);
        declareTasks(all);
        declareServices(all);
        declareDaemons(all);
        return all;
    }

    private static void declareTasks(Permissions all) {
        all.all(ExecuteCommandRequest.class, EcsPermissions::execute);
        add(
                all,
                p -> p.create(p.resources.definition(text(p.request, "family") + ":*", false)),
                RegisterTaskDefinitionRequest.class);
        add(
                all,
                p -> p.each((_, name) -> p.resources.definition(name, false), "taskDefinitions"),
                DeleteTaskDefinitionsRequest.class);
        add(all, EcsPermissions::run, RunTaskRequest.class, StartTaskRequest.class);
        add(
                all,
                p -> p.each(p.resources::task, "task", "tasks"),
                DescribeTasksRequest.class,
                StopTaskRequest.class,
                GetTaskProtectionRequest.class,
                UpdateTaskProtectionRequest.class);
    }

    private static void declareServices(Permissions all) {
        add(
                all,
                p ->
                        p.create(
                                p.resources.named(
                                        "service", p.cluster, text(p.request, "serviceName"))),
                CreateServiceRequest.class,
                CreateExpressGatewayServiceRequest.class);
        add(
                all,
                p ->
                        p.each(
                                (cluster, name) -> p.resources.named("service", cluster, name),
                                "service",
                                "services",
                                "serviceArn"),
                UpdateServiceRequest.class,
                DeleteServiceRequest.class,
                DescribeServicesRequest.class,
                ListServiceDeploymentsRequest.class,
                UpdateServicePrimaryTaskSetRequest.class,
                UpdateExpressGatewayServiceRequest.class,
                DeleteExpressGatewayServiceRequest.class,
                DescribeExpressGatewayServiceRequest.class);
        add(
                all,
                p ->
                        p.withOwners(
                                "service",
                                "serviceDeploymentArn",
                                "serviceDeploymentArns",
                                "serviceRevisionArns"),
                StopServiceDeploymentRequest.class,
                ContinueServiceDeploymentRequest.class,
                DescribeServiceDeploymentsRequest.class,
                DescribeServiceRevisionsRequest.class);
        add(all, p -> p.create(p.taskSet("*")), CreateTaskSetRequest.class);
        add(
                all,
                EcsPermissions::taskSets,
                UpdateTaskSetRequest.class,
                DeleteTaskSetRequest.class,
                DescribeTaskSetsRequest.class);
    }

    private static void declareDaemons(Permissions all) {
        add(
                all,
                p -> p.create(p.resources.definition(text(p.request, "family") + ":*", true)),
                RegisterDaemonTaskDefinitionRequest.class);
        add(
                all,
                p ->
                        p.each(
                                (_, name) -> p.resources.definition(name, true),
                                "daemonTaskDefinition"),
                DescribeDaemonTaskDefinitionRequest.class,
                DeleteDaemonTaskDefinitionRequest.class);
        add(
                all,
                p ->
                        p.create(
                                p.resources.named(
                                        "daemon", p.cluster, text(p.request, "daemonName"))),
                CreateDaemonRequest.class);
        add(
                all,
                p ->
                        p.each(
                                (cluster, name) -> p.resources.named("daemon", cluster, name),
                                "daemonArn"),
                UpdateDaemonRequest.class,
                DeleteDaemonRequest.class,
                DescribeDaemonRequest.class,
                ListDaemonDeploymentsRequest.class);
        add(
                all,
                p -> p.withOwners("daemon", "daemonDeploymentArns", "daemonRevisionArns"),
                DescribeDaemonDeploymentsRequest.class,
                DescribeDaemonRevisionsRequest.class);
    }

    private static List<Permission> execute(Scope scope, ExecuteCommandRequest request) {
        var p = new EcsPermissions(scope, request);
        Permission task = p.resources.task(p.cluster, text(request, "task"));
        return List.of(
                task.with("ecs:task", task.resource())
                        .with("ecs:container-name", request.container()));
    }

    /** The permissions to pass the roles of a task definition to ECS. */
    public static List<Permission> passRolesOf(Scope scope, String definition) {
        EcsResources.Revision row = new EcsResources(scope).findDefinition(definition, false);
        return row == null ? List.of() : passRoles(scope, row.model());
    }

    @SafeVarargs
    private static void add(
            Permissions all,
            Function<EcsPermissions, List<Permission>> needs,
            Class<? extends SdkPojo>... types) {
        for (Class<? extends SdkPojo> type : types) {
            all.all(
                    type,
                    (scope, request) -> {
                        var permissions = new EcsPermissions(scope, request);
                        return permissions.complete(needs.apply(permissions));
                    });
        }
    }

    /** Adds what any operation needs that names a task definition or a role. */
    private List<Permission> complete(List<Permission> own) {
        String daemon = text(request, "daemonTaskDefinitionArn");
        String name =
                daemon.isEmpty() ? text(request, "taskDefinition", "taskDefinitionArn") : daemon;
        String definition =
                name.isEmpty() ? null : resources.definition(name, !daemon.isEmpty()).resource();
        String exec =
                String.valueOf(
                        Boolean.TRUE.equals(
                                RequestMembers.valueOf(request, "enableExecuteCommand")));
        var all = new ArrayList<Permission>();
        for (Permission each : own.isEmpty() ? List.of(resources.within(cluster)) : own) {
            all.add(
                    each.with("ecs:task-definition", definition)
                            .with("ecs:enable-execute-command", exec));
        }
        all.addAll(passRoles(scope, request));
        all.addAll(VolumePermissions.of(scope, request));
        EcsResources.Revision row =
                name.isEmpty() ? null : resources.findDefinition(name, !daemon.isEmpty());
        if (row != null) {
            all.addAll(passRoles(scope, row.model()));
        }
        return all;
    }

    private static List<Permission> passRoles(Scope scope, SdkPojo structure) {
        Set<String> ofTasks = new HashSet<>(texts(structure, "taskRoleArn", "executionRoleArn"));
        if (RequestMembers.valueOf(structure, "overrides") instanceof SdkPojo overrides) {
            ofTasks.addAll(RequestMembers.roles(overrides));
        }
        return RequestMembers.roles(structure).stream()
                .map(
                        role ->
                                Permission.of(
                                                "iam:PassRole",
                                                TaskPrincipals.resolveRole(
                                                        scope.region().account(), role))
                                        .with(
                                                "iam:PassedToService",
                                                ofTasks.contains(role)
                                                        ? "ecs-tasks.amazonaws.com"
                                                        : "ecs.amazonaws.com"))
                .toList();
    }

    private List<Permission> each(
            BiFunction<String, String, Permission> resource, String... members) {
        return texts(request, members).stream().map(name -> resource.apply(cluster, name)).toList();
    }

    private List<Permission> create(Permission permission) {
        return RequestMembers.creating(request, permission, "ecs:TagResource");
    }

    private List<Permission> cluster() {
        return List.of(resources.cluster(cluster));
    }

    private List<Permission> clusters() {
        List<Permission> named = each((_, name) -> resources.cluster(name), "clusters");
        return named.isEmpty() ? cluster() : named;
    }

    private List<Permission> attributes() {
        return RequestMembers.structures(request, "attributes").stream()
                .map(attribute -> resources.instance(cluster, text(attribute, "targetId")))
                .toList();
    }

    private List<Permission> run() {
        Permission definition =
                resources
                        .definition(text(request, "taskDefinition"), false)
                        .with(resources.within(cluster).context());
        var all = new ArrayList<>(create(definition));
        if (all.size() > 1) {
            all.set(
                    1,
                    new Permission(
                            all.get(1).action(),
                            resources.task(cluster, "*").resource(),
                            all.get(1).context()));
        }
        return all;
    }

    private List<Permission> withOwners(String type, String... members) {
        return texts(request, members).stream()
                .flatMap(arn -> resources.withOwner(type, arn).stream())
                .toList();
    }

    private Permission taskSet(String name) {
        return resources.taskSet(cluster, text(request, "service"), name);
    }

    private List<Permission> taskSets() {
        List<Permission> named = each((_, name) -> taskSet(name), "taskSet", "taskSets");
        return named.isEmpty() ? List.of(taskSet("*")) : named;
    }
}
