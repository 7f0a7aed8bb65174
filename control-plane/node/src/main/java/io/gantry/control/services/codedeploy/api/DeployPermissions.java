package io.gantry.control.services.codedeploy.api;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import io.gantry.control.services.ecs.api.EcsPermissions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationRevisionsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetApplicationsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentGroupsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentTargetsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentsRequest;
import software.amazon.awssdk.services.codedeploy.model.ContinueDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.DeleteDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRevisionRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentConfigRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentTargetRequest;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationRevisionsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListApplicationsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentConfigsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentGroupsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentTargetsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.PutLifecycleEventHookExecutionStatusRequest;
import software.amazon.awssdk.services.codedeploy.model.RegisterApplicationRevisionRequest;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.TagResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.UntagResourceRequest;
import software.amazon.awssdk.services.codedeploy.model.UpdateApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.UpdateDeploymentGroupRequest;

/** Declares the actions and resources of CodeDeploy. */
public final class DeployPermissions {
    private static final String TAG = "codedeploy:TagResource";

    private DeployPermissions() {}

    public static Permissions declare() {
        var all =
                new Permissions()
                        .withoutResource(
                                ListApplicationsRequest.class, ListDeploymentConfigsRequest.class);
        Stream.<Class<? extends SdkPojo>>of(
                        GetApplicationRequest.class,
                        UpdateApplicationRequest.class,
                        DeleteApplicationRequest.class,
                        ListDeploymentGroupsRequest.class,
                        RegisterApplicationRevisionRequest.class,
                        GetApplicationRevisionRequest.class,
                        ListApplicationRevisionsRequest.class,
                        BatchGetApplicationRevisionsRequest.class)
                .forEach(type -> all.one(type, DeployPermissions::application));
        Stream.<Class<? extends SdkPojo>>of(
                        GetDeploymentGroupRequest.class,
                        DeleteDeploymentGroupRequest.class,
                        ListDeploymentsRequest.class)
                .forEach(type -> all.one(type, DeployPermissions::group));
        Stream.<Class<? extends SdkPojo>>of(
                        CreateDeploymentConfigRequest.class,
                        GetDeploymentConfigRequest.class,
                        DeleteDeploymentConfigRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                on(
                                                        scope,
                                                        "deploymentconfig:"
                                                                + RequestMembers.text(
                                                                        request,
                                                                        "deploymentConfigName"))));
        Stream.<Class<? extends SdkPojo>>of(
                        GetDeploymentRequest.class,
                        StopDeploymentRequest.class,
                        ContinueDeploymentRequest.class,
                        PutLifecycleEventHookExecutionStatusRequest.class,
                        GetDeploymentTargetRequest.class,
                        ListDeploymentTargetsRequest.class,
                        BatchGetDeploymentTargetsRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                deployment(
                                                        scope,
                                                        RequestMembers.text(
                                                                request, "deploymentId"))));
        Stream.<Class<? extends SdkPojo>>of(
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)
                .forEach(
                        type ->
                                all.one(
                                        type,
                                        (scope, request) ->
                                                RequestMembers.withTagsOf(
                                                        request,
                                                        onArn(
                                                                scope,
                                                                RequestMembers.text(
                                                                        request, "resourceArn")))));
        return all.all(
                        CreateApplicationRequest.class,
                        (scope, request) ->
                                RequestMembers.creating(request, application(scope, request), TAG))
                .all(
                        CreateDeploymentGroupRequest.class,
                        (scope, request) ->
                                passing(
                                        request.serviceRoleArn(),
                                        RequestMembers.creating(
                                                request, group(scope, request), TAG)))
                .all(
                        UpdateDeploymentGroupRequest.class,
                        (scope, request) ->
                                passing(request.serviceRoleArn(), List.of(group(scope, request))))
                .all(
                        BatchGetApplicationsRequest.class,
                        (scope, request) ->
                                request.applicationNames().stream()
                                        .map(name -> on(scope, "application:" + name))
                                        .toList())
                .all(
                        BatchGetDeploymentGroupsRequest.class,
                        (scope, request) ->
                                request.deploymentGroupNames().stream()
                                        .map(name -> group(scope, request.applicationName(), name))
                                        .toList())
                .all(
                        BatchGetDeploymentsRequest.class,
                        (scope, request) ->
                                request.deploymentIds().stream()
                                        .map(id -> deployment(scope, String.valueOf(id)))
                                        .toList())
                .all(CreateDeploymentRequest.class, DeployPermissions::create);
    }

    private static Permission on(Scope scope, String resource) {
        return onArn(scope, scope.arn("codedeploy", resource));
    }

    private static Permission onArn(Scope scope, String arn) {
        return scope.on(arn).withResourceTags(DeployTags.of(scope.state(), arn));
    }

    private static Permission application(Scope scope, SdkPojo request) {
        return on(scope, "application:" + RequestMembers.text(request, "applicationName"));
    }

    private static Permission group(Scope scope, SdkPojo request) {
        return group(
                scope,
                RequestMembers.text(request, "applicationName"),
                RequestMembers.text(request, "deploymentGroupName", "currentDeploymentGroupName"));
    }

    private static Permission group(Scope scope, String application, String group) {
        return on(scope, "deploymentgroup:" + application + '/' + group);
    }

    private static List<Permission> passing(@Nullable String role, List<Permission> own) {
        return Stream.concat(
                        own.stream(),
                        Stream.ofNullable(role)
                                .map(
                                        arn ->
                                                Permission.of("iam:PassRole", arn)
                                                        .with(
                                                                "iam:PassedToService",
                                                                "codedeploy.amazonaws.com")))
                .toList();
    }

    /** No service role is assumed, so the caller passes the task's roles. */
    private static List<Permission> create(Scope scope, CreateDeploymentRequest request) {
        var all = new ArrayList<>(List.of(group(scope, request)));
        var application =
                DeployState.APPLICATIONS.findByName(
                        scope.state(), String.valueOf(request.applicationName()));
        try {
            RevisionLocation revision =
                    application == null
                            ? request.revision()
                            : AppRevisions.resolve(
                                    scope.state(), application.id(), request.revision());
            all.addAll(EcsPermissions.passRolesOf(scope, AppSpec.of(revision).taskDefinition()));
        } catch (AwsServiceException | WireException rejectedByTheHandler) {
            return all;
        }
        return all;
    }

    private static Permission deployment(Scope scope, String id) {
        Resource<DeploymentRow> stored = DeployState.DEPLOYMENTS.find(scope.state(), id);
        if (stored != null) {
            DeploymentInfo info = new DeploymentView(scope.state(), stored.model()).info();
            return group(scope, info.applicationName(), info.deploymentGroupName());
        }
        return CodeDeployments.lookup(ClusterState.of(scope.state()), id)
                .map(row -> new DeployTarget(row.key().service()))
                .map(target -> group(scope, target.application(), target.group()))
                .orElseGet(() -> group(scope, "*", "*"));
    }
}
