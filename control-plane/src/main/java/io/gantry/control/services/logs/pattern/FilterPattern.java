package io.gantry.control.services.logs.pattern;

import java.util.ArrayList;
import java.util.function.Predicate;

/**
 * Parses a filter pattern into a test of messages.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/AmazonCloudWatch/latest/logs/FilterAndPatternSyntax.html">Syntax</a>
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
                in.accept("{")
                        ? JsonPattern.parse(in)
                        : in.accept("[") ? DelimitedPattern.parse(in) : terms(in);
        if (!in.atEnd()) {
            throw in.error("expected the end of the pattern");
        }
        return test;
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
