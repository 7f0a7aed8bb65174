package io.gantry.control.services.codedeploy.api;

import io.gantry.common.wire.Api;
import io.gantry.common.wire.Caller;
import io.gantry.control.aws.CallTokens;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentRequest;

/**
 * The operations of AWS CodeDeploy that {@code aws ecs deploy} and pipelines call to bring a new
 * task definition to a service.
 */
public final class DeployApi {
    private final ApiContext context;
    private final Api api = Api.json("codedeploy", "CodeDeploy_20141006");

    public DeployApi(ApiContext context) {
        this.context = context;
        api.on(
                        GetApplicationRequest.class,
                        (caller, request) -> reading(caller).application(request))
                .on(
                        GetDeploymentGroupRequest.class,
                        (caller, request) -> reading(caller).group(request))
                .on(
                        GetDeploymentRequest.class,
                        (caller, request) -> reading(caller).deployment(request))
                .on(
                        CreateDeploymentRequest.class,
                        (caller, request) -> {
                            var call = CallTokens.of("CreateDeployment", caller, request);
                            ApiContext own = context.of(caller);
                            return new CodeDeployments(own, EcsRequest.writing(own, call))
                                    .create(request);
                        })
                .on(
                        StopDeploymentRequest.class,
                        (caller, request) -> {
                            var call = CallTokens.of("StopDeployment", caller, request);
                            ApiContext own = context.of(caller);
                            return new CodeDeployments(own, EcsRequest.writing(own, call))
                                    .stop(request);
                        });
    }

    /** What a dispatcher needs. */
    public Api api() {
        return api;
    }

    private CodeDeployments reading(Caller caller) {
        ApiContext own = context.of(caller);
        return new CodeDeployments(own, EcsRequest.reading(own, caller));
    }
}
