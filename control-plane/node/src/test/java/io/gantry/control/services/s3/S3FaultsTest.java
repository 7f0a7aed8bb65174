package io.gantry.control.services.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.MemoryHttpClient;
import io.gantry.control.FaultyStore;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.blob.ContentSweeper;
import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.s3.core.Expiry;
import io.gantry.control.services.s3.core.ObjectCommands;
import io.gantry.control.services.s3.core.S3State;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.LifecycleRule;

@SuppressWarnings("unchecked") // The SDK's builders take generic varargs.
final class S3FaultsTest {
    private static final String BUCKET = "data";

    private final FaultyStore store = new FaultyStore();
    private final TestNode node = store.node();
    private final S3Client s3 = node.client(S3Client.builder());

    S3FaultsTest() {
        s3.createBucket(r -> r.bucket(BUCKET));
        put(s3, "old");
    }

    private static void put(S3Client client, String text) {
        client.putObject(r -> r.bucket(BUCKET).key("k"), RequestBody.fromString(text));
    }

    private String get(String key) {
        return s3.getObjectAsBytes(r -> r.bucket(BUCKET).key(key)).asUtf8String();
    }

    private static void copy(S3Client client) {
        client.copyObject(r ->
                r.sourceBucket(BUCKET).sourceKey("k").destinationBucket(BUCKET).destinationKey("copy"));
    }

    /** A client whose requests pass through a function. */
    private S3Client through(Function<HttpRequest, HttpReply> server) {
        S3ClientBuilder builder = S3Client.builder();
        node.client(builder).close();
        return builder.httpClient(new MemoryHttpClient(server)).build();
    }

