package io.gantry.control.services.cloudformation.resource;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The evaluated properties of a resource, or an object within them. Immutable. A value of the wrong type throws a
 * {@link ResourceException} that names its place.
 */
public final class Properties {
    public static final Properties EMPTY = new Properties(JsonNodeFactory.instance.objectNode(), "");

    private final ObjectNode json;
    private final String path;

    private Properties(ObjectNode json, String path) {
        this.json = json;
        this.path = path;
    }

    public static Properties of(ObjectNode json) {
        return new Properties(json.deepCopy(), "");
    }

    /** A copy of the document. */
    public ObjectNode json() {
        return json.deepCopy();
    }

    public boolean has(String name) {
        return json.hasNonNull(name);
    }

    /** Whether any of these properties differs in another version; 80 and "80" do not. */
    public boolean differs(Properties other, Collection<String> names) {
        Comparator<JsonNode> asText = (a, b) -> a.isValueNode() && b.isValueNode() && a.isNull() == b.isNull()
                ? a.asString().compareTo(b.asString())
                : a.equals(b) ? 0 : 1;
        return names.stream().anyMatch(name -> !json.path(name).equals(asText, other.json.path(name)));
    }

    public @Nullable String text(String name) {
        return has(name) ? ModelMapper.text(json.get(name), place(name)) : null;
    }

    public String text(String name, String otherwise) {
        return Objects.requireNonNullElse(text(name), otherwise);
    }

    public String required(String name) {
        String text = text(name);
        if (text == null) {
            throw new ResourceException("The property %s is required.".formatted(place(name)));
        }
        return text;
    }

    public @Nullable Integer integer(String name) {
        return has(name) ? (Integer) ModelMapper.scalar(Integer.class, json.get(name), place(name)) : null;
    }

    public boolean flag(String name, boolean otherwise) {
        return has(name) ? (Boolean) ModelMapper.scalar(Boolean.class, json.get(name), place(name)) : otherwise;
    }

    /** A JSON document, given as an object or as text. */
    public @Nullable String document(String name) {
        return json.path(name).isContainer() ? json.get(name).toString() : text(name);
    }

    /** Empty if absent, as are the other collections. */
    public List<String> texts(String name) {
        return items(name).stream()
                .map(item -> ModelMapper.text(item, place(name)))
                .toList();
    }

    /** From a map, or from a list of Key and Value. */
    public Map<String, String> map(String name) {
        var map = new TreeMap<String, String>();
        if (has(name)) {
            ModelMapper.entries(json.get(name), place(name))
                    .forEach((key, value) -> map.put(key, ModelMapper.text(value, place(name) + '.' + key)));
        }
        return map;
    }

    public Properties object(String name) {
        return has(name) ? nested(json.get(name), place(name)) : EMPTY;
    }

    public List<Properties> objects(String name) {
        List<JsonNode> items = items(name);
        return IntStream.range(0, items.size())
                .mapToObj(index -> nested(items.get(index), place(name) + '[' + index + ']'))
                .toList();
    }

    /** The same with a property set to text, a number, a boolean, a map, a list or properties. */
    public Properties with(String name, @Nullable Object value) {
        return new Properties(shallowCopy().set(name, JsonMapper.shared().valueToTree(plain(value))), path);
    }

    private static @Nullable Object plain(@Nullable Object value) {
        return switch (value) {
            case Properties nested -> nested.json;
            case List<?> list -> list.stream().map(Properties::plain).toList();
            case null, default -> value;
        };
    }

    /** The properties that differ in an earlier version, with the defaults of removed ones. */
    public Properties changesSince(Properties earlier, Map<String, ?> defaults) {
        Properties all = withDefaults(defaults);
        return all.only(all.json.propertyNames().stream()
                .filter(name -> differs(earlier, List.of(name)))
                .toArray(String[]::new));
    }

    /** The same with these values for the properties that are absent. */
    public Properties withDefaults(Map<String, ?> defaults) {
        Properties result = this;
        for (var entry : defaults.entrySet()) {
            result = has(entry.getKey()) ? result : result.with(entry.getKey(), entry.getValue());
        }
        return result;
    }

    /** Rejects the first property as not known; for what is left after {@link #without}. */
    public void rejectAll() {
        if (!json.isEmpty()) {
            throw new ResourceException("The property %s is not known."
                    .formatted(place(json.propertyNames().iterator().next())));
        }
    }

    public Properties without(String... names) {
        return new Properties(shallowCopy().remove(List.of(names)), path);
    }

    public Properties only(String... names) {
        return new Properties(shallowCopy().retain(names), path);
    }

    public Properties renamed(String from, String to) {
        return json.has(from) ? without(from).with(to, json.get(from)) : this;
    }

    /** Changes an object, or each object of a list, if the property is set. */
    public Properties change(String name, UnaryOperator<Properties> change) {
        if (!has(name)) {
            return this;
        }
        return with(
                name,
                json.get(name).isArray() ? objects(name).stream().map(change).toList() : change.apply(object(name)));
    }

    /** Sets the members of a builder that have a property of their name, and returns it. */
    public <B extends SdkPojo> B into(B builder) {
        ObjectNode known = shallowCopy();
        json.propertyNames().stream()
                .filter(name -> ModelMapper.member(builder, name) == null)
                .forEach(known::remove);
        ModelMapper.set(builder, known, path);
        return builder;
    }

    private ObjectNode shallowCopy() {
        return JsonNodeFactory.instance.objectNode().setAll(json);
    }

    private List<JsonNode> items(String name) {
        if (has(name) && !json.get(name).isArray()) {
            throw ModelMapper.expected(place(name), "a list");
        }
        return has(name)
                ? json.get(name).valueStream().filter(item -> !item.isNull()).toList()
                : List.of();
    }

    private static Properties nested(JsonNode value, String place) {
        if (value instanceof ObjectNode object) {
            return new Properties(object, place);
        }
        throw ModelMapper.expected(place, "an object");
    }

    private String place(String name) {
        return path.isEmpty() ? name : path + '.' + name;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Properties that && json.equals(that.json);
    }

    @Override
    public int hashCode() {
        return json.hashCode();
    }
}
