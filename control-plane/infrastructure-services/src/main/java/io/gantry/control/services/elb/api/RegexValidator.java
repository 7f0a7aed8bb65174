package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbRequests.INVALID;

import io.gantry.common.model.BoundedPattern;

/** Validates the regular expressions of conditions, which are in RE2's syntax. */
final class RegexValidator {
    private RegexValidator() {}

    static void validate(String expression) {
        try {
            // Workers ignore case in most fields.
            BoundedPattern.compileRe2("(?i)" + expression);
        } catch (BoundedPattern.RejectedException rejected) {
            throw INVALID.apply("The regular expression '%s' %s".formatted(expression, rejected.getMessage()));
        }
    }
}
