package io.gantry.control.services.s3;

import static io.gantry.control.services.s3.S3Calls.fails;
import static io.gantry.control.services.s3.S3Calls.http;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.services.s3.api.ObjectReader;
import io.gantry.control.services.s3.core.Expiry;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CreateBucketRequest;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.Tag;

@SuppressWarnings("unchecked") // The SDK's builders take generic varargs.
class S3Test {
    private static final String BUCKET = "data";
    private static final String OTHER = "222222222222";

    private final TestNode node = new TestNode();
    private final S3Client s3 = node.client(S3Client.builder());

    S3Test() {
        s3.createBucket(r -> r.bucket(BUCKET));
    }

    private PutObjectResponse put(String key, String text) {
        return s3.putObject(r -> r.bucket(BUCKET).key(key), RequestBody.fromString(text));
    }

    private static String get(S3Client client, String key) {
        return client.getObjectAsBytes(r -> r.bucket(BUCKET).key(key)).asUtf8String();
    }

    private void enableVersioning() {
        s3.putBucketVersioning(r -> r.bucket(BUCKET).versioningConfiguration(v -> v.status("Enabled")));
    }

    private void policy(String principal, String action) {
        s3.putBucketPolicy(r -> r.bucket(BUCKET)
                .policy(
                        "{'Statement':{'Effect':'Allow','Principal':%s,'Action':'%s','Resource':'arn:aws:s3:::data/open/*'}}"
                                .formatted(principal, action)
                                .replace('\'', '"')));
    }

    @Test
    void storesAnObjectWithItsAttributesAndRestoresIt() throws Exception {
        String key = "a/../b//ü +%.txt";
        s3.putObject(
                r -> r.bucket(BUCKET)
                        .key(key)
                        .contentType("text/html")
                        .contentEncoding("br")
                        .metadata(Map.of("owner", "me"))
                        .tagging("a=b+c"),
                RequestBody.fromString("123456789"));

        S3Client restored = node.restored().client(S3Client.builder().forcePathStyle(true));
        HeadObjectResponse head =
                restored.headObject(r -> r.bucket(BUCKET).key(key).checksumMode("ENABLED"));
        assertThat(List.of(
                        head.eTag(),
                        head.contentType(),
                        head.contentEncoding(),
                        head.contentLength(),
                        head.metadata(),
                        head.checksumCRC32()))
                .containsExactly(
                        "\"25f9e794323b453885f5181f1b624d0b\"",
                        "text/html",
                        "br",
                        9L,
                        Map.of("owner", "me"),
                        "y/Q5Jg==");
        assertThat(head.sdkHttpResponse().firstMatchingHeader("Content-Security-Policy"))
                .contains("sandbox");
        assertThat(restored.getObjectTagging(r -> r.bucket(BUCKET).key(key)).tagSet())
                .containsExactly(Tag.builder().key("a").value("b c").build());
        s3.copyObject(r ->
                r.sourceBucket(BUCKET).sourceKey(key).destinationBucket(BUCKET).destinationKey("copy"));
        assertThat(get(s3, "copy")).isEqualTo("123456789");
        assertThat(s3.headObject(r -> r.bucket(BUCKET).key("copy")).metadata()).isEqualTo(head.metadata());
        assertThat(s3.getObjectAcl(r -> r.bucket(BUCKET).key("copy"))
                        .grants()
                        .getFirst()
                        .grantee()
                        .typeAsString())
                .isEqualTo("CanonicalUser");
        fails(409, "BucketNotEmpty", () -> s3.deleteBucket(r -> r.bucket(BUCKET)));
    }

    @Test
    void keepsAListOfEncodingsAsItWasSent() {
        s3.putObject(r -> r.bucket(BUCKET).key("k").contentEncoding("deflate, gzip"), RequestBody.fromString("x"));
        assertThat(s3.headObject(r -> r.bucket(BUCKET).key("k")).contentEncoding())
                .isEqualTo("deflate, gzip");
    }

