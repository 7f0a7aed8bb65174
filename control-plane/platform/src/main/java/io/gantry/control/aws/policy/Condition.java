package io.gantry.control.aws.policy;

import io.gantry.common.model.IpRange;
import java.math.BigDecimal;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** One key under one operator of a statement's {@code Condition} element. */
final class Condition {
    /** Compares a value of the request with a value of the policy. */
    private interface Comparison {
        boolean test(String actual, Template expected, Permission request);
    }

    /** A negated operator holds for a value that matches none of the policy's values. */
    private record Operator(Comparison comparison, boolean negated) {}

    private enum Quantifier {
        NONE,
        ALL,
        ANY
    }

    private static final int MAX_NUMBER_LENGTH = 40;
    private static final String IF_EXISTS = "IfExists";
    private static final Operator NULL = new Operator(text(String::equalsIgnoreCase), false);
    private static final Map<String, Operator> OPERATORS = operators();

    private final String name;
    private final Operator operator;
    private final Quantifier quantifier;
    private final boolean ifExists;
    private final String key;
    private final List<Template> values;
    private final List<UnknownKeys.Rule> unknown;

    Condition(String name, String key, List<Template> values) {
        String base = name.substring(name.indexOf(':') + 1);
        this.quantifier = name.startsWith("ForAllValues:")
                ? Quantifier.ALL
                : name.startsWith("ForAnyValue:") ? Quantifier.ANY : Quantifier.NONE;
        this.ifExists = base.endsWith(IF_EXISTS);
        Operator found = name.equals("Null")
                ? NULL
                : OPERATORS.get(ifExists ? base.substring(0, base.length() - IF_EXISTS.length()) : base);
        if (found == null || (quantifier == Quantifier.NONE && !base.equals(name))) {
            throw new MalformedPolicyException("Invalid condition operator: " + name);
        }
        this.name = name;
        this.operator = found;
        this.key = key;
        this.values = values;
        this.unknown = UnknownKeys.rulesOf(key);
    }

    String key() {
        return key;
    }

    /** Whether AWS would have a value for its key, which the request lacks. */
    boolean isUnknown(Permission request) {
        return !unknown.isEmpty()
                && request.valuesOf(key).isEmpty()
                && unknown.stream().anyMatch(rule -> rule.covers(request));
    }

    /** Throws if a value is not of the operator's type, and so would match no request. */
    void validateValues() {
        Permission none = Permission.of("", "");
        for (Template value : values) {
            String text = value.isConstant() ? value.text(none) : null;
            if (text != null && !isOfType(text)) {
                throw new MalformedPolicyException("%s is not a valid value for %s on %s.".formatted(text, name, key));
            }
        }
    }

    private boolean isOfType(String text) {
        if (name.contains("IpAddress")) {
            return IpRange.lenient(text) != null;
        }
        if (name.contains("Numeric")) {
            return number(text) != null;
        }
        if (name.contains("Date")) {
            return epochSeconds(text) != null;
        }
        return !(name.contains("Bool") || name.equals("Null")) || text.matches("(?i)true|false");
    }

    /** Whether it holds in a statement that {@code allows}, or else denies. */
    boolean holds(Permission request, boolean allows) {
        List<String> actual = request.valuesOf(key);
        if (operator.equals(NULL)) {
            return holdsFor(String.valueOf(actual.isEmpty()), request, allows);
        }
        if (actual.isEmpty() && ifExists) {
            return true;
        }
        boolean all = quantifier == Quantifier.ALL || (quantifier == Quantifier.NONE && operator.negated());
        return all
                ? actual.stream().allMatch(value -> holdsFor(value, request, allows))
                : actual.stream().anyMatch(value -> holdsFor(value, request, allows));
    }

    private boolean holdsFor(String actual, Permission request, boolean allows) {
        boolean restricts = allows == operator.negated();
        return operator.negated()
                != values.stream().anyMatch(expected -> matches(actual, expected, request, restricts));
    }

    /** A global key names a caller, and a foreign caller's rights never pass to a local one. */
    private boolean matches(String actual, Template expected, Permission request, boolean restricts) {
        Predicate<String> equals = value -> operator.comparison().test(value, expected, request);
        return equals.test(actual)
                || ((restricts || !key.regionMatches(true, 0, "aws:", 0, 4))
                        && request.foreignArns().match(expected, actual, request, restricts, equals));
    }

    private static Map<String, Operator> operators() {
        var all = new HashMap<String, Operator>();
        Comparison arn = (actual, expected, request) -> expected.matchesArn(actual, request);
        pair(all, "StringEquals", "StringNotEquals", text(String::equals));
        pair(all, "StringEqualsIgnoreCase", "StringNotEqualsIgnoreCase", text(String::equalsIgnoreCase));
        pair(all, "StringLike", "StringNotLike", (actual, expected, request) -> expected.matches(actual, request));
        pair(all, "ArnEquals", "ArnNotEquals", arn);
        pair(all, "ArnLike", "ArnNotLike", arn);
        pair(all, "IpAddress", "NotIpAddress", text(Condition::isInRange));
        all.put("Bool", new Operator(text(String::equalsIgnoreCase), false));
        all.put("BinaryEquals", new Operator(text(String::equals), false));
        ordered(all, "Numeric", Condition::number);
        ordered(all, "Date", Condition::epochSeconds);
        return Map.copyOf(all);
    }

    private static void pair(Map<String, Operator> all, String name, String negated, Comparison comparison) {
        all.put(name, new Operator(comparison, false));
        all.put(negated, new Operator(comparison, true));
    }

    private static void ordered(Map<String, Operator> all, String type, Function<String, @Nullable BigDecimal> parse) {
        Function<IntPredicate, Comparison> by = order -> text((actual, expected) -> {
            BigDecimal left = parse.apply(actual);
            BigDecimal right = parse.apply(expected);
            return left != null && right != null && order.test(left.compareTo(right));
        });
        pair(all, type + "Equals", type + "NotEquals", by.apply(order -> order == 0));
        all.put(type + "LessThan", new Operator(by.apply(order -> order < 0), false));
        all.put(type + "LessThanEquals", new Operator(by.apply(order -> order <= 0), false));
        all.put(type + "GreaterThan", new Operator(by.apply(order -> order > 0), false));
        all.put(type + "GreaterThanEquals", new Operator(by.apply(order -> order >= 0), false));
    }

    private static Comparison text(BiPredicate<String, String> test) {
        return (actual, template, request) -> {
            String expected = template.text(request);
            return expected != null && test.test(actual, expected);
        };
    }

    private static @Nullable BigDecimal number(String text) {
        try {
            return text.length() > MAX_NUMBER_LENGTH ? null : new BigDecimal(text);
        } catch (NumberFormatException other) {
            return null;
        }
    }

    private static @Nullable BigDecimal epochSeconds(String text) {
        BigDecimal seconds = number(text);
        if (seconds != null) {
            return seconds;
        }
        try {
            return BigDecimal.valueOf(OffsetDateTime.parse(text.contains("T") ? text : text + "T00:00Z")
                    .toEpochSecond());
        } catch (DateTimeParseException other) {
            return null;
        }
    }

    private static boolean isInRange(String address, String range) {
        IpRange network = IpRange.lenient(range);
        return network != null && !address.contains("/") && network.contains(IpRange.lenient(address));
    }
}
