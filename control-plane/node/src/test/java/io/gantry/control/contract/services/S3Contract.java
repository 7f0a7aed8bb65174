package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CORSRule;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.OwnershipControlsRule;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.ServerSideEncryptionRule;
import software.amazon.awssdk.services.s3.model.Tag;

final class S3Contract extends ServiceContract<S3Client> {
    private static final RequestBody BODY = RequestBody.fromString("content");
    private static final String QUOTA = "ServiceQuotaExceededException";
    private static final String NEW_KEY = "new";

    private final ResourceContract<S3Client> bucket = resource("s3:bucket", this::createBucket)
            .policy(
                    (c, it, policy) ->
                            c.putBucketPolicy(r -> r.bucket(it.name()).policy(policy)),
                    ".*BucketPolicy")
            .notFound("NoSuchBucket")
            .quota("s3.buckets", "TooManyBuckets")
            .delete((c, it) -> c.deleteBucket(r -> r.bucket(it.name())))
            .tags(
                    (c, it, tags) -> changeTags(c, it, all -> all.putAll(tags)),
                    (c, it, keys) -> changeTags(c, it, all -> keys.forEach(all::remove)),
                    (c, it) -> c.getBucketTagging(r -> r.bucket(it.name())).tagSet());
    private final ResourceContract<S3Client> object = resource("s3:object", this::createObject)
            .notFound("NoSuchKey")
            .quota("s3.objects", QUOTA)
            .delete((c, it) -> c.deleteObject(r -> r.bucket(bucket.name()).key(it.name())));
    private final ResourceContract<S3Client> upload = resource("s3:upload", _ -> startUpload(client()))
            .notFound("NoSuchUpload")
            .quota("s3.uploads", QUOTA)
            .delete((c, it) -> c.abortMultipartUpload(
                    r -> r.bucket(bucket.name()).key(NEW_KEY).uploadId(it.name())));

    S3Contract() {
        super("s3", S3Client.class);
        global();
        write(c -> c.createBucket(r -> r.bucket("new"))).creates(bucket, "arn:aws:s3:::new");
        write(c -> c.createBucket(r -> r.bucket("new").createBucketConfiguration(b -> b.tags(tags(Tag::builder)))))
                .on("arn:aws:s3:::new")
                .needs("s3:TagResource", () -> "arn:aws:s3:::new");
        read(c -> c.listBuckets(_ -> {})).lists(bucket).action("s3:ListAllMyBuckets");
        read(c -> c.headBucket(r -> r.bucket(bucket.name()))).action("s3:ListBucket");
        read(c -> c.getBucketLocation(r -> r.bucket(bucket.name())));
        write(c -> c.deleteBucketTagging(r -> r.bucket(bucket.name()))).action("s3:PutBucketTagging");
        accessSettings();
        storageSettings();
        cors();
        defaults();
        objects();
        uploads();
        exempt("tags.condition", ".*", "S3 evaluates a bucket's tags only after PutBucketAbac has enabled that.");
        exempt(
                "retry.invocation",
                "DeleteBucket|PutObject|CopyObject|(Create|Abort)MultipartUpload|UploadPart(Copy)?",
                "S3 runs a repeated request again: it overwrites, starts another upload, or finds nothing to delete.");
        exempt(
                "paging.forged|paging.filter",
                "ListObjects|ListObjectVersions|ListMultipartUploads|ListParts",
                "These markers are keys and part numbers, which a client may choose.");
        exempt("paging.filter", "ListObjectsV2", "A continuation token is only an obfuscated position in the bucket.");
        exempt(
                "response.status",
                "PutBucketPolicy|PutBucketTagging",
                "S3 answers 204, as the examples in its API reference do; its model says 200.");
    }

    private void accessSettings() {
        write(this::putPolicy);
        read(c -> {
            putPolicy(client());
            c.getBucketPolicy(r -> r.bucket(bucket.name()));
        });
        read(c -> {
            putPolicy(client());
            c.getBucketPolicyStatus(r -> r.bucket(bucket.name()));
        });
        write(c -> {
            putPolicy(client());
            c.deleteBucketPolicy(r -> r.bucket(bucket.name()));
        });
        write(c -> c.putPublicAccessBlock(
                        r -> r.bucket(bucket.name()).publicAccessBlockConfiguration(p -> p.blockPublicAcls(true))))
                .action("s3:PutBucketPublicAccessBlock");
        read(c -> c.getPublicAccessBlock(r -> r.bucket(bucket.name()))).action("s3:GetBucketPublicAccessBlock");
        write(c -> c.deletePublicAccessBlock(r -> r.bucket(bucket.name()))).action("s3:PutBucketPublicAccessBlock");
        var rule =
                OwnershipControlsRule.builder().objectOwnership("ObjectWriter").build();
        write(c -> c.putBucketOwnershipControls(r -> r.bucket(bucket.name()).ownershipControls(o -> o.rules(rule))));
        read(c -> c.getBucketOwnershipControls(r -> r.bucket(bucket.name())));
        write(c -> c.deleteBucketOwnershipControls(r -> r.bucket(bucket.name())))
                .action("s3:PutBucketOwnershipControls");
    }

