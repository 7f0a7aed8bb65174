package io.gantry.control.services.codedeploy.api;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.controller.HookTargets;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationResponse;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupResponse;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentResponse;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentRequest;

/** Serves AWS CodeDeploy. A name that no stored application has may be that of an implicit one. */
public final class DeployApi {
    private final ApiContext ecs;
    private final Operations operations;

    public DeployApi(NodeContext node, ApiContext ecs, HookTargets hooks) {
        this.ecs = ecs;
        operations = new Operations(node, Api.json("codedeploy", "CodeDeploy_20141006"));
        Applications.serve(operations);
        Configs.serve(operations);
        DeploymentGroups.serve(operations);
        AppRevisions.serve(operations);
        Deployments.serve(operations);
        DeployTags.serve(operations);
        var starts = new DeploymentStarts(hooks);
        operations
                .reads(
                        GetApplicationRequest.class,
                        (context, request) ->
                                isImplicit(context, request.applicationName())
                                        ? implicit(context).application(request)
                                        : GetApplicationResponse.builder()
                                                .application(
                                                        Applications.get(
                                                                        context,
                                                                        request.applicationName())
                                                                .model())
                                                .build())
                .reads(
                        GetDeploymentGroupRequest.class,
                        (context, request) ->
                                isImplicit(context, request.applicationName())
                                        ? implicit(context).group(request)
                                        : GetDeploymentGroupResponse.builder()
                                                .deploymentGroupInfo(
                                                        DeploymentGroups.describe(
                                                                context.state(),
                                                                DeploymentGroups.get(
                                                                        context,
                                                                        request.applicationName(),
                                                                        request
                                                                                .deploymentGroupName())))
                                                .build())
                .writes(
                        CreateDeploymentRequest.class,
                        (context, request) ->
                                isImplicit(context, request.applicationName())
                                        ? implicit(context).create(request)
                                        : starts.create(context, request))
                .reads(
                        GetDeploymentRequest.class,
                        (context, request) ->
                                isStored(context, request.deploymentId())
                                        ? GetDeploymentResponse.builder()
                                                .deploymentInfo(
                                                        Deployments.view(
                                                                        context,
                                                                        request.deploymentId())
                                                                .info())
                                                .build()
                                        : implicit(context).deployment(request))
                .writes(
                        StopDeploymentRequest.class,
                        (context, request) ->
                                isStored(context, request.deploymentId())
                                        ? Deployments.stop(context, request)
                                        : implicit(context).stop(request));
    }

    /** What a dispatcher needs. */
    public Api api() {
        return operations.api();
    }

    private static boolean isImplicit(RequestContext context, String application) {
        return application.startsWith("AppECS-")
                && DeployState.APPLICATIONS.findByName(context.state(), application) == null;
    }

    private static boolean isStored(RequestContext context, String deployment) {
        return DeployState.DEPLOYMENTS.find(context.state(), deployment) != null;
    }

    private CodeDeployments implicit(RequestContext context) {
        ApiContext own = ecs.of(context.caller());
        var call = context.log().call();
        return new CodeDeployments(
                own,
                call == null
                        ? EcsRequest.reading(own, context.caller())
                        : EcsRequest.writing(own, call));
    }
}
