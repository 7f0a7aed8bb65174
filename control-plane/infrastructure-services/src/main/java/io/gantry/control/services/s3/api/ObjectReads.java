package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Identity;
import io.gantry.common.wire.S3Binding;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.services.s3.core.ObjectData;
import io.gantry.control.services.s3.core.ObjectRow;
import io.gantry.control.services.s3.core.S3State;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.HeadObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;

/** GetObject and HeadObject. */
final class ObjectReads {
    private ObjectReads() {}

    static void declare(S3Operations s3) {
        s3.read(
                GetObjectRequest.class,
                (call, request) ->
                        read(call, request, GetObjectResponse.builder()).build());
        s3.read(
                        HeadObjectRequest.class,
                        (call, request) -> read(call, request, HeadObjectResponse.builder())
                                .build())
                .action("s3:GetObject");
    }

    private static <B extends SdkPojo> B read(BucketCall call, SdkRequest request, B response) {
        Errors.requireArgument(
                call.caller().header("x-amz-server-side-encryption") == null,
                "The header x-amz-server-side-encryption is not valid in a read.");
        ObjectRow version = call.object(Members.target(request, "Key"), Members.text(request, "VersionId"));
        ObjectData data = Objects.requireNonNull(version.data());
        if (!isModified(version, request, "")) {
            Transfer.current().header("ETag", data.quotedEtag());
            throw AwsErrors.of(304, "NotModified", "Not Modified");
        }
        ObjectRange part = range(call, request, version);
        ObjectRange range = part == null ? ObjectRange.whole(data) : part;
        Transfer.current().download(range);
        if (Members.text(request, "VersionId") == null) {
            LifecycleRules.announceExpiration(call, version);
        }

        var members = new HashMap<>(version.attributes().members());
        for (String name : Attributes.HEADERS) {
            String override = Members.text(request, "Response" + name);
            if (override != null) {
                Errors.require(
                        !call.caller().identity().equals(Identity.ANONYMOUS),
                        "InvalidRequest",
                        "Request specific response headers cannot be used for anonymous GET requests.");
                members.put(name, Attributes.headerValue(override));
            }
        }
        members.forEach((name, value) -> Members.set(response, name.equals("Expires") ? "ExpiresString" : name, value));
        int tags = version.attributes().tags().size();
        Members.set(response, "Metadata", version.attributes().metadata());
        Members.set(response, "TagCount", tags == 0 ? null : tags);
        Members.set(response, "ETag", data.quotedEtag());
        Members.set(response, "LastModified", version.modified());
        Members.set(response, "VersionId", call.versionId(version));
        Members.set(response, "AcceptRanges", "bytes");
        Members.set(response, "ContentLength", range.length());
        Members.set(response, "ContentRange", part == null || part.length() == 0 ? null : part.contentRange());
        Members.set(
                response,
                "PartsCount",
                data.uploadId() != null && Members.text(request, "PartNumber") != null
                        ? data.parts().size()
                        : null);
        boolean withChecksum = Members.text(request, "ChecksumMode") != null && range.length() == data.size();
        return Members.checksum(response, withChecksum ? data.checksum() : null);
    }

    private static @Nullable ObjectRange range(BucketCall call, SdkRequest request, ObjectRow version) {
        ObjectData data = Objects.requireNonNull(version.data());
        String header = Members.text(request, "Range");
        String number = Members.text(request, "PartNumber");
        if (number != null) {
            Errors.require(
                    header == null,
                    "InvalidRequest",
                    "Cannot specify both Range header and partNumber query parameter");
            return ObjectRange.part(data, Integer.parseInt(number));
        }
        String ifRange = call.caller().header("if-range");
        boolean unchanged = ifRange == null
                || data.matches(ifRange)
                || ifRange.equals(S3Binding.HTTP_DATE.format(version.modified()));
        return unchanged ? ObjectRange.parse(data, header) : null;
    }

    /**
     * Evaluates the four conditions of a read. Throws if If-Match or If-Unmodified-Since fails.
     *
     * @param prefix of the members' names
     */
    static boolean isModified(ObjectRow version, SdkRequest request, String prefix) {
        ObjectData data = Objects.requireNonNull(version.data());
        String ifMatch = Members.text(request, prefix + "IfMatch");
        if (ifMatch != null
                ? !data.matches(ifMatch)
                : request.getValueForField(prefix + "IfUnmodifiedSince", Instant.class)
                        .filter(version.modified()::isAfter)
                        .isPresent()) {
            throw Errors.of(
                    S3State.PRECONDITION_FAILED,
                    Map.of(
                            "Condition",
                            (prefix.isEmpty() ? "" : "x-amz-copy-source-")
                                    + (ifMatch != null ? "If-Match" : "If-Unmodified-Since")));
        }
        String ifNoneMatch = Members.text(request, prefix + "IfNoneMatch");
        return ifNoneMatch != null
                ? !data.matches(ifNoneMatch)
                : request.getValueForField(prefix + "IfModifiedSince", Instant.class)
                        .map(version.modified()::isAfter)
                        .orElse(true);
    }
}
