package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Errors;
import io.gantry.common.wire.S3Request;
import io.gantry.control.services.s3.core.Listing;
import io.gantry.control.services.s3.core.ObjectData;
import io.gantry.control.services.s3.core.ObjectKey;
import io.gantry.control.services.s3.core.ObjectRow;
import io.gantry.control.services.s3.core.S3State;
import io.gantry.control.services.s3.core.Upload;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.DeleteMarkerEntry;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsRequest;
import software.amazon.awssdk.services.s3.model.ListObjectsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.ObjectVersion;
import software.amazon.awssdk.services.s3.model.Owner;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Lists a bucket's objects, versions and incomplete uploads. */
final class ObjectLists {
    private static final int MAX_PAGE_SIZE = 1_000;

    private final BucketCall call;
    private final String bucket;
    private final SdkPojo request;
    private final @Nullable String encoding;

    private ObjectLists(BucketCall call, SdkPojo request) {
        this.call = call;
        this.bucket = call.bucket().name();
        this.request = request;
        this.encoding = Members.text(request, "EncodingType");
    }

    static void declare(S3Operations s3) {
        s3.read(ListObjectsRequest.class, (call, request) -> new ObjectLists(call, request).objects(request))
                .action("s3:ListBucket");
        s3.read(ListObjectsV2Request.class, (call, request) -> new ObjectLists(call, request).objectsV2(request))
                .action("s3:ListBucket");
        s3.read(ListObjectVersionsRequest.class, (call, request) -> new ObjectLists(call, request).versions(request))
                .action("s3:ListBucketVersions");
        s3.read(ListMultipartUploadsRequest.class, (call, request) -> new ObjectLists(call, request).uploads(request))
                .action("s3:ListBucketMultipartUploads");
    }

    static int pageSize(@Nullable Integer requested) {
        Errors.requireArgument(
                requested == null || requested >= 0, "The page size must be an integer between 0 and 2147483647");
        return requested == null ? MAX_PAGE_SIZE : Math.min(requested, MAX_PAGE_SIZE);
    }

    private ListObjectsResponse objects(ListObjectsRequest v1) {
        String marker = Objects.toString(v1.marker(), "");
        Listing<ObjectRow> page = Listing.objects(call.state(), query(ObjectKey.last(bucket, marker), v1.maxKeys()));
        return common(ListObjectsResponse.builder(), page)
                .name(bucket)
                .maxKeys(pageSize(v1.maxKeys()))
                .marker(encode(marker))
                .nextMarker(encode(page.nextKey()))
                .contents(contents(page, call.owner()))
                .build();
    }

    private ListObjectsV2Response objectsV2(ListObjectsV2Request v2) {
        String token = Objects.toString(v2.continuationToken(), "");
        String after = token.isEmpty() ? Objects.toString(v2.startAfter(), "") : keyOf(token);
        Listing<ObjectRow> page = Listing.objects(call.state(), query(ObjectKey.last(bucket, after), v2.maxKeys()));
        String next = page.nextKey();
        return common(ListObjectsV2Response.builder(), page)
                .name(bucket)
                .maxKeys(pageSize(v2.maxKeys()))
                .keyCount(page.rows().size() + page.prefixes().size())
                .startAfter(encode(v2.startAfter()))
                .continuationToken(v2.continuationToken())
                .nextContinuationToken(next == null ? null : tokenOf(next))
                .contents(contents(page, Boolean.TRUE.equals(v2.fetchOwner()) ? call.owner() : null))
                .build();
    }