    private static void fails(String code, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        error -> assertThat(error.awsErrorDetails().errorCode()).isEqualTo(code))
                .hasMessageContaining(message);
    }

    @Test
    void aFullStoreRejectsWritesAndServesReadsAndDeletions() {
        node.context.storage().limits().measured(Map.of(TestNode.ACCOUNT, 16L << 20));
        fails("InsufficientStorage", "object-quota", () -> put(s3, "new"));
        fails("InsufficientStorage", "object-quota", () -> copy(s3));
        assertThat(get("k")).isEqualTo("old");
        s3.deleteObject(r -> r.bucket(BUCKET).key("k"));
        assertThat(s3.listObjectsV2(r -> r.bucket(BUCKET)).contents()).isEmpty();
    }

    @Test
    void anUnreachableStoreIsNamed() {
        store.unreachable = true;
        for (ThrowingCallable call : List.<ThrowingCallable>of(() -> put(s3, "new"), () -> get("k"), () -> copy(s3))) {
            fails("ServiceUnavailable", "object store is not available", call);
        }
        store.unreachable = false;
        assertThat(get("k")).isEqualTo("old");
    }

    @Test
    void aCorruptedBlobIsNeitherServedNorCopied() {
        store.corrupt = true;
        fails("InternalError", "is corrupted", () -> get("k"));
        fails("InternalError", "is corrupted", () -> copy(s3));
        fails("NoSuchKey", "", () -> get("copy"));
    }

    @Test
    void anInterruptedUploadChangesNothing() {
        S3Client leaving = through(request -> node.transfer(request, FaultyStore.interrupted(request.body())));
        String text = "x".repeat(100_000);
        fails("IncompleteBody", "the client left", () -> put(leaving, text));
        String id = s3.createMultipartUpload(r -> r.bucket(BUCKET).key("k")).uploadId();
        fails(
                "IncompleteBody",
                "the client left",
                () -> leaving.uploadPart(
                        r -> r.bucket(BUCKET).key("k").uploadId(id).partNumber(1), RequestBody.fromString(text)));
        assertThat(s3.listParts(r -> r.bucket(BUCKET).key("k").uploadId(id)).parts())
                .isEmpty();
        assertThat(get("k")).isEqualTo("old");
    }

    @Test
    void theSweeperKeepsVersionsAndPartsAndDeletesTheRest() throws IOException {
        put(s3, "first");
        s3.putBucketVersioning(r -> r.bucket(BUCKET).versioningConfiguration(v -> v.status("Enabled")));
        put(s3, "second");
        s3.createBucket(r -> r.bucket("remote").createBucketConfiguration(c -> c.locationConstraint("eu-west-1")));
        String id = s3.createMultipartUpload(r -> r.bucket("remote").key("k")).uploadId();
        String etag = s3.uploadPart(
                        r -> r.bucket("remote").key("k").uploadId(id).partNumber(1), RequestBody.fromString("part"))
                .eTag();

        node.time.advance(Duration.ofMinutes(4));
        var sweeper = new ContentSweeper(
                node.context,
                List.of(new S3Module(node.context, new Authorizer(node.log, node.time, List.of()), List.of())));
        for (int i = 0; i < 3; i++) {
            sweeper.sweep();
        }

        assertThat(store.list("content-")).hasSize(3);
        s3.completeMultipartUpload(r -> r.bucket("remote")
                .key("k")
                .uploadId(id)
                .multipartUpload(m -> m.parts(p -> p.partNumber(1).eTag(etag))));
        assertThat(s3.getObjectAsBytes(r -> r.bucket("remote").key("k")).asUtf8String())
                .isEqualTo("part");
        assertThat(s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k").versionId("null"))
                        .asUtf8String())
                .isEqualTo("first");
    }

    @Test
    void expiryKeepsAVersionThatIsRestoredAfterItsDeletionWasPlanned() {
        s3.putBucketVersioning(r -> r.bucket(BUCKET).versioningConfiguration(v -> v.status("Enabled")));
        String marker = s3.deleteObject(r -> r.bucket(BUCKET).key("k")).versionId();
        var rule = LifecycleRule.builder()
                .status("Enabled")
                .noncurrentVersionExpiration(e -> e.noncurrentDays(1))
                .build();
        var planned = new Expiry(
                        List.of(rule),
                        node.time.nowMillis() + Duration.ofDays(3).toMillis())
                .deletions(node.log.state(), BUCKET);
        assertThat(planned).hasSize(1);
        s3.deleteObject(r -> r.bucket(BUCKET).key("k").versionId(marker));
        var bucket = node.log.state().get(S3State.BUCKETS).get(BUCKET).ref();
        assertThat(node.submit(new ObjectCommands.Delete(bucket, planned, "id")))
                .isEqualTo(Reply.DONE);
        assertThat(get("k")).isEqualTo("old");
    }

    @Test
    void aCopyDoesNotWaitForTheMemoryThatItHolds() {
        String text = "x".repeat(Content.BLOB_BYTES + 100_000);
        put(s3, text);
        copy(s3);
        assertThat(get("copy").equals(text)).isTrue();
        String id = s3.createMultipartUpload(r -> r.bucket(BUCKET).key("m")).uploadId();
        s3.uploadPartCopy(r -> r.sourceBucket(BUCKET)
                .sourceKey("k")
                .destinationBucket(BUCKET)
                .destinationKey("m")
                .uploadId(id)
                .partNumber(1));
        assertThat(s3.listParts(r -> r.bucket(BUCKET).key("m").uploadId(id))
                        .parts()
                        .getFirst()
                        .size())
                .isEqualTo(text.length());
    }

    private void allow(String actions) {
        s3.putBucketPolicy(r -> r.bucket(BUCKET)
                .policy(
                        "{'Statement':{'Effect':'Allow','Principal':{'AWS':'222222222222'},'Action':['s3:GetObject','s3:PutObject'%s],'Resource':'arn:aws:s3:::data/*'}}"
                                .formatted(actions)
                                .replace('\'', '"')));
    }

    @Test
    void copyingNeedsThePermissionToReadTheSource() {
        S3Client user = node.client(
                S3Client.builder(), TestNode.REGION, TestUsers.denied(node, "s3:GetObject", "arn:aws:s3:::data/k"));
        fails("AccessDenied", "s3:GetObject", () -> copy(user));
    }

    @Test
    void copyingTagsNeedsThePermissionsToReadAndWriteThem() {
        S3Client other = node.client(S3Client.builder(), TestNode.REGION, "222222222222");
        allow("");
        copy(other);
        s3.putObject(r -> r.bucket(BUCKET).key("k").tagging("a=b"), RequestBody.empty());
        fails("AccessDenied", "s3:GetObjectTagging", () -> copy(other));
        allow(",'s3:GetObjectTagging'");
        fails("AccessDenied", "s3:PutObjectTagging", () -> copy(other));
        allow(",'s3:GetObjectTagging','s3:PutObjectTagging'");
        copy(other);
        assertThat(s3.getObjectTagging(r -> r.bucket(BUCKET).key("copy")).tagSet())
                .hasSize(1);
    }

    @Test
    void aSubresourceWithAValueDoesNotFallBackToTheObjectOrBucket() {
        for (String name : List.of("acl", "retention", "partNumber")) {
            fails(
                    "NotImplemented",
                    name,
                    () -> s3.putObject(
                            r -> r.bucket(BUCKET)
                                    .key("k")
                                    .overrideConfiguration(o -> o.putRawQueryParameter(name, "1")),
                            RequestBody.fromString("new")));
        }
        assertThat(get("k")).isEqualTo("old");
        fails(
                "NotImplemented",
                "website",
                () -> s3.deleteBucket(
                        r -> r.bucket(BUCKET).overrideConfiguration(o -> o.putRawQueryParameter("website", "1"))));
    }

    @Test
    void s3ControlIsRejectedInItsOwnFormatAndItsHostIsNotABucket() {
        String path = "v20180820/tags/arn:aws:s3:::data";
        s3.createBucket(r -> r.bucket(TestNode.ACCOUNT));
        s3.putObject(r -> r.bucket(TestNode.ACCOUNT).key(path), RequestBody.empty());
        var replies = new ArrayList<HttpReply>();
        S3Client control = through(request -> {
            replies.add(node.transfer(request));
            return replies.getLast();
        });
        assertThatThrownBy(() -> control.deleteObject(r -> r.bucket(TestNode.ACCOUNT)
                        .key(path)
                        .overrideConfiguration(o -> o.putHeader("x-amz-account-id", TestNode.ACCOUNT))))
                .hasMessageContaining("405");
        assertThat(replies.getFirst().body())
                .asString(StandardCharsets.UTF_8)
                .contains("<ErrorResponse><Error><Code>MethodNotAllowed</Code>");
        assertThat(s3.listObjectsV2(r -> r.bucket(TestNode.ACCOUNT)).contents()).hasSize(1);
    }

    @Test
    void aLargeAnonymousDocumentIsNotBuffered() {
        var body = new ByteArrayInputStream(new byte[1 << 20]);
        HttpReply reply = node.transfer(new HttpRequest("POST", "/data", "delete", _ -> null, new byte[0]), body);
        assertThat(reply.body()).asString(StandardCharsets.UTF_8).contains("MaxMessageLengthExceeded");
        assertThat(body.available()).isGreaterThan(900_000);
    }

    /** Sends the same request again just before the body ends, and collects the statuses. */
    private HttpReply overlap(HttpRequest request, int times, List<Integer> statuses) {
        var body = new ByteArrayInputStream(request.body()) {
            private boolean repeated;

            @Override
            public synchronized int read(byte[] bytes, int offset, int length) {
                if (available() <= length && times > 1 && !repeated) {
                    repeated = true;
                    overlap(request, times - 1, statuses);
                }
                return super.read(bytes, offset, length);
            }
        };
        HttpReply reply = node.transfer(request, body);
        statuses.add(reply.status());
        return reply;
    }

    @Test
    void concurrentLargeDocumentsAreLimited() {
        var statuses = new ArrayList<Integer>();
        S3Client overlapping = through(request -> overlap(request, 20, statuses));
        String policy =
                "{\"Statement\":{\"Effect\":\"Deny\",\"Principal\":\"*\",\"Action\":\"s3:PutObject\",\"Resource\":\"arn:aws:s3:::data/*\"}}"
                        + " ".repeat(80_000);
        overlapping.putBucketPolicy(r -> r.bucket(BUCKET).policy(policy));
        assertThat(statuses).startsWith(503).endsWith(204);
        s3.putBucketPolicy(r -> r.bucket(BUCKET).policy(policy));
    }
}
