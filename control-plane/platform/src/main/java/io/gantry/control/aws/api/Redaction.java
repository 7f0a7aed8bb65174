package io.gantry.control.aws.api;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape;
import io.gantry.control.aws.JsonDifference;
import io.gantry.control.aws.SecretMask;
import io.gantry.control.operator.SensitiveCall;
import java.io.ByteArrayOutputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import software.amazon.awssdk.core.SdkPojo;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Replaces secrets in the JSON of model objects. */
public final class Redaction {
    public static final String HIDDEN = SensitiveCall.HIDDEN;
    private static final JsonFactory FACTORY = new JsonFactory();

    /** Members that carry secrets whatever the model says. Names of variables and options stay. */
    private final Set<Map.Entry<Class<?>, String>> declared = new HashSet<>();

    void add(Class<?> structure, String member) {
        declared.add(Map.entry(structure, member));
    }

    void addAll(Redaction other) {
        declared.addAll(other.declared);
    }

    /** A model as JSON, without its secrets. */
    public JsonNode of(SdkPojo value) {
        JsonNode json = json(value);
        apply(Shape.Structure.of(value.getClass()), json);
        return json;
    }

    /** The same, also without the secrets that any other member quotes. */
    public JsonNode of(SdkPojo value, SecretMask mask) {
        return mask.isEmpty() ? of(value) : masked(Shape.Structure.of(value.getClass()), of(value), mask);
    }

    /** The values that are redacted. */
    public List<String> secretsOf(SdkPojo value) {
        return JsonDifference.values(json(value), of(value)).toList();
    }

    private static JsonNode masked(Shape shape, JsonNode json, SecretMask mask) {
        ObjectNode copy = JsonMapper.shared().createObjectNode();
        switch (shape) {
            case Shape.ListOf list
            when json.isArray() -> {
                return copy.arrayNode()
                        .addAll(json.valueStream()
                                .map(each -> masked(list.element(), each, mask))
                                .toList());
            }
            case Shape.MapOf map
            when json.isObject() ->
                json.forEachEntry((key, each) -> copy.set(mask.apply(key), masked(map.value(), each, mask)));
            case Shape.Structure structure
            when json.isObject() -> {
                for (Shape.Member member : structure.members().values()) {
                    if (json.has(member.name())) {
                        copy.set(member.name(), masked(member.shape(), json.path(member.name()), mask));
                    }
                }
            }
            default -> {
                String text = json.isString() ? json.stringValue() : json.toString();
                String masked = text.equals(HIDDEN) ? text : mask.apply(text);
                return masked.equals(text) ? json : copy.stringNode(masked);
            }
        }
        return copy;
    }

    private static JsonNode json(SdkPojo value) {
        var bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = FACTORY.createGenerator(Json.ISO_TIMES, bytes)) {
            Json.write(out, value);
        }
        return JsonMapper.shared().readTree(bytes.toByteArray());
    }

    /** Changes {@code json}, which has the given shape, in place. */
    private void apply(Shape shape, JsonNode json) {
        switch (shape) {
            case Shape.Scalar _ -> {}
            case Shape.ListOf list -> json.forEach(each -> apply(list.element(), each));
            case Shape.MapOf map -> json.forEach(each -> apply(map.value(), each));
            case Shape.Structure structure -> {
                if (json instanceof ObjectNode object) {
                    structure.members().values().stream()
                            .filter(member -> object.has(member.name()))
                            .forEach(member -> apply(member, object));
                }
            }
        }
    }

    private void apply(Shape.Member member, ObjectNode owner) {
        JsonNode value = owner.path(member.name());
        boolean byType = declared.contains(Map.entry(member.owner().type(), member.name()));
        if (!byType && !member.isSensitive()) {
            apply(member.shape(), value);
        } else if (byType && value instanceof ObjectNode options) {
            List.copyOf(options.propertyNames()).forEach(name -> options.put(name, HIDDEN));
        } else if (byType && value.isArray() && value.valueStream().allMatch(JsonNode::isObject)) {
            value.forEach(variable -> hide(variable, "value"));
        } else {
            owner.put(member.name(), HIDDEN);
        }
    }

    /** Returns whether the object has that member. */
    public static boolean hide(JsonNode json, String member) {
        if (json instanceof ObjectNode object && object.has(member)) {
            object.put(member, HIDDEN);
            return true;
        }
        return false;
    }
}
