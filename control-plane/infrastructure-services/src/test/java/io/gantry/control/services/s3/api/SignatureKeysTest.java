package io.gantry.control.services.s3.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.S3Request;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SignatureKeysTest {
    private static final Identity USER = new Identity("AKIAUSER", "us-east-1", "s3");
    private static final long NOW = Instant.parse("2026-01-01T00:10:00Z").toEpochMilli();

    @Test
    void aPresignedUrlHasAnAge() {
        var headers = Map.of(S3Request.PRESIGNED, "AWS4-HMAC-SHA256", "x-amz-date", "20260101T000000Z");

        assertThat(SignatureKeys.of(new Caller(USER, headers::get, "192.0.2.1", true), NOW))
                .containsEntry("s3:authType", List.of("REST-QUERY-STRING"))
                .containsEntry("s3:signatureAge", List.of("600000"))
                .containsEntry("s3:TlsVersion", List.of("1.2"));
    }

    @Test
    void aSignedHeaderWithoutTlsHasNoAgeAndNoTlsVersion() {
        var headers = Map.of("x-amz-date", "20260101T000000Z");

        assertThat(SignatureKeys.of(new Caller(USER, headers::get, "192.0.2.1", false), NOW))
                .isEqualTo(Map.of(
                        "s3:authType", List.of("REST-HEADER"), "s3:signatureversion", List.of("AWS4-HMAC-SHA256")));
    }
}
