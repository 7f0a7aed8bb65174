package io.gantry.control.services.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.TestNode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** What the tests of S3 share. */
final class S3Calls {
    private S3Calls() {}

    static void fails(int status, String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        error -> assertThat(error.statusCode()
                                        + " "
                                        + error.awsErrorDetails().errorCode())
                                .isEqualTo(status + " " + code));
    }

    static HttpReply http(
            TestNode node, String method, String path, String query, Map<String, String> headers, String body) {
        return node.transfer(new HttpRequest(
                method,
                path,
                query,
                name -> name.equals(HttpRequest.NAMES) ? String.join(",", headers.keySet()) : headers.get(name),
                body.getBytes(StandardCharsets.UTF_8)));
    }
}
