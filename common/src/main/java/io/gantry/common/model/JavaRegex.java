package io.gantry.common.model;

import io.gantry.common.model.BoundedPattern.RejectedException;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Java regular expression, in one form for each engine.
 *
 * @param metered has a {@link #STEP} wherever the engine can go on without reading a character
 * @param linear in RE2's syntax, with {@code %s} for each of {@code atoms}; null if it has no such form
 * @param stepsPerRead the cost of its largest character class
 */
record JavaRegex(Pattern metered, @Nullable String linear, List<Atom> atoms, int stepsPerRead) {
    /** Matches everywhere. With transparent bounds, a look-ahead reads the text's length. */
    static final String STEP = "(?=)";

    /** Begins a block of characters without letter case or a meaning in patterns. */
    private static final int FIRST_SYMBOL = 0x4E00;

    private static final int MAX_SYMBOLS = 20_000;
    private static final int COMPILE_STEPS = 20;

    /** A part of a pattern that matches one character. */
    record Atom(String syntax, int flags) {}

    boolean backtrack(String text, StepBudget budget) {
        try {
            return metered.matcher(budget.metered(text, stepsPerRead))
                    .useTransparentBounds(true)
                    .matches();
        } catch (StackOverflowError tooDeep) {
            throw new RejectedException("is too complex for a value of this length");
        }
    }

    /**
     * Matches with RE2/J; null if it cannot, or not within the budget. The engines differ in classes and letter case,
     * so Java's decides which of the text's characters each atom accepts.
     */
    @Nullable Boolean matchLinear(String text, StepBudget budget) {
        // Java's $ also matches before a final line terminator.
        if (linear == null
                || (linear.contains("$")
                        && !text.isEmpty()
                        && JavaRegexParser.LINE_ENDS.indexOf(text.charAt(text.length() - 1)) >= 0)) {
            return null;
        }
        budget.take(linear.length());
        long size = Re2Limits.size(linear.replace("%s", "."));
        if (size > BoundedPattern.MAX_RE2_SIZE || !budget.tryTake(size * (text.length() + COMPILE_STEPS))) {
            return null;
        }
        int[] alphabet = text.codePoints().sorted().distinct().toArray();
        if (alphabet.length > MAX_SYMBOLS
                || !budget.tryTake((long) stepsPerRead * COMPILE_STEPS * atoms.size() * (alphabet.length + 1))) {
            return null;
        }
        var symbols = new StringBuilder();
        text.codePoints().forEach(c -> symbols.appendCodePoint(FIRST_SYMBOL + Arrays.binarySearch(alphabet, c)));
        try {
            Object[] classes =
                    atoms.stream().map(atom -> symbolClass(atom, alphabet)).toArray();
            String program = linear.formatted(classes);
            return Re2Stack.match(() -> com.google.re2j.Pattern.matches(program, symbols));
        } catch (StackOverflowError tooDeep) {
            return null;
        }
    }

    private static String symbolClass(Atom atom, int[] alphabet) {
        Matcher matcher = Pattern.compile(atom.syntax(), atom.flags()).matcher("");
        // A class cannot be empty, and 0 is no symbol.
        var members = new StringBuilder("[0");
        for (int i = 0; i < alphabet.length; i++) {
            if (matcher.reset(Character.toString(alphabet[i])).matches()) {
                members.appendCodePoint(FIRST_SYMBOL + i);
            }
        }
        return members.append(']').toString();
    }
}