    private void storageSettings() {
        write(c ->
                c.putBucketVersioning(r -> r.bucket(bucket.name()).versioningConfiguration(v -> v.status("Enabled"))));
        read(c -> c.getBucketVersioning(r -> r.bucket(bucket.name())));
        var rule = ServerSideEncryptionRule.builder()
                .applyServerSideEncryptionByDefault(d -> d.sseAlgorithm("aws:kms"))
                .build();
        write(c -> c.putBucketEncryption(
                        r -> r.bucket(bucket.name()).serverSideEncryptionConfiguration(e -> e.rules(rule))))
                .action("s3:PutEncryptionConfiguration");
        read(c -> c.getBucketEncryption(r -> r.bucket(bucket.name()))).action("s3:GetEncryptionConfiguration");
        write(c -> c.deleteBucketEncryption(r -> r.bucket(bucket.name()))).action("s3:PutEncryptionConfiguration");
        write(this::putLifecycle).action("s3:PutLifecycleConfiguration");
        read(c -> {
                    putLifecycle(client());
                    c.getBucketLifecycleConfiguration(r -> r.bucket(bucket.name()));
                })
                .action("s3:GetLifecycleConfiguration");
        write(c -> {
                    putLifecycle(client());
                    c.deleteBucketLifecycle(r -> r.bucket(bucket.name()));
                })
                .action("s3:PutLifecycleConfiguration");
    }

    private void cors() {
        write(this::putCors).action("s3:PutBucketCORS");
        read(c -> {
                    putCors(client());
                    c.getBucketCors(r -> r.bucket(bucket.name()));
                })
                .action("s3:GetBucketCORS");
        write(c -> {
                    putCors(client());
                    c.deleteBucketCors(r -> r.bucket(bucket.name()));
                })
                .action("s3:PutBucketCORS");
    }

    private void putCors(S3Client c) {
        var rule = CORSRule.builder().allowedMethods("GET").allowedOrigins("*").build();
        c.putBucketCors(r -> r.bucket(bucket.name()).corsConfiguration(it -> it.corsRules(rule)));
    }

    private void defaults() {
        read(c -> c.getBucketWebsite(r -> r.bucket(bucket.name()))).failsWith("NoSuchWebsiteConfiguration");
        read(c -> c.getBucketReplication(r -> r.bucket(bucket.name())))
                .action("s3:GetReplicationConfiguration")
                .failsWith("ReplicationConfigurationNotFoundError");
        read(c -> c.getObjectLockConfiguration(r -> r.bucket(bucket.name())))
                .action("s3:GetBucketObjectLockConfiguration")
                .failsWith("ObjectLockConfigurationNotFoundError");
        read(c -> c.getBucketLogging(r -> r.bucket(bucket.name())));
        read(c -> c.getBucketAccelerateConfiguration(r -> r.bucket(bucket.name())))
                .action("s3:GetAccelerateConfiguration");
        read(c -> c.getBucketNotificationConfiguration(r -> r.bucket(bucket.name())))
                .action("s3:GetBucketNotification");
        read(c -> c.getBucketRequestPayment(r -> r.bucket(bucket.name())));
        read(c -> c.getBucketAcl(r -> r.bucket(bucket.name())));
        write(c -> c.putBucketAcl(r -> r.bucket(bucket.name()).acl("private")));
    }

    private void objects() {
        write(c -> c.putObject(r -> r.bucket(bucket.name()).key(NEW_KEY), BODY));
        write(c -> c.copyObject(r -> r.sourceKey(object.name())
                        .sourceBucket(bucket.name())
                        .destinationBucket(bucket.name())
                        .destinationKey(NEW_KEY)))
                .needs("s3:GetObject", object::arn);
        read(c -> c.getObjectAsBytes(r -> r.key(object.name()).bucket(bucket.name())));
        read(c -> c.getObjectAsBytes(
                        r -> r.key(object.name()).bucket(bucket.name()).versionId("null")))
                .action("s3:GetObjectVersion")
                .notFound("NoSuchVersion");
        read(c -> c.headObject(r -> r.key(object.name()).bucket(bucket.name()))).action("s3:GetObject");
        read(c -> c.getObjectAcl(r -> r.key(object.name()).bucket(bucket.name())));
        write(this::tagObject);
        read(c -> {
            tagObject(client());
            c.getObjectTagging(r -> r.key(object.name()).bucket(bucket.name()));
        });
        write(c -> {
            tagObject(client());
            c.deleteObjectTagging(r -> r.key(object.name()).bucket(bucket.name()));
        });
        write(c -> {
                    var id = ObjectIdentifier.builder().key(object.name()).build();
                    c.deleteObjects(r -> r.bucket(bucket.name()).delete(d -> d.objects(id)));
                })
                .target(object)
                .action("s3:DeleteObject");
        configure("DeleteObjects?", Example::succeedsIfMissing);
        exempt(
                "auth.(action|other-arn|read-only|unsigned)|policy",
                "DeleteObjects",
                "S3 answers 200, and lists each denied key as an error.");
        read(c -> c.listObjects(r -> r.bucket(bucket.name()))).lists(object).action("s3:ListBucket");
        read(c -> c.listObjectsV2(r -> r.bucket(bucket.name()))).lists(object).action("s3:ListBucket");
        read(c -> c.listObjectVersions(r -> r.bucket(bucket.name())))
                .lists(object)
                .action("s3:ListBucketVersions");
    }

