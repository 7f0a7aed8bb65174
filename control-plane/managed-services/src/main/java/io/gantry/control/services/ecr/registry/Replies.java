package io.gantry.control.services.ecr.registry;

import io.gantry.control.aws.TransferEndpoint.Reply;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Builds the responses that have no stored content. */
final class Replies {
    static final String DIGEST = "docker-content-digest";

    private Replies() {}

    static Reply empty(int status, Map<String, String> headers) {
        return Reply.of(status, headers, new byte[0]);
    }

    static Reply created(String location, String digest) {
        return empty(201, Map.of("location", location, DIGEST, digest));
    }

    static Reply json(int status, Map<String, String> headers, Object body) {
        return with(
                Reply.of(status, headers, JsonMapper.shared().writeValueAsBytes(body)),
                "content-type",
                "application/json");
    }

    static Reply with(Reply reply, String header, String value) {
        var headers = new HashMap<>(reply.headers());
        headers.put(header, value);
        return new Reply(reply.status(), headers, reply.length(), reply.body());
    }
}
