package io.gantry.control.services.eventbridge.pattern;

import io.gantry.common.model.IpRange;
import io.gantry.common.model.Wildcard;
import java.util.List;
import java.util.Set;
import java.util.function.DoublePredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Parses the literals and operators of an event pattern into tests of one value. */
final class ValueMatchers {
    private static final String IGNORE_CASE = "equals-ignore-case";
    private static final String ADDRESS = "([0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44})";
    private static final Set<String> NEGATABLE = Set.of("prefix", "suffix", "wildcard", IGNORE_CASE);

    private ValueMatchers() {}

    static Predicate<JsonNode> of(JsonNode pattern) {
        if (pattern.isValueNode()) {
            return pattern::equals;
        }
        String operator = operatorOf(pattern);
        JsonNode operand = pattern.path(operator);
        return switch (operator) {
            case "exists" -> {
                require(operand.isBoolean(), "exists must be true or false.");
                yield _ -> operand.booleanValue();
            }
            case "anything-but" -> excluded(operand).negate();
            case "numeric" -> numeric(operand);
            default -> onText(operator, operand);
        };
    }

    private static String operatorOf(JsonNode pattern) {
        require(pattern.isObject() && pattern.size() == 1, "A match expression is an object with one key.");
        return pattern.propertyNames().iterator().next();
    }

    private static Predicate<JsonNode> excluded(JsonNode operand) {
        if (!operand.isObject()) {
            return anyOf(operand, each -> {
                require(each.isValueNode(), "anything-but takes strings or numbers.");
                return each::equals;
            });
        }
        String operator = operatorOf(operand);
        require(NEGATABLE.contains(operator), "Unsupported anything-but pattern: " + operator);
        return anyOf(operand.path(operator), each -> onText(operator, each));
    }

    private static Predicate<JsonNode> anyOf(JsonNode operand, Function<JsonNode, Predicate<JsonNode>> parse) {
        List<Predicate<JsonNode>> all = (operand.isArray() ? operand.valueStream() : Stream.of(operand))
                .map(parse)
                .toList();
        require(!all.isEmpty(), "Empty arrays are not allowed.");
        return value -> all.stream().anyMatch(each -> each.test(value));
    }

    private static Predicate<JsonNode> onText(String operator, JsonNode operand) {
        boolean affix = operator.equals("prefix") || operator.equals("suffix");
        boolean anyCase = affix && operand.size() == 1 && operand.has(IGNORE_CASE);
        JsonNode argument = anyCase ? operand.path(IGNORE_CASE) : operand;
        require(NEGATABLE.contains(operator) || operator.equals("cidr"), "Unrecognized match type " + operator);
        require(argument.isString(), operator + " match pattern must be a string.");
        String text = argument.stringValue();
        Predicate<String> test = switch (operator) {
            case "prefix" -> value -> value.regionMatches(anyCase, 0, text, 0, text.length());
            case "suffix" ->
                value -> value.regionMatches(anyCase, value.length() - text.length(), text, 0, text.length());
            case "wildcard" -> wildcard(text);
            case "cidr" -> cidr(text);
            default -> text::equalsIgnoreCase;
        };
        return value -> value.isString() && test.test(value.stringValue());
    }

    private static Predicate<String> wildcard(String pattern) {
        boolean escaped = false;
        boolean afterStar = false;
        for (int point : pattern.codePoints().toArray()) {
            boolean star = !escaped && point == '*';
            require(!escaped || point == '*' || point == '\\', "Only * and \\ can be escaped in a wildcard.");
            require(!(star && afterStar), "Consecutive wildcard characters are not allowed.");
            afterStar = star;
            escaped = !escaped && point == '\\';
        }
        require(!escaped, "A wildcard cannot end with a single backslash.");
        return Wildcard.EVENT.compile(pattern);
    }

    private static Predicate<String> cidr(String block) {
        IpRange range = block.matches(ADDRESS + "/[0-9]{1,3}") ? IpRange.lenient(block) : null;
        if (range == null) {
            throw new IllegalArgumentException("Malformed CIDR: " + block);
        }
        return value -> value.matches(ADDRESS) && range.contains(IpRange.lenient(value));
    }

    private static Predicate<JsonNode> numeric(JsonNode terms) {
        require(
                terms.isArray() && (terms.size() == 2 || terms.size() == 4),
                "numeric takes one comparison, or a lower and an upper bound.");
        DoublePredicate first = comparison(terms.path(0), terms.path(1));
        DoublePredicate test = terms.size() == 2 ? first : first.and(comparison(terms.path(2), terms.path(3)));
        require(
                terms.size() == 2
                        || (terms.path(0).stringValue().startsWith(">")
                                && terms.path(2).stringValue().startsWith("<")
                                && number(terms.path(1)) < number(terms.path(3))),
                "A numeric range has a lower bound, then a greater upper bound.");
        return value -> value.isNumber() && test.test(number(value));
    }

    private static DoublePredicate comparison(JsonNode operator, JsonNode operand) {
        require(operator.isString() && operand.isNumber(), "A comparison is an operator and a number.");
        double bound = number(operand);
        return switch (operator.stringValue()) {
            case "=" -> value -> value == bound;
            case "<" -> value -> value < bound;
            case "<=" -> value -> value <= bound;
            case ">" -> value -> value > bound;
            case ">=" -> value -> value >= bound;
            default -> throw new IllegalArgumentException("Unrecognized numeric operator " + operator);
        };
    }

    private static double number(JsonNode value) {
        return value.numberValue().doubleValue();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }
}
