package io.gantry.control.services.ecr.document;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads the JSON of manifests and lifecycle policies. */
final class Documents {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private Documents() {}

    /** Throws {@link IllegalArgumentException} unless the text is one JSON object. */
    static JsonNode object(String text) {
        try {
            JsonNode root = JSON.readTree(text);
            require(root.isObject(), "it must be a JSON object");
            return root;
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException("it is not valid JSON: " + malformed.getOriginalMessage(), malformed);
        }
    }

    /** The string in a member; empty if it has none. */
    static String text(JsonNode owner, String member) {
        return owner.path(member).isString() ? owner.path(member).stringValue() : "";
    }

    /** The whole number in a member, which must be at least {@code min}. */
    static long number(JsonNode owner, String member, long min, long max) {
        JsonNode value = owner.path(member);
        require(
                value.isIntegralNumber()
                        && value.canConvertToLong()
                        && value.longValue() >= min
                        && value.longValue() <= max,
                "%s must be an integer from %d to %d".formatted(member, min, max));
        return value.longValue();
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
