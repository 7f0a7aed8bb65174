package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Request;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.services.s3.core.ObjectCommands;
import io.gantry.control.services.s3.core.ObjectRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.DeleteBucketTaggingRequest;
import software.amazon.awssdk.services.s3.model.DeleteBucketTaggingResponse;
import software.amazon.awssdk.services.s3.model.DeleteObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.DeleteObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.GetBucketTaggingRequest;
import software.amazon.awssdk.services.s3.model.GetBucketTaggingResponse;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.GetObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.PutBucketTaggingRequest;
import software.amazon.awssdk.services.s3.model.PutBucketTaggingResponse;
import software.amazon.awssdk.services.s3.model.PutObjectTaggingRequest;
import software.amazon.awssdk.services.s3.model.PutObjectTaggingResponse;
import software.amazon.awssdk.services.s3.model.Tag;
import software.amazon.awssdk.services.s3.model.Tagging;

/** The tags of buckets and objects. */
final class Tags {
    private static final int MAX_BUCKET_TAGS = 50;
    private static final int MAX_OBJECT_TAGS = 10;

    private Tags() {}

    static void serve(S3Operations s3) {
        s3.on(
                GetBucketTaggingRequest.class,
                "GetBucketTagging",
                (call, _) ->
                        GetBucketTaggingResponse.builder()
                                .tagSet(
                                        Setting.TAGS
                                                .of(call.bucket())
                                                .orElseThrow(
                                                        () ->
                                                                BucketSettings.missing(
                                                                        "NoSuchTagSet", "TagSet"))
                                                .tagSet())
                                .build());
        s3.on(
                PutBucketTaggingRequest.class,
                "PutBucketTagging",
                (call, request) -> {
                    List<Tag> tags = request.tagging().tagSet();
                    Setting.TAGS.put(call, tags.isEmpty() ? null : ofBucket(tags));
                    return PutBucketTaggingResponse.builder().build();
                });
        s3.on(
                DeleteBucketTaggingRequest.class,
                "PutBucketTagging",
                (call, _) -> {
                    Setting.TAGS.put(call, null);
                    return DeleteBucketTaggingResponse.builder().build();
                });
        s3.on(
                GetObjectTaggingRequest.class,
                "GetObjectTagging",
                (call, request) -> {
                    ObjectRow version = call.object(request.key(), request.versionId());
                    return GetObjectTaggingResponse.builder()
                            .versionId(call.versionId(version))
                            .tagSet(list(version.attributes().tags()))
                            .build();
                });
        s3.on(
                PutObjectTaggingRequest.class,
                "PutObjectTagging",
                (call, request) ->
                        PutObjectTaggingResponse.builder()
                                .versionId(
                                        replace(
                                                call,
                                                request.key(),
                                                request.versionId(),
                                                requested(request)))
                                .build());
        s3.on(
                DeleteObjectTaggingRequest.class,
                "DeleteObjectTagging",
                (call, request) ->
                        DeleteObjectTaggingResponse.builder()
                                .versionId(
                                        replace(call, request.key(), request.versionId(), Map.of()))
                                .build());
    }

    private static @Nullable String replace(
            BucketCall call, String key, @Nullable String versionId, Map<String, String> tags) {
        ObjectRow version = call.object(key, versionId);
        call.commit(new ObjectCommands.Tag(call.bucket().ref(), version.position(), tags));
        return call.versionId(version);
    }

    static Tagging ofBucket(List<Tag> tags) {
        return Tagging.builder().tagSet(list(validated(tags, MAX_BUCKET_TAGS))).build();
    }

    /** The tags that a request gives an object, in its body or in the x-amz-tagging header. */
    static Map<String, String> requested(SdkPojo request) {
        if (request instanceof PutObjectTaggingRequest put) {
            return validated(
                    put.tagging() == null ? List.of() : put.tagging().tagSet(), MAX_OBJECT_TAGS);
        }
        String header =
                request instanceof PutBucketTaggingRequest
                        ? null
                        : Members.text(request, "Tagging");
        return validated(
                Stream.of(Objects.toString(header, "").split("&", -1))
                        .filter(pair -> !pair.isEmpty())
                        .map(pair -> pair.replace('+', ' ').split("=", 2))
                        .map(
                                pair ->
                                        Tag.builder()
                                                .key(S3Request.decode(pair[0]))
                                                .value(
                                                        pair.length > 1
                                                                ? S3Request.decode(pair[1])
                                                                : "")
                                                .build())
                        .toList(),
                MAX_OBJECT_TAGS);
    }

    private static Map<String, String> validated(List<Tag> tags, int max) {
        Errors.require(tags.size() <= max, "InvalidTag", "There can be at most " + max + " tags.");
        var map = new TreeMap<String, String>();
        for (Tag tag : tags) {
            Errors.require(
                    tag.key() != null && !tag.key().isEmpty() && tag.key().length() <= 128,
                    "InvalidTag",
                    "The TagKey you have provided is invalid");
            Errors.require(
                    tag.value() != null && tag.value().length() <= 256,
                    "InvalidTag",
                    "The TagValue you have provided is invalid");
            Errors.require(
                    map.put(tag.key(), tag.value()) == null,
                    "InvalidTag",
                    "Cannot provide multiple Tags with the same key");
        }
        return map;
    }

    private static List<Tag> list(Map<String, String> tags) {
        return SdkTags.of(tags, Tag::builder);
    }
}
