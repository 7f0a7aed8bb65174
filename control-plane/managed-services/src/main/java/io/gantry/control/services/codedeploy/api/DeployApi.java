package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployResources.APPLICATION;
import static io.gantry.control.services.codedeploy.api.DeployResources.GROUP;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.controller.HookTargets;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationResponse;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupResponse;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentResponse;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentRequest;

/** Serves AWS CodeDeploy. A name that no stored application has may be that of an implicit one. */
public record DeployApi(NodeContext node, ApiContext ecs, HookTargets hooks) {
    public ServiceApi service() {
        var service = ServiceApi.regional(node, Api.json("codedeploy", "CodeDeploy_20141006"))
                .rejectsWith(new ErrorType("InvalidInputException"));
        Applications.declare(service);
        Configs.declare(service);
        DeploymentGroups.declare(service);
        AppRevisions.declare(service);
        Deployments.declare(service);
        DeployResources.declare(service);
        service.read(GetApplicationRequest.class, this::application).on(APPLICATION);
        service.read(GetDeploymentGroupRequest.class, this::group).on(GROUP);
        service.write(CreateDeploymentRequest.class, this::create)
                .on(GROUP)
                .delegates(DeploymentDelegations::of)
                .storesWebhooks(request -> AppSpec.hooksIn(request.revision()))
                .rejectsInHandler("targetInstances", "revision.s3Location", "revision.gitHubLocation")
                .withoutEffect(
                        "ignoreApplicationStopFailures",
                        "updateOutdatedInstancesOnly",
                        "fileExistsBehavior",
                        "overrideAlarmConfiguration.ignorePollAlarmFailure");
        service.read(GetDeploymentRequest.class, this::deployment).on(GROUP, DeployResources::groupsOfDeployments);
        service.write(StopDeploymentRequest.class, this::stop).on(GROUP, DeployResources::groupsOfDeployments);
        return service;
    }

    private SdkPojo application(RequestContext context, GetApplicationRequest request) {
        return isImplicit(context, request.applicationName())
                ? implicit(context).application(request)
                : GetApplicationResponse.builder()
                        .application(Applications.get(context, request.applicationName())
                                .model())
                        .build();
    }

    private SdkPojo group(RequestContext context, GetDeploymentGroupRequest request) {
        if (isImplicit(context, request.applicationName())) {
            return implicit(context).group(request);
        }
        var row = DeploymentGroups.get(context, request.applicationName(), request.deploymentGroupName());
        return GetDeploymentGroupResponse.builder()
                .deploymentGroupInfo(DeploymentGroups.describe(context.state(), row))
                .build();
    }

    private SdkPojo create(RequestContext context, CreateDeploymentRequest request) {
        return isImplicit(context, request.applicationName())
                ? implicit(context).create(request)
                : new DeploymentStarts(hooks, ecs.hostRights()).create(context, request);
    }

    private SdkPojo deployment(RequestContext context, GetDeploymentRequest request) {
        return isStored(context, request.deploymentId())
                ? GetDeploymentResponse.builder()
                        .deploymentInfo(Deployments.view(context, request.deploymentId())
                                .info())
                        .build()
                : implicit(context).deployment(request);
    }

    private SdkPojo stop(RequestContext context, StopDeploymentRequest request) {
        return isStored(context, request.deploymentId())
                ? Deployments.stop(context, request)
                : implicit(context).stop(request);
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
                        : EcsRequest.writing(own, call).by(context.caller()));
    }
}
