package io.gantry.control.services.ecs.core.query;

import com.google.re2j.Pattern;
import io.gantry.common.model.Re2Stack;

/**
 * A regular expression that a whole text must match. RE2/J matches in time proportional to the length of the text times
 * the size of the pattern, so no pattern can block the apply thread.
 */
final class Regex {
    private final Pattern pattern;

    private Regex(Pattern pattern) {
        this.pattern = pattern;
    }

    /**
     * Compiles a pattern.
     *
     * @throws IllegalArgumentException if it is invalid; the message begins a sentence
     */
    static Regex of(String pattern) {
        return new Regex(Pattern.compile(RegexTranslator.toRe2(pattern), Pattern.DOTALL));
    }

    boolean matches(String text) {
        return Re2Stack.match(() -> pattern.matches(text));
    }
}
