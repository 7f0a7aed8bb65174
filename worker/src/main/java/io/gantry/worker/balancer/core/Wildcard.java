package io.gantry.worker.balancer.core;

/** Matches patterns in which {@code *} is any text and {@code ?} one character. */
final class Wildcard {
    private Wildcard() {}

    /** Takes at most the product of the two lengths in steps. */
    static boolean matches(String pattern, String text, boolean ignoreCase) {
        int p = 0;
        int t = 0;
        int star = -1;
        int resume = 0;
        while (t < text.length()) {
            boolean more = p < pattern.length();
            if (more && pattern.charAt(p) == '\\' && isWildcard(pattern, p + 1)) {
                if (pattern.charAt(p + 1) == text.charAt(t)) {
                    p += 2;
                    t++;
                    continue;
                }
            } else if (more && pattern.charAt(p) == '*') {
                star = ++p;
                resume = t;
                continue;
            } else if (more
                    && (pattern.charAt(p) == '?'
                            || pattern.regionMatches(ignoreCase, p, text, t, 1))) {
                p++;
                t++;
                continue;
            }
            if (star < 0) {
                return false;
            }
            p = star;
            t = ++resume;
        }
        while (p < pattern.length() && pattern.charAt(p) == '*') {
            p++;
        }
        return p == pattern.length();
    }

    private static boolean isWildcard(String pattern, int index) {
        return index < pattern.length() && "*?".indexOf(pattern.charAt(index)) >= 0;
    }
}