    private void uploads() {
        write(this::startUpload);
        write(c -> putPart(c, 1));
        write(c -> c.uploadPartCopy(r -> r.uploadId(upload.name())
                        .destinationBucket(bucket.name())
                        .destinationKey(NEW_KEY)
                        .partNumber(1)
                        .sourceBucket(bucket.name())
                        .sourceKey(object.name())))
                .needs("s3:GetObject", object::arn);
        write(c -> {
            var part = CompletedPart.builder()
                    .partNumber(1)
                    .eTag(putPart(client(), 1))
                    .build();
            c.completeMultipartUpload(r ->
                    r.uploadId(upload.name()).bucket(bucket.name()).key(NEW_KEY).multipartUpload(m -> m.parts(part)));
        });
        read(c -> {
                    putPart(client(), 1);
                    putPart(client(), 2);
                    c.listParts(
                            r -> r.uploadId(upload.name()).bucket(bucket.name()).key(NEW_KEY));
                })
                .action("s3:ListMultipartUploadParts");
        read(c -> c.listMultipartUploads(r -> r.bucket(bucket.name())))
                .lists(upload)
                .action("s3:ListBucketMultipartUploads");
        String puts = "PutObject|CopyObject|UploadPart(Copy)?|(Create|Complete)MultipartUpload";
        configure(puts, each -> each.action("s3:PutObject"));
        configure(puts + "|ListParts|AbortMultipartUpload", each -> each.on(() -> bucket.arn() + '/' + NEW_KEY));
    }

    private void putPolicy(S3Client c) {
        String policy = """
    {"Statement": {"Effect": "Allow", "Principal": {"AWS": "333333333333"},
      "Action": "s3:ListBucket", "Resource": "%s"}}""".formatted(bucket.arn());
        c.putBucketPolicy(r -> r.bucket(bucket.name()).policy(policy));
    }

    private void putLifecycle(S3Client c) {
        var rule = LifecycleRule.builder()
                .id("old")
                .status("Enabled")
                .filter(f -> f.prefix("logs/"))
                .expiration(e -> e.days(7))
                .build();
        c.putBucketLifecycleConfiguration(r -> r.bucket(bucket.name()).lifecycleConfiguration(l -> l.rules(rule)));
    }

    private void tagObject(S3Client c) {
        c.putObjectTagging(r -> r.key(object.name()).bucket(bucket.name()).tagging(t -> t.tagSet(tags(Tag::builder))));
    }

    /** S3 replaces the whole set. */
    private void changeTags(S3Client c, Instance it, Consumer<Map<String, String>> change) {
        var all = new TreeMap<String, String>();
        try {
            client().getBucketTagging(r -> r.bucket(it.name()))
                    .tagSet()
                    .forEach(tag -> all.put(tag.key(), tag.value()));
        } catch (S3Exception error) {
            if (!error.awsErrorDetails().errorCode().equals("NoSuchTagSet")) {
                throw error;
            }
        }
        change.accept(all);
        c.putBucketTagging(r -> r.bucket(it.name()).tagging(t -> t.tagSet(tags(all, Tag::builder))));
    }

    private String putPart(S3Client c, int number) {
        return c.uploadPart(
                        r -> r.uploadId(upload.name())
                                .bucket(bucket.name())
                                .key(NEW_KEY)
                                .partNumber(number),
                        BODY)
                .eTag();
    }

    private Instance createBucket(int n) {
        String name = "bucket" + n;
        client().createBucket(r -> r.bucket(name));
        return new Instance(name, "arn:aws:s3:::" + name);
    }

    private Instance createObject(int n) {
        String key = "key" + n;
        client().putObject(r -> r.bucket(bucket.name()).key(key), BODY);
        return new Instance(key, bucket.arn() + '/' + key);
    }

    /** An upload has no ARN. */
    private Instance startUpload(S3Client c) {
        String id = c.createMultipartUpload(r -> r.bucket(bucket.name()).key(NEW_KEY))
                .uploadId();
        return new Instance(id, id);
    }
}
