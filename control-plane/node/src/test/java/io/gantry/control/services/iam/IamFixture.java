package io.gantry.control.services.iam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.services.iam.model.IamException;
import software.amazon.awssdk.services.iam.model.Tag;

/** Documents and assertions of IAM's tests. */
final class IamFixture {
    static final String PREFIX = "arn:aws:iam::123456789012:";
    static final String AWS = "arn:aws:iam::aws:policy/";
    static final String TRUST = """
        {"Version":"2012-10-17","Statement":{"Effect":"Allow","Action":"sts:AssumeRole",
         "Principal":{"Service":"ecs-tasks.amazonaws.com"}}}""";

    private IamFixture() {}

    static String policy(String effect, String action, String resource) {
        return "{\"Version\": \"2012-10-17\", \"Statement\": {\"Effect\": \"%s\", \"Action\": \"%s\", \"Resource\": \"%s\"}}"
                .formatted(effect, action, resource);
    }

    static String allow(String action) {
        return policy("Allow", action, "*");
    }

    static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    static void fails(int status, String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        IamException.class,
                        error -> assertThat(error.statusCode()
                                        + " "
                                        + error.awsErrorDetails().errorCode())
                                .as(error.getMessage())
                                .isEqualTo(status + " " + code));
    }
}
