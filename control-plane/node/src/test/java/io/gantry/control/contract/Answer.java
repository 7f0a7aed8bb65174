package io.gantry.control.contract;

import static org.assertj.core.api.Assertions.assertThat;

import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.SdkResponse;

/**
 * The result of a call.
 *
 * @param code {@link #OK} or the error code
 * @param response null for an error
 * @param text the error message, or a streamed body
 */
record Answer(int status, String code, SdkResponse response, String text, StateDiff diff) {
    static final String OK = "OK";

    static Answer of(Object result, StateDiff diff) {
        return switch (result) {
            case AwsServiceException error ->
                new Answer(
                        error.statusCode(),
                        String.valueOf(error.awsErrorDetails().errorCode()),
                        null,
                        error.awsErrorDetails().errorMessage(),
                        diff);
            case ResponseBytes<?> bytes -> success((SdkResponse) bytes.response(), bytes.asUtf8String(), diff);
            case SdkResponse response -> success(response, "", diff);
            default -> throw new AssertionError("Call the AsBytes form of a streaming operation.");
        };
    }

    private static Answer success(SdkResponse response, String body, StateDiff diff) {
        return new Answer(response.sdkHttpResponse().statusCode(), OK, response, body, diff);
    }

    boolean succeeded() {
        return response != null;
    }

    Object tree() {
        return Models.tree(response);
    }

    Answer assertSucceeded() {
        assertThat(succeeded())
                .withFailMessage("expected success, got %s", this)
                .isTrue();
        return this;
    }

    void assertRejected() {
        assertThat(status)
                .withFailMessage("expected a client error, got %s", this)
                .isBetween(400, 499);
        assertUnchanged();
    }

    void assertDenied() {
        assertThat(status == 403 || code.startsWith("AccessDenied"))
                .withFailMessage("expected a denial, got %s", this)
                .isTrue();
        assertUnchanged();
    }

    void assertUnchanged() {
        assertThat(diff.changedTables()).as("changed tables").isEmpty();
    }

    void assertSameAs(Answer other) {
        assertThat(toString()).isEqualTo(other.toString());
    }

    @Override
    public String toString() {
        return status + " " + code + " " + (succeeded() ? tree() : "") + text;
    }
}
