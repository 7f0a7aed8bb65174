package io.gantry.control.services.fis.core;

import io.gantry.common.model.IpRange;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A parameter of an action.
 *
 * @param fallback null if the parameter is required
 * @param accepted the valid values, in words
 */
public record Parameter(String name, @Nullable String fallback, String accepted, Predicate<String> valid) {
    private static final Duration MAX_DURATION = Duration.ofHours(12);

    static final Parameter DURATION =
            new Parameter("duration", null, "an ISO 8601 duration from PT1S to PT12H", Parameter::isDuration);

    static Parameter whole(String name, @Nullable String fallback, long min, long max) {
        return new Parameter(
                name,
                fallback,
                "a whole number from %d to %d".formatted(min, max),
                text -> text.matches("[0-9]{1,12}") && Long.parseLong(text) >= min && Long.parseLong(text) <= max);
    }

    static Parameter percent(String name, @Nullable String fallback) {
        return new Parameter(
                name,
                fallback,
                "a number from 0 to 100",
                text -> text.matches("[0-9]{1,3}(\\.[0-9]{1,20})?") && Double.parseDouble(text) <= 100);
    }

    static Parameter oneOf(String name, @Nullable String fallback, String... values) {
        return new Parameter(
                name,
                fallback,
                String.join(" or ", values),
                text -> Stream.of(values).anyMatch(text::equalsIgnoreCase));
    }

    static Parameter flag(String name) {
        return oneOf(name, "false", "true", "false");
    }

    static Parameter text(String name, @Nullable String fallback) {
        return new Parameter(name, fallback, "a name", text -> !text.isBlank());
    }

    /** The services S3 and DynamoDB are left out: tasks reach them at the address of their own endpoints. */
    static Parameter sources() {
        return new Parameter(
                "sources",
                "ALL",
                "ALL, or IPv4 addresses, CIDR blocks, domain names and zones, separated by commas",
                text -> split(text).stream().allMatch(Parameter::isSource));
    }

    public static List<String> split(String text) {
        return Stream.of(text.split(",", -1)).map(String::strip).toList();
    }

    private static boolean isSource(String source) {
        if (!source.matches("[0-9./]*")) {
            return source.matches("[A-Za-z0-9._-]{1,253}") && !source.matches("(?i)S3|DYNAMODB");
        }
        try {
            return !IpRange.parse(source).isIpv6();
        } catch (IllegalArgumentException malformed) {
            return false;
        }
    }

    private static boolean isDuration(String text) {
        try {
            Duration duration = Duration.parse(text);
            return duration.toSeconds() >= 1 && duration.compareTo(MAX_DURATION) <= 0;
        } catch (DateTimeParseException malformed) {
            return false;
        }
    }
}
