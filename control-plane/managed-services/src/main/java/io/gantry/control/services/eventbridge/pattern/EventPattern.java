package io.gantry.control.services.eventbridge.pattern;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A parsed event pattern. All fields must match, each with one of its values. Fields below an array of objects must
 * match in the same element. A dot in a name is the same as nesting.
 */
public final class EventPattern {
    private static final int MAX_DEPTH = 100;

    /** Tests an object whose keys for this level start with {@code prefix}. */
    private interface Clause {
        boolean test(Event event, JsonNode object, String prefix);
    }

    /** An event, which remembers the paths that were looked up in it. */
    private record Event(JsonNode json, Map<List<String>, Boolean> paths) {
        boolean has(List<String> path) {
            return paths.computeIfAbsent(path, _ -> exists(json, "", path));
        }
    }

    private final Clause clause;

    private EventPattern(Clause clause) {
        this.clause = clause;
    }

    /** Throws {@link IllegalArgumentException} with the cause if the pattern is invalid. */
    public static EventPattern parse(String text) {
        return new EventPattern(allFields(EventJson.parseObject(text), List.of()));
    }

    public boolean matches(JsonNode event) {
        return clause.test(new Event(event, new HashMap<>()), event, "");
    }

    private static Clause allFields(JsonNode pattern, List<String> path) {
        if (!pattern.isObject() || pattern.isEmpty()) {
            throw new IllegalArgumentException("Expected an object with at least one field.");
        }
        var clauses = new ArrayList<Clause>();
        pattern.properties()
                .forEach(field -> clauses.add(
                        field.getKey().equals("$or")
                                ? anyOf(field.getValue(), path)
                                : field(field.getKey(), field.getValue(), path)));
        return (event, object, prefix) -> clauses.stream().allMatch(each -> each.test(event, object, prefix));
    }

    private static Clause anyOf(JsonNode patterns, List<String> path) {
        if (!patterns.isArray() || patterns.size() < 2) {
            throw new IllegalArgumentException("$or must be an array of at least two patterns.");
        }
        List<Clause> clauses =
                patterns.valueStream().map(each -> allFields(each, path)).toList();
        return (event, object, prefix) -> clauses.stream().anyMatch(each -> each.test(event, object, prefix));
    }

    private static Clause field(String key, JsonNode pattern, List<String> parent) {
        if (parent.size() >= MAX_DEPTH) {
            throw new IllegalArgumentException("Fields can be nested " + MAX_DEPTH + " deep.");
        }
        int dot = key.indexOf('.');
        String name = dot < 0 ? key : key.substring(0, dot);
        List<String> path = Stream.concat(parent.stream(), Stream.of(name)).toList();
        if (dot < 0 && !pattern.isObject()) {
            return leaf(name, pattern, path);
        }
        Clause inner = dot < 0 ? allFields(pattern, path) : field(key.substring(dot + 1), pattern, path);
        return (event, object, prefix) -> {
            List<JsonNode> children = elements(object.path(prefix + name));
            return children.isEmpty()
                    ? inner.test(event, object, prefix + name + '.')
                    : children.stream().anyMatch(child -> inner.test(event, child, ""));
        };
    }

    private static Clause leaf(String name, JsonNode values, List<String> path) {
        if (!values.isArray() || values.isEmpty()) {
            throw new IllegalArgumentException("\"" + name + "\" must be an object or an array that is not empty.");
        }
        List<Predicate<JsonNode>> matchers =
                values.valueStream().map(ValueMatchers::of).toList();
        boolean mayBeAbsent = values.valueStream()
                .anyMatch(each ->
                        each.path("exists").isBoolean() && !each.path("exists").booleanValue());
        return (event, object, prefix) -> {
            List<JsonNode> found = elements(object.path(prefix + name)).stream()
                    .filter(JsonNode::isValueNode)
                    .toList();
            return found.isEmpty()
                    ? mayBeAbsent && !event.has(path)
                    : found.stream().anyMatch(value -> matchers.stream().anyMatch(each -> each.test(value)));
        };
    }

    /** Whether a value is at a path, in any element of the arrays on the way. */
    private static boolean exists(JsonNode object, String prefix, List<String> path) {
        String key = prefix + path.getFirst();
        List<JsonNode> children = elements(object.path(key));
        List<String> rest = path.subList(1, path.size());
        if (rest.isEmpty()) {
            return children.stream().anyMatch(JsonNode::isValueNode);
        }
        return children.isEmpty()
                ? exists(object, key + '.', rest)
                : children.stream().anyMatch(child -> exists(child, "", rest));
    }

    private static List<JsonNode> elements(JsonNode node) {
        var found = new ArrayList<JsonNode>();
        addElements(node, found);
        return found;
    }

    private static void addElements(JsonNode node, List<JsonNode> found) {
        if (node.isArray()) {
            node.forEach(each -> addElements(each, found));
        } else if (!node.isMissingNode()) {
            found.add(node);
        }
    }
}
