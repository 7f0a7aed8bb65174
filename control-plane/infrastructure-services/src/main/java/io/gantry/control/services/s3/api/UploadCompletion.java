package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Checksum;
import io.gantry.common.wire.S3Request;
import io.gantry.control.services.s3.core.ObjectAttributes;
import io.gantry.control.services.s3.core.ObjectData;
import io.gantry.control.services.s3.core.ObjectRow;
import io.gantry.control.services.s3.core.S3State;
import io.gantry.control.services.s3.core.Upload;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/** Validates the parts of CompleteMultipartUpload and makes the object of them. */
final class UploadCompletion {
    private static final long MIN_PART_BYTES = 5 << 20;

    private UploadCompletion() {}

    static CompleteMultipartUploadResponse complete(BucketCall call, CompleteMultipartUploadRequest request) {
        ObjectRow latest = ObjectRow.find(call.state(), request.bucket(), request.key(), null);
        if (latest != null
                && latest.data() != null
                && request.uploadId().equals(latest.data().uploadId())) {
            // The client retries because it missed the response.
            return response(request, latest.data(), latest.attributes(), call.versionId(latest));
        }
        Upload upload = Uploads.find(call, request);
        List<ObjectData> parts = parts(
                call,
                upload,
                request.multipartUpload() == null
                        ? List.of()
                        : request.multipartUpload().parts());
        MessageDigest md5 = S3Checksum.MD5.newDigest();
        parts.forEach(part -> md5.update(HexFormat.of().parseHex(part.etag())));
        var data = new ObjectData(
                parts.stream().flatMap(part -> part.parts().stream()).toList(),
                HexFormat.of().formatHex(md5.digest()) + '-' + parts.size(),
                checksum(upload, parts),
                upload.id());
        Errors.require(
                request.mpuObjectSize() == null || request.mpuObjectSize() == data.size(),
                "InvalidRequest",
                "The provided 'x-amz-mp-object-size' header value does not match what was computed.");
        for (S3Checksum algorithm : S3Checksum.values()) {
            String given = Members.text(request, "Checksum" + algorithm);
            Errors.require(
                    given == null || matches(algorithm, given, data, parts),
                    "BadDigest",
                    "The " + algorithm + " you specified did not match the calculated checksum.");
        }
        return response(
                request,
                data,
                upload.attributes(),
                call.put(
                        request.key(),
                        data,
                        upload.attributes(),
                        Attributes.precondition(request.ifMatch(), request.ifNoneMatch())));
    }

    private static boolean matches(S3Checksum algorithm, String given, ObjectData object, List<ObjectData> parts) {
        if (!parts.stream()
                .allMatch(part ->
                        part.checksum() != null && part.checksum().algorithm().equals(algorithm.name()))) {
            return false;
        }
        ObjectData.Checksum computed = object.checksum();
        return computed == null
                ? algorithm.isCrc() && given.equals(fullObject(algorithm, parts))
                : computed.value().equals(given) || computed.value().equals(given + '-' + parts.size());
    }

    private static List<ObjectData> parts(BucketCall call, Upload upload, List<CompletedPart> listed) {
        Errors.require(!listed.isEmpty(), "MalformedXML", "You must specify at least one part");
        var parts = new ArrayList<ObjectData>();
        int previous = 0;
        for (CompletedPart each : listed) {
            int number = Objects.requireNonNullElse(each.partNumber(), 0);
            Errors.require(
                    number > previous,
                    "InvalidPartOrder",
                    "The list of parts was not in ascending order. Parts must be ordered by part number.");
            previous = number;
            Upload.Part part = call.state().get(S3State.PARTS).get(new Upload.PartKey(upload.position(), number));
            if (part == null || !isListedAs(part.data(), each)) {
                throw Errors.of(
                        S3State.INVALID_PART,
                        Map.of(
                                "PartNumber",
                                number,
                                "ETag",
                                Objects.toString(each.eTag(), "").replace("\"", "")));
            }
            parts.add(part.data());
        }
        for (int i = 0; i < parts.size() - 1; i++) {
            ObjectData part = parts.get(i);
            Errors.require(
                    part.size() >= MIN_PART_BYTES,
                    "EntityTooSmall",
                    "Each part but the last must have at least 5 MiB.",
                    Map.of(
                            "ProposedSize",
                            part.size(),
                            "MinSizeAllowed",
                            MIN_PART_BYTES,
                            "PartNumber",
                            listed.get(i).partNumber(),
                            "ETag",
                            part.etag()));
        }
        return parts;
    }

    private static boolean isListedAs(ObjectData part, CompletedPart listed) {
        ObjectData.Checksum checksum = part.checksum();
        return Objects.toString(listed.eTag(), "").replace("\"", "").equals(part.etag())
                && (checksum == null
                        || checksum.value()
                                .equals(Objects.toString(
                                        Members.text(listed, "Checksum" + checksum.algorithm()), checksum.value())));
    }

    private static ObjectData.@Nullable Checksum checksum(Upload upload, List<ObjectData> parts) {
        if (upload.checksumAlgorithm() == null) {
            return null;
        }
        S3Checksum algorithm = S3Checksum.named(upload.checksumAlgorithm());
        if (ChecksumType.fromValue(upload.checksumType()) == ChecksumType.FULL_OBJECT) {
            return new ObjectData.Checksum(algorithm.name(), fullObject(algorithm, parts));
        }
        MessageDigest digest = algorithm.newDigest();
        parts.forEach(part -> digest.update(Base64.getDecoder().decode(value(part))));
        return new ObjectData.Checksum(
                algorithm.name(), Base64.getEncoder().encodeToString(digest.digest()) + '-' + parts.size());
    }

    private static String fullObject(S3Checksum algorithm, List<ObjectData> parts) {
        String crc = value(parts.getFirst());
        for (ObjectData part : parts.subList(1, parts.size())) {
            crc = algorithm.concatenate(crc, value(part), part.size());
        }
        return crc;
    }

    private static String value(ObjectData part) {
        return Objects.requireNonNull(part.checksum()).value();
    }

    private static CompleteMultipartUploadResponse response(
            CompleteMultipartUploadRequest request,
            ObjectData data,
            ObjectAttributes attributes,
            @Nullable String versionId) {
        return Members.checksum(CompleteMultipartUploadResponse.builder(), data.checksum())
                .bucket(request.bucket())
                .key(request.key())
                .eTag(data.quotedEtag())
                .location('/' + request.bucket() + '/' + S3Request.encode(request.key()))
                .versionId(versionId)
                .serverSideEncryption(attributes.members().get(Attributes.ENCRYPTION))
                .build();
    }
}
