package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Errors for requests that are rejected before their protocol is known. */
final class HttpErrors {
    static final String CONTENT_TYPE = "application/x-amz-json-1.1";

    static final HttpReply TOO_MANY_CONNECTIONS =
            reply(503, "ServiceUnavailable", "The node has too many connections (max-connections).");
    static final HttpReply EVICTED =
            reply(503, "ServiceUnavailable", "The node buffers too many requests (request-budget). Please try again.");
    static final HttpReply TIMED_OUT =
            reply(408, "RequestTimeoutException", "The request did not arrive in time (request-timeout).");

    private HttpErrors() {}

    /** Both arguments are ASCII constants that need no escaping. */
    private static String body(String code, String message) {
        return "{\"__type\":\"" + code + "\",\"message\":\"" + message + "\"}";
    }

    static HttpReply reply(int status, String code, String message) {
        return new HttpReply(
                status,
                CONTENT_TYPE,
                Map.of("x-amzn-ErrorType", code),
                body(code, message).getBytes(StandardCharsets.US_ASCII));
    }
}
