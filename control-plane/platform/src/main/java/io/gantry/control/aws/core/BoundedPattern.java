package io.gantry.control.aws.core;

import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Matches a user's Java regular expression, within one limit of steps for all its matches. */
public final class BoundedPattern {
    private static final int MAX_STEPS = 2_000_000;

    private final Pattern pattern;
    private final Function<String, RuntimeException> error;
    private int steps;

    /** The error is made from a cause such as "takes too many steps to match". */
    public BoundedPattern(String expression, Function<String, RuntimeException> error) {
        this.error = error;
        try {
            pattern = Pattern.compile(expression);
        } catch (PatternSyntaxException malformed) {
            throw error.apply("is not a regular expression: " + malformed.getDescription());
        }
    }

    public boolean matches(String value) {
        try {
            return pattern.matcher(new CountedText(value)).matches();
        } catch (StackOverflowError tooDeep) {
            throw error.apply("is too complex for a value of this length");
        }
    }

    private final class CountedText implements CharSequence {
        private final String text;

        CountedText(String text) {
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > MAX_STEPS) {
                throw error.apply("takes too many steps to match");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