    @Test
    void honoursRangesConditionsAndDigests() {
        String etag = put("k", "0123456789").eTag();
        Map.of("bytes=2-4", "234", "bytes=8-", "89", "bytes=-3", "789", "bytes=7-99", "789", "bytes=5-2", "0123456789")
                .forEach((range, text) -> assertThat(s3.getObjectAsBytes(
                                        r -> r.bucket(BUCKET).key("k").range(range))
                                .asUtf8String())
                        .isEqualTo(text));
        fails(
                416,
                "InvalidRange",
                () -> s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k").range("bytes=10-")));
        fails(
                412,
                "PreconditionFailed",
                () -> s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k").ifMatch("other")));
        assertThatThrownBy(() -> s3.headObject(r -> r.bucket(BUCKET).key("k").ifNoneMatch(etag)))
                .hasMessageContaining("304");
        RequestBody body = RequestBody.fromString("new");
        fails(
                412,
                "PreconditionFailed",
                () -> s3.putObject(r -> r.bucket(BUCKET).key("k").ifNoneMatch("*"), body));
        fails(
                400,
                "BadDigest",
                () -> s3.putObject(r -> r.bucket(BUCKET).key("k").contentMD5("1B2M2Y8AsgTpgAmY7PhCfg=="), body));
        fails(
                400,
                "BadDigest",
                () -> s3.putObject(r -> r.bucket(BUCKET).key("k").checksumCRC32("AAAAAA=="), body));
        fails(
                501,
                "NotImplemented",
                () -> s3.putObject(
                        r -> r.bucket(BUCKET)
                                .key("k")
                                .serverSideEncryption("aws:kms")
                                .ssekmsKeyId("alias/mine"),
                        body));
        assertThat(get(s3, "k")).isEqualTo("0123456789");
        s3.putObject(
                r -> r.bucket(BUCKET)
                        .key("k")
                        .ifMatch(etag)
                        .serverSideEncryption("aws:kms")
                        .checksumAlgorithm("SHA256"),
                body);
        assertThat(get(s3, "k")).isEqualTo("new");
    }

    @Test
    void anUnknownSubresourceIsNotTheBucket() {
        fails(501, "NotImplemented", () -> s3.deleteBucketWebsite(r -> r.bucket(BUCKET)));
        assertThat(s3.listBuckets().buckets()).hasSize(1);
    }

    @Test
    void listsInUtf8OrderAtEveryPageSize() {
        List.of("b/1", "b/2", "a b", "\uD83D\uDE00", "\uFF21", "b0", "c/d/e").forEach(key -> put(key, ""));
        for (int size = 1; size <= 3; size++) {
            var names = new ArrayList<String>();
            int max = size;
            s3.listObjectsV2Paginator(
                            r -> r.bucket(BUCKET).delimiter("/").maxKeys(max).encodingType("url"))
                    .forEach(page -> {
                        page.contents().forEach(each -> names.add(each.key()));
                        page.commonPrefixes().forEach(each -> names.add(each.prefix()));
                    });
            assertThat(names).containsExactlyInAnyOrder("a b", "b/", "b0", "c/", "\uFF21", "\uD83D\uDE00");
        }
        assertThat(s3.listObjects(r -> r.bucket(BUCKET).delimiter("")).delimiter())
                .isNull();
        assertThat(s3.listObjects(r -> r.bucket(BUCKET).marker("b0")).contents())
                .extracting(S3Object::key)
                .containsExactly("c/d/e", "\uFF21", "\uD83D\uDE00");
    }

    @Test
    void keepsVersionsAndDeleteMarkers() {
        put("k", "unversioned");
        enableVersioning();
        String second = put("k", "second").versionId();
        String marker = s3.deleteObject(r -> r.bucket(BUCKET).key("k")).versionId();
        fails(404, "NoSuchKey", () -> get(s3, "k"));
        var pages = s3.listObjectVersionsPaginator(r -> r.bucket(BUCKET).maxKeys(1));
        assertThat(pages.versions()).extracting(ObjectVersion::versionId).containsExactly(second, "null");
        assertThat(pages.deleteMarkers())
                .extracting(DeleteMarkerEntry::isLatest)
                .containsExactly(true);
        s3.deleteObjects(r -> r.bucket(BUCKET)
                .delete(d -> d.objects(
                        o -> o.key("k").versionId(marker), o -> o.key("k").versionId(second))));
        assertThat(get(s3, "k")).isEqualTo("unversioned");
    }

    @Test
    void assemblesPartsAndTheirChecksum() {
        var bytes = new byte[(5 << 20) + 3];
        new Random(1).nextBytes(bytes);
        System.arraycopy("abc".getBytes(StandardCharsets.UTF_8), 0, bytes, 5 << 20, 3);
        put("tail", "-abc-");
        String id = s3.createMultipartUpload(r ->
                        r.bucket(BUCKET).key("k").checksumAlgorithm("CRC32").checksumType("FULL_OBJECT"))
                .uploadId();
        String first = s3.uploadPart(
                        r -> r.bucket(BUCKET).key("k").uploadId(id).partNumber(1),
                        RequestBody.fromBytes(Arrays.copyOf(bytes, 5 << 20)))
                .eTag();
        String last = s3.uploadPartCopy(r -> r.sourceBucket(BUCKET)
                        .sourceKey("tail")
                        .copySourceRange("bytes=1-3")
                        .destinationBucket(BUCKET)
                        .destinationKey("k")
                        .uploadId(id)
                        .partNumber(7))
                .copyPartResult()
                .eTag();
        assertThat(s3.listParts(r -> r.bucket(BUCKET).key("k").uploadId(id)).parts())
                .extracting(Part::partNumber)
                .containsExactly(1, 7);
        fails(404, "NoSuchKey", () -> get(s3, "k"));
        var complete =
                CompleteMultipartUploadRequest.builder().bucket(BUCKET).key("k").uploadId(id);
        fails(
                400,
                "InvalidPart",
                () -> s3.completeMultipartUpload(complete.multipartUpload(
                                m -> m.parts(p -> p.partNumber(1).eTag(last)))
                        .build()));
        complete.multipartUpload(m ->
                m.parts(p -> p.partNumber(1).eTag(first), p -> p.partNumber(7).eTag(last)));

        CompleteMultipartUploadResponse done = s3.completeMultipartUpload(complete.build());

        var crc = new java.util.zip.CRC32();
        crc.update(bytes);
        assertThat(ByteBuffer.wrap(Base64.getDecoder().decode(done.checksumCRC32()))
                        .getInt())
                .isEqualTo((int) crc.getValue());
        assertThat(s3.completeMultipartUpload(complete.build()).eTag())
                .isEqualTo(done.eTag())
                .endsWith("-2\"");
        assertThat(s3.getObjectAsBytes(r -> r.bucket(BUCKET).key("k").range("bytes=5242870-"))
                        .asByteArray())
                .isEqualTo(Arrays.copyOfRange(bytes, 5_242_870, bytes.length));
        assertThat(s3.listMultipartUploads(r -> r.bucket(BUCKET)).uploads()).isEmpty();
    }

    @Test
    void otherAccountsAndAnonymousCallersNeedAPolicy() {
        put("open/k", "public");
        put("closed", "private");
        S3Client other = node.client(S3Client.builder(), "eu-west-1", OTHER);
        fails(409, "BucketAlreadyExists", () -> other.createBucket(r -> r.bucket(BUCKET)));
        fails(403, "AccessDenied", () -> get(other, "open/k"));
        assertThat(http(node, "GET", "/data/open/k", null, Map.of(), "").status())
                .isEqualTo(403);

        policy("{'AWS':'" + OTHER + "'}", "s3:GetObject");
        assertThat(get(other, "open/k")).isEqualTo("public");
        fails(403, "AccessDenied", () -> get(other, "open/missing"));
        other.createBucket(r -> r.bucket("theirs"));
        fails(
                403,
                "AccessDenied",
                () -> other.copyObject(r -> r.sourceBucket(BUCKET)
                        .sourceKey("closed")
                        .destinationBucket("theirs")
                        .destinationKey("k")));
        assertThat(other.deleteObjects(r -> r.bucket(BUCKET).delete(d -> d.objects(o -> o.key("closed"))))
                        .errors())
                .extracting(S3Error::code)
                .containsExactly("AccessDenied");

        fails(403, "AccessDenied", () -> policy("'*'", "s3:GetObject"));
        s3.deletePublicAccessBlock(r -> r.bucket(BUCKET));
        policy("'*'", "s3:GetObject");
        assertThat(http(node, "GET", "/open/k", null, Map.of("host", "data.localhost:8600"), "")
                        .body())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("public");
        assertThat(http(node, "GET", "/data/closed", null, Map.of(), "").status())
                .isEqualTo(403);
        assertThat(http(node, "PUT", "/data/open/k", null, Map.of(), "x").status())
                .isEqualTo(403);
        s3.putPublicAccessBlock(
                r -> r.bucket(BUCKET).publicAccessBlockConfiguration(c -> c.restrictPublicBuckets(true)));
        assertThat(http(node, "GET", "/data/open/k", null, Map.of(), "").status())
                .isEqualTo(403);
    }

    @Test
    void lifecycleRulesExpireObjectsVersionsAndUploads() {
        enableVersioning();
        List.of("logs/a", "keep").forEach(key -> put(key, "x"));
        s3.createMultipartUpload(r -> r.bucket(BUCKET).key("logs/b"));
        s3.putBucketLifecycleConfiguration(r -> r.bucket(BUCKET)
                .lifecycleConfiguration(c -> c.rules(rule -> rule.status("Enabled")
                        .filter(f -> f.prefix("logs/"))
                        .expiration(e -> e.days(1))
                        .noncurrentVersionExpiration(e -> e.noncurrentDays(1))
                        .abortIncompleteMultipartUpload(a -> a.daysAfterInitiation(1)))));
        List<LifecycleRule> rules =
                s3.getBucketLifecycleConfiguration(r -> r.bucket(BUCKET)).rules();
        assertThat(new Expiry(
                                rules,
                                node.time.nowMillis() + Duration.ofHours(24).toMillis())
                        .deletions(node.log.state(), BUCKET))
                .isEmpty();

        HeadObjectResponse expiring = s3.headObject(r -> r.bucket(BUCKET).key("logs/a"));
        var day = expiring.lastModified().atOffset(ZoneOffset.UTC).plusDays(2);
        assertThat(expiring.expiration())
                .isEqualTo(String.format(
                        Locale.US,
                        "expiry-date=\"%ta, %<td %<tb %<tY 00:00:00 GMT\", rule-id=\"%s\"",
                        day,
                        rules.getFirst().id()));
        assertThat(s3.headObject(r -> r.bucket(BUCKET).key("keep")).expiration())
                .isNull();
        node.time.advance(Duration.ofHours(49));
        assertThat(s3.listObjectsV2(r -> r.bucket(BUCKET)).contents())
                .extracting(S3Object::key)
                .containsExactly("keep");
        assertThat(s3.listMultipartUploads(r -> r.bucket(BUCKET)).uploads()).isEmpty();
        assertThat(s3.listObjectVersions(r -> r.bucket(BUCKET)).versions()).hasSize(2);

        node.time.advance(Duration.ofHours(49));
        ListObjectVersionsResponse left = s3.listObjectVersions(r -> r.bucket(BUCKET));
        assertThat(left.versions()).extracting(ObjectVersion::key).containsExactly("keep");
        assertThat(left.deleteMarkers()).isEmpty();
        assertThat(put("logs/c", "x").expiration()).contains(rules.getFirst().id());
    }

    @Test
    void servesOtherServicesAndTheConsole() {
        put("template", "Resources: {}");
        var caller = new Identity(TestNode.ACCOUNT, TestNode.REGION, "");
        node.dispatcher.call(
                caller,
                CopyObjectRequest.builder()
                        .sourceBucket(BUCKET)
                        .sourceKey("template")
                        .destinationBucket(BUCKET)
                        .destinationKey("copy")
                        .build(),
                Map.of());
        fails(
                409,
                "BucketAlreadyOwnedByYou",
                () -> node.dispatcher.call(
                        caller, CreateBucketRequest.builder().bucket(BUCKET).build(), Map.of()));
        HttpReply listed = node.dispatcher.dispatch(
                new HttpRequest("POST", "/", null, _ -> null, "{\"Bucket\":\"data\"}".getBytes(StandardCharsets.UTF_8)),
                caller,
                "s3",
                "ListObjectsV2");
        assertThat(listed.body()).asString(StandardCharsets.UTF_8).contains("\"Key\":\"copy\"");

        var reader = new ObjectReader(node.context, new Authorizer(node.log, node.time, List.of()));
        assertThat(reader.read(caller, BUCKET, "copy", null, 100))
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("Resources: {}");
        fails(400, "EntityTooLarge", () -> reader.read(caller, BUCKET, "copy", null, 5));
        fails(
                403,
                "AccessDenied",
                () -> reader.read(new Identity(OTHER, TestNode.REGION, ""), BUCKET, "copy", null, 100));
    }

    @Test
    void copyingTheCurrentVersionByItsIdRestoresIt() {
        enableVersioning();
        String version = put("k", "one").versionId();
        s3.copyObject(r -> r.sourceBucket(BUCKET)
                .sourceKey("k")
                .sourceVersionId(version)
                .destinationBucket(BUCKET)
                .destinationKey("k"));
        assertThat(s3.listObjectVersions(r -> r.bucket(BUCKET)).versions()).hasSize(2);
        assertThat(get(s3, "k")).isEqualTo("one");
    }
}
