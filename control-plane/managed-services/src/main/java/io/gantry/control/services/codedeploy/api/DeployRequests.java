package io.gantry.control.services.codedeploy.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.kernel.resource.Resource;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validation and paging that the operations of CodeDeploy share. */
final class DeployRequests {
    static final Paging PAGING = new Paging(100, new ErrorType("InvalidNextTokenException"));
    private static final int MAX_BATCH = 100;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9+=,.@_-]{1,100}");

    private DeployRequests() {}

    static void require(boolean valid, String code, String message) {
        if (!valid) {
            throw AwsErrors.of(code + "Exception", message);
        }
    }

    /** Validates the name of a new {@code Application}, {@code DeploymentGroup} or {@code DeploymentConfig}. */
    static String name(String kind, String name) {
        require(
                NAME.matcher(name).matches(),
                "Invalid" + kind + "Name",
                "A name can have up to 100 letters, digits and the characters +=,.@_-");
        return name;
    }

    static boolean inRange(@Nullable Integer value, int min, int max) {
        return value != null && value >= min && value <= max;
    }

    static Instant now(RequestContext context) {
        return Instant.ofEpochMilli(context.node().clock().nowMillis());
    }

    static <T> Stream<T> batch(List<T> items) {
        require(items.size() <= MAX_BATCH, "BatchLimitExceeded", "A batch can have at most " + MAX_BATCH + " items.");
        return items.stream().filter(Objects::nonNull);
    }

    /** The rows of a batch that exist. */
    static <T, M> Stream<Resource<M>> found(List<T> items, Function<T, @Nullable Resource<M>> find) {
        return batch(items).<Resource<M>>flatMap(item -> Stream.ofNullable(find.apply(item)));
    }
}
