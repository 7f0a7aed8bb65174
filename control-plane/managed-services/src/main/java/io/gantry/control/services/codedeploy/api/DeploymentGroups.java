package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployRequests.PAGING;
import static io.gantry.control.services.codedeploy.api.DeployResources.APPLICATION;
import static io.gantry.control.services.codedeploy.api.DeployResources.GROUP;
import static io.gantry.control.services.codedeploy.core.DeployState.GROUPS;

import io.gantry.common.check.Check;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.codedeploy.core.DeployCommands;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeployState.GroupRow;
import io.gantry.control.services.codedeploy.core.DeploymentConfigs;
import io.gantry.control.services.codedeploy.core.Outcomes;
import io.gantry.control.services.iam.core.IamState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.services.codedeploy.model.ApplicationInfo;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentGroupsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentGroupsResponse;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentGroupResponse;
import software.amazon.awssdk.services.codedeploy.model.DeleteDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteDeploymentGroupResponse;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.LastDeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentGroupsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentGroupsResponse;
import software.amazon.awssdk.services.codedeploy.model.OutdatedInstancesStrategy;
import software.amazon.awssdk.services.codedeploy.model.UpdateDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.UpdateDeploymentGroupResponse;

/** Serves deployment groups. */
final class DeploymentGroups {
    /** The members that a create or update request shares with a group. */
    private static final Set<String> SETTINGS = Set.of(
            "deploymentConfigName",
            "serviceRoleArn",
            "triggerConfigurations",
            "alarmConfiguration",
            "autoRollbackConfiguration",
            "outdatedInstancesStrategy",
            "deploymentStyle",
            "blueGreenDeploymentConfiguration",
            "loadBalancerInfo",
            "ecsServices",
            "terminationHookEnabled");

    private DeploymentGroups() {}

    static void declare(ServiceApi service) {
        withSettings(service.write(CreateDeploymentGroupRequest.class, DeploymentGroups::create))
                .creates(GROUP);
        withSettings(service.write(UpdateDeploymentGroupRequest.class, DeploymentGroups::update))
                .on(GROUP);
        service.write(DeleteDeploymentGroupRequest.class, DeploymentGroups::delete)
                .on(GROUP);
        service.read(ListDeploymentGroupsRequest.class, DeploymentGroups::list).on(APPLICATION);
        service.read(BatchGetDeploymentGroupsRequest.class, DeploymentGroups::batchGet)
                .on(
                        GROUP,
                        (_, request) -> request.deploymentGroupNames().stream()
                                .map(name -> request.applicationName() + '/' + name)
                                .toList());
    }

    private static Operation<?> withSettings(Operation<?> operation) {
        return operation
                .passesRoles(DeployState.SERVICE_PRINCIPAL)
                .alsoNeeds(DeploymentGroups::publishing)
                .rejects("ec2TagFilters", "ec2TagSet", "autoScalingGroups")
                .rejects("onPremisesInstanceTagFilters", "onPremisesTagSet")
                .rejectsInHandler("loadBalancerInfo.elbInfoList", "loadBalancerInfo.targetGroupInfoList")
                .withoutEffect(
                        "outdatedInstancesStrategy",
                        "terminationHookEnabled",
                        "alarmConfiguration.ignorePollAlarmFailure",
                        "blueGreenDeploymentConfiguration.greenFleetProvisioningOption");
    }

    /** Without an existing role, triggers are published with the rights of others. */
    private static List<Permission> publishing(Scope scope, SdkPojo request) {
        String role = RequestMembers.text(request, "serviceRoleArn");
        return !role.isEmpty() && IamState.findRole(scope.root(), scope.region().account(), role) != null
                ? List.of()
                : RequestMembers.texts(request, "triggerConfigurations.triggerTargetArn").stream()
                        .map(topic -> Permission.of("sns:Publish", topic))
                        .toList();
    }

