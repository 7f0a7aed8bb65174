package io.gantry.worker.endpoints.http;

import io.gantry.common.acs.AcsJson;
import tools.jackson.databind.JsonNode;

/**
 * An HTTP response of the task endpoints.
 *
 * @param unknownId whether the id in the request is not one of this worker's
 */
public record Reply(int status, String contentType, String body, boolean unknownId) {
    private static final String JSON = "application/json";
    private static final String TEXT = "text/plain; charset=utf-8";

    public static Reply json(int status, JsonNode body) {
        return new Reply(status, JSON, AcsJson.mapper().writeValueAsString(body), false);
    }

    /** Errors of task metadata are a bare string. */
    public static Reply message(int status, String text) {
        return new Reply(status, JSON, AcsJson.mapper().writeValueAsString(text), false);
    }

    public static Reply text(int status, String text) {
        return new Reply(status, TEXT, text, false);
    }

    /** In the words of the library that Amazon's agent serves with. */
    public static Reply notFound() {
        return text(404, "404 page not found\n");
    }

    public Reply withUnknownId() {
        return new Reply(status, contentType, body, true);
    }
}
