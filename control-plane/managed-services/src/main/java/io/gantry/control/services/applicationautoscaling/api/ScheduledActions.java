package io.gantry.control.services.applicationautoscaling.api;

import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.services.applicationautoscaling.core.ActionRow;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import software.amazon.awssdk.services.applicationautoscaling.model.DeleteScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScheduledActionsRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScheduledActionsResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScheduledActionRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.PutScheduledActionResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTargetAction;
import software.amazon.awssdk.services.applicationautoscaling.model.ScheduledAction;

/** The operations on scheduled actions. */
public final class ScheduledActions {
    private static final int MAX_ACTIONS = 200;

    private ScheduledActions() {}

    public static void declare(ServiceApi service) {
        ScalableTargets.onTarget(service.write(PutScheduledActionRequest.class, ScheduledActions::put));
        ScalableTargets.onTarget(service.writeVoid(DeleteScheduledActionRequest.class, ScheduledActions::delete));
        service.read(DescribeScheduledActionsRequest.class, ScheduledActions::describe);
    }

    private static void delete(RequestContext context, DeleteScheduledActionRequest request) {
        String id = ScalingState.id(ScalingRequests.resourceId(request), request.scheduledActionName());
        context.resources(ScalingState.ACTIONS).delete(id);
    }

    private static PutScheduledActionResponse put(RequestContext context, PutScheduledActionRequest request) {
        ScalingRequests.put(
                context,
                ScalingState.ACTIONS,
                ScalingRequests.resourceId(request),
                request.scheduledActionName(),
                MAX_ACTIONS,
                old -> {
                    ScheduledAction action =
                            updated(old.map(ActionRow::action).orElseGet(() -> create(context, request)), request);
                    validate(action);
                    return ScalingRequests.validated(
                            () -> ActionRow.first(action, context.node().clock().nowMillis()));
                });
        return PutScheduledActionResponse.builder().build();
    }

    private static ScheduledAction create(RequestContext context, PutScheduledActionRequest request) {
        String name = "scheduledAction:%s:resource/ecs/%s:scheduledActionName/%s"
                .formatted(context.node().ids().uuid(), request.resourceId(), request.scheduledActionName());
        return ScheduledAction.builder()
                .scheduledActionARN(context.arn("autoscaling", name))
                .scheduledActionName(request.scheduledActionName())
                .serviceNamespace(request.serviceNamespace())
                .resourceId(request.resourceId())
                .scalableDimension(request.scalableDimension())
                .creationTime(ScalingRequests.now(context))
                .build();
    }

    /** Omitted members keep their values, except the start and end times. */
    private static ScheduledAction updated(ScheduledAction old, PutScheduledActionRequest request) {
        return old.toBuilder()
                .schedule(request.schedule() == null ? old.schedule() : request.schedule())
                .timezone(request.timezone() == null ? old.timezone() : request.timezone())
                .scalableTargetAction(
                        request.scalableTargetAction() == null
                                ? old.scalableTargetAction()
                                : request.scalableTargetAction())
                .startTime(request.startTime())
                .endTime(request.endTime())
                .build();
    }

    private static void validate(ScheduledAction action) {
        ScalableTargetAction range = action.scalableTargetAction();
        ScalingRequests.require(action.schedule() != null, "A scheduled action needs a Schedule.");
        ScalingRequests.require(
                range != null && (range.minCapacity() != null || range.maxCapacity() != null),
                "At least one of minimum capacity and maximum capacity should be provided.");
        ScalingRequests.validateRange(
                action.scalableTargetAction().minCapacity(),
                action.scalableTargetAction().maxCapacity());
        ScalingRequests.require(
                action.startTime() == null
                        || action.endTime() == null
                        || action.startTime().isBefore(action.endTime()),
                "StartTime must be before EndTime.");
    }

    private static DescribeScheduledActionsResponse describe(
            RequestContext context, DescribeScheduledActionsRequest request) {
        var page = ScalingRequests.page(
                context,
                request,
                ScalingState.ACTIONS,
                request.scheduledActionNames(),
                row -> row.action().scheduledActionName());
        return DescribeScheduledActionsResponse.builder()
                .scheduledActions(
                        page.rows().stream().map(row -> row.model().action()).toList())
                .nextToken(page.nextToken())
                .build();
    }
}
