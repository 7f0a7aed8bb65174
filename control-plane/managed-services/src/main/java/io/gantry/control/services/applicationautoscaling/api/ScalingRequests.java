package io.gantry.control.services.applicationautoscaling.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Resources;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.applicationautoscaling.core.ScalingCommands;
import io.gantry.control.services.applicationautoscaling.core.ScalingState;
import io.gantry.control.services.applicationautoscaling.core.TargetRow;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;

/** What the operations share: the target that a request names, listings and errors. */
final class ScalingRequests {
    static final String DIMENSION = "ecs:service:DesiredCount";
    private static final Pattern RESOURCE_ID = Pattern.compile("service/[\\w-]+/[\\w-]+");
    private static final Paging PAGING = new Paging(50, 50, new ErrorType("InvalidNextTokenException"), null);

    private ScalingRequests() {}

    /** The validated resource id of a request about one target. */
    static String resourceId(SdkPojo request) {
        String id = RequestMembers.text(request, "ResourceId");
        require(
                isAboutEcs(request) && RESOURCE_ID.matcher(id).matches(),
                "Unsupported service namespace, resource type or scalable dimension. Expected ecs, service/CLUSTER/SERVICE and "
                        + DIMENSION
                        + ".");
        return id;
    }

    static TargetRow target(RequestContext context, SdkPojo request) {
        return context.resources(ScalingState.TARGETS).get(resourceId(request)).model();
    }

    private static boolean isAboutEcs(SdkPojo request) {
        return RequestMembers.text(request, "ServiceNamespace").equals("ecs")
                && RequestMembers.texts(request, "ScalableDimension").stream().allMatch(DIMENSION::equals);
    }

    /** A page of the rows that match a Describe request and whose name is among {@code names}, if any. */
    static <M> Pages.Page<Resource<M>> page(
            RequestContext context,
            SdkPojo request,
            ResourceType<M> type,
            List<String> names,
            Function<M, String> nameOf) {
        String resourceId = RequestMembers.text(request, "ResourceId");
        Stream<Resource<M>> rows = isAboutEcs(request)
                ? context.resources(type).list(resourceId.isEmpty() ? "" : ScalingState.id(resourceId, ""))
                : Stream.empty();
        return PAGING.page(request, rows.filter(row -> names.isEmpty() || names.contains(nameOf.apply(row.model()))));
    }

    /**
     * Creates or replaces a policy or scheduled action of a target.
     *
     * @param next derives the new model from the stored one, if there is one
     */
    static <M> M put(
            RequestContext context,
            ResourceType<M> type,
            String resourceId,
            String name,
            int maxPerTarget,
            Function<Optional<M>, M> next) {
        String id = ScalingState.id(resourceId, name);
        Resources<M> resources = context.resources(type);
        return resources
                .put(() -> {
                    Resource<M> old = resources.find(id);
                    if (old != null) {
                        return old.withModel(next.apply(Optional.of(old.model())));
                    }
                    if (ScalingState.ofTarget(context.state(), type, resourceId).size() >= maxPerTarget) {
                        throw AwsErrors.of(
                                "LimitExceededException",
                                "A scalable target can have at most %d of these.".formatted(maxPerTarget));
                    }
                    return Resource.of(id, next.apply(Optional.empty()))
                            .withReferences(List.of(ScalingState.TARGETS.reference(resourceId)));
                })
                .model();
    }

    static void validateRange(@Nullable Integer min, @Nullable Integer max) {
        require(
                Stream.of(min, max)
                        .allMatch(count -> count == null || (count >= 0 && count <= ScalingCommands.MAX_CAPACITY)),
                "A capacity must be between 0 and " + ScalingCommands.MAX_CAPACITY + ".");
        require(min == null || max == null || min <= max, "Maximum capacity cannot be less than minimum capacity");
    }

    static Instant now(RequestContext context) {
        return Instant.ofEpochMilli(context.node().clock().nowMillis());
    }

    /** Runs pure code that reports invalid input with an {@link IllegalArgumentException}. */
    static <T> T validated(Supplier<T> parser) {
        return ErrorType.VALIDATION.parsing("", parser);
    }

    /** Waits for a metric query, which has its own timeout. */
    static <T> T await(CompletableFuture<T> query) {
        try {
            return query.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof AwsServiceException error && error.statusCode() == 400) {
                throw AwsErrors.of(
                        "ValidationException", error.awsErrorDetails().errorMessage());
            }
            throw AwsErrors.unavailable("The metrics cannot be read. Please try again.");
        }
    }

    static void require(boolean valid, String message) {
        ErrorType.VALIDATION.unless(valid, message);
    }
}
