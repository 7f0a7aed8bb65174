package io.gantry.control.services.codedeploy.api;

import io.gantry.common.wire.WireException;
import io.gantry.control.services.ecs.api.common.ApiContext;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.EcsArns;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.common.Views;
import io.gantry.control.services.ecs.api.service.ServiceDeployments;
import io.gantry.control.services.ecs.api.service.Services;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.services.codedeploy.model.BlueGreenDeploymentConfiguration;
import software.amazon.awssdk.services.codedeploy.model.BlueInstanceTerminationOption;
import software.amazon.awssdk.services.codedeploy.model.CodeDeployException;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentResponse;
import software.amazon.awssdk.services.codedeploy.model.DeploymentAlreadyCompletedException;
import software.amazon.awssdk.services.codedeploy.model.DeploymentDoesNotExistException;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentReadyAction;
import software.amazon.awssdk.services.codedeploy.model.DeploymentReadyOption;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.ECSService;
import software.amazon.awssdk.services.codedeploy.model.ErrorCode;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationRequest;
import software.amazon.awssdk.services.codedeploy.model.GetApplicationResponse;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentGroupResponse;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentResponse;
import software.amazon.awssdk.services.codedeploy.model.InstanceAction;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentResponse;
import software.amazon.awssdk.services.codedeploy.model.StopStatus;
import software.amazon.awssdk.services.ecs.model.StopServiceDeploymentRequest;
import software.amazon.awssdk.services.ecs.model.StopServiceDeploymentStopType;
import software.amazon.awssdk.services.ecs.model.UpdateServiceRequest;

/**
 * Deployments of services under the names that CodeDeploy gives them: {@code d-} and the id of the service deployment.
 * They go as the configuration of the service says.
 */
final class CodeDeployments {
    private static final String PREFIX = "d-";
    private static final Set<String> ACTED_ON = Set.of("applicationName", "deploymentGroupName", "revision");

    private final ApiContext context;
    private final EcsRequest quorum;

    CodeDeployments(ApiContext context, EcsRequest quorum) {
        this.context = context;
        this.quorum = quorum;
    }

    GetApplicationResponse application(GetApplicationRequest request) {
        Service service = DeployTarget.ofApplication(quorum.fresh(), request.applicationName());
        return GetApplicationResponse.builder()
                .application(a -> a.applicationName(request.applicationName())
                        .computePlatform(ComputePlatform.ECS)
                        .linkedToGitHub(false)
                        .createTime(Views.time(service.createdAtMillis())))
                .build();
    }

    GetDeploymentGroupResponse group(GetDeploymentGroupRequest request) {
        Service service =
                DeployTarget.ofGroup(quorum.fresh(), request.applicationName(), request.deploymentGroupName());
        ServiceKey key = service.key();
        var target = ECSService.builder()
                .clusterName(key.cluster())
                .serviceName(key.name())
                .build();
        return GetDeploymentGroupResponse.builder()
                .deploymentGroupInfo(g -> g.applicationName(request.applicationName())
                        .deploymentGroupName(request.deploymentGroupName())
                        .computePlatform(ComputePlatform.ECS)
                        .ecsServices(target)
                        .blueGreenDeploymentConfiguration(waits(service)))
                .build();
    }

    /** From these the AWS CLI works out how long a deployment may take. */
    private static BlueGreenDeploymentConfiguration waits(Service service) {
        var configuration = service.spec().deploymentConfiguration();
        Integer bake = configuration == null ? null : configuration.bakeTimeInMinutes();
        var ready = DeploymentReadyOption.builder()
                .actionOnTimeout(DeploymentReadyAction.CONTINUE_DEPLOYMENT)
                .waitTimeInMinutes(0)
                .build();
        var ending = BlueInstanceTerminationOption.builder()
                .action(InstanceAction.TERMINATE)
                .terminationWaitTimeInMinutes(bake == null ? 0 : bake)
                .build();
        return BlueGreenDeploymentConfiguration.builder()
                .deploymentReadyOption(ready)
                .terminateBlueInstancesOnDeploymentSuccess(ending)
                .build();
    }