    private String tokenOf(String key) {
        byte[] bytes = key.getBytes(StandardCharsets.UTF_8);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes)
                + '.'
                + Integer.toHexString((bucket + key).hashCode());
    }

    private String keyOf(String token) {
        String incorrect = "The continuation token provided is incorrect";
        try {
            byte[] bytes = Base64.getUrlDecoder().decode(token.split("\\.", 2)[0]);
            var key = new String(bytes, StandardCharsets.UTF_8);
            Errors.requireArgument(tokenOf(key).equals(token), "continuation-token", token, incorrect);
            return key;
        } catch (IllegalArgumentException malformed) {
            throw S3Errors.invalidArgument("continuation-token", token, incorrect);
        }
    }

    private List<S3Object> contents(Listing<ObjectRow> page, @Nullable Owner owner) {
        return page.rows().stream()
                .map(version ->
                        describe(S3Object.builder(), version).owner(owner).build())
                .toList();
    }

    private ListObjectVersionsResponse versions(ListObjectVersionsRequest list) {
        String key = Objects.toString(list.keyMarker(), "");
        String id = Objects.toString(list.versionIdMarker(), "");
        Errors.requireArgument(
                id.isEmpty() || !key.isEmpty(),
                "version-id-marker",
                id,
                "A version-id marker cannot be specified without a key marker.");
        ObjectRow marker = ObjectRow.find(call.state(), bucket, key, id);
        // A client that empties the bucket has deleted the marker's version, and all before it.
        ObjectKey after = id.isEmpty()
                ? ObjectKey.last(bucket, key)
                : marker == null ? ObjectKey.first(bucket, key) : marker.position();
        Listing<ObjectRow> page = Listing.all(call.state(), S3State.OBJECTS, query(after, list.maxKeys()));
        ObjectRow next = page.nextRow();
        Owner owner = call.owner();
        return common(ListObjectVersionsResponse.builder(), page)
                .name(bucket)
                .maxKeys(pageSize(list.maxKeys()))
                .keyMarker(encode(key))
                .versionIdMarker(id)
                .nextKeyMarker(encode(page.nextKey()))
                .nextVersionIdMarker(next == null ? null : next.versionId())
                .versions(page.rows().stream()
                        .filter(row -> row.data() != null)
                        .map(row -> objectVersion(owner, row))
                        .toList())
                .deleteMarkers(page.rows().stream()
                        .filter(row -> row.data() == null)
                        .map(row -> deleteMarker(owner, row))
                        .toList())
                .build();
    }

    private ObjectVersion objectVersion(Owner owner, ObjectRow row) {
        return describe(ObjectVersion.builder(), row)
                .isLatest(isLatest(row))
                .owner(owner)
                .build();
    }

    private DeleteMarkerEntry deleteMarker(Owner owner, ObjectRow row) {
        return describe(DeleteMarkerEntry.builder(), row)
                .isLatest(isLatest(row))
                .owner(owner)
                .build();
    }

    private boolean isLatest(ObjectRow version) {
        return version.equals(ObjectRow.find(call.state(), bucket, version.key(), null));
    }

    private ListMultipartUploadsResponse uploads(ListMultipartUploadsRequest list) {
        String key = Objects.toString(list.keyMarker(), "");
        String id = Objects.toString(list.uploadIdMarker(), "");
        Listing<Upload> page = Listing.all(
                call.state(),
                S3State.UPLOADS,
                query(
                        id.isEmpty() ? ObjectKey.last(bucket, key) : Upload.position(bucket, key, id),
                        list.maxUploads()));
        Upload next = page.nextRow();
        return common(ListMultipartUploadsResponse.builder(), page)
                .bucket(bucket)
                .maxUploads(pageSize(list.maxUploads()))
                .keyMarker(encode(key))
                .uploadIdMarker(id)
                .nextKeyMarker(encode(page.nextKey()))
                .nextUploadIdMarker(next == null ? null : next.id())
                .uploads(page.rows().stream().map(this::multipartUpload).toList())
                .build();
    }

    private MultipartUpload multipartUpload(Upload upload) {
        return MultipartUpload.builder()
                .key(encode(upload.position().key()))
                .uploadId(upload.id())
                .initiated(Instant.ofEpochMilli(upload.initiatedMillis()))
                .storageClass(upload.attributes().storageClass())
                .owner(call.owner())
                .checksumAlgorithm(upload.checksumAlgorithm())
                .checksumType(upload.checksumType())
                .build();
    }

    private Listing.Query query(ObjectKey after, @Nullable Integer max) {
        return new Listing.Query(
                after,
                Objects.toString(Members.text(request, "Prefix"), ""),
                Objects.toString(Members.text(request, "Delimiter"), ""),
                pageSize(max));
    }

    private <B extends SdkPojo> B common(B response, Listing<?> page) {
        Members.set(response, "Prefix", encode(Objects.toString(Members.text(request, "Prefix"), "")));
        String delimiter = Members.text(request, "Delimiter");
        Members.set(response, "Delimiter", "".equals(delimiter) ? null : encode(delimiter));
        Members.set(response, "EncodingType", encoding);
        Members.set(response, "IsTruncated", page.nextKey() != null);
        return Members.set(
                response,
                "CommonPrefixes",
                page.prefixes().stream()
                        .map(prefix ->
                                CommonPrefix.builder().prefix(encode(prefix)).build())
                        .toList());
    }

    private <B extends SdkPojo> B describe(B entry, ObjectRow version) {
        ObjectData data = version.data();
        if (data != null) {
            Members.set(entry, "ETag", data.quotedEtag());
            Members.set(entry, "Size", data.size());
            Members.set(entry, "StorageClass", version.attributes().storageClass());
        }
        Members.set(entry, "VersionId", version.versionId());
        Members.set(entry, "LastModified", version.modified());
        return Members.set(entry, "Key", encode(version.key()));
    }

    private @Nullable String encode(@Nullable String key) {
        return key == null || encoding == null ? key : S3Request.encode(key);
    }
}
