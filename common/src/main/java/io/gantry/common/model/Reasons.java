package io.gantry.common.model;

/** Bounds the explanations that agents report. */
public final class Reasons {
    private Reasons() {}

    /** At most {@code maxLength} chars of a text; never half of a surrogate pair. */
    public static String truncate(String text, int maxLength) {
        if (text.length() <= maxLength) {
            return text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(maxLength - 1));
        return text.substring(0, splitsPair ? maxLength - 1 : maxLength);
    }
}
