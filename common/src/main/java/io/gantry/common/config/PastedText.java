package io.gantry.common.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Finds the characters that word processors and web pages leave in a copied value. */
final class PastedText {
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern QUOTATION_MARK = Pattern.compile("[“”„‘’]");

    private PastedText() {}

    /** Describes the first such character; null if there is none. */
    static @Nullable String artifact(String value) {
        if (QUOTATION_MARK.matcher(value).lookingAt()) {
            return "typographic quotation marks";
        }
        Matcher invisible = INVISIBLE.matcher(value);
        return invisible.find()
                ? "the invisible character U+%04X".formatted(value.codePointAt(invisible.start()))
                : null;
    }
}
