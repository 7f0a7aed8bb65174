package io.gantry.control.services.logs.pattern;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A pattern for space-delimited events, such as {@code [ip, ..., status = 4*, bytes > 1000]}. */
final class DelimitedPattern implements Predicate<String> {
    private static final String NAME_DELIMITERS = "=!<>,]()&|";

    private record Field(boolean ellipsis, List<String> names, Predicate<String> condition) {}

    private final List<Field> fields;

    /** Without an ellipsis, the last field takes the rest of the event. */
    private final int maxValues;

    private DelimitedPattern(List<Field> fields) {
        this.fields = fields;
        this.maxValues = fields.stream().anyMatch(Field::ellipsis) ? Integer.MAX_VALUE : fields.size();
    }

    /** Parses what follows the opening bracket. */
    static Predicate<String> parse(PatternScanner in) {
        if (in.accept("]")) {
            return _ -> true;
        }
        var fields = new ArrayList<Field>();
        do {
            var names = new ArrayList<String>();
            fields.add(
                    in.accept("...")
                            ? new Field(true, List.of(), _ -> true)
                            : new Field(false, names, condition(in, names)));
        } while (in.accept(","));
        in.expect("]");
        return new DelimitedPattern(fields);
    }

    private static Predicate<String> condition(PatternScanner in, List<String> names) {
        if (in.peek(",") || in.peek("]")) {
            return _ -> true;
        }
        return Conditions.expression(in, () -> {
            names.add(in.word(NAME_DELIMITERS));
            if (!names.getLast().equals(names.getFirst())) {
                throw in.error("the conditions of a field must all name that field");
            }
            return names.size() == 1 && (in.peek(",") || in.peek("]")) ? _ -> true : Conditions.comparison(in);
        });
    }

    /** A function from a message to the value of the field {@code $name}. */
    Function<String, @Nullable String> field(String reference) {
        int index = IntStream.range(0, fields.size())
                .filter(i -> fields.get(i).names().stream().anyMatch(name -> reference.equals("$" + name)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the filter pattern has no field " + reference));
        return message -> {
            var matched = new String[fields.size()];
            return match(message, matched) ? matched[index] : null;
        };
    }

    @Override
    public boolean test(String message) {
        return match(message, new String[fields.size()]);
    }

    /** Wildcard matching: on a mismatch, the latest ellipsis takes one more value. */
    private boolean match(String message, String[] matched) {
        List<String> values = split(message.strip());
        int field = 0;
        int value = 0;
        int retryField = -1;
        int retryValue = 0;
        while (value < values.size()) {
            if (field < fields.size() && fields.get(field).ellipsis()) {
                retryField = ++field;
                retryValue = value;
            } else if (field < fields.size() && fields.get(field).condition().test(values.get(value))) {
                matched[field++] = values.get(value++);
            } else if (retryField >= 0) {
                field = retryField;
                value = ++retryValue;
            } else {
                return false;
            }
        }
        return fields.subList(field, fields.size()).stream().allMatch(Field::ellipsis);
    }

    /** Splits at white space; text in double quotes or square brackets is one value. */
    private List<String> split(String message) {
        var values = new ArrayList<String>();
        int lastBracket = message.lastIndexOf(']');
        int start = 0;
        while (start < message.length()) {
            char first = message.charAt(start);
            int close = first == '"'
                    ? message.indexOf('"', start + 1)
                    : first == '[' && start < lastBracket ? message.indexOf(']', start) : -1;
            int end = close < 0 ? skip(message, start, false) : close + 1;
            if (values.size() == maxValues - 1 && end < message.length()) {
                values.add(message.substring(start));
                break;
            }
            values.add(close < 0 ? message.substring(start, end) : message.substring(start + 1, close));
            start = skip(message, end, true);
        }
        return values;
    }

    private static int skip(String message, int from, boolean whitespace) {
        int position = from;
        while (position < message.length() && Character.isWhitespace(message.charAt(position)) == whitespace) {
            position++;
        }
        return position;
    }
}
