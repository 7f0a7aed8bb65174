package io.gantry.control.services.cloudwatch.alarm.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rule of a composite alarm.
 *
 * @param children the names of the alarms that it reads
 * @param condition takes the state of each of them
 */
public record AlarmRule(List<String> children, Predicate<Function<String, AlarmState>> condition) {
    private static final int MAX_CHILDREN = 100;
    private static final int MAX_ELEMENTS = 500;
    private static final int MAX_DEPTH = 100;
    private static final Pattern ALARM_ARN =
            Pattern.compile("arn:[^:]+:cloudwatch:[^:]*:[^:]*:alarm:(.+)", Pattern.DOTALL);

    /** Throws {@link IllegalArgumentException} with a message for the user. */
    public static AlarmRule parse(String text) {
        var parser = new Parser(text);
        Predicate<Function<String, AlarmState>> condition = parser.or();
        parser.require(parser.atEnd(), "expected AND, OR or the end");
        return new AlarmRule(List.copyOf(parser.children), condition);
    }

    /** The name of an alarm that is given by name or by ARN. */
    public static String nameOf(String nameOrArn) {
        Matcher arn = ALARM_ARN.matcher(nameOrArn);
        return arn.matches() ? arn.group(1) : nameOrArn;
    }

    private static final class Parser {
        private final String text;
        private final Set<String> children = new TreeSet<>();
        private int position;
        private int depth;
        private int elements;

        Parser(String text) {
            this.text = text;
        }

        Predicate<Function<String, AlarmState>> or() {
            Predicate<Function<String, AlarmState>> result = and();
            while (accept("OR")) {
                result = result.or(and());
            }
            return result;
        }

        private Predicate<Function<String, AlarmState>> and() {
            Predicate<Function<String, AlarmState>> result = unary();
            while (accept("AND")) {
                result = result.and(unary());
            }
            return result;
        }

        private Predicate<Function<String, AlarmState>> unary() {
            require(++depth <= MAX_DEPTH, "the rule is nested more than " + MAX_DEPTH + " levels deep");
            require(++elements <= MAX_ELEMENTS, "the rule has more than " + MAX_ELEMENTS + " elements");
            Predicate<Function<String, AlarmState>> result = accept("NOT") ? unary().negate() : primary();
            depth--;
            return result;
        }

        private Predicate<Function<String, AlarmState>> primary() {
            if (accept("TRUE")) {
                return _ -> true;
            } else if (accept("FALSE")) {
                return _ -> false;
            } else if (accept("AT_LEAST")) {
                return atLeast();
            } else if (accept("(")) {
                Predicate<Function<String, AlarmState>> inner = or();
                expect(")");
                return inner;
            }
            AlarmState state = state();
            expect("(");
            String name = name(")");
            expect(")");
            return states -> states.apply(name) == state;
        }

        private Predicate<Function<String, AlarmState>> atLeast() {
            expect("(");
            String amount = until(",");
            require(amount.matches("[1-9]\\d{0,2}%?"), "expected a number or a percentage");
            expect(",");
            boolean negated = accept("NOT");
            AlarmState state = state();
            expect(",");
            expect("(");
            var names = new ArrayList<String>();
            do {
                names.add(name(",)"));
            } while (accept(","));
            expect(")");
            expect(")");
            int number = Integer.parseInt(amount.replace("%", ""));
            int needed = amount.endsWith("%") ? Math.ceilDiv(number * names.size(), 100) : number;
            require(needed <= names.size(), "AT_LEAST needs more alarms than it lists");
            return states -> names.stream()
                            .filter(name -> (states.apply(name) == state) != negated)
                            .count()
                    >= needed;
        }

        private AlarmState state() {
            for (AlarmState state : AlarmState.values()) {
                if (accept(state.name())) {
                    return state;
                }
            }
            throw error("expected ALARM, OK or INSUFFICIENT_DATA");
        }

        private String name(String terminators) {
            String given = accept("\"") ? quoted('"') : accept("'") ? quoted('\'') : until(terminators);
            require(!given.isEmpty(), "expected the name of an alarm");
            String name = nameOf(given);
            children.add(name);
            require(children.size() <= MAX_CHILDREN, "the rule has more than " + MAX_CHILDREN + " alarms");
            return name;
        }

        private String quoted(char quote) {
            var name = new StringBuilder();
            for (; position < text.length() && text.charAt(position) != quote; position++) {
                if (text.startsWith("\\" + quote, position) || text.startsWith("\\\\", position)) {
                    position++;
                }
                name.append(text.charAt(position));
            }
            expect(String.valueOf(quote));
            return name.toString();
        }

        private String until(String terminators) {
            int start = position;
            while (position < text.length() && terminators.indexOf(text.charAt(position)) < 0) {
                position++;
            }
            return text.substring(start, position).strip();
        }

        /** Skips white space. */
        boolean atEnd() {
            while (position < text.length() && Character.isWhitespace(text.charAt(position))) {
                position++;
            }
            return position == text.length();
        }

        private boolean accept(String token) {
            boolean found = !atEnd() && text.regionMatches(true, position, token, 0, token.length());
            position += found ? token.length() : 0;
            return found;
        }

        private void expect(String token) {
            require(accept(token), "expected " + token);
        }

        void require(boolean holds, String message) {
            if (!holds) {
                throw error(message);
            }
        }

        private IllegalArgumentException error(String message) {
            return new IllegalArgumentException(
                    "Error in AlarmRule at character %d: %s.".formatted(position + 1, message));
        }
    }
}
