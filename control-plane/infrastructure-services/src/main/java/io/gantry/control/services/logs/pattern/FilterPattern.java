package io.gantry.control.services.logs.pattern;

import java.util.ArrayList;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Parses a filter pattern into a test of messages.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/FilterAndPatternSyntax.html">Syntax</a>
 */
public final class FilterPattern {
    private FilterPattern() {}

    /**
     * Parses a pattern; an empty one matches everything.
     *
     * @throws IllegalArgumentException with the position and cause of a syntax error
     */
    public static Predicate<String> parse(String pattern) {
        var in = new PatternScanner(pattern);
        Predicate<String> test =
                in.accept("{") ? JsonPattern.parse(in) : in.accept("[") ? DelimitedPattern.parse(in) : terms(in);
        if (!in.atEnd()) {
            throw in.error("expected the end of the pattern");
        }
        return test;
    }

    /**
     * Parses a reference to a field of the messages that a pattern matches: {@code $.a.b} for a JSON pattern,
     * {@code $name} for a space-delimited one.
     *
     * @return a function from a message to the field's text, or to null if it has no such field
     * @throws IllegalArgumentException if the pattern cannot have that field
     */
    public static Function<String, @Nullable String> field(String pattern, String reference) {
        var in = new PatternScanner(pattern);
        if (in.accept("{")) {
            return JsonPattern.field(new PatternScanner(reference));
        }
        if (in.accept("[") && DelimitedPattern.parse(in) instanceof DelimitedPattern delimited) {
            return delimited.field(reference);
        }
        throw new IllegalArgumentException(reference + " needs a JSON or space-delimited filter pattern");
    }

    public static boolean isNumber(String text) {
        return Conditions.NUMBER.matcher(text).matches();
    }

    private static Predicate<String> terms(PatternScanner in) {
        var required = new ArrayList<Predicate<String>>();
        var optional = new ArrayList<Predicate<String>>();
        while (!in.atEnd()) {
            if (in.accept("?")) {
                optional.add(term(in));
            } else {
                required.add(in.accept("-") ? term(in).negate() : term(in));
            }
        }
        // As in AWS, optional terms are ignored next to other terms.
        return required.stream()
                .reduce(Predicate::and)
                .or(() -> optional.stream().reduce(Predicate::or))
                .orElse(_ -> true);
    }

    private static Predicate<String> term(PatternScanner in) {
        if (in.accept("%")) {
            return in.regex();
        }
        String term = in.accept("\"") ? in.quoted('"') : in.word("\"");
        return term.isBlank() ? _ -> true : message -> message.contains(term);
    }
}
