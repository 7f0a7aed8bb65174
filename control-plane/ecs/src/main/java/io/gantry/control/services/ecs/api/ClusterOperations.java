package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.EcsResource.CAPACITY_PROVIDER;
import static io.gantry.control.services.ecs.api.EcsResource.CLUSTER;
import static io.gantry.control.services.ecs.api.EcsResource.CONTAINER_INSTANCE;

import io.gantry.common.model.TaskId;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.api.cluster.AccountSettings;
import io.gantry.control.services.ecs.api.cluster.CapacityProviders;
import io.gantry.control.services.ecs.api.cluster.Clusters;
import io.gantry.control.services.ecs.api.instance.AgentModel;
import io.gantry.control.services.ecs.api.instance.AgentUpdates;
import io.gantry.control.services.ecs.api.instance.Agents;
import io.gantry.control.services.ecs.api.instance.Attributes;
import io.gantry.control.services.ecs.api.instance.ContainerInstances;
import io.gantry.control.services.ecs.core.gate.ActionClass;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.CreateCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.DeleteAccountSettingRequest;
import software.amazon.awssdk.services.ecs.model.DeleteAttributesRequest;
import software.amazon.awssdk.services.ecs.model.DeleteCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.DeleteClusterRequest;
import software.amazon.awssdk.services.ecs.model.DeregisterContainerInstanceRequest;
import software.amazon.awssdk.services.ecs.model.DescribeCapacityProvidersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeClustersRequest;
import software.amazon.awssdk.services.ecs.model.DescribeContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.DiscoverPollEndpointRequest;
import software.amazon.awssdk.services.ecs.model.ListAccountSettingsRequest;
import software.amazon.awssdk.services.ecs.model.ListAttributesRequest;
import software.amazon.awssdk.services.ecs.model.ListClustersRequest;
import software.amazon.awssdk.services.ecs.model.ListContainerInstancesRequest;
import software.amazon.awssdk.services.ecs.model.PutAccountSettingDefaultRequest;
import software.amazon.awssdk.services.ecs.model.PutAccountSettingRequest;
import software.amazon.awssdk.services.ecs.model.PutAttributesRequest;
import software.amazon.awssdk.services.ecs.model.PutClusterCapacityProvidersRequest;
import software.amazon.awssdk.services.ecs.model.SubmitAttachmentStateChangesRequest;
import software.amazon.awssdk.services.ecs.model.SubmitContainerStateChangeRequest;
import software.amazon.awssdk.services.ecs.model.SubmitTaskStateChangeRequest;
import software.amazon.awssdk.services.ecs.model.UpdateCapacityProviderRequest;
import software.amazon.awssdk.services.ecs.model.UpdateClusterRequest;
import software.amazon.awssdk.services.ecs.model.UpdateClusterSettingsRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerAgentRequest;
import software.amazon.awssdk.services.ecs.model.UpdateContainerInstancesStateRequest;

/**
 * Declares the operations on clusters, their capacity and account settings. Some are unvalidated, because ECS has its
 * own messages for them, or agents cannot handle a rejection.
 */
final class ClusterOperations {
    private ClusterOperations() {}

    static void declare(EcsApi api) {
        clusters(api);
        capacityProviders(api);
        instances(api);
        agents(api);
    }

    private static void clusters(EcsApi api) {
        var clusters = api.group(Clusters::new, ActionClass.CLUSTER_READ, ActionClass.CLUSTER_MODIFY);
        configuration(clusters.write(CreateClusterRequest.class, Clusters::create, CLUSTER::created));
        configuration(clusters.write(UpdateClusterRequest.class, Clusters::update, CLUSTER::named));
        clusters.write(UpdateClusterSettingsRequest.class, Clusters::updateSettings, CLUSTER::named);
        clusters.write(DeleteClusterRequest.class, Clusters::delete, CLUSTER::named);
        clusters.read(DescribeClustersRequest.class, Clusters::describe, CLUSTER::named);
        clusters.read(ListClustersRequest.class, Clusters::list);
        var settings = api.group(AccountSettings::new, ActionClass.SETTING_READ, ActionClass.SETTING_MODIFY);
        settings.read(ListAccountSettingsRequest.class, AccountSettings::list).unvalidated();
        settings.write(PutAccountSettingRequest.class, AccountSettings::put).unvalidated();
        settings.write(PutAccountSettingDefaultRequest.class, AccountSettings::putDefault)
                .unvalidated();
        settings.write(DeleteAccountSettingRequest.class, AccountSettings::delete)
                .unvalidated();
    }

    private static void capacityProviders(EcsApi api) {
        var providers = api.group(
                CapacityProviders::new, ActionClass.CAPACITY_PROVIDER_READ, ActionClass.CAPACITY_PROVIDER_MODIFY);
        provider(providers.write(
                CreateCapacityProviderRequest.class, CapacityProviders::create, CAPACITY_PROVIDER::created));
        provider(providers.write(
                UpdateCapacityProviderRequest.class, CapacityProviders::update, CAPACITY_PROVIDER::named));
        providers
                .write(DeleteCapacityProviderRequest.class, CapacityProviders::delete, CAPACITY_PROVIDER::named)
                .rejects("cluster");
        providers.read(DescribeCapacityProvidersRequest.class, CapacityProviders::describe, CAPACITY_PROVIDER::named);
        providers
                .throttledAs(ActionClass.CLUSTER_MODIFY)
                .write(PutClusterCapacityProvidersRequest.class, CapacityProviders::put, CLUSTER::named);
    }

