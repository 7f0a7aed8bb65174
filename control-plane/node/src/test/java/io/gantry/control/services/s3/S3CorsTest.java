package io.gantry.control.services.s3;

import static io.gantry.control.services.s3.S3Calls.fails;
import static io.gantry.control.services.s3.S3Calls.http;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.HttpReply;
import io.gantry.control.TestNode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;

class S3CorsTest {
    private static final String APP = "https://app.example.com";
    private static final String ALLOW_ORIGIN = "Access-Control-Allow-Origin";
    private static final String PRESIGNED =
            "X-Amz-Algorithm=AWS4-HMAC-SHA256&X-Amz-Credential=A%2F20260101%2Fus-east-1%2Fs3%2Faws4_request&X-Amz-Date=20260101T000000Z&X-Amz-Expires=1&X-Amz-SignedHeaders=host&X-Amz-Signature="
                    + "0".repeat(64);
    private static final CORSRule UPLOADS = CORSRule.builder()
            .allowedOrigins("https://*.example.com")
            .allowedMethods("PUT", "GET")
            .allowedHeaders("Content-Type", "x-amz-*")
            .exposeHeaders("ETag")
            .maxAgeSeconds(60)
            .build();
    private static final CORSRule READS =
            CORSRule.builder().allowedOrigins("*").allowedMethods("GET").build();

    private final TestNode node = new TestNode();
    private final S3Client s3 = node.client(S3Client.builder());

    S3CorsTest() {
        s3.createBucket(r -> r.bucket("data"));
        put("data", List.of(UPLOADS, READS));
    }

    private void put(String bucket, List<CORSRule> rules) {
        s3.putBucketCors(r -> r.bucket(bucket).corsConfiguration(c -> c.corsRules(rules)));
    }

    private HttpReply preflight(String path, String origin, String method, String headers) {
        return http(
                node,
                "OPTIONS",
                path,
                PRESIGNED,
                Map.of(
                        "origin",
                        origin,
                        "access-control-request-method",
                        method,
                        "access-control-request-headers",
                        headers),
                "");
    }

    @Test
    void theFirstMatchingRuleAnswersAPreflight() {
        HttpReply allowed = preflight("/data/k", APP, "PUT", "content-type,X-Amz-Date");
        assertThat(allowed.status()).isEqualTo(200);
        assertThat(allowed.headers())
                .containsAllEntriesOf(Map.of(
                        ALLOW_ORIGIN,
                        APP,
                        "Access-Control-Allow-Credentials",
                        "true",
                        "Access-Control-Allow-Methods",
                        "PUT, GET",
                        "Access-Control-Allow-Headers",
                        "content-type, x-amz-date",
                        "Access-Control-Max-Age",
                        "60"))
                .containsKey("Vary");
        assertThat(preflight("/data/k", APP, "GET", "").headers()).containsEntry(ALLOW_ORIGIN, APP);
        assertThat(preflight("/data/k", "https://other.test", "GET", "").headers())
                .containsEntry(ALLOW_ORIGIN, "*")
                .doesNotContainKey("Access-Control-Allow-Credentials");
        assertThat(List.of(
                        preflight("/data/k", APP + ".test", "PUT", ""),
                        preflight("/data/k", APP, "DELETE", ""),
                        preflight("/data/k", APP, "PUT", "content-type,range"),
                        preflight("/gone/k", APP, "PUT", "")))
                .allSatisfy(denied -> {
                    assertThat(denied.status()).isEqualTo(403);
                    assertThat(denied.headers()).doesNotContainKey(ALLOW_ORIGIN);
                });
        assertThat(http(node, "OPTIONS", "/data/k", null, Map.of(), "").status())
                .isEqualTo(400);

        s3.createBucket(r -> r.bucket("console"));
        put("console", List.of(UPLOADS));
        assertThat(preflight("/console/api", APP, "PUT", "").headers()).doesNotContainKey(ALLOW_ORIGIN);
        s3.deleteBucketCors(r -> r.bucket("data"));
        fails(404, "NoSuchCORSConfiguration", () -> s3.getBucketCors(r -> r.bucket("data")));
        assertThat(preflight("/data/k", APP, "PUT", "").status()).isEqualTo(403);
    }

    @Test
    void responsesAndErrorsCarryTheHeadersButRulesGrantNoAccess() {
        var stored = s3.putObject(
                r -> r.bucket("data").key("k").overrideConfiguration(o -> o.putHeader("Origin", APP)),
                RequestBody.empty());
        assertThat(stored.sdkHttpResponse().firstMatchingHeader("Access-Control-Expose-Headers"))
                .contains("ETag");
        HttpReply denied = http(node, "GET", "/k", null, Map.of("origin", APP, "host", "data.localhost"), "");
        assertThat(denied.status()).isEqualTo(403);
        assertThat(denied.headers()).containsEntry(ALLOW_ORIGIN, APP);
    }

    @Test
    void invalidRulesChangeNothing() {
        for (var rule : List.of(
                READS.toBuilder().allowedMethods("OPTIONS"),
                READS.toBuilder().allowedOrigins("*.*"),
                READS.toBuilder().allowedHeaders("**"),
                READS.toBuilder().exposeHeaders("*"))) {
            fails(400, "InvalidRequest", () -> put("data", List.of(rule.build())));
        }
        fails(400, "InvalidArgument", () -> put("data", List.of(READS.copy(r -> r.exposeHeaders("a\nb: c")))));
        fails(
                400,
                "MaxMessageLengthExceeded",
                () -> put("data", List.of(READS.copy(r -> r.allowedOrigins("a".repeat(66_000))))));
        fails(400, "MalformedXML", () -> put("data", Collections.nCopies(101, READS)));
        assertThat(s3.getBucketCors(r -> r.bucket("data")).corsRules()).containsExactly(UPLOADS, READS);
    }
}
