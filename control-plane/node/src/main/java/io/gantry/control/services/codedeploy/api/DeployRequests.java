package io.gantry.control.services.codedeploy.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Validation and paging that the operations of CodeDeploy share. */
final class DeployRequests {
    private static final int PAGE_SIZE = 100;
    private static final int MAX_BATCH = 100;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9+=,.@_-]{1,100}");

    private DeployRequests() {}

    static void require(boolean valid, String code, String message) {
        if (!valid) {
            throw AwsErrors.of(code + "Exception", message);
        }
    }

    /**
     * Validates the name of a new {@code Application}, {@code DeploymentGroup} or {@code
     * DeploymentConfig}.
     */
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
        require(
                items.size() <= MAX_BATCH,
                "BatchLimitExceeded",
                "A batch can have at most " + MAX_BATCH + " items.");
        return items.stream().filter(Objects::nonNull);
    }

    /**
     * One page of rows in the order of a unique key. A token is valid only for the same {@code
     * scope}.
     */
    static <T> Pages.Page<T> page(
            @Nullable String token,
            String scope,
            Stream<T> rows,
            Function<T, String> key,
            boolean descending) {
        Pages pages =
                Pages.of(
                        message -> AwsErrors.of("InvalidNextTokenException", message),
                        PAGE_SIZE,
                        PAGE_SIZE,
                        null,
                        token,
                        List.of(scope));
        String last = pages.last(text -> text);
        Comparator<String> order =
                descending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        return pages.cut(
                rows.filter(row -> last == null || order.compare(key.apply(row), last) > 0)
                        .sorted(Comparator.comparing(key, order)),
                key);
    }

    static Pages.Page<String> names(@Nullable String token, String scope, Stream<String> names) {
        return page(token, scope, names, name -> name, false);
    }
}
