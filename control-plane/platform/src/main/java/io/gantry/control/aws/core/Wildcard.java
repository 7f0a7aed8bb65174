package io.gantry.control.aws.core;

/** Matches patterns: {@code *} is any text, {@code ?} one character, and a backslash escapes. */
public final class Wildcard {
    private Wildcard() {}

    /** Backtracks only to the latest star, so the cost is at most the product of the lengths. */
    public static boolean matches(String pattern, String text) {
        int next = 0;
        int afterStar = -1;
        int starEnd = 0;
        int position = 0;
        while (position < text.length()) {
            boolean more = next < pattern.length();
            int width = next + 1 < pattern.length() && pattern.charAt(next) == '\\' ? 2 : 1;
            if (more && pattern.charAt(next) == '*') {
                afterStar = ++next;
                starEnd = position;
            } else if (more
                    && (pattern.charAt(next) == '?'
                            || pattern.charAt(next + width - 1) == text.charAt(position))) {
                next += width;
                position++;
            } else if (afterStar >= 0) {
                next = afterStar;
                position = ++starEnd;
            } else {
                return false;
            }
        }
        return pattern.chars().skip(next).allMatch(c -> c == '*');
    }
}
