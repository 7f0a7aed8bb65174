package io.gantry.launcher.export;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.StringUtils;

/**
 * An immutable structure with capitalized member names. A value is text, a number, a boolean, a list, a map with users'
 * keys, a structure or an {@link Expression}. A path names members with dots between them; changes apply to each
 * element of the lists on the way.
 */
record Struct(Map<String, Object> members) {
    static final Struct EMPTY = new Struct(Map.of());

    /** The members of a model that are set. */
    static Struct of(SdkPojo model) {
        Struct struct = EMPTY;
        for (SdkField<?> field : model.sdkFields()) {
            Object value = field.getValueOrDefault(model);
            struct = struct.with(StringUtils.capitalize(field.memberName()), value == null ? null : convert(value));
        }
        return struct;
    }

    /** The members of a description that a create request has too. */
    static Struct of(SdkPojo description, SdkPojo request) {
        return of(description)
                .only(request.sdkFields().stream()
                        .map(field -> StringUtils.capitalize(field.memberName()))
                        .toArray(String[]::new));
    }

    private static Object convert(Object value) {
        return switch (value) {
            case SdkPojo model -> of(model);
            case List<?> list -> list.stream().map(Struct::convert).toList();
            case Map<?, ?> map -> new TreeMap<>(map);
            case software.amazon.awssdk.core.document.Document document -> document.toString();
            case Instant time -> time.toString();
            default -> value;
        };
    }

    @Nullable Object get(String path) {
        String[] parts = path.split("\\.", 2);
        Object value = members.get(parts[0]);
        if (parts.length == 1) {
            return value;
        }
        return value instanceof Struct nested ? nested.get(parts[1]) : null;
    }

    boolean has(String path) {
        return get(path) != null;
    }

    /** Sets a member. Null and an empty list, map or structure remove it. */
    Struct with(String path, @Nullable Object value) {
        String[] parts = path.split("\\.", 2);
        if (parts.length == 2) {
            Struct nested = members.get(parts[0]) instanceof Struct present ? present : EMPTY;
            return with(parts[0], nested.with(parts[1], value));
        }
        var copy = new LinkedHashMap<>(members);
        if (value == null || value.equals(EMPTY) || value.equals(List.of()) || value.equals(Map.of())) {
            copy.remove(path);
        } else {
            copy.put(path, value);
        }
        return new Struct(copy);
    }

    Struct only(String... names) {
        var copy = new LinkedHashMap<>(members);
        copy.keySet().retainAll(Set.of(names));
        return new Struct(copy);
    }

    Struct without(String... paths) {
        Struct result = this;
        for (String path : paths) {
            result = result.change(path, Object.class, _ -> null);
        }
        return result;
    }

    /** Removes a member that has this value. */
    Struct withoutDefault(String path, Object value) {
        return change(path, Object.class, actual -> actual.equals(value) ? null : actual);
    }

    /** Replaces the values of a type at a path; null removes one. */
    <T> Struct change(String path, Class<T> type, Function<T, @Nullable Object> change) {
        String[] parts = path.split("\\.", 2);
        if (parts.length == 2) {
            return change(parts[0], Struct.class, nested -> nested.change(parts[1], type, change));
        }
        Object value = members.get(path);
        if (value instanceof List<?> list) {
            var changed = new ArrayList<Object>();
            for (Object item : list) {
                Object result = type.isInstance(item) ? change.apply(type.cast(item)) : item;
                if (result != null) {
                    changed.add(result);
                }
            }
            return with(path, changed);
        }
        return type.isInstance(value) ? with(path, change.apply(type.cast(value))) : this;
    }

    /** Replaces the ids at a path. */
    Struct link(String path, Function<String, @Nullable Object> target) {
        return change(path, String.class, target);
    }

    /** Moves members, in order; each move is written {@code From > To}. */
    Struct move(String... moves) {
        Struct result = this;
        for (String move : moves) {
            String[] paths = move.split(" > ", 2);
            result = result.moveOne(paths[0], paths[1]);
        }
        return result;
    }

    private Struct moveOne(String from, String to) {
        String[] source = from.split("\\.", 2);
        String[] target = to.split("\\.", 2);
        if (source.length == 2 && target.length == 2 && source[0].equals(target[0])) {
            return change(source[0], Struct.class, nested -> nested.moveOne(source[1], target[1]));
        }
        Object value = get(from);
        return value == null ? this : with(from, null).with(to, value);
    }

    /** Turns the list of pairs at a path, such as Name and Value, into a map. */
    Struct pairsToMap(String path, String key) {
        var map = new TreeMap<String, Object>();
        if (get(path) instanceof List<?> pairs) {
            for (Object item : pairs) {
                if (item instanceof Struct pair) {
                    map.put(String.valueOf(pair.get(key)), Objects.requireNonNullElse(pair.get("Value"), ""));
                }
            }
        }
        return with(path, map);
    }
}
