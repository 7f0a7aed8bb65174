package io.gantry.control.aws;

import io.gantry.control.kernel.state.Reply;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Creates errors by their code; the dispatcher sends them in the envelope of the service. */
public final class AwsErrors {
    private static final String DATA_LOST = "DataLost";

    private AwsErrors() {}

    /** An error with HTTP status 400. */
    public static AwsServiceException of(String code, String message) {
        return of(400, code, message);
    }

    public static AwsServiceException of(Reply.Rejected rejected) {
        return of(rejected.code(), rejected.message());
    }

    public static AwsServiceException of(int status, String code, String message) {
        return AwsServiceException.builder()
                .statusCode(status)
                .awsErrorDetails(AwsErrorDetails.builder()
                        .errorCode(code)
                        .errorMessage(message)
                        .build())
                .build();
    }

    /** An error that SDKs retry. */
    public static AwsServiceException unavailable(String message) {
        return of(503, "ServiceUnavailable", message);
    }

    /** The error for data that no node has any more. SDKs do not retry it. */
    public static AwsServiceException dataLost(String message) {
        return of(410, DATA_LOST, message);
    }

    public static boolean isDataLost(RuntimeException failure) {
        return failure instanceof AwsServiceException error
                && DATA_LOST.equals(error.awsErrorDetails().errorCode());
    }
}
