package io.gantry.common.model;

import java.util.Arrays;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * The syntaxes of wildcard patterns, in which {@code *} is any text and {@code ?} one character. A pattern matches a
 * whole text, in at most the product of their lengths in steps.
 */
public final class Wildcard {
    /** Only {@code *} is special: image tags and log filters. */
    public static final Wildcard STAR = new Wildcard(false, _ -> false);

    /** {@code *}, and a backslash escapes any character: event patterns. */
    public static final Wildcard EVENT = new Wildcard(false, _ -> true);

    /** Both wildcards, without escapes: IAM. */
    public static final Wildcard POLICY = new Wildcard(true, _ -> false);

    /** Both wildcards, and a backslash escapes any character: EC2 and AWS Backup. */
    public static final Wildcard FILTER = new Wildcard(true, _ -> true);

    /** Both wildcards, and a backslash escapes only them: load balancers. */
    public static final Wildcard RULE = new Wildcard(true, c -> c == '*' || c == '?');

    private static final int ANY_TEXT = -'*';
    private static final int ANY_CHARACTER = -'?';

    private final boolean hasQuestionMark;
    private final IntPredicate escapable;

    private Wildcard(boolean hasQuestionMark, IntPredicate escapable) {
        this.hasQuestionMark = hasQuestionMark;
        this.escapable = escapable;
    }

    public Predicate<String> compile(String pattern) {
        return compile(pattern, false);
    }

    public Predicate<String> compile(String pattern, boolean ignoreCase) {
        int[] tokens = tokens(pattern);
        return text -> matches(tokens, 0, tokens.length, text, ignoreCase);
    }

    /** The characters of a pattern without its escapes; a wildcard is its character, negated. */
    public int[] tokens(String pattern) {
        int[] tokens = new int[pattern.length()];
        int count = 0;
        for (int at = 0; at < pattern.length(); ) {
            int c = pattern.charAt(at++);
            if (c == '\\' && at < pattern.length() && escapable.test(pattern.charAt(at))) {
                tokens[count++] = pattern.charAt(at++);
            } else {
                tokens[count++] = c == '*' || (c == '?' && hasQuestionMark) ? -c : c;
            }
        }
        return Arrays.copyOf(tokens, count);
    }

    /** Matches a range of {@link #tokens}. Backtracks only to the latest star. */
    public static boolean matches(int[] tokens, int start, int end, String text, boolean ignoreCase) {
        int at = start;
        int afterStar = -1;
        int starEnd = 0;
        for (int i = 0; i < text.length(); ) {
            if (at < end && tokens[at] == ANY_TEXT) {
                afterStar = ++at;
                starEnd = i;
                if (at == end) {
                    return true;
                }
            } else if (at < end && accepts(tokens[at], text.charAt(i), ignoreCase)) {
                at++;
                i++;
            } else if (afterStar >= 0) {
                at = afterStar;
                i = ++starEnd;
            } else {
                return false;
            }
        }
        while (at < end && tokens[at] == ANY_TEXT) {
            at++;
        }
        return at == end;
    }

    private static boolean accepts(int token, char c, boolean ignoreCase) {
        return token == c || token == ANY_CHARACTER || (ignoreCase && fold(token) == fold(c));
    }

    private static int fold(int c) {
        return Character.toLowerCase(Character.toUpperCase(c));
    }
}
