package io.gantry.control.aws;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.traits.DefaultValueTrait;

/** Reads the members of an SDK model by name, in any letter case. It need not be validated. */
public final class RequestMembers {
    private static final Predicate<String> ROLE_MEMBER =
            Pattern.compile("(?i)role|.*rolearn").asMatchPredicate();

    private RequestMembers() {}

    /** The value of a member; null if it is unset or there is no such member. */
    public static @Nullable Object valueOf(SdkPojo request, String member) {
        for (SdkField<?> field : request.sdkFields()) {
            if (field.memberName().equalsIgnoreCase(member)) {
                // The default of an idempotency token is a new random one.
                return request instanceof SdkRequest whole && field.containsTrait(DefaultValueTrait.class)
                        ? whole.getValueForField(field.memberName(), Object.class)
                                .orElse(null)
                        : field.getValueOrDefault(request);
            }
        }
        return null;
    }

    /** The values at a path such as {@code Targets.Arn}, with the elements in place of each list. */
    public static List<Object> values(SdkPojo request, String path) {
        int dot = path.indexOf('.');
        Object value = valueOf(request, dot < 0 ? path : path.substring(0, dot));
        var values = new ArrayList<Object>();
        for (Object each : value instanceof List<?> list ? list : Collections.singleton(value)) {
            if (dot < 0 && each != null) {
                values.add(each);
            } else if (each instanceof SdkPojo nested) {
                values.addAll(values(nested, path.substring(dot + 1)));
            }
        }
        return values;
    }

    /** Whether a value asks for nothing, such as false or a structure of such values. */
    public static boolean isEmpty(@Nullable Object value) {
        return switch (value) {
            case null -> true;
            case Boolean choice -> !choice;
            case String text -> text.isEmpty();
            case Collection<?> elements -> elements.isEmpty();
            case Map<?, ?> entries -> entries.isEmpty();
            case SdkPojo pojo -> pojo.sdkFields().stream().allMatch(field -> isEmpty(field.getValueOrDefault(pojo)));
            default -> false;
        };
    }

    /** Whether a value at a path asks for something. */
    public static boolean isSet(SdkPojo request, String path) {
        return !values(request, path).stream().allMatch(RequestMembers::isEmpty);
    }

    /** The strings at these paths. */
    public static List<String> texts(SdkPojo request, String... paths) {
        var texts = new ArrayList<String>();
        for (String path : paths) {
            for (Object each : values(request, path)) {
                if (each instanceof String text) {
                    texts.add(text);
                }
            }
        }
        return texts;
    }

    /** The first string in these members; empty if there is none. */
    public static String text(SdkPojo request, String... members) {
        return texts(request, members).stream().findFirst().orElse("");
    }

    /** The structures in a list. */
    public static List<SdkPojo> structures(SdkPojo request, String member) {
        return valueOf(request, member) instanceof List<?> list
                ? list.stream()
                        .filter(SdkPojo.class::isInstance)
                        .map(SdkPojo.class::cast)
                        .toList()
                : List.of();
    }

    /** The tags in the member {@code Tags}. */
    public static Map<String, String> tags(SdkPojo request) {
        return tags(request, "Tags");
    }

    public static Map<String, String> tags(SdkPojo request, String path) {
        var tags = new TreeMap<String, String>();
        tagEntries(request, path).forEach(tag -> tags.put(tag.getKey(), tag.getValue()));
        return tags;
    }

    /** The tags at a path, which holds a map or a list of keys and values. Null becomes empty. */
    public static List<Map.Entry<String, String>> tagEntries(SdkPojo request, String path) {
        var tags = new ArrayList<Map.Entry<String, String>>();
        for (Object each : values(request, path)) {
            if (each instanceof Map<?, ?> map) {
                map.forEach((key, value) -> tags.add(Map.entry(key.toString(), Objects.toString(value, ""))));
            } else if (each instanceof SdkPojo tag) {
                tags.add(Map.entry(text(tag, "Key", "TagKey"), text(tag, "Value", "TagValue")));
            }
        }
        return tags;
    }

    /** The keys that a request lists for removal. */
    public static List<String> tagKeys(SdkPojo request) {
        return texts(request, "TagKeys", "TagKeyList", "Keys", "Tags");
    }

    /** Visits each string at any depth of a structure, with the name of the member that holds it. */
    public static void forEachText(SdkPojo structure, BiConsumer<String, String> visitor) {
        structure.sdkFields().forEach(field -> visit(field.memberName(), field.getValueOrDefault(structure), visitor));
    }

    private static void visit(String member, @Nullable Object value, BiConsumer<String, String> visitor) {
        switch (value) {
            case String text -> visitor.accept(member, text);
            case SdkPojo nested -> forEachText(nested, visitor);
            case List<?> list -> list.forEach(each -> visit(member, each, visitor));
            case Map<?, ?> map -> map.values().forEach(each -> visit(member, each, visitor));
            case null, default -> {}
        }
    }

    /** The roles that a structure names at any depth, in members called {@code role} or {@code ...RoleArn}. */
    public static Set<String> roles(SdkPojo structure) {
        var roles = new TreeSet<String>();
        forEachText(structure, (member, text) -> {
            if (!text.isEmpty() && ROLE_MEMBER.test(member)) {
                roles.add(text);
            }
        });
        return roles;
    }
}
