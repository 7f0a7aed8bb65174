package io.gantry.control.services.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** What the tests of S3 share. */
final class S3Calls {
    private S3Calls() {}

    static void fails(int status, String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        error ->
                                assertThat(
                                                error.statusCode()
                                                        + " "
                                                        + error.awsErrorDetails().errorCode())
                                        .isEqualTo(status + " " + code));
    }
}
