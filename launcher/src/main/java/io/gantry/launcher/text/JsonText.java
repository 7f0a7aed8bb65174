package io.gantry.launcher.text;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.document.Document;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Builds the output of {@code --json} from records, collections, SDK models and JSON trees. */
public final class JsonText {
    private static final JsonMapper MAPPER = JsonMapper.shared();

    private JsonText() {}

    /** One line that is safe to show in a terminal. */
    public static String line(Object value) {
        return TerminalText.line(tree(value));
    }

    /**
     * Converts a record or SDK model. A number such as {@code endsAtMillis} becomes the ISO time {@code endsAt}, or
     * null if it is 0.
     */
    public static ObjectNode object(Object value) {
        ObjectNode object = MAPPER.createObjectNode();
        if (value instanceof SdkPojo model) {
            model.sdkFields().forEach(field -> {
                Object member = field.getValueOrDefault(model);
                if (member != null) {
                    object.set(field.locationName(), tree(member));
                }
            });
            return object;
        }
        JsonNode fields = MAPPER.valueToTree(value);
        fields.forEachEntry((name, field) -> {
            if (name.endsWith("AtMillis") && field.isIntegralNumber()) {
                object.put(
                        name.substring(0, name.length() - "Millis".length()),
                        field.asLong() == 0
                                ? null
                                : Instant.ofEpochMilli(field.asLong()).toString());
            } else {
                object.set(name, field);
            }
        });
        return object;
    }

    /** Converts any value; SDK models may be nested in lists and maps. */
    public static JsonNode tree(@Nullable Object value) {
        return switch (value) {
            case null -> MAPPER.nullNode();
            case SdkPojo model -> object(model);
            case Record fields -> object(fields);
            case Document document -> MAPPER.valueToTree(document.unwrap());
            case List<?> list ->
                MAPPER.createArrayNode()
                        .addAll(list.stream().map(JsonText::tree).toList());
            case Map<?, ?> map -> {
                ObjectNode object = MAPPER.createObjectNode();
                map.forEach((name, member) -> object.set(String.valueOf(name), tree(member)));
                yield object;
            }
            default -> MAPPER.valueToTree(value);
        };
    }
}
