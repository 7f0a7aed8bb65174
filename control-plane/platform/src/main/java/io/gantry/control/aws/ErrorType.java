package io.gantry.control.aws;

import java.util.function.Function;
import java.util.function.Supplier;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** One of a service's errors. Applying it to a message creates the exception. */
public record ErrorType(int status, String code) implements Function<String, AwsServiceException> {
    public static final ErrorType VALIDATION = new ErrorType("ValidationException");

    /** An error with status 400, or in a REST service with the status that its model gives. */
    public ErrorType(String code) {
        this(400, code);
    }

    @Override
    public AwsServiceException apply(String message) {
        return AwsErrors.of(status, code, message);
    }

    /** Throws this error unless the condition holds. */
    public void unless(boolean condition, String message) {
        if (!condition) {
            throw apply(message);
        }
    }

    /** Runs a parser, and reports its {@link IllegalArgumentException} as this error. */
    public <T> T parsing(String messagePrefix, Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException malformed) {
            throw apply(messagePrefix + malformed.getMessage());
        }
    }
}
