package io.gantry.control.services.ssm.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.model.BoundedPattern;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.ssm.core.StoredParameter.Version;
import java.util.Set;
import java.util.regex.Pattern;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Validates names, labels and values. No message contains a value. */
final class ParameterValidator {
    static final int MAX_STANDARD_BYTES = 4096;

    private static final int MAX_ADVANCED_BYTES = 8192;
    private static final int MAX_NAME_LENGTH = 1011;
    private static final int MAX_LEVELS = 15;
    private static final Pattern NAME = Pattern.compile("[\\w./-]+");
    private static final Pattern RESERVED = Pattern.compile("(?i)/?(aws|ssm).*");
    private static final Pattern LABEL = Pattern.compile("(?i)(?!aws|ssm|\\d)[\\w.-]+");
    private static final Set<String> DATA_TYPES = Set.of("text", "aws:ec2:image");

    private ParameterValidator() {}

    static AwsServiceException invalid(String message) {
        return AwsErrors.of("ValidationException", message);
    }

    static void name(String name) {
        if (name.length() > MAX_NAME_LENGTH) {
            throw invalid("Parameter name must have at most 1011 characters.");
        }
        if (!NAME.matcher(name).matches() || name.contains("//") || name.endsWith("/")) {
            throw invalid("Parameter name must consist of letters, digits and the symbols .-_, in levels"
                    + " that are divided by single slashes.");
        }
        if (name.indexOf('/') > 0) {
            throw invalid("Parameter name must be a fully qualified name: begin it with a slash.");
        }
        if (RESERVED.matcher(name).matches()) {
            throw invalid("Parameter name must not begin with \"aws\" or \"ssm\", in any case.");
        }
        if (name.chars().filter(c -> c == '/').count() > MAX_LEVELS) {
            throw AwsErrors.of("HierarchyLevelLimitExceededException", "A parameter name can have at most 15 levels.");
        }
    }

    static boolean isLabel(String label) {
        return LABEL.matcher(label).matches();
    }

    static void value(String value, Version version) {
        int max = version.tier().equals("Standard") ? MAX_STANDARD_BYTES : MAX_ADVANCED_BYTES;
        if (value.isEmpty() || value.getBytes(UTF_8).length > max) {
            throw invalid("A value in the %s tier must have 1 to %d bytes.".formatted(version.tier(), max));
        }
        if (!DATA_TYPES.contains(version.dataType())) {
            throw invalid("DataType must be text or aws:ec2:image.");
        }
        String pattern = version.allowedPattern();
        if (pattern != null
                && !pattern.isEmpty()
                && !BoundedPattern.matcher(pattern, ParameterValidator::invalidPattern)
                        .test(value)) {
            throw AwsErrors.of(
                    "ParameterPatternMismatchException",
                    "Parameter value does not match the allowed pattern " + pattern);
        }
    }

    private static AwsServiceException invalidPattern(String cause) {
        return AwsErrors.of("InvalidAllowedPatternException", "AllowedPattern " + cause + '.');
    }
}
