package io.gantry.control.services.engines.client;

import io.gantry.common.wire.Json;
import java.io.IOException;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** An engine's response or error. */
public record EngineReply(int status, ObjectNode json) {
    public static EngineReply parse(int status, byte[] body) throws IOException {
        try {
            JsonNode json = JsonMapper.shared().readTree(body);
            return new EngineReply(
                    status,
                    json instanceof ObjectNode object
                            ? object
                            : JsonMapper.shared().createObjectNode());
        } catch (JacksonException notJson) {
            if (status >= 500) {
                return new EngineReply(status, JsonMapper.shared().createObjectNode());
            }
            throw new IOException("The engine answered with status " + status + ", and not in JSON.", notJson);
        }
    }

    /** Empty after a success. */
    public String errorCode() {
        return status == 200
                ? ""
                : json.path("__type").asString("InternalFailure").replaceFirst(".*[#.]", "");
    }

    public String message() {
        return json.path("message")
                .asString(json.path("Message").asString("The engine answered with status " + status + '.'));
    }

    public <R extends SdkPojo> R as(Class<R> type) {
        try (var in = JsonMapper.shared().treeAsTokens(json)) {
            in.nextToken();
            return Json.read(in, type);
        }
    }
}
