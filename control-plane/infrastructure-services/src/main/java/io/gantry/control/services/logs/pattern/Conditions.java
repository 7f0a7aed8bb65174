package io.gantry.control.services.logs.pattern;

import io.gantry.common.model.Wildcard;
import java.util.List;
import java.util.function.DoublePredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Parses the comparisons and Boolean operators that JSON and space-delimited patterns share. */
final class Conditions {
    private static final int MAX_DEPTH = 32;
    private static final List<String> OPERATORS = List.of("!=", "<=", ">=", "=", "<", ">");
    static final Pattern NUMBER = Pattern.compile("[-+]?(\\d++(\\.\\d*+)?|\\.\\d++)([eE][-+]?\\d++)?");

    private Conditions() {}

    /** Parses operands joined by {@code &&} and {@code ||}, with parentheses. */
    static <T> Predicate<T> expression(PatternScanner in, Supplier<Predicate<T>> operand) {
        return or(in, operand, 0);
    }

    private static <T> Predicate<T> or(PatternScanner in, Supplier<Predicate<T>> operand, int depth) {
        Predicate<T> any = and(in, operand, depth);
        while (in.accept("||")) {
            any = any.or(and(in, operand, depth));
        }
        return any;
    }

    private static <T> Predicate<T> and(PatternScanner in, Supplier<Predicate<T>> operand, int depth) {
        Predicate<T> all = primary(in, operand, depth);
        while (in.accept("&&")) {
            all = all.and(primary(in, operand, depth));
        }
        return all;
    }

    private static <T> Predicate<T> primary(PatternScanner in, Supplier<Predicate<T>> operand, int depth) {
        if (!in.accept("(")) {
            return operand.get();
        }
        if (depth == MAX_DEPTH) {
            throw in.error("parentheses are nested more than " + MAX_DEPTH + " deep");
        }
        Predicate<T> inner = or(in, operand, depth + 1);
        in.expect(")");
        return inner;
    }

    /** Parses an operator and its right-hand side. */
    static Predicate<String> comparison(PatternScanner in) {
        String operator = OPERATORS.stream()
                .filter(in::peek)
                .findFirst()
                .orElseThrow(() -> in.error("expected one of " + OPERATORS));
        in.expect(operator);
        Predicate<String> equal;
        if (in.accept("%")) {
            equal = in.regex();
        } else if (in.accept("\"")) {
            equal = Wildcard.STAR.compile(in.quoted('"'));
        } else {
            String word = in.word("()}],&|=\"");
            if (NUMBER.matcher(word).matches()) {
                DoublePredicate test = numeric(operator, Double.parseDouble(word));
                return value ->
                        NUMBER.matcher(value).matches() ? test.test(Double.parseDouble(value)) : operator.equals("!=");
            }
            equal = Wildcard.STAR.compile(word);
        }
        return switch (operator) {
            case "=" -> equal;
            case "!=" -> equal.negate();
            default -> throw in.error(operator + " needs a number");
        };
    }

    private static DoublePredicate numeric(String operator, double bound) {
        return switch (operator) {
            case "=" -> value -> value == bound;
            case "!=" -> value -> value != bound;
            case "<" -> value -> value < bound;
            case "<=" -> value -> value <= bound;
            case ">" -> value -> value > bound;
            default -> value -> value >= bound;
        };
    }
}
