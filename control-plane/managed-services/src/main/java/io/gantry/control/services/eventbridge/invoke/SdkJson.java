package io.gantry.control.services.eventbridge.invoke;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts between JSON and SDK models whose members differ only in letter case. */
public final class SdkJson {
    private SdkJson() {}

    public static ObjectNode of(SdkPojo model) {
        return EventJson.parseObject(new String(JsonForm.of(model), StandardCharsets.UTF_8));
    }

    /** Ignores unknown members; throws {@link IllegalArgumentException} for a wrong type. */
    public static <T extends SdkPojo> T read(JsonNode json, Class<T> type) {
        return read(json, type, false);
    }

    /** Throws {@link IllegalArgumentException} for a wrong type or an unknown member. */
    static void validate(JsonNode json, Class<? extends SdkPojo> type) {
        var _ = read(json, type, true);
    }

    private static <T extends SdkPojo> T read(JsonNode json, Class<T> type, boolean strict) {
        Shape.Structure shape = Shape.Structure.of(type);
        try {
            return type.cast(
                    Json.TEXT.read(renamed(json, shape, strict).toString().getBytes(StandardCharsets.UTF_8), shape));
        } catch (WireException e) {
            throw new IllegalArgumentException(
                    "The input is not a valid " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    private static JsonNode renamed(JsonNode json, Shape shape, boolean strict) {
        ObjectNode copy = EventJson.object();
        if (shape instanceof Shape.ListOf list && json.isArray()) {
            return copy.arrayNode()
                    .addAll(json.valueStream()
                            .map(each -> renamed(each, list.element(), strict))
                            .toList());
        }
        if (!(shape instanceof Shape.Structure structure) || !json.isObject()) {
            return json;
        }
        for (var field : json.properties()) {
            var member = structure.members().values().stream()
                    .filter(each -> each.name().equalsIgnoreCase(field.getKey()))
                    .findFirst()
                    .orElse(null);
            if (member != null) {
                copy.set(member.name(), renamed(field.getValue(), member.shape(), strict));
            } else if (strict) {
                throw new IllegalArgumentException(
                        "The input has the unknown member '%.100s'. Valid members there are %s."
                                .formatted(field.getKey(), memberNames(structure)));
            }
        }
        return copy;
    }

    private static List<String> memberNames(Shape.Structure structure) {
        return structure.members().values().stream()
                .map(each -> each.name())
                .sorted()
                .toList();
    }
}