    CreateDeploymentResponse create(CreateDeploymentRequest request) {
        refuseOthers(request);
        ServiceKey key = DeployTarget.ofGroup(quorum.fresh(), request.applicationName(), request.deploymentGroupName())
                .key();
        AppSpec spec = AppSpec.of(request.revision());
        if (!spec.hooks().isEmpty()) {
            throw AppSpec.invalid(
                    "Hooks need a service with the CODE_DEPLOY deployment controller; the deploymentConfiguration of this one can have lifecycleHooks.");
        }
        new Services(context, quorum)
                .update(UpdateServiceRequest.builder()
                        .cluster(key.cluster())
                        .service(key.name())
                        .taskDefinition(spec.taskDefinition())
                        .platformVersion(spec.platformVersion())
                        .networkConfiguration(spec.network())
                        .capacityProviderStrategy(spec.capacity().isEmpty() ? null : spec.capacity())
                        .forceNewDeployment(true)
                        .build());
        ServiceDeployment begun = quorum.state()
                .releases()
                .deploymentsOf(key)
                .max(Comparator.comparingLong(each -> each.times().created()))
                .orElseThrow(ApiErrors::noService);
        return CreateDeploymentResponse.builder()
                .deploymentId(PREFIX + begun.key().id())
                .build();
    }

    private static void refuseOthers(CreateDeploymentRequest request) {
        for (SdkField<?> field : request.sdkFields()) {
            Object value = field.getValueOrDefault(request);
            boolean given =
                    value != null && !(value instanceof SdkAutoConstructList<?>) && !Boolean.FALSE.equals(value);
            if (given && !ACTED_ON.contains(field.locationName())) {
                throw new WireException(
                        WireException.Kind.INVALID,
                        "'%s' is not supported for services.".formatted(field.locationName()));
            }
        }
    }

    GetDeploymentResponse deployment(GetDeploymentRequest request) {
        ServiceDeployment row = find(quorum.fresh(), request.deploymentId());
        var target = new DeployTarget(row.key().service());
        DeploymentStatus status = status(row.status());
        DeploymentInfo.Builder info = DeploymentInfo.builder()
                .deploymentId(request.deploymentId())
                .applicationName(target.application())
                .deploymentGroupName(target.group())
                .computePlatform(ComputePlatform.ECS)
                .status(status)
                .createTime(Views.time(row.times().created()))
                .startTime(Views.time(row.times().started()))
                .completeTime(Views.time(row.times().finished()));
        if (status == DeploymentStatus.FAILED || status == DeploymentStatus.STOPPED) {
            boolean stopped = row.times().stopped() != 0;
            info.errorInformation(e -> e.code(stopped ? ErrorCode.MANUAL_STOP : ErrorCode.ECS_UPDATE_ERROR)
                    .message(row.reason()));
        }
        return GetDeploymentResponse.builder().deploymentInfo(info.build()).build();
    }

    static Optional<ServiceDeployment> lookup(ClusterState state, @Nullable String id) {
        return state.releases()
                .deployments()
                .values()
                .filter(each -> (PREFIX + each.key().id()).equals(id))
                .findFirst();
    }

    private static ServiceDeployment find(ClusterState state, String id) {
        return lookup(state, id).orElseThrow(() -> (CodeDeployException) DeploymentDoesNotExistException.builder()
                .message("The deployment %s could not be found".formatted(id))
                .build());
    }

    private static DeploymentStatus status(ServiceDeployment.Status status) {
        return switch (status) {
            case PENDING -> DeploymentStatus.QUEUED;
            case IN_PROGRESS, STOP_REQUESTED, ROLLBACK_REQUESTED, ROLLBACK_IN_PROGRESS -> DeploymentStatus.IN_PROGRESS;
            case SUCCESSFUL -> DeploymentStatus.SUCCEEDED;
            case STOPPED -> DeploymentStatus.STOPPED;
            case ROLLBACK_SUCCESSFUL, ROLLBACK_FAILED -> DeploymentStatus.FAILED;
        };
    }

    StopDeploymentResponse stop(StopDeploymentRequest request) {
        ClusterState state = quorum.fresh();
        ServiceDeployment row = find(state, request.deploymentId());
        if (row.status().over()) {
            throw (CodeDeployException) DeploymentAlreadyCompletedException.builder()
                    .message("The deployment %s is already completed.".formatted(request.deploymentId()))
                    .build();
        }
        boolean back = Boolean.TRUE.equals(request.autoRollbackEnabled());
        new ServiceDeployments(quorum)
                .stop(StopServiceDeploymentRequest.builder()
                        .serviceDeploymentArn(EcsArns.of(state).serviceDeployment(row.key()))
                        .stopType(back ? StopServiceDeploymentStopType.ROLLBACK : StopServiceDeploymentStopType.ABORT)
                        .build());
        return StopDeploymentResponse.builder().status(StopStatus.PENDING).build();
    }
}
