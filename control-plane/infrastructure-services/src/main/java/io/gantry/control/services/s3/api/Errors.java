package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Errors;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.content.StoreException;
import io.gantry.control.kernel.state.Reply;
import java.io.IOException;
import java.util.Map;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Creates S3's errors with their HTTP status. */
final class Errors {
    private Errors() {}

    static AwsServiceException of(Reply.Rejected rejected) {
        String code = rejected.code();
        int status = switch (code) {
            case "OperationAborted" -> 409;
            case "PreconditionFailed" -> 412;
            case "SlowDown" -> 503;
            default -> code.startsWith("NoSuch") ? 404 : code.startsWith("Bucket") ? 409 : 400;
        };
        return AwsErrors.of(status, code, rejected.message());
    }

    static AwsServiceException of(Reply.Rejected rejected, Map<String, ?> fields) {
        return S3Errors.with(of(rejected), fields);
    }

    static AwsServiceException of(int status, String code, String message, Map<String, ?> fields) {
        return S3Errors.with(AwsErrors.of(status, code, message), fields);
    }

    static AwsServiceException of(IOException failure) {
        if (!(failure instanceof StoreException store)) {
            return AwsErrors.of("IncompleteBody", "The body did not arrive completely: " + failure.getMessage());
        }
        String message = String.valueOf(store.getMessage());
        return switch (store.kind()) {
            case FULL -> AwsErrors.of(507, "InsufficientStorage", message);
            case BUSY -> AwsErrors.of(503, "SlowDown", message);
            case UNAVAILABLE -> AwsErrors.unavailable(message);
            case LOST -> AwsErrors.dataLost(message);
            case CORRUPT -> AwsErrors.of(500, "InternalError", message);
        };
    }

    static void require(boolean condition, String code, String message) {
        if (!condition) {
            throw AwsErrors.of(code, message);
        }
    }

    static void require(boolean condition, String code, String message, Map<String, ?> fields) {
        if (!condition) {
            throw of(400, code, message, fields);
        }
    }

    static void requireSize(int size, int max, String code, String message) {
        require(size <= max, code, message, Map.of("Size", size, "MaxSizeAllowed", max));
    }

    static void requireArgument(boolean condition, String name, Object value, String message) {
        if (!condition) {
            throw S3Errors.invalidArgument(name, value, message);
        }
    }

    static void requireArgument(boolean condition, String message) {
        require(condition, "InvalidArgument", message);
    }

    static void requireSupported(boolean condition, String what) {
        if (!condition) {
            throw unsupported(what);
        }
    }

    static AwsServiceException unsupported(String what) {
        return AwsErrors.of(501, "NotImplemented", what + " is not supported by this version of Gantry.");
    }
}
