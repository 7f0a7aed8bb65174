package io.gantry.launcher.export;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.utils.StringUtils;

/** Collects the exported resources, what they need from outside, and what was left out. */
final class Graph {
    private static final int MAX_NAME_LENGTH = 64;

    private record Key(Kind kind, String id) {}

    private final Map<Key, Resource> resources = new LinkedHashMap<>();
    private final Map<String, Expression.Input> inputs = new LinkedHashMap<>();
    private final Set<String> omissions = new LinkedHashSet<>();
    private final Map<String, Integer> names = new HashMap<>();

    /** Adds a resource, named after its Name tag or else after {@code label}. */
    Resource add(Kind kind, String label, String id, Struct properties, List<Resource> dependencies) {
        String named = properties.get("Tags") instanceof Map<?, ?> tags && tags.get("Name") instanceof String tag
                ? tag
                : label;
        var resource = new Resource(
                kind,
                name(named, kind.name().toLowerCase(Locale.ROOT)),
                id,
                properties,
                dependencies.stream().distinct().toList());
        resources.put(new Key(kind, id), resource);
        return resource;
    }

    Resource add(Kind kind, String label, String id, Struct properties) {
        return add(kind, label, id, properties, List.of());
    }

    @Nullable Resource find(Kind kind, String id) {
        return resources.get(new Key(kind, id));
    }

    /** Refers to an exported resource, or else to an input. */
    Expression reference(Kind kind, String id, Expression.Attribute attribute) {
        Resource resource = find(kind, id);
        return resource == null
                ? input(kind.name().toLowerCase(Locale.ROOT).replace('_', ' '), id)
                : resource.reference(attribute);
    }

    Expression.Input input(String type, String id) {
        String label = id.substring(Math.max(id.lastIndexOf('/'), id.lastIndexOf(':')) + 1);
        // Names leave out what is random: the suffix of a secret, and generated ids.
        String stable =
                label.replaceFirst(type.equals("secret") ? "-\\w{6}$" : "^([a-z]+-)?[0-9a-f]{8}[0-9a-f-]*$", "");
        return inputs.computeIfAbsent(id, _ -> new Expression.Input(name(stable, type), type, id));
    }

    void omit(String what) {
        omissions.add(what);
    }

    /** Sorted by kind. */
    List<Resource> resources() {
        return resources.values().stream()
                .sorted(Comparator.comparing(Resource::kind))
                .toList();
    }

    List<Expression.Input> inputs() {
        return List.copyOf(inputs.values());
    }

    List<String> omissions() {
        return List.copyOf(omissions);
    }

    /** Tags as a map, without those that only AWS's services may set. */
    Map<String, String> tags(List<? extends SdkPojo> tags) {
        var map = new TreeMap<String, String>();
        tags.stream()
                .map(Struct::of)
                .forEach(tag -> map.put(String.valueOf(tag.get("Key")), Objects.toString(tag.get("Value"), "")));
        return tags(map);
    }

    Map<String, String> tags(Map<String, String> tags) {
        var own = new TreeMap<>(tags);
        if (own.keySet().removeIf(key -> key.startsWith("aws:"))) {
            omit("tags that start with aws:");
        }
        return own;
    }

    /** Names differ in more than case, and only a counter ends one with a digit. */
    private String name(String label, String type) {
        String words = pascalCase(label).replaceFirst("^\\d+", "");
        String name = StringUtils.capitalize(words.substring(0, Math.min(words.length(), MAX_NAME_LENGTH)))
                + pascalCase(type);
        int count = names.merge(name.toLowerCase(Locale.ROOT), 1, Integer::sum);
        return count == 1 ? name : name + count;
    }

    private static String pascalCase(String text) {
        return Stream.of(text.split("[^A-Za-z0-9]+", -1))
                .filter(word -> !word.isEmpty())
                .map(StringUtils::capitalize)
                .collect(Collectors.joining());
    }
}
