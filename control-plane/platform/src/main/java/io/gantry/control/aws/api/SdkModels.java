package io.gantry.control.aws.api;

import io.gantry.common.wire.Shape;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.traits.ListTrait;
import software.amazon.awssdk.utils.builder.Buildable;

/** Builds the SDK's models from the names of their members, for code that serves any service. */
public final class SdkModels {
    private SdkModels() {}

    /** The response that belongs to a request class; see {@link #of}. */
    public static SdkPojo response(Class<?> request, Map<String, ?> members) {
        String name = request.getName();
        try {
            return of(Class.forName(name.substring(0, name.lastIndexOf("Request")) + "Response"), members);
        } catch (ClassNotFoundException missing) {
            throw new AssertionError(missing);
        }
    }

    /**
     * Sets those members that the type has, in any letter case. Where the model has a list, a single value becomes one,
     * and a map or keys become tags. Where it has a structure, a map has its members.
     */
    public static SdkPojo of(Class<?> type, Map<String, ?> members) {
        return build(Shape.Structure.of(type).newBuilder(), members);
    }

    private static SdkPojo build(SdkPojo builder, Map<String, ?> members) {
        for (SdkField<?> field : builder.sdkFields()) {
            members.forEach((name, value) -> {
                if (name.equalsIgnoreCase(field.memberName())) {
                    ListTrait list = field.getTrait(ListTrait.class);
                    field.set(
                            builder, list == null ? structure(field, value) : elements(list.memberFieldInfo(), value));
                }
            });
        }
        return (SdkPojo) ((Buildable) builder).build();
    }

    private static SdkPojo tag(SdkPojo builder, Object key, Object value) {
        return build(builder, Map.of("Key", key, "TagKey", key, "Value", value, "TagValue", value));
    }

    private static List<?> elements(SdkField<?> element, Object value) {
        Supplier<SdkPojo> tag = element.constructor();
        return switch (value) {
            case Map<?, ?> tags ->
                tags.entrySet().stream()
                        .map(each -> tag(tag.get(), each.getKey(), each.getValue()))
                        .toList();
            case List<?> keys
            when tag != null && keys.stream().allMatch(String.class::isInstance) ->
                keys.stream().map(key -> build(tag.get(), Map.of("Key", key))).toList();
            case List<?> list ->
                list.stream().map(each -> structure(element, each)).toList();
            default -> List.of(value);
        };
    }

    @SuppressWarnings("unchecked") // The keys are names of members.
    private static Object structure(SdkField<?> field, Object value) {
        return field.constructor() != null && value instanceof Map<?, ?> members
                ? build(field.constructor().get(), (Map<String, ?>) members)
                : value;
    }
}
