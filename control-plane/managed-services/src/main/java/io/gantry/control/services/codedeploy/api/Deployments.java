package io.gantry.control.services.codedeploy.api;

import static io.gantry.control.services.codedeploy.api.DeployRequests.PAGING;
import static io.gantry.control.services.codedeploy.api.DeployRequests.require;
import static io.gantry.control.services.codedeploy.api.DeployResources.GROUP;
import static io.gantry.control.services.codedeploy.core.DeployState.DEPLOYMENTS;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.codedeploy.core.DeployCommands;
import io.gantry.control.services.codedeploy.core.DeployState;
import io.gantry.control.services.codedeploy.core.DeploymentRow;
import io.gantry.control.services.codedeploy.core.DeploymentRow.Signal;
import io.gantry.control.services.codedeploy.core.Stage;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentTargetsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentTargetsResponse;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentsRequest;
import software.amazon.awssdk.services.codedeploy.model.BatchGetDeploymentsResponse;
import software.amazon.awssdk.services.codedeploy.model.ContinueDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentTarget;
import software.amazon.awssdk.services.codedeploy.model.DeploymentWaitType;
import software.amazon.awssdk.services.codedeploy.model.ECSTarget;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentTargetRequest;
import software.amazon.awssdk.services.codedeploy.model.GetDeploymentTargetResponse;
import software.amazon.awssdk.services.codedeploy.model.LifecycleEventStatus;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentTargetsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentTargetsResponse;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentsRequest;
import software.amazon.awssdk.services.codedeploy.model.ListDeploymentsResponse;
import software.amazon.awssdk.services.codedeploy.model.PutLifecycleEventHookExecutionStatusRequest;
import software.amazon.awssdk.services.codedeploy.model.PutLifecycleEventHookExecutionStatusResponse;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentRequest;
import software.amazon.awssdk.services.codedeploy.model.StopDeploymentResponse;
import software.amazon.awssdk.services.codedeploy.model.StopStatus;
import software.amazon.awssdk.services.codedeploy.model.TargetFilterName;
import software.amazon.awssdk.services.codedeploy.model.TimeRange;

/** Lists, continues and stops deployments, and serves their targets. */
final class Deployments {
    private Deployments() {}

    static void declare(ServiceApi service) {
        service.read(ListDeploymentsRequest.class, Deployments::list).on(GROUP);
        Stream.<Operation<?>>of(
                        service.writeVoid(ContinueDeploymentRequest.class, Deployments::endWait),
                        service.write(PutLifecycleEventHookExecutionStatusRequest.class, Deployments::reportHook),
                        service.read(BatchGetDeploymentsRequest.class, Deployments::batchGet),
                        service.read(ListDeploymentTargetsRequest.class, Deployments::listTargets),
                        service.read(GetDeploymentTargetRequest.class, Deployments::getTarget),
                        service.read(BatchGetDeploymentTargetsRequest.class, Deployments::batchGetTargets))
                .forEach(operation -> operation.on(GROUP, DeployResources::groupsOfDeployments));
    }

    private static BatchGetDeploymentsResponse batchGet(RequestContext context, BatchGetDeploymentsRequest request) {
        var state = context.state();
        var found = DeployRequests.found(request.deploymentIds(), id -> DEPLOYMENTS.find(state, id))
                .map(row -> new DeploymentView(state, row.model()).info());
        return BatchGetDeploymentsResponse.builder()
                .deploymentsInfo(found.toList())
                .build();
    }

    private static ListDeploymentTargetsResponse listTargets(
            RequestContext context, ListDeploymentTargetsRequest request) {
        List<String> statuses = request.targetFilters().get(TargetFilterName.TARGET_STATUS);
        var ids = Stream.of(view(context, request.deploymentId()).target().ecsTarget())
                .filter(each -> statuses == null || statuses.contains(each.statusAsString()))
                .map(ECSTarget::targetId);
        return ListDeploymentTargetsResponse.builder()
                .targetIds(PAGING.page(request, ids, id -> id).rows())
                .build();
    }

    private static GetDeploymentTargetResponse getTarget(RequestContext context, GetDeploymentTargetRequest request) {
        return GetDeploymentTargetResponse.builder()
                .deploymentTarget(target(context, request.deploymentId(), request.targetId()))
                .build();
    }

