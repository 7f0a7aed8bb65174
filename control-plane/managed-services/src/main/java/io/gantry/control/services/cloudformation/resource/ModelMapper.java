package io.gantry.control.services.cloudformation.resource;

import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.document.Document;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.core.traits.MapTrait;
import software.amazon.awssdk.utils.builder.Buildable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.StringNode;

/**
 * Maps properties to the SDK's models. Names match in any letter case, and values are converted as CloudFormation does:
 * text to numbers and booleans, a document to its JSON text, and tags between a list of Key and Value and a map. A null
 * is an absent value. Messages never repeat a value.
 */
final class ModelMapper {
    private static final int MAX_NUMBER_LENGTH = 40;

    private ModelMapper() {}

    static @Nullable SdkField<?> member(SdkPojo model, String name) {
        return model.sdkFields().stream()
                .filter(field -> field.memberName().equalsIgnoreCase(name))
                .findFirst()
                .orElse(null);
    }

    /** Sets each property of an object; one that the builder lacks is an error. */
    static void set(SdkPojo builder, JsonNode object, String path) {
        if (!object.isObject()) {
            throw expected(path, "an object");
        }
        for (var property : object.properties()) {
            String place = path.isEmpty() ? property.getKey() : path + '.' + property.getKey();
            SdkField<?> field = member(builder, property.getKey());
            if (field == null) {
                throw new ResourceException("The property %s is not known.".formatted(place));
            }
            if (!property.getValue().isNull()) {
                field.set(builder, convert(field, property.getValue(), place));
            }
        }
    }

    private static Object convert(SdkField<?> field, JsonNode value, String path) {
        Class<?> type = field.marshallingType().getTargetClass();
        if (type == SdkPojo.class) {
            SdkPojo builder = field.constructor().get();
            set(builder, value, path);
            return ((Buildable) builder).build();
        }
        if (type == List.class) {
            return list(field.getRequiredTrait(ListTrait.class).memberFieldInfo(), value, path);
        }
        if (type == Map.class) {
            SdkField<?> entry = field.getRequiredTrait(MapTrait.class).valueFieldInfo();
            var map = new LinkedHashMap<String, Object>();
            entries(value, path).forEach((key, each) -> map.put(key, convert(entry, each, path + '.' + key)));
            return map;
        }
        if (type == Document.class) {
            return document(value);
        }
        if (type == String.class && value.isObject() && isDocument(field)) {
            return value.toString();
        }
        return scalar(type, value, path);
    }

    private static Document document(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> {
                var map = Document.mapBuilder();
                value.properties().forEach(entry -> map.putDocument(entry.getKey(), document(entry.getValue())));
                yield map.build();
            }
            case ARRAY ->
                Document.fromList(value.valueStream().map(ModelMapper::document).toList());
            case NUMBER -> Document.fromNumber(value.asString());
            case BOOLEAN -> Document.fromBoolean(value.asBoolean());
            case STRING -> Document.fromString(value.asString());
            default -> Document.fromNull();
        };
    }

    private static boolean isDocument(SdkField<?> field) {
        return String.valueOf(field.memberName()).matches("(?i).*(policy|document|pattern|text)");
    }

    private static List<Object> list(SdkField<?> element, JsonNode value, String path) {
        JsonNode items = value.isObject() && isPair(element) ? pairs(value) : value;
        if (!items.isArray()) {
            throw expected(path, "a list");
        }
        return IntStream.range(0, items.size())
                .filter(index -> !items.get(index).isNull())
                .mapToObj(index -> convert(element, items.get(index), path + '[' + index + ']'))
                .toList();
    }

    private static boolean isPair(SdkField<?> element) {
        return element.marshallingType().getTargetClass() == SdkPojo.class
                && member(element.constructor().get(), "Key") != null;
    }

    private static JsonNode pairs(JsonNode map) {
        ArrayNode pairs = JsonNodeFactory.instance.arrayNode();
        map.properties()
                .forEach(entry -> pairs.addObject().put("Key", entry.getKey()).set("Value", entry.getValue()));
        return pairs;
    }

    /** The entries of an object, or of a list of Key and Value. */
    static Map<String, JsonNode> entries(JsonNode value, String path) {
        var entries = new LinkedHashMap<String, JsonNode>();
        if (value.isObject()) {
            value.properties().forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
        } else if (value.isArray() && value.valueStream().allMatch(pair -> pair.isNull() || pair.has("Key"))) {
            value.valueStream()
                    .filter(pair -> pair.hasNonNull("Key"))
                    .forEach(pair -> entries.put(
                            text(pair.get("Key"), path),
                            pair.has("Value") ? pair.get("Value") : StringNode.valueOf("")));
        } else {
            throw expected(path, "a map, or a list of Key and Value");
        }
        entries.values().removeIf(JsonNode::isNull);
        return entries;
    }

    static String text(JsonNode value, String path) {
        if (value.isContainer()) {
            throw expected(path, "text");
        }
        return value.asString();
    }

    static Object scalar(Class<?> type, JsonNode value, String path) {
        String name = type.getSimpleName();
        try {
            return switch (name) {
                case "String" -> text(value, path);
                case "SdkBytes" -> SdkBytes.fromUtf8String(text(value, path));
                case "Integer" -> number(value, path).intValueExact();
                case "Long" -> number(value, path).longValueExact();
                case "Double" -> number(value, path).doubleValue();
                case "Float" -> number(value, path).floatValue();
                case "Instant" -> OffsetDateTime.parse(value.asString("")).toInstant();
                case "Boolean" ->
                    switch (value.asString("").toLowerCase(Locale.ROOT)) {
                        case "true" -> true;
                        case "false" -> false;
                        default -> throw expected(path, "true or false");
                    };
                default -> throw new ResourceException("The property %s is not supported.".formatted(path));
            };
        } catch (NumberFormatException | ArithmeticException malformed) {
            throw expected(path, name.equals("Integer") || name.equals("Long") ? "a whole number" : "a number");
        } catch (DateTimeParseException malformed) {
            throw expected(path, "a time such as 2030-01-31T12:00:00Z");
        }
    }

    private static BigDecimal number(JsonNode value, String path) {
        String text = value.asString("").strip();
        if (text.length() > MAX_NUMBER_LENGTH) {
            throw expected(path, "a number");
        }
        return new BigDecimal(text);
    }

    static ResourceException expected(String path, String kind) {
        return new ResourceException("The property %s must be %s.".formatted(path, kind));
    }
}
