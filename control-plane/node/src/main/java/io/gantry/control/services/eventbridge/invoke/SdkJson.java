package io.gantry.control.services.eventbridge.invoke;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.nio.charset.StandardCharsets;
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
        Shape.Structure shape = Shape.Structure.of(type);
        try {
            return type.cast(
                    Json.TEXT.read(
                            renamed(json, shape).toString().getBytes(StandardCharsets.UTF_8),
                            shape));
        } catch (WireException e) {
            throw new IllegalArgumentException(
                    "The input is not a valid " + type.getSimpleName() + ": " + e.getMessage(), e);
        }
    }

    private static JsonNode renamed(JsonNode json, Shape shape) {
        ObjectNode copy = EventJson.object();
        if (shape instanceof Shape.ListOf list && json.isArray()) {
            return copy.arrayNode()
                    .addAll(json.valueStream().map(each -> renamed(each, list.element())).toList());
        }
        if (!(shape instanceof Shape.Structure structure) || !json.isObject()) {
            return json;
        }
        for (var field : json.properties()) {
            structure.members().values().stream()
                    .filter(member -> member.name().equalsIgnoreCase(field.getKey()))
                    .forEach(
                            member ->
                                    copy.set(
                                            member.name(),
                                            renamed(field.getValue(), member.shape())));
        }
        return copy;
    }
}
