package io.gantry.control.services.cloudformation.template;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.NullNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Reads JSON values of an expected type. A JSON null is a value that is not known yet. */
final class Values {
    private Values() {}

    static ObjectNode object(JsonNode value, String place) {
        if (value instanceof ObjectNode object) {
            return object;
        }
        throw TemplateException.format(place, "The value must be an object.");
    }

    static @Nullable String text(JsonNode value, String place) {
        if (value.isContainer() || value.isMissingNode()) {
            throw TemplateException.format(place, "The value must be a string.");
        }
        return value.isNull() ? null : value.asString();
    }

    /** Null if the list or any of its items is unknown. */
    static @Nullable List<String> texts(JsonNode value, String place) {
        if (value.isNull()) {
            return null;
        }
        if (!value.isArray() || value.valueStream().anyMatch(JsonNode::isContainer)) {
            throw TemplateException.format(place, "The value must be a list of strings.");
        }
        return value.valueStream().anyMatch(JsonNode::isNull)
                ? null
                : value.valueStream().map(JsonNode::asString).toList();
    }

    /** The text of an optional member. */
    static @Nullable String member(JsonNode object, String name, String place) {
        return object.has(name) ? text(object.get(name), place + '/' + name) : null;
    }

    static Map<String, JsonNode> members(JsonNode object) {
        var members = new LinkedHashMap<String, JsonNode>();
        object.properties().forEach(member -> members.put(member.getKey(), member.getValue()));
        return members;
    }

    static void validateKeys(ObjectNode object, String place, String problem, Set<String> allowed) {
        List<String> unknown = object.propertyNames().stream()
                .filter(name -> !allowed.contains(name))
                .toList();
        if (!unknown.isEmpty()) {
            throw TemplateException.format(place, problem + ' ' + unknown);
        }
    }

    /** The arguments of a function, as they are written. */
    static JsonNode arguments(String function, JsonNode value, int min, int max, String place) {
        if (!value.isArray() || value.size() < min || value.size() > max) {
            throw TemplateException.error(
                    place,
                    "%s requires a list argument with %s elements"
                            .formatted(function, min == max ? min : min + " to " + max));
        }
        return value;
    }

    static JsonNode of(@Nullable String text) {
        return text == null ? NullNode.getInstance() : StringNode.valueOf(text);
    }

    static JsonNode list(@Nullable List<String> texts) {
        if (texts == null) {
            return NullNode.getInstance();
        }
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        texts.forEach(list::add);
        return list;
    }

    /** About the length of the value as JSON. */
    static long size(JsonNode value) {
        long size = 2L + (value.isString() ? value.asString().length() : 0);
        for (String name : value.propertyNames()) {
            size += name.length();
        }
        for (JsonNode child : value) {
            size += size(child);
        }
        return size;
    }

    static int depth(JsonNode value) {
        return value.isContainer()
                ? 1 + value.valueStream().mapToInt(Values::depth).max().orElse(0)
                : 0;
    }
}
