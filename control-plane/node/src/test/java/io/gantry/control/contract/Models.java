package io.gantry.control.contract;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.util.SdkAutoConstructList;
import software.amazon.awssdk.core.util.SdkAutoConstructMap;
import software.amazon.awssdk.utils.builder.ToCopyableBuilder;

/** Reads and changes the SDK's models by reflection. Member names are case-insensitive patterns. */
final class Models {
    private Models() {}

    /** The first member that matches, or null. */
    static SdkField<?> field(SdkPojo model, String names) {
        Pattern pattern = Pattern.compile(names, Pattern.CASE_INSENSITIVE);
        return model.sdkFields().stream()
                .filter(field -> pattern.matcher(field.memberName()).matches())
                .findFirst()
                .orElse(null);
    }

    /** The value of a member; null if it is unset or does not exist. */
    static Object get(SdkPojo model, String names) {
        SdkField<?> field = field(model, names);
        return field == null ? null : value(model, field);
    }

    private static Object value(SdkPojo model, SdkField<?> field) {
        Object value = field.getValueOrDefault(model);
        return value instanceof SdkAutoConstructList || value instanceof SdkAutoConstructMap ? null : value;
    }

    static SdkPojo with(SdkPojo model, SdkField<?> field, Object value) {
        var builder = ((ToCopyableBuilder<?, ?>) model).toBuilder();
        field.set(builder, value);
        return (SdkPojo) builder.build();
    }

    /** Converts a model to sorted maps, lists and scalars, without its unset members. */
    static Object tree(Object value) {
        var members = new TreeMap<String, Object>();
        switch (value) {
            case SdkPojo model ->
                model.sdkFields().forEach(field -> members.put(field.memberName(), tree(value(model, field))));
            case Map<?, ?> map -> map.forEach((key, each) -> members.put(key.toString(), tree(each)));
            case List<?> list -> {
                return list.stream().map(Models::tree).toList();
            }
            case SdkBytes bytes -> {
                return new String(bytes.asByteArray(), StandardCharsets.UTF_8);
            }
            case null, default -> {
                return value;
            }
        }
        members.values().removeIf(Objects::isNull);
        return members;
    }

    /** All strings of a tree. */
    static Stream<String> texts(Object tree) {
        return switch (tree) {
            case Map<?, ?> map -> map.values().stream().flatMap(Models::texts);
            case List<?> list -> list.stream().flatMap(Models::texts);
            case String text -> Stream.of(text);
            case null, default -> Stream.empty();
        };
    }

    /** The values at a path of a tree. A list stands for its elements, and {@code *} for any key. */
    static Stream<Object> at(Object tree, List<String> path) {
        if (tree instanceof List<?> list) {
            return list.stream().flatMap(each -> at(each, path));
        }
        if (tree == null || path.isEmpty()) {
            return Stream.ofNullable(tree);
        }
        var map = (Map<?, ?>) tree;
        return at(
                path.getFirst().equals("*") ? List.copyOf(map.values()) : map.get(path.getFirst()),
                path.subList(1, path.size()));
    }

    /** Copies a model with changed strings, in nested structures and lists too. */
    static Object mapTexts(Object value, UnaryOperator<String> change) {
        return switch (value) {
            case SdkPojo model -> {
                var builder = ((ToCopyableBuilder<?, ?>) model).toBuilder();
                model.sdkFields().forEach(field -> field.set(builder, mapTexts(value(model, field), change)));
                yield builder.build();
            }
            case List<?> list ->
                list.stream().map(each -> mapTexts(each, change)).toList();
            case String text -> change.apply(text);
            case null, default -> value;
        };
    }
}
