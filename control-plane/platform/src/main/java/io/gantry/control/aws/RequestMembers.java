package io.gantry.control.aws;

import io.gantry.control.aws.policy.Permission;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkField;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.traits.DefaultValueTrait;

/** Reads the members of an SDK model by name, in any letter case. It need not be validated. */
public final class RequestMembers {
    private RequestMembers() {}

    /** The value of a member; null if it is unset or there is no such member. */
    public static @Nullable Object valueOf(SdkPojo request, String member) {
        for (SdkField<?> field : request.sdkFields()) {
            if (field.memberName().equalsIgnoreCase(member)) {
                // The default of an idempotency token is a new random one.
                return request instanceof SdkRequest whole
                                && field.containsTrait(DefaultValueTrait.class)
                        ? whole.getValueForField(field.memberName(), Object.class).orElse(null)
                        : field.getValueOrDefault(request);
            }
        }
        return null;
    }

    /** The strings in members that hold one string or a list of them. */
    public static List<String> texts(SdkPojo request, String... members) {
        var texts = new ArrayList<String>();
        for (String member : members) {
            Object value = valueOf(request, member);
            for (Object each :
                    value instanceof List<?> list ? list : Collections.singleton(value)) {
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
                ? list.stream().filter(SdkPojo.class::isInstance).map(SdkPojo.class::cast).toList()
                : List.of();
    }

    /** The tags in the member {@code tags}, which is a map or a list of keys and values. */
    public static Map<String, String> tags(SdkPojo request) {
        var tags = new TreeMap<String, String>();
        if (valueOf(request, "tags") instanceof Map<?, ?> map) {
            map.forEach((key, value) -> tags.put(String.valueOf(key), String.valueOf(value)));
        }
        structures(request, "tags").forEach(tag -> tags.put(text(tag, "key"), text(tag, "value")));
        return tags;
    }

    /** Adds the tags that a request sets or removes to a permission. */
    public static Permission withTagsOf(SdkPojo request, Permission permission) {
        return permission
                .withRequestTags(tags(request))
                .withTagKeys(texts(request, "tagKeys", "tags"));
    }

    /** The permission to create a resource and, if the request has tags, that to tag it. */
    public static List<Permission> creating(SdkPojo request, Permission create, String tagAction) {
        Permission tagged = withTagsOf(request, create);
        int colon = create.action().indexOf(':');
        var tagging = new Permission(tagAction, create.resource(), tagged.context());
        return tags(request).isEmpty()
                ? List.of(tagged)
                : List.of(
                        tagged,
                        tagging.with(
                                create.action().substring(0, colon) + ":CreateAction",
                                create.action().substring(colon + 1)));
    }

    /**
     * The roles that a structure names at any depth, in members called {@code role} or {@code
     * ...RoleArn}.
     */
    public static Set<String> roles(SdkPojo structure) {
        var roles = new TreeSet<String>();
        for (SdkField<?> field : structure.sdkFields()) {
            String name = field.memberName().toLowerCase(Locale.ROOT);
            Object value = field.getValueOrDefault(structure);
            for (Object each :
                    value instanceof List<?> list ? list : Collections.singleton(value)) {
                if (each instanceof SdkPojo nested) {
                    roles.addAll(roles(nested));
                } else if (each instanceof String role
                        && !role.isEmpty()
                        && (name.equals("role") || name.endsWith("rolearn"))) {
                    roles.add(role);
                }
            }
        }
        return roles;
    }
}
