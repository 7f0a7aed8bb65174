package io.gantry.control.services.applicationautoscaling.api;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.applicationautoscaling.core.ScalingCommands;
import io.gantry.control.services.applicationautoscaling.core.ScalingModels;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.api.ServiceDelegations;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.applicationautoscaling.model.DeregisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalableTargetsRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalableTargetsResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingActivitiesRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.DescribeScalingActivitiesResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.RegisterScalableTargetResponse;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalableTarget;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingActivity;
import software.amazon.awssdk.services.applicationautoscaling.model.SuspendedState;
import software.amazon.awssdk.services.applicationautoscaling.model.TagResourceRequest;
import software.amazon.awssdk.services.applicationautoscaling.model.UntagResourceRequest;

/** The operations on scalable targets, their tags and their activities. */
public final class ScalableTargets {

    private static final TagRules TAGS = new TagRules("application-autoscaling:TagResource", ErrorType.VALIDATION)
            .tooMany(new ErrorType("TooManyTagsException"))
            .notFound(new ErrorType("ResourceNotFoundException"));

    /** Requests name a target by its ARN or its resource id. The ARN of a new one is unknown. */
    private static final ApiResource<TargetRow> TARGET = ApiResource.of(
                    ScalingState.TARGETS, "application-autoscaling:scalable-target", "scalable-target/")
            .namedBy("ResourceId")
            .normalizedBy(name -> name.startsWith(TargetRow.PREFIX) ? "*" : name)
            .resolvedBy(ScalableTargets::find, row -> row.model().target().scalableTargetARN())
            .tags(TAGS);

    private ScalableTargets() {}

    public static void declare(ServiceApi service) {
        withDimension(service.write(RegisterScalableTargetRequest.class, ScalableTargets::register))
                .creates(TARGET)
                .alsoNeeds(ScalableTargets::updateService)
                .validates(ScalableTargets::validateTiming)
                .withoutEffect("RoleARN");
        onTarget(service.writeVoid(DeregisterScalableTargetRequest.class, ScalableTargets::deregister));
        service.read(DescribeScalableTargetsRequest.class, ScalableTargets::describe);
        service.read(DescribeScalingActivitiesRequest.class, ScalableTargets::activities)
                .withoutEffect("IncludeNotScaledActivities");
        service.tagOperations(
                        TagResourceRequest.class, UntagResourceRequest.class, ListTagsForResourceRequest.class, TARGET)
                .getFirst()
                .validates(ScalableTargets::validateTiming);
    }

    /** Declares that an operation needs its action on the target of its resource id. */
    static <Q extends SdkPojo> Operation<Q> onTarget(Operation<Q> operation) {
        return withDimension(operation).on(TARGET);
    }

    private static <Q extends SdkPojo> Operation<Q> withDimension(Operation<Q> operation) {
        return operation
                .condition(
                        "application-autoscaling:service-namespace",
                        request -> RequestMembers.texts(request, "ServiceNamespace"))
                .condition(
                        "application-autoscaling:scalable-dimension",
                        request -> RequestMembers.texts(request, "ScalableDimension"))
                .restricts("ServiceNamespace", "`ecs`")
                .restricts("ScalableDimension", '`' + ScalingRequests.DIMENSION + '`');
    }

    /** As on AWS, the caller must be allowed to update the service itself. */
    private static List<Permission> updateService(Scope scope, SdkPojo request) {
        String resourceId = RequestMembers.text(request, "ResourceId");
        String[] parts = resourceId.split("/", -1);
        String cluster = parts[Math.min(1, parts.length - 1)];
        return List.of(
                ServiceDelegations.onService(scope.withAction("ecs:UpdateService"), cluster, parts[parts.length - 1]));
    }

    private static void deregister(RequestContext context, SdkPojo request) {
        context.commit(new ScalingCommands.DeregisterTarget(ScalingRequests.resourceId(request)));
    }

    private static RegisterScalableTargetResponse register(
            RequestContext context, RegisterScalableTargetRequest request) {
        String id = ScalingRequests.resourceId(request);
        Resource<TargetRow> row = context.resources(ScalingState.TARGETS).find(id);
        ScalableTarget old =
                row == null ? create(context, request) : row.model().target();
        SuspendedState was = old.suspendedState();
        SuspendedState given = Objects.requireNonNullElse(request.suspendedState(), was);
        ScalableTarget target = old.toBuilder()
                .minCapacity(Objects.requireNonNullElse(request.minCapacity(), old.minCapacity()))
                .maxCapacity(Objects.requireNonNullElse(request.maxCapacity(), old.maxCapacity()))
                .roleARN(Objects.requireNonNullElse(request.roleARN(), old.roleARN()))
                .suspendedState(s -> s.dynamicScalingInSuspended(Objects.requireNonNullElse(
                                given.dynamicScalingInSuspended(), was.dynamicScalingInSuspended()))
                        .dynamicScalingOutSuspended(Objects.requireNonNullElse(
                                given.dynamicScalingOutSuspended(), was.dynamicScalingOutSuspended()))
                        .scheduledScalingSuspended(Objects.requireNonNullElse(
                                given.scheduledScalingSuspended(), was.scheduledScalingSuspended())))
                .build();
        ScalingRequests.validateRange(target.minCapacity(), target.maxCapacity());
        context.commit(new ScalingCommands.RegisterTarget(
                target,
                RequestMembers.tags(request),
                context.node().ids().uuid().toString()));
        return RegisterScalableTargetResponse.builder()
                .scalableTargetARN(
                        ScalingRequests.target(context, request).target().scalableTargetARN())
                .build();
    }

    private static ScalableTarget create(RequestContext context, RegisterScalableTargetRequest request) {
        ScalingRequests.require(
                request.minCapacity() != null && request.maxCapacity() != null,
                "MinCapacity and MaxCapacity are required to register a new scalable target.");
        return ScalingModels.target(
                context.region(), request.resourceId(), context.node().ids().uuid(), ScalingRequests.now(context));
    }

    private static DescribeScalableTargetsResponse describe(
            RequestContext context, DescribeScalableTargetsRequest request) {
        var page = ScalingRequests.page(
                context,
                request,
                ScalingState.TARGETS,
                request.resourceIds(),
                row -> row.target().resourceId());
        return DescribeScalableTargetsResponse.builder()
                .scalableTargets(
                        page.rows().stream().map(row -> row.model().target()).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static DescribeScalingActivitiesResponse activities(
            RequestContext context, DescribeScalingActivitiesRequest request) {
        var page =
                ScalingRequests.page(context, request, ScalingState.ACTIVITIES, List.of(), ScalingActivity::activityId);
        return DescribeScalingActivitiesResponse.builder()
                .scalingActivities(page.rows().stream().map(Resource::model).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static @Nullable Resource<TargetRow> find(Scope scope, String idOrArn) {
        return idOrArn.startsWith(TargetRow.PREFIX)
                ? ScalingState.TARGETS.find(scope.state(), idOrArn)
                : ScalingState.TARGETS.findByName(scope.state(), idOrArn);
    }

    private static void validateTiming(SdkPojo request) {
        String timing = RequestMembers.tags(request).get(Timing.TAG);
        ScalingRequests.require(
                timing == null || Timing.parse(timing) != null, "The tag " + Timing.TAG + " must be fast or aws.");
    }
}
