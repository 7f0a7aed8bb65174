package io.gantry.control.services.codedeploy.api;

import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.Permissions.Scope;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.ecs.api.EcsPermissions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.codedeploy.model.CodeDeployException;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentRequest;

/** Declares the actions and resources of CodeDeploy. */
public final class DeployPermissions {
    private DeployPermissions() {}

    public static Permissions declare() {
        return new Permissions()
                .one(
                        GetApplicationRequest.class,
                        (scope, request) ->
                                scope.on(
                                        scope.arn(
                                                "codedeploy",
                                                "application:" + request.applicationName())))
                .one(GetDeploymentGroupRequest.class, DeployPermissions::group)
                .all(CreateDeploymentRequest.class, DeployPermissions::create)
                .one(
                        GetDeploymentRequest.class,
                        (scope, request) -> deployment(scope, request.deploymentId()))
                .one(
                        StopDeploymentRequest.class,
                        (scope, request) -> deployment(scope, request.deploymentId()));
    }

    private static Permission group(Scope scope, SdkPojo request) {
        return group(
                scope,
                RequestMembers.text(request, "applicationName"),
                RequestMembers.text(request, "deploymentGroupName"));
    }

    private static Permission group(Scope scope, String application, String group) {
        return scope.on(scope.arn("codedeploy", "deploymentgroup:" + application + '/' + group));
    }

    /** An implicit application has no service role, so the caller passes the task's roles. */
    private static List<Permission> create(Scope scope, CreateDeploymentRequest request) {
        var all = new ArrayList<>(List.of(group(scope, request)));
        try {
            all.addAll(
                    EcsPermissions.passRolesOf(
                            scope, AppSpec.of(request.revision()).taskDefinition()));
        } catch (CodeDeployException | WireException rejectedByTheHandler) {
            return all;
        }
        return all;
    }

    private static Permission deployment(Scope scope, @Nullable String id) {
        return CodeDeployments.lookup(ClusterState.of(scope.state()), id)
                .map(row -> new DeployTarget(row.key().service()))
                .map(target -> group(scope, target.application(), target.group()))
                .orElseGet(() -> group(scope, "*", "*"));
    }
}