    private static BatchGetDeploymentTargetsResponse batchGetTargets(
            RequestContext context, BatchGetDeploymentTargetsRequest request) {
        var targets = DeployRequests.batch(request.targetIds()).map(id -> target(context, request.deploymentId(), id));
        return BatchGetDeploymentTargetsResponse.builder()
                .deploymentTargets(targets.toList())
                .build();
    }

    private static String id(@Nullable String given) {
        require(given != null, "DeploymentIdRequired", "A deployment ID is required.");
        return String.valueOf(given);
    }

    static DeploymentView view(RequestContext context, @Nullable String id) {
        return new DeploymentView(
                context.state(), context.resources(DEPLOYMENTS).get(id(id)).model());
    }

    private static DeploymentTarget target(RequestContext context, @Nullable String deployment, String targetId) {
        DeploymentTarget target = view(context, deployment).target();
        require(
                target.ecsTarget().targetId().equals(targetId),
                "DeploymentTargetDoesNotExist",
                "The only target of the deployment is " + target.ecsTarget().targetId() + ".");
        return target;
    }

    static StopDeploymentResponse stop(RequestContext context, StopDeploymentRequest request) {
        context.commit(new DeployCommands.Stop(request.deploymentId(), request.autoRollbackEnabled()));
        return StopDeploymentResponse.builder()
                .status(StopStatus.SUCCEEDED)
                .statusMessage("The deployment was stopped.")
                .build();
    }

    private static void endWait(RequestContext context, ContinueDeploymentRequest request) {
        DeploymentWaitType type = request.deploymentWaitType();
        require(
                type != DeploymentWaitType.UNKNOWN_TO_SDK_VERSION,
                "InvalidDeploymentWaitType",
                "deploymentWaitType must be READY_WAIT or TERMINATION_WAIT.");
        context.commit(new DeployCommands.Continue(
                id(request.deploymentId()),
                type == DeploymentWaitType.TERMINATION_WAIT ? Stage.TERMINATION_WAIT : Stage.READY_WAIT));
    }

    private static PutLifecycleEventHookExecutionStatusResponse reportHook(
            RequestContext context, PutLifecycleEventHookExecutionStatusRequest request) {
        boolean succeeded = request.status() == LifecycleEventStatus.SUCCEEDED;
        require(
                succeeded || request.status() == LifecycleEventStatus.FAILED,
                "InvalidLifecycleEventHookExecutionStatus",
                "status must be Succeeded or Failed.");
        String execution = String.valueOf(request.lifecycleEventHookExecutionId());
        context.commit(new DeployCommands.ReportHook(
                id(request.deploymentId()), execution, succeeded ? Signal.SUCCEEDED : Signal.FAILED));
        return PutLifecycleEventHookExecutionStatusResponse.builder()
                .lifecycleEventHookExecutionId(execution)
                .build();
    }

    private static ListDeploymentsResponse list(RequestContext context, ListDeploymentsRequest request) {
        String prefix = "";
        if (request.deploymentGroupName() != null) {
            prefix = DeploymentGroups.get(context, request.applicationName(), request.deploymentGroupName())
                    .id();
        } else if (request.applicationName() != null) {
            prefix = Applications.get(context, request.applicationName()).id();
        }
        var page = PAGING.page(
                request,
                DeployState.deployments(context.state(), prefix).stream().filter(row -> matches(row.info(), request)),
                DeploymentRow::sortKey,
                Comparator.reverseOrder());
        return ListDeploymentsResponse.builder()
                .deployments(page.rows().stream().map(DeploymentRow::id).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean matches(DeploymentInfo info, ListDeploymentsRequest request) {
        TimeRange range = Objects.requireNonNullElse(
                request.createTimeRange(), TimeRange.builder().build());
        return request.externalId() == null
                && (request.includeOnlyStatuses().isEmpty()
                        || request.includeOnlyStatuses().contains(info.status()))
                && (range.start() == null || !info.createTime().isBefore(range.start()))
                && (range.end() == null || !info.createTime().isAfter(range.end()));
    }
}
