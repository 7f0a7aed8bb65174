package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Errors;
import io.gantry.common.wire.S3Payload;
import io.gantry.common.wire.S3Request;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.s3.core.ObjectData;
import io.gantry.control.services.s3.core.ObjectRow;
import io.gantry.control.services.s3.core.S3State;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkRequest;

/** The object that a copy reads. The caller may read it, and the request's conditions hold. */
record CopySource(
        BucketCall call, ObjectRow version, @Nullable String requestedVersionId) {
    private static final Pattern HEADER = Pattern.compile("/?(.+?)(?:\\?versionId=([^?]+))?");

    static CopySource of(BucketCall destination, SdkRequest request) {
        String bucket = Members.text(request, "SourceBucket");
        String key = Objects.toString(Members.text(request, "SourceKey"), "");
        String versionId = Members.text(request, "SourceVersionId");
        Matcher header = HEADER.matcher(Objects.toString(Members.text(request, "CopySource"), ""));
        if (header.matches()) {
            String[] path = S3Request.decode(header.group(1)).split("/", 2);
            bucket = path[0];
            key = path.length > 1 ? path[1] : "";
            versionId = header.group(2);
        }
        if (bucket == null || key.isEmpty()) {
            throw S3Errors.invalidArgument(
                    "x-amz-copy-source",
                    Objects.toString(bucket, ""),
                    "Copy Source must mention the source bucket and key: sourcebucket/sourcekey");
        }
        Permission needed = BucketCall.permission("s3:GetObject", bucket, key, versionId);
        BucketCall call = BucketCall.open(
                destination.node(), destination.caller(), destination.access(), destination.root(), bucket, needed);
        call.require(needed, key, versionId);
        call.requireOwner(Members.text(request, "ExpectedSourceBucketOwner"));
        ObjectRow version = call.object(key, versionId);
        if (!ObjectReads.isModified(version, request, "CopySource")) {
            throw Errors.of(
                    S3State.PRECONDITION_FAILED,
                    Map.of(
                            "Condition",
                            Members.text(request, "CopySourceIfNoneMatch") != null
                                    ? "x-amz-copy-source-If-None-Match"
                                    : "x-amz-copy-source-If-Modified-Since"));
        }
        return new CopySource(call, version, versionId);
    }

    ObjectData data() {
        return Objects.requireNonNull(version.data());
    }

    /** Its tags. Reading any needs a permission of its own. */
    Map<String, String> tags() {
        Map<String, String> tags = version.attributes().tags();
        if (!tags.isEmpty()) {
            call.require(
                    BucketCall.permission(
                            "s3:GetObjectTagging", call.bucket().name(), version.key(), requestedVersionId),
                    version.key(),
                    requestedVersionId);
        }
        return tags;
    }

    @Nullable String versionId() {
        return call.versionId(version);
    }

    /** The bytes of an x-amz-copy-source-range, or all. */
    S3Payload payload(@Nullable String header) {
        ObjectRange range = header == null ? ObjectRange.whole(data()) : ObjectRange.parseExact(data(), header);
        if (range == null) {
            throw S3Errors.invalidArgument(
                    "x-amz-copy-source-range",
                    String.valueOf(header),
                    "The x-amz-copy-source-range value must be of the form bytes=first-last");
        }
        Errors.require(
                range.length() <= S3Payload.MAX_BYTES,
                "InvalidRequest",
                "The specified copy source is larger than 5 GiB. Use a multipart upload.");
        return new S3Payload(range.open(call.contents()));
    }
}