    private static void instances(EcsApi api) {
        var instances = api.group(
                log -> new ContainerInstances(api.context, log),
                ActionClass.CLUSTER_RESOURCE_READ,
                ActionClass.CLUSTER_RESOURCE_MODIFY);
        instances.write(DeregisterContainerInstanceRequest.class, ContainerInstances::deregister, CLUSTER::named);
        instances
                .read(DescribeContainerInstancesRequest.class, ContainerInstances::describe, CONTAINER_INSTANCE::named)
                .unvalidated();
        instances.read(ListContainerInstancesRequest.class, ContainerInstances::list, CLUSTER::named);
        instances
                .write(
                        UpdateContainerInstancesStateRequest.class,
                        ContainerInstances::updateState,
                        CONTAINER_INSTANCE::named)
                .unvalidated();
        var updates =
                api.group(AgentUpdates::new, ActionClass.CLUSTER_RESOURCE_MODIFY, ActionClass.CLUSTER_RESOURCE_MODIFY);
        updates.read(UpdateContainerAgentRequest.class, AgentUpdates::update, CONTAINER_INSTANCE::named)
                .level(Operation.Level.WRITE);
        var attributes =
                api.group(Attributes::new, ActionClass.CLUSTER_RESOURCE_READ, ActionClass.CLUSTER_RESOURCE_MODIFY);
        attributes
                .write(PutAttributesRequest.class, Attributes::put, CONTAINER_INSTANCE::named)
                .unvalidated();
        attributes
                .write(DeleteAttributesRequest.class, Attributes::delete, CONTAINER_INSTANCE::named)
                .unvalidated()
                .rejectsInHandler("attributes.value");
        attributes
                .read(ListAttributesRequest.class, Attributes::list, CLUSTER::named)
                .unvalidated();
    }

    private static void agents(EcsApi api) {
        var agents = new EcsApi.Group<>(
                api,
                (caller, log) -> new Agents(api.context, log, caller),
                ActionClass.AGENT_MODIFY,
                ActionClass.AGENT_MODIFY);
        agents.write(AgentModel.RegisterContainerInstanceRequest.class, Agents::register, CLUSTER::created)
                .unvalidated()
                .withoutEffectBecause("machines may be anywhere", "instanceIdentityDocumentSignature")
                .withoutEffectBecause("the agent tells it again when it connects", "versionInfo")
                .withoutEffect(
                        "totalResources.type",
                        "totalResources.doubleValue",
                        "totalResources.longValue",
                        "attributes.targetId")
                .restricts("platformDevices.type", "`GPU`");
        agents.read(DiscoverPollEndpointRequest.class, (handlers, _) -> handlers.discover())
                .level(Operation.Level.RESTRICTED_READ)
                .withoutEffectBecause("every node serves every agent", "cluster", "containerInstance");
        report(agents.write(SubmitTaskStateChangeRequest.class, Agents::task, ClusterOperations::reporting))
                .withoutEffect("attachments", "managedAgents");
        report(agents.write(SubmitContainerStateChangeRequest.class, Agents::container, ClusterOperations::reporting));
        report(agents.write(SubmitAttachmentStateChangesRequest.class, Agents::attachments, CLUSTER::named))
                .withoutEffect("cluster", "attachments");
    }

    /** The handlers find a task by its id alone, so the cluster of its worker counts. */
    private static List<Permission> reporting(Scope scope, SdkPojo request) {
        ClusterState state = ClusterState.of(scope.state());
        TaskId id = Agents.task(RequestMembers.text(request, "task"));
        Task task = id == null ? null : state.tasks().get(id);
        if (task == null) {
            return CLUSTER.named(scope, request);
        }
        Worker worker = state.workers().get(task.worker());
        String cluster = worker == null || FargatePool.isProxy(worker) ? task.cluster() : worker.cluster();
        return List.of(CLUSTER.permission(scope, "", cluster));
    }

    private static Operation<?> report(Operation<?> operation) {
        return operation.level(Operation.Level.REPORT).unvalidated();
    }

    private static void configuration(Operation<?> operation) {
        String exec = "configuration.executeCommandConfiguration.";
        operation
                .withoutEffectBecause("objects are always encrypted", exec + "logConfiguration.s3EncryptionEnabled")
                .rejects("configuration.managedStorageConfiguration", exec + "kmsKeyId");
    }

    private static void provider(Operation<?> operation) {
        operation.rejects("cluster", "managedInstancesProvider");
        for (String member : List.of("managedScaling.status", "managedTerminationProtection", "managedDraining")) {
            operation.restricts(
                    "autoScalingGroupProvider." + member,
                    "`DISABLED`, unless the Auto Scaling group is in this account and region");
        }
    }
}
