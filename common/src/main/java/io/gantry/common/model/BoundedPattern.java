package io.gantry.common.model;

import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A regular expression whose cost is bounded for any pattern and text.
 *
 * <p>Java's engine, which is the faster one on ordinary input, gets a few steps for each character. RE2/J decides the
 * rest in linear time. What RE2 cannot express, such as look-arounds and back-references, backtracks within a limit of
 * steps.
 */
public final class BoundedPattern {
    /** Instructions. */
    static final int MAX_RE2_SIZE = 5_000;

    private static final int MAX_LENGTH = 8_192;
    private static final int MAX_STEPS = 2_000_000;
    private static final int STEPS_PER_CHARACTER = 32;

    /** Keeps each of many short texts from taking {@link #MAX_STEPS}. */
    private static final int MAX_STEPS_PER_CHARACTER = 1_000;

    private final String expression;
    private final JavaRegex regex;

    /** A pattern is invalid or exceeds a limit. The message continues "The pattern". */
    public static final class RejectedException extends IllegalArgumentException {
        RejectedException(String problem) {
            super(problem);
        }
    }

    private BoundedPattern(String expression, JavaRegex regex) {
        this.expression = expression;
        this.regex = regex;
    }

    public static BoundedPattern compile(String expression) {
        return compile(expression, 0);
    }

    /** Compiles Java's syntax, with flags of {@link Pattern} that also have a letter. */
    public static BoundedPattern compile(String expression, int flags) {
        if (expression.length() > MAX_LENGTH) {
            throw new RejectedException("is longer than " + MAX_LENGTH + " characters");
        }
        try {
            var _ = Pattern.compile(expression, flags);
            return new BoundedPattern(expression, JavaRegexParser.parse(expression, flags));
        } catch (PatternSyntaxException malformed) {
            throw new RejectedException("is not a regular expression: " + malformed.getDescription());
        }
    }

    /** Compiles RE2's syntax, if the program is small enough. */
    public static com.google.re2j.Pattern compileRe2(String expression) {
        return compileRe2(expression, MAX_RE2_SIZE);
    }

    static com.google.re2j.Pattern compileRe2(String expression, int maxSize) {
        if (Re2Limits.mayFoldForever(expression)) {
            throw new RejectedException("cannot ignore the case of the characters U+1C80 to U+1C88");
        }
        if (Re2Limits.size(expression) > maxSize) {
            throw new RejectedException("is too large or has too many repetitions");
        }
        try {
            return com.google.re2j.Pattern.compile(expression);
        } catch (com.google.re2j.PatternSyntaxException malformed) {
            throw new RejectedException("is not valid in RE2 syntax: " + malformed.getDescription());
        }
    }

    public String pattern() {
        return expression;
    }

    /** For Gantry's own patterns: whether the whole text matches within the limit. */
    public boolean matches(String text) {
        long length = text.length() + 1L;
        try {
            return matches(text, new StepBudget(Math.min(MAX_STEPS, MAX_STEPS_PER_CHARACTER * length)));
        } catch (RejectedException tooCostly) {
            return false;
        }
    }

    private boolean matches(String text, StepBudget budget) {
        try {
            return regex.backtrack(text, new StepBudget(STEPS_PER_CHARACTER * (text.length() + 1L)));
        } catch (RejectedException undecided) {
            Boolean linear = regex.matchLinear(text, budget);
            return linear != null ? linear : regex.backtrack(text, budget);
        }
    }

    /**
     * For a user's pattern: matches whole texts, within one limit for all of them.
     *
     * @param error makes the exception from a cause such as "takes too many steps to match"
     */
    public static Predicate<String> matcher(String expression, Function<String, RuntimeException> error) {
        BoundedPattern pattern = reporting(() -> compile(expression), error);
        var budget = new StepBudget(MAX_STEPS);
        return text -> reporting(() -> pattern.matches(text, budget), error);
    }

    private static <T> T reporting(Supplier<T> work, Function<String, RuntimeException> error) {
        try {
            return work.get();
        } catch (RejectedException rejected) {
            throw error.apply(String.valueOf(rejected.getMessage()));
        }
    }
}
