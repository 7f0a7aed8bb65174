package io.gantry.control.services.efs.api;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.efs.core.EfsState;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the operations of EFS share: ids, validation and paging. */
final class EfsRequests {
    private static final int DEFAULT_PAGE_SIZE = 100;
    private static final int MAX_PAGE_SIZE = 1_000;

    private EfsRequests() {}

    static String newId(RequestContext context, String prefix) {
        return Ec2Ids.of(prefix, context.node().random().nextLong());
    }

    /** The id of a resource given by id or ARN. An ARN of another account or region finds none. */
    static String id(RequestContext context, String idOrArn) {
        return idOrArn.startsWith(context.arn(EfsState.SERVICE, ""))
                ? EfsState.idOf(idOrArn)
                : idOrArn;
    }

    static RuntimeException badRequest(String message) {
        return AwsErrors.of("BadRequest", message);
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw badRequest(message);
        }
    }

    /** A page of rows that are sorted by a key. */
    static <T> Pages.Page<T> page(
            Stream<T> rows,
            Function<T, String> key,
            @Nullable Integer size,
            @Nullable String token) {
        Integer limited = size == null ? null : (Integer) Math.min(size, MAX_PAGE_SIZE);
        Pages pages =
                Pages.of(
                        EfsRequests::badRequest,
                        DEFAULT_PAGE_SIZE,
                        MAX_PAGE_SIZE,
                        limited,
                        token,
                        List.of());
        String last = pages.last(Function.identity());
        return pages.cut(
                rows.filter(row -> last == null || key.apply(row).compareTo(last) > 0), key);
    }
}
