package io.gantry.control.aws.api;

import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.builder.Buildable;
import software.amazon.awssdk.utils.builder.ToCopyableBuilder;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Copies SDK models with members removed or added. Paths are those of {@link RequestMembers}. */
final class ModelEdits {
    private ModelEdits() {}

    static JsonNode json(SdkPojo model) {
        return JsonMapper.shared().readTree(Json.MEMBER_NAMES.write(model, Shape.Structure.of(model.getClass())));
    }

    static SdkPojo without(SdkPojo model, String path) {
        String[] steps = path.split("\\.", 2);
        return rebuild(model, (field, value) -> {
            if (!field.memberName().equalsIgnoreCase(steps[0])) {
                return value;
            }
            return steps.length == 1 ? null : eachStructure(value, nested -> without(nested, steps[1]));
        });
    }

    /** Only the members at a path. Lists keep their length, so that {@link #merged} finds the same elements. */
    static JsonNode only(JsonNode json, String path) {
        if (json.isArray()) {
            return JsonNodeFactory.instance
                    .arrayNode()
                    .addAll(json.valueStream().map(each -> only(each, path)).toList());
        }
        String[] steps = path.split("\\.", 2);
        ObjectNode kept = JsonNodeFactory.instance.objectNode();
        json.forEachEntry((name, value) -> {
            if (name.equalsIgnoreCase(steps[0])) {
                kept.set(name, steps.length == 1 ? value : only(value, steps[1]));
            }
        });
        return kept;
    }

    /** Adds those members that the model's type has. */
    static SdkPojo merged(SdkPojo model, JsonNode members) {
        byte[] text = JsonMapper.shared().writeValueAsBytes(merged(json(model), members));
        return (SdkPojo) Json.MEMBER_NAMES.read(text, Shape.Structure.of(model.getClass()));
    }

    private static JsonNode merged(JsonNode base, JsonNode added) {
        if (base instanceof ObjectNode object && added.isObject()) {
            added.forEachEntry((name, value) -> object.set(name, merged(object.path(name), value)));
            return object;
        }
        if (base instanceof ArrayNode array && array.size() == added.size()) {
            for (int at = 0; at < array.size(); at++) {
                array.set(at, merged(array.path(at), added.path(at)));
            }
            return array;
        }
        return added;
    }

    /** Changes a model and each structure within it. Returns the same object if nothing changes. */
    static SdkPojo everywhere(SdkPojo model, UnaryOperator<SdkPojo> change) {
        return change.apply(rebuild(model, (_, value) -> eachStructure(value, nested -> everywhere(nested, change))));
    }

    private static Object eachStructure(Object value, UnaryOperator<SdkPojo> change) {
        if (value instanceof List<?> list) {
            List<Object> changed = list.stream()
                    .map(each -> each == null ? each : eachStructure(each, change))
                    .toList();
            return changed.equals(list) ? list : changed;
        }
        return value instanceof SdkPojo nested ? change.apply(nested) : value;
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged value is the same object.
    private static SdkPojo rebuild(SdkPojo model, BiFunction<SdkField<?>, Object, @Nullable Object> change) {
        Buildable builder = null;
        for (SdkField<?> field : model.sdkFields()) {
            Object value = field.getValueOrDefault(model);
            Object changed = value == null ? null : change.apply(field, value);
            if (changed != value) {
                builder = builder == null ? ((ToCopyableBuilder<?, ?>) model).toBuilder() : builder;
                field.set(builder, changed);
            }
        }
        return builder == null ? model : (SdkPojo) builder.build();
    }
}
