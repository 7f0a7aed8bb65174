package io.gantry.control.services.applicationautoscaling.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.applicationautoscaling.core.ScalingCommands;
import io.gantry.control.services.applicationautoscaling.core.ScalingModels;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import software.amazon.awssdk.services.applicationautoscaling.model.DeregisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DeregisterScalableTargetResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalableTargetsRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalableTargetsResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingActivitiesRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingActivitiesResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingActivity;
import software.amazon.awssdk.services.applicationautoscaling.model.SuspendedState;
import software.amazon.awssdk.services.applicationautoscaling.model.TagResourceRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.TagResourceResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.UntagResourceRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.UntagResourceResponse;

/** The operations on scalable targets, their tags and their activities. */
public final class ScalableTargets {

    private ScalableTargets() {}

    public static void serve(Operations operations) {
        operations
                .writes(RegisterScalableTargetRequest.class, ScalableTargets::register)
                .writes(
                        DeregisterScalableTargetRequest.class,
                        (context, request) -> {
                            context.commit(
                                    new ScalingCommands.DeregisterTarget(
                                            ScalingRequests.resourceId(request)));
                            return DeregisterScalableTargetResponse.builder().build();
                        })
                .reads(DescribeScalableTargetsRequest.class, ScalableTargets::describe)
                .reads(DescribeScalingActivitiesRequest.class, ScalableTargets::activities)
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            validateTags(request.tags());
                            context.resources(ScalingState.TARGETS)
                                    .update(
                                            byArn(context, request.resourceARN()).id(),
                                            row -> row.plusTags(request.tags()));
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            context.resources(ScalingState.TARGETS)
                                    .update(
                                            byArn(context, request.resourceARN()).id(),
                                            row ->
                                                    row.minusTags(
                                                            RequestMembers.texts(
                                                                    request, "TagKeys")));
                            return UntagResourceResponse.builder().build();
                        })
                .reads(
                        ListTagsForResourceRequest.class,
                        (context, request) ->
                                ListTagsForResourceResponse.builder()
                                        .tags(byArn(context, request.resourceARN()).tags())
                                        .build());
    }

    private static RegisterScalableTargetResponse register(
            RequestContext context, RegisterScalableTargetRequest request) {
        String id = ScalingRequests.resourceId(request);
        validateTags(request.tags());
        Resource<TargetRow> row = context.resources(ScalingState.TARGETS).find(id);
        ScalableTarget old = row == null ? create(context, request) : row.model().target();
        SuspendedState was = old.suspendedState();
        SuspendedState given = Objects.requireNonNullElse(request.suspendedState(), was);
        ScalableTarget target =
                old.toBuilder()
                        .minCapacity(
                                Objects.requireNonNullElse(
                                        request.minCapacity(), old.minCapacity()))
                        .maxCapacity(
                                Objects.requireNonNullElse(
                                        request.maxCapacity(), old.maxCapacity()))
                        .roleARN(Objects.requireNonNullElse(request.roleARN(), old.roleARN()))
                        .suspendedState(
                                s ->
                                        s.dynamicScalingInSuspended(
                                                        Objects.requireNonNullElse(
                                                                given.dynamicScalingInSuspended(),
                                                                was.dynamicScalingInSuspended()))
                                                .dynamicScalingOutSuspended(
                                                        Objects.requireNonNullElse(
                                                                given.dynamicScalingOutSuspended(),
                                                                was.dynamicScalingOutSuspended()))
                                                .scheduledScalingSuspended(
                                                        Objects.requireNonNullElse(
                                                                given.scheduledScalingSuspended(),
                                                                was.scheduledScalingSuspended())))
                        .build();
        ScalingRequests.validateRange(target.minCapacity(), target.maxCapacity());
        context.commit(
                new ScalingCommands.RegisterTarget(
                        target,
                        new TreeMap<>(request.tags()),
                        context.node().ids().uuid().toString()));
        return RegisterScalableTargetResponse.builder()
                .scalableTargetARN(
                        ScalingRequests.target(context, request).target().scalableTargetARN())
                .build();
    }

    private static ScalableTarget create(
            RequestContext context, RegisterScalableTargetRequest request) {
        ScalingRequests.require(
                request.minCapacity() != null && request.maxCapacity() != null,
                "MinCapacity and MaxCapacity are required to register a new scalable target.");
        return ScalingModels.target(
                context.region(),
                request.resourceId(),
                context.node().ids().uuid(),
                ScalingRequests.now(context));
    }

    private static DescribeScalableTargetsResponse describe(
            RequestContext context, DescribeScalableTargetsRequest request) {
        var page =
                ScalingRequests.page(
                        context,
                        request,
                        ScalingState.TARGETS,
                        request.resourceIds(),
                        row -> row.target().resourceId());
        return DescribeScalableTargetsResponse.builder()
                .scalableTargets(page.rows().stream().map(row -> row.model().target()).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static DescribeScalingActivitiesResponse activities(
            RequestContext context, DescribeScalingActivitiesRequest request) {
        var page =
                ScalingRequests.page(
                        context,
                        request,
                        ScalingState.ACTIVITIES,
                        List.of(),
                        ScalingActivity::activityId);
        return DescribeScalingActivitiesResponse.builder()
                .scalingActivities(page.rows().stream().map(Resource::model).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static Resource<TargetRow> byArn(RequestContext context, String arn) {
        Resource<TargetRow> row = ScalingState.TARGETS.findByName(context.state(), arn);
        if (row == null) {
            throw AwsErrors.of("ResourceNotFoundException", "No scalable target found for " + arn);
        }
        return row;
    }

    private static void validateTags(Map<String, String> tags) {
        tags.forEach(
                (key, value) -> {
                    ScalingRequests.require(
                            !key.isEmpty()
                                    && key.length() <= 128
                                    && value != null
                                    && value.length() <= 256
                                    && !key.regionMatches(true, 0, "aws:", 0, 4),
                            "A tag needs a key of up to 128 characters that does not start with 'aws:', and a value of up to 256.");
                    ScalingRequests.require(
                            !key.equals(Timing.TAG) || Timing.parse(value) != null,
                            "The tag " + Timing.TAG + " must be fast or aws.");
                });
    }
}
