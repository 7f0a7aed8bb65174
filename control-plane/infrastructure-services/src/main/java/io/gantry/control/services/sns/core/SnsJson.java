package io.gantry.control.services.sns.core;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the JSON that users put in attributes and messages. */
public final class SnsJson {
    private SnsJson() {}

    /** Throws {@link IllegalArgumentException} if the text is not an object. */
    public static JsonNode object(String text) {
        JsonNode value = orMissing(text);
        if (!value.isObject()) {
            throw new IllegalArgumentException("expected a JSON object");
        }
        return value;
    }

    /** A missing node if the text is not JSON. */
    public static JsonNode orMissing(String text) {
        try {
            return JsonMapper.shared().readTree(text);
        } catch (JacksonException malformed) {
            return JsonMapper.shared().missingNode();
        }
    }
}
