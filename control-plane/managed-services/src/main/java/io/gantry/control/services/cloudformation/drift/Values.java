package io.gantry.control.services.cloudformation.drift;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.document.Document;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;
import tools.jackson.databind.node.ObjectNode;

/** Converts models and policies to JSON that can be compared. */
final class Values {
    private Values() {}

    /** A model's unset members are nulls, which tells them from members that it lacks. */
    static JsonNode of(@Nullable Object value) {
        JsonNodeFactory nodes = JsonNodeFactory.instance;
        return switch (value) {
            case null -> nodes.nullNode();
            case JsonNode json -> json;
            case SdkPojo model -> {
                ObjectNode object = nodes.objectNode();
                model.sdkFields().forEach(field -> object.set(field.memberName(), of(field.getValueOrDefault(model))));
                yield object;
            }
            case Collection<?> items ->
                nodes.arrayNode().addAll(items.stream().map(Values::of).toList());
            case Map<?, ?> entries -> {
                ObjectNode object = nodes.objectNode();
                entries.forEach((key, each) -> object.set(String.valueOf(key), of(each)));
                yield object;
            }
            case Document document -> of(document.unwrap());
            case Number _, Boolean _ -> JsonMapper.shared().valueToTree(value);
            default -> nodes.stringNode(value.toString());
        };
    }

    /** A member in any letter case. */
    static JsonNode member(JsonNode object, String name) {
        return object.propertyStream()
                .filter(each -> each.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    /** A map from a list of keys and values. */
    static Map<String, String> pairs(JsonNode list, String key, String value) {
        var map = new TreeMap<String, String>();
        list.forEach(pair ->
                map.put(member(pair, key).asString(""), member(pair, value).asString("")));
        return map;
    }

    /** A JSON document in a form in which spacing, and a list of one value instead of the value, do not count. */
    static JsonNode document(@Nullable String text) {
        if (text == null || text.isEmpty()) {
            return JsonNodeFactory.instance.nullNode();
        }
        try {
            return canonical("", JsonMapper.shared().readTree(text));
        } catch (JacksonException malformed) {
            return of(text);
        }
    }

    /** The same for a document that IAM has encoded. */
    static JsonNode iamDocument(JsonNode encoded) {
        return document(URLDecoder.decode(encoded.asString(""), StandardCharsets.UTF_8));
    }

    private static JsonNode canonical(String name, JsonNode value) {
        if (value.isObject()) {
            ObjectNode object = JsonNodeFactory.instance.objectNode();
            value.forEachEntry((key, each) -> object.set(key, canonical(key, each)));
            return name.equals("Statement") ? of(List.of(object)) : object;
        }
        if (value.isArray()) {
            List<JsonNode> items =
                    value.valueStream().map(each -> canonical("", each)).toList();
            return items.size() == 1 && items.getFirst().isValueNode() ? items.getFirst() : of(items);
        }
        return value;
    }
}
