package io.gantry.control.services.elb.core;

import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * An attribute of a balancer, target group or listener.
 *
 * @param allowed describes the valid values, for error messages
 */
public record Attribute(String key, String defaultValue, Predicate<String> valid, String allowed) {
    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,8}");

    static Attribute flag(String key, boolean defaultValue) {
        return oneOf(key, String.valueOf(defaultValue), String.valueOf(!defaultValue));
    }

    /** The first value is the default. */
    static Attribute oneOf(String key, String... values) {
        List<String> all = List.of(values);
        return new Attribute(key, values[0], all::contains, "must be one of " + all);
    }

    static Attribute range(String key, int defaultValue, int min, int max) {
        return new Attribute(
                key,
                String.valueOf(defaultValue),
                value -> inRange(value, min, max),
                "must be an integer between %d and %d".formatted(min, max));
    }

    static Attribute matching(String key, String defaultValue, String pattern) {
        return new Attribute(key, defaultValue, Pattern.compile(pattern).asMatchPredicate(), "must match " + pattern);
    }

    /** An attribute of a feature that is not implemented; only its default is valid. */
    static Attribute unsupported(String key, String defaultValue) {
        return new Attribute(
                key,
                defaultValue,
                defaultValue::equals,
                "is not supported by Gantry and must be '%s'".formatted(defaultValue));
    }

    /** Whether a text is a decimal integer in a range, without a sign or leading zeros. */
    public static boolean inRange(String value, int min, int max) {
        return NUMBER.matcher(value).matches() && Integer.parseInt(value) >= min && Integer.parseInt(value) <= max;
    }
}
