package io.gantry.control.http;

import io.gantry.common.wire.HttpReply;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Errors for requests that are rejected before their protocol is known. */
final class HttpErrors {
    static final String CONTENT_TYPE = "application/x-amz-json-1.1";

    private HttpErrors() {}

    /** Both arguments are ASCII constants that need no escaping. */
    static String body(String code, String message) {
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
