package io.gantry.control.services.ec2.api;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Creates the errors that all resource types share. */
final class Ec2Errors {
    static final ErrorType INVALID = new ErrorType("InvalidParameterValue");
    static final ErrorType UNSUPPORTED = new ErrorType("UnsupportedOperation");

    private Ec2Errors() {}

    /** Throws an error unless a condition holds. */
    static void require(boolean holds, String code, String message) {
        if (!holds) {
            throw AwsErrors.of(code, message);
        }
    }

    static AwsServiceException missing(String member) {
        return AwsErrors.of("MissingParameter", "The request must contain the parameter " + member);
    }

    static IpRange cidr(String text) {
        IpRange parsed = IpRange.ipv4Block(text);
        if (parsed == null) {
            throw INVALID.apply("Value (" + text + ") is not a valid IPv4 CIDR block.");
        }
        return parsed;
    }
}
