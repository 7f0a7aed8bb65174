package io.gantry.control.aws.policy;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One action on one resource, which a request needs.
 *
 * @param action such as {@code ecs:RunTask}
 * @param resource an ARN, or {@code *} for an action that has no resource
 * @param context the values of condition keys; keys are stored in lower case
 * @param policy that of the resource, if it has one
 */
public record Permission(
        String action,
        String resource,
        Map<String, List<String>> context,
        @Nullable AttachedPolicy policy,
        ForeignArns foreignArns) {
    public static final String ANY_RESOURCE = "*";

    public Permission {
        var lowerCase = new HashMap<String, List<String>>();
        context.forEach((key, values) -> lowerCase.put(lower(key), List.copyOf(values)));
        context = Collections.unmodifiableMap(lowerCase);
    }

    public Permission(String action, String resource, Map<String, List<String>> context) {
        this(action, resource, context, null, ForeignArns.NONE);
    }

    public Permission withPolicy(@Nullable AttachedPolicy attached) {
        return new Permission(action, resource, context, attached, foreignArns);
    }

    /** Lets the ARNs of the accounts that pass this test mean the caller's resources. */
    public Permission withForeignAccounts(Predicate<String> isForeign) {
        return new Permission(
                action, resource, context, policy, new ForeignArns(isForeign, foreignArns.resolvesToResource()));
    }

    /** Adds the test for a resource whose foreign ARNs can differ in more than the account, as in a secret's suffix. */
    public Permission withAliases(Predicate<String> resolvesToResource) {
        return new Permission(
                action, resource, context, policy, new ForeignArns(foreignArns.isForeign(), resolvesToResource));
    }

    /** The same action and condition keys on a part of the resource, such as {@code /index/NAME}. */
    public Permission onPart(String suffix) {
        return new Permission(action, resource + suffix, context);
    }

    public static Permission of(String action, String resource) {
        return new Permission(action, resource, Map.of());
    }

    /** Adds a condition key, unless its value is null. */
    public Permission with(String key, @Nullable String value) {
        return value == null ? this : with(Map.of(key, List.of(value)));
    }

    /** Adds condition keys. */
    public Permission with(Map<String, List<String>> keys) {
        var merged = new HashMap<>(context);
        keys.forEach((key, values) -> merged.put(lower(key), values));
        return new Permission(action, resource, merged, policy, foreignArns);
    }

    /** Adds the resource's tags as {@code aws:ResourceTag/KEY} and under the action's service. */
    public Permission withResourceTags(Map<String, String> tags) {
        String service = action.substring(0, action.indexOf(':'));
        return with(prefixed("aws:ResourceTag/", tags)).with(prefixed(service + ":ResourceTag/", tags));
    }

    /** Adds the tags that the request sets as {@code aws:RequestTag/KEY} and {@code aws:TagKeys}. */
    public Permission withRequestTags(Map<String, String> tags) {
        return with(prefixed("aws:RequestTag/", tags)).withTagKeys(tags.keySet());
    }

    /** Adds {@code aws:TagKeys}, as for a request that removes tags. */
    public Permission withTagKeys(Collection<String> keys) {
        return keys.isEmpty() ? this : with(Map.of("aws:TagKeys", List.copyOf(keys)));
    }

    /** The values of a condition key for one value, a collection, or null for none. */
    public static List<String> texts(@Nullable Object value) {
        Stream<?> values = value instanceof Collection<?> many ? many.stream() : Stream.ofNullable(value);
        return values.map(String::valueOf).toList();
    }

    /** A condition key for each tag. */
    public static Map<String, List<String>> prefixed(String prefix, Map<String, String> tags) {
        var keys = new HashMap<String, List<String>>();
        tags.forEach((key, value) -> keys.put(prefix + key, List.of(value)));
        return keys;
    }

    /** The values of a condition key in any letter case; empty if the request lacks it. */
    public List<String> valuesOf(String key) {
        return context.getOrDefault(lower(key), List.of());
    }

    private static String lower(String key) {
        return key.toLowerCase(Locale.ROOT);
    }
}
