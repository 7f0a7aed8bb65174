package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;

import com.google.re2j.PatternSyntaxException;
import java.util.regex.Pattern;

/** Validates the regular expressions of conditions, which are in RE2's syntax. */
final class RegexValidator {
    /** RE2/J expands counted repetitions, so nested ones take memory in their product. */
    private static final long MAX_NESTED_REPETITIONS = 1_000;

    private static final Pattern REPETITION =
            Pattern.compile("(\\)(?:\\\\Q\\\\E)*)?\\{([0-9]{1,9})(?:,([0-9]{0,9}))?}");

    private RegexValidator() {}

    static void validate(String expression) {
        long ofGroups = 1;
        long ofAtoms = 1;
        for (var match = REPETITION.matcher(expression); match.find(); ) {
            String max = match.group(3);
            long count =
                    Math.max(
                            1, Long.parseLong(max == null || max.isEmpty() ? match.group(2) : max));
            if (match.group(1) == null) {
                ofAtoms = Math.max(ofAtoms, count);
            } else {
                ofGroups *= count;
            }
            INVALID.unless(
                    ofGroups * ofAtoms <= MAX_NESTED_REPETITIONS,
                    "The regular expression '%s' has too many repetitions".formatted(expression));
        }
        try {
            com.google.re2j.Pattern.compile(expression);
        } catch (PatternSyntaxException malformed) {
            throw INVALID.apply(
                    "The regular expression '%s' is not valid: %s"
                            .formatted(expression, malformed.getDescription()));
        }
    }
}