    private static ListDeploymentGroupsResponse list(RequestContext context, ListDeploymentGroupsRequest request) {
        String application =
                Applications.get(context, request.applicationName()).id();
        var names = GROUPS.list(context.state(), application)
                .map(row -> row.model().info().deploymentGroupName());
        var page = PAGING.page(request, names, name -> name);
        return ListDeploymentGroupsResponse.builder()
                .applicationName(request.applicationName())
                .deploymentGroups(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static BatchGetDeploymentGroupsResponse batchGet(
            RequestContext context, BatchGetDeploymentGroupsRequest request) {
        String application =
                Applications.get(context, request.applicationName()).model().applicationName();
        View view = context.state();
        var rows = DeployRequests.found(request.deploymentGroupNames(), name -> find(view, application, name));
        return BatchGetDeploymentGroupsResponse.builder()
                .deploymentGroupsInfo(rows.map(row -> describe(view, row)).toList())
                .build();
    }

    static @Nullable Resource<GroupRow> find(View view, String application, String name) {
        Resource<ApplicationInfo> owner = DeployState.APPLICATIONS.findByName(view, application);
        return owner == null ? null : GROUPS.findByName(view, owner.id() + '/' + name);
    }

    static Resource<GroupRow> get(RequestContext context, @Nullable String application, @Nullable String name) {
        String owner = Applications.get(context, application).model().applicationName();
        DeployRequests.require(name != null, "DeploymentGroupNameRequired", "A deployment group name is required.");
        Resource<GroupRow> found = find(context.state(), owner, String.valueOf(name));
        if (found == null) {
            throw AwsErrors.of(GROUPS.notFound(String.valueOf(name)));
        }
        return found;
    }

    static String applicationName(View view, GroupRow group) {
        return Check.present(DeployState.APPLICATIONS.find(view, group.applicationId()), group)
                .model()
                .applicationName();
    }

    static DeploymentGroupInfo describe(View view, Resource<GroupRow> row) {
        Optional<DeploymentInfo> successful = DeployState.lastSuccessful(view, row.id());
        return row.model().info().toBuilder()
                .applicationName(applicationName(view, row.model()))
                .targetRevision(successful.map(DeploymentInfo::revision).orElse(null))
                .lastSuccessfulDeployment(
                        successful.map(DeploymentGroups::summary).orElse(null))
                .lastAttemptedDeployment(DeployState.deployments(view, row.id()).stream()
                        .findFirst()
                        .map(last -> summary(last.info()))
                        .orElse(null))
                .build();
    }

    private static LastDeploymentInfo summary(DeploymentInfo info) {
        return LastDeploymentInfo.builder()
                .deploymentId(info.deploymentId())
                .status(info.status())
                .createTime(info.createTime())
                .endTime(info.completeTime())
                .build();
    }

    private static CreateDeploymentGroupResponse create(RequestContext context, CreateDeploymentGroupRequest request) {
        String application =
                Applications.get(context, request.applicationName()).id();
        String id = context.node().ids().uuid().toString();
        DeploymentGroupInfo defaults = DeploymentGroupInfo.builder()
                .deploymentGroupId(id)
                .computePlatform(ComputePlatform.ECS)
                .deploymentConfigName(DeploymentConfigs.DEFAULT)
                .deploymentStyle(GroupValidator.STYLE)
                .blueGreenDeploymentConfiguration(Outcomes.NO_WAITS)
                .outdatedInstancesStrategy(OutdatedInstancesStrategy.UPDATE)
                .terminationHookEnabled(false)
                .build();
        DeploymentGroupInfo info = merge(defaults, request, request.deploymentGroupName());
        var row = new GroupRow(application, GroupValidator.validate(context, application, info), info);
        Resource<GroupRow> stored = context.resources(GROUPS)
                .create(withReferences(Resource.of(application + '/' + id, row))
                        .withTags(RequestMembers.tags(request)));
        return CreateDeploymentGroupResponse.builder()
                .deploymentGroupId(stored.model().info().deploymentGroupId())
                .build();
    }

    private static UpdateDeploymentGroupResponse update(RequestContext context, UpdateDeploymentGroupRequest request) {
        context.resources(GROUPS).put(() -> {
            Resource<GroupRow> old = get(context, request.applicationName(), request.currentDeploymentGroupName());
            String application = old.model().applicationId();
            DeploymentGroupInfo info = merge(
                    old.model().info(),
                    request,
                    Objects.requireNonNullElse(request.newDeploymentGroupName(), request.currentDeploymentGroupName()));
            return withReferences(old.withModel(
                    new GroupRow(application, GroupValidator.validate(context, application, info), info)));
        });
        return UpdateDeploymentGroupResponse.builder()
                .hooksNotCleanedUp(List.of())
                .build();
    }

    /** A group with the settings that a request gives. */
    private static DeploymentGroupInfo merge(DeploymentGroupInfo before, SdkPojo request, String name) {
        DeploymentGroupInfo.Builder builder =
                before.toBuilder().deploymentGroupName(DeployRequests.name("DeploymentGroup", name));
        for (SdkField<?> field : builder.sdkFields()) {
            Object value =
                    SETTINGS.contains(field.memberName()) ? RequestMembers.valueOf(request, field.memberName()) : null;
            if (value != null && !(value instanceof SdkAutoConstructList<?>)) {
                field.set(builder, value);
            }
        }
        return builder.blueGreenDeploymentConfiguration(
                        GroupValidator.waits(builder.build().blueGreenDeploymentConfiguration()))
                .build();
    }

    private static Resource<GroupRow> withReferences(Resource<GroupRow> row) {
        String application = DeployState.APPLICATIONS.reference(row.model().applicationId());
        String config = row.model().info().deploymentConfigName();
        return row.withReferences(
                config.startsWith(DeploymentConfigs.PREFIX)
                        ? List.of(application)
                        : List.of(application, DeployState.CONFIGS.reference(config)));
    }

    private static DeleteDeploymentGroupResponse delete(RequestContext context, DeleteDeploymentGroupRequest request) {
        Resource<GroupRow> row = find(context.state(), request.applicationName(), request.deploymentGroupName());
        if (row != null) {
            context.commit(new DeployCommands.DeleteGroup(row.id()));
        }
        return DeleteDeploymentGroupResponse.builder()
                .hooksNotCleanedUp(List.of())
                .build();
    }
}
