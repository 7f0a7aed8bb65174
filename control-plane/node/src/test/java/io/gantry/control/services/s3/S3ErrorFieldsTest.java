package io.gantry.control.services.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.Transition;

class S3ErrorFieldsTest implements ExecutionInterceptor {
    private static final String BUCKET = "data";
    private static final RequestBody BODY = RequestBody.fromString("12345");

    private final S3Client s3 = new TestNode()
            .client(S3Client.builder()
                    .addPlugin(config -> config.overrideConfiguration(o -> o.addExecutionInterceptor(this))));
    private byte[] lastResponse;

    S3ErrorFieldsTest() {
        s3.createBucket(r -> r.bucket(BUCKET));
        s3.putObject(r -> r.bucket(BUCKET).key("k"), BODY);
    }

    /** The SDK drops the further fields of an error. */
    @Override
    public Optional<InputStream> modifyHttpResponseContent(
            Context.ModifyHttpResponse context, ExecutionAttributes attributes) {
        return context.responseBody().map(body -> {
            lastResponse = SdkBytes.fromInputStream(body).asByteArray();
            return new ByteArrayInputStream(lastResponse);
        });
    }

    private void names(ThrowingCallable call, String... elements) {
        assertThatThrownBy(call).isInstanceOf(AwsServiceException.class);
        assertThat(lastResponse).asString(StandardCharsets.UTF_8).contains(elements);
    }

    private void copyFrom(String bucket, String key) {
        s3.copyObject(r ->
                r.sourceBucket(bucket).sourceKey(key).destinationBucket(BUCKET).destinationKey("copy"));
    }

    @Test
    void errorsNameTheirResource() {
        names(() -> s3.deleteBucket(r -> r.bucket(BUCKET)), "<BucketName>data<");
        names(() -> s3.getBucketPolicy(r -> r.bucket(BUCKET)), "<BucketName>data<");
        names(() -> s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("<ü>")), "<Key>&lt;ü&gt;<");
        names(() -> s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k").versionId("v")), "<Key>k<", "<VersionId>v<");
        names(() -> copyFrom("gone", "k"), "<BucketName>gone<");
        names(() -> copyFrom(BUCKET, "gone"), "<Key>gone<");
        names(() -> s3.listParts(r -> r.bucket(BUCKET).key("k").uploadId("u")), "<UploadId>u<");
    }

    @Test
    void errorsNameTheirConditionOrLimit() {
        names(
                () -> s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k").range("bytes=9-")),
                "<RangeRequested>bytes=9-<",
                "<ActualObjectSize>5<");
        names(
                () -> s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k").ifUnmodifiedSince(Instant.EPOCH)),
                "<Condition>If-Unmodified-Since<");
        names(() -> s3.putObject(r -> r.bucket(BUCKET).key("k").ifNoneMatch("*"), BODY), "<Condition>If-None-Match<");
        names(
                () -> s3.putObject(r -> r.bucket(BUCKET).key("k".repeat(1025)), BODY),
                "<Size>1025<",
                "<MaxSizeAllowed>1024<");
        String id = s3.createMultipartUpload(r -> r.bucket(BUCKET).key("k")).uploadId();
        names(() -> upload(id, 10_001), "<ArgumentName>partNumber<", "<ArgumentValue>10001<");
        var parts = List.of(upload(id, 2), upload(id, 3));
        names(
                () -> s3.completeMultipartUpload(
                        r -> r.bucket(BUCKET).key("k").uploadId(id).multipartUpload(m -> m.parts(parts))),
                "<PartNumber>2<",
                "<ProposedSize>5<",
                "<MinSizeAllowed>5242880<");
    }

    @Test
    void invalidRequestsGetTheCodesOfS3() {
        names(
                () -> s3.putBucketVersioning(r -> r.bucket(BUCKET).versioningConfiguration(v -> v.status("on"))),
                "<Code>MalformedXML<");
        names(
                () -> s3.getObjectAsBytes(r -> r.bucket(BUCKET)
                        .key("k")
                        .overrideConfiguration(o -> o.putHeader("x-amz-server-side-encryption", "AES256"))),
                "<Code>InvalidArgument<");
        String id = s3.createMultipartUpload(r -> r.bucket(BUCKET).key("k")).uploadId();
        names(
                () -> s3.uploadPartCopy(r -> r.sourceBucket(BUCKET)
                        .sourceKey("k")
                        .copySourceRange("bytes=0-5")
                        .destinationBucket(BUCKET)
                        .destinationKey("k")
                        .uploadId(id)
                        .partNumber(1)),
                "<Code>InvalidRange<");
        String policy = """
                {"Statement": {"Effect": "Deny", "Principal": "*", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::data/*",
                 "Condition": {"StringEquals": {"s3:x-amz-metadata-directive": "REPLACE"}}}}""";
        s3.putBucketPolicy(r -> r.bucket(BUCKET).policy(policy));
        copyFrom(BUCKET, "k");
        names(
                () -> s3.copyObject(r -> r.sourceBucket(BUCKET)
                        .sourceKey("k")
                        .metadataDirective("REPLACE")
                        .destinationBucket(BUCKET)
                        .destinationKey("copy")),
                "<Code>AccessDenied<");
    }

    private CompletedPart upload(String id, int number) {
        String etag = s3.uploadPart(r -> r.bucket(BUCKET).key("k").uploadId(id).partNumber(number), BODY)
                .eTag();
        return CompletedPart.builder().partNumber(number).eTag(etag).build();
    }

    @Test
    void aTransitionIsAtMidnight() {
        var rule = LifecycleRule.builder()
                .id("r")
                .status("Enabled")
                .transitions(Transition.builder()
                        .storageClass("GLACIER")
                        .date(Instant.ofEpochSecond(1))
                        .build())
                .build();
        names(
                () -> s3.putBucketLifecycleConfiguration(
                        r -> r.bucket(BUCKET).lifecycleConfiguration(c -> c.rules(rule))),
                "midnight");
    }

    @Test
    void aPolicyCanDenyAReferer() {
        String policy = """
        {"Statement": [{"Effect": "Deny", "Principal": "*", "Action": "s3:GetObject",
          "Resource": "arn:aws:s3:::data/*", "Condition": {"StringLike": {"aws:Referer": "*.test/*"}}}]}""";
        s3.putBucketPolicy(r -> r.bucket(BUCKET).policy(policy));
        assertThat(s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k")).asUtf8String())
                .isEqualTo("12345");
        names(
                () -> s3.getObjectAsBytes(r ->
                        r.bucket(BUCKET).key("k").overrideConfiguration(o -> o.putHeader("Referer", "http://a.test/"))),
                "AccessDenied");
    }
}
