package io.gantry.common.model;

import java.util.ArrayDeque;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Inspects an expression in RE2's syntax for what RE2/J would not finish compiling. */
final class Re2Limits {
    private static final int FIRST_UNFOLDABLE = 0x1C80;
    private static final int LAST_UNFOLDABLE = 0x1C88;
    private static final Pattern IGNORE_CASE = Pattern.compile("\\(\\?[a-zA-Z]*i");
    private static final Pattern HEX_ESCAPE = Pattern.compile("\\\\(?:x\\{0*+(\\p{XDigit}{1,6})}|[ -~])?");
    private static final String ESCAPE = "\\\\(?:[pPx]\\{[^}]*}|.)";
    private static final String CHARACTER = "(?:" + ESCAPE + "|[^\\]])";
    private static final String RANGE_END = "(?:-" + CHARACTER + ")?+";
    private static final String CLASS = "\\[\\^?+(?:]"
            + RANGE_END
            + ")?+(?:\\[:\\^?[a-z]+:]|\\\\[dDsSwW]|\\\\[pP](?:\\{[^}]*}|.)|"
            + CHARACTER
            + RANGE_END
            + ")*+]?";
    private static final Pattern TOKEN = Pattern.compile(
            "(?s)(?<flags>\\(\\?[a-zA-Z-]*\\))|\\\\Q(?<quoted>.*?)(?:\\\\E|\\z)|\\(\\?:|\\{(?<min>\\d{1,9})(?:,(?<max>\\d{0,9}))?}|"
                    + CLASS
                    + '|'
                    + ESCAPE
                    + "|.");

    private Re2Limits() {}

    /** At least the number of instructions: RE2/J unrolls repetitions without a limit. */
    static long size(String expression) {
        var groupStarts = new ArrayDeque<Long>();
        long size = 0;
        // Of what a quantifier would repeat. Flags and empty quotes do not end that.
        long last = 0;
        for (Matcher token = TOKEN.matcher(expression); size <= Integer.MAX_VALUE && token.find(); ) {
            String text = token.group();
            String quoted = token.group("quoted");
            if (token.group("min") != null || "*+?".contains(text)) {
                long repeated = repeated(last, token);
                size += repeated - last;
                last = repeated;
            } else if (text.equals("(") || text.equals("(?:")) {
                groupStarts.push(size);
                size += text.equals("(") ? 3 : 1;
                last = 0;
            } else if (text.equals(")") && !groupStarts.isEmpty()) {
                last = size - groupStarts.pop();
            } else if (token.group("flags") == null && !"".equals(quoted)) {
                size += quoted != null ? quoted.length() : text.equals("|") ? 2 : 1;
                last = 1;
            }
        }
        return size;
    }

    private static long repeated(long size, Matcher quantifier) {
        if (quantifier.group("min") == null) {
            return size + 2;
        }
        long min = Long.parseLong(quantifier.group("min"));
        String max = quantifier.group("max");
        long optional = max == null ? 0 : max.isEmpty() ? 1 : Math.max(0, Long.parseLong(max) - min);
        // RE2 reads braces with a leading zero as text.
        return Math.max(size, min * size + optional * (size + 1))
                + quantifier.group().length();
    }

    /** RE2/J 1.8 loops forever when it folds the case of U+1C80 to U+1C88, also within a range. */
    static boolean mayFoldForever(String expression) {
        return IGNORE_CASE.matcher(expression).find()
                && TOKEN.matcher(expression).results().anyMatch(token -> hasUnfoldable(token.group()));
    }

    private static boolean hasUnfoldable(String token) {
        String text = HEX_ESCAPE.matcher(token).replaceAll(Re2Limits::decode);
        for (int i = 0; i < text.length(); i++) {
            char first = text.charAt(i);
            char last = i + 2 < text.length() && text.charAt(i + 1) == '-' ? text.charAt(i + 2) : first;
            if (first <= LAST_UNFOLDABLE && Math.max(first, last) >= FIRST_UNFOLDABLE) {
                return true;
            }
        }
        return false;
    }

    /** Keeps only whether a character is below, among or above the unfoldable ones. */
    private static String decode(MatchResult escape) {
        if (escape.group(1) == null) {
            return escape.group().length() == 1 ? "" : "a";
        }
        return Character.toString(
                Math.clamp(Integer.parseInt(escape.group(1), 16), FIRST_UNFOLDABLE - 1, LAST_UNFOLDABLE + 1));
    }
}
