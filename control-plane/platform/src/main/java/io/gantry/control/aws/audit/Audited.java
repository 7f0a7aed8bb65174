package io.gantry.control.aws.audit;

import io.gantry.common.wire.Identity;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A call as it waits to be written.
 *
 * @param source {@code ecs.amazonaws.com}, or {@code gantry} for calls of operators
 * @param type AwsApiCall, or GantryOperatorCall
 * @param requestId as the caller was told; null if it was not
 * @param request made when it is written, as that takes longer than the call may
 * @param response likewise
 */
record Audited(
        long millis,
        String source,
        String type,
        String name,
        Identity identity,
        String address,
        @Nullable String userAgent,
        @Nullable String requestId,
        Supplier<@Nullable JsonNode> request,
        Supplier<@Nullable JsonNode> response,
        @Nullable Problem problem,
        boolean readOnly) {

    /** Why it failed. */
    record Problem(String code, @Nullable String message) {}
}
