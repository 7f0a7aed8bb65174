package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Checksum;
import io.gantry.common.wire.S3Payload;
import io.gantry.control.services.s3.core.ObjectData;
import io.gantry.control.services.s3.core.ObjectKey;
import io.gantry.control.services.s3.core.S3State;
import io.gantry.control.services.s3.core.Upload;
import io.gantry.control.services.s3.core.UploadCommands;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.AbortMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.ChecksumType;
import software.amazon.awssdk.services.s3.model.CompleteMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CopyPartResult;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadRequest;
import software.amazon.awssdk.services.s3.model.CreateMultipartUploadResponse;
import software.amazon.awssdk.services.s3.model.ListPartsRequest;
import software.amazon.awssdk.services.s3.model.ListPartsResponse;
import software.amazon.awssdk.services.s3.model.Part;
import software.amazon.awssdk.services.s3.model.UploadPartCopyRequest;
import software.amazon.awssdk.services.s3.model.UploadPartCopyResponse;
import software.amazon.awssdk.services.s3.model.UploadPartRequest;
import software.amazon.awssdk.services.s3.model.UploadPartResponse;

/** The operations of multipart uploads. */
final class Uploads {
    private static final int MAX_PARTS = 10_000;
    private static final int RANDOM_BITS = 20;

    private Uploads() {}

    static void declare(S3Operations s3) {
        s3.write(CreateMultipartUploadRequest.class, Uploads::create).action("s3:PutObject");
        s3.write(CompleteMultipartUploadRequest.class, UploadCompletion::complete)
                .restricts("IfNoneMatch", "*")
                .action("s3:PutObject")
                .withoutEffect("ChecksumType")
                .rejects("ChecksumXXHASH64", "ChecksumXXHASH3", "ChecksumXXHASH128");
        s3.read(ListPartsRequest.class, Uploads::listParts).action("s3:ListMultipartUploadParts");
        s3.write(UploadPartRequest.class, Uploads::uploadPart)
                .action("s3:PutObject")
                .rejects("ChecksumXXHASH64", "ChecksumXXHASH3", "ChecksumXXHASH128");
        s3.write(UploadPartCopyRequest.class, Uploads::uploadPartCopy).action("s3:PutObject");
        s3.writeVoid(
                AbortMultipartUploadRequest.class,
                (call, request) ->
                        call.commit(new UploadCommands.Abort(find(call, request).position())));
    }

    private static SdkPojo uploadPart(BucketCall call, UploadPartRequest request) {
        ObjectData data = putPart(
                call,
                find(call, request),
                request.partNumber(),
                Transfer.current().payload());
        return Members.checksum(UploadPartResponse.builder(), data.checksum())
                .eTag(data.quotedEtag())
                .build();
    }

    private static SdkPojo uploadPartCopy(BucketCall call, UploadPartCopyRequest request) {
        CopySource source = CopySource.of(call, request);
        ObjectData data = call.copying(() ->
                putPart(call, find(call, request), request.partNumber(), source.payload(request.copySourceRange())));
        return UploadPartCopyResponse.builder()
                .copySourceVersionId(source.versionId())
                .copyPartResult(Members.checksum(CopyPartResult.builder(), data.checksum())
                        .eTag(data.quotedEtag())
                        .lastModified(Instant.ofEpochMilli(call.node().clock().nowMillis()))
                        .build())
                .build();
    }

    static Upload find(BucketCall call, SdkPojo request) {
        Upload upload = call.state()
                .get(S3State.UPLOADS)
                .get(Upload.position(
                        call.bucket().name(),
                        Members.target(request, "Key"),
                        String.valueOf(Members.text(request, "UploadId"))));
        if (upload == null) {
            throw Errors.of(S3State.NO_UPLOAD);
        }
        return upload;
    }

    private static CreateMultipartUploadResponse create(BucketCall call, CreateMultipartUploadRequest request) {
        long now = call.node().clock().nowMillis();
        long id = (now << RANDOM_BITS) + call.node().random().nextInt(1 << RANDOM_BITS);
        var upload = new Upload(
                new ObjectKey(request.bucket(), request.key(), -id),
                now,
                Attributes.of(call, request, request.metadata()),
                request.checksumAlgorithmAsString(),
                checksumType(request));
        call.commit(new UploadCommands.Create(call.bucket().ref(), upload));
        return CreateMultipartUploadResponse.builder()
                .bucket(request.bucket())
                .key(request.key())
                .uploadId(upload.id())
                .checksumAlgorithm(upload.checksumAlgorithm())
                .checksumType(upload.checksumType())
                .serverSideEncryption(upload.attributes().members().get(Attributes.ENCRYPTION))
                .build();
    }

    private static @Nullable String checksumType(CreateMultipartUploadRequest request) {
        if (request.checksumAlgorithm() == null) {
            Errors.require(
                    request.checksumType() == null,
                    "InvalidRequest",
                    "The x-amz-checksum-type header can only be used with the x-amz-checksum-algorithm header.");
            return null;
        }
        S3Checksum algorithm = S3Checksum.named(request.checksumAlgorithmAsString());
        boolean fullOnly = algorithm == S3Checksum.CRC64NVME;
        ChecksumType type = Objects.requireNonNullElse(
                request.checksumType(), fullOnly ? ChecksumType.FULL_OBJECT : ChecksumType.COMPOSITE);
        Errors.require(
                type == ChecksumType.FULL_OBJECT ? algorithm.isCrc() : !fullOnly,
                "InvalidRequest",
                "The %s checksum type cannot be used with the %s checksum algorithm.".formatted(type, algorithm));
        return type.toString();
    }

    private static ObjectData putPart(BucketCall call, Upload upload, int number, S3Payload payload) {
        Errors.requireArgument(
                number >= 1 && number <= MAX_PARTS,
                "partNumber",
                number,
                "Part number must be an integer between 1 and 10000, inclusive");
        S3Checksum declared = payload.declaredAlgorithm();
        S3Checksum algorithm =
                upload.checksumAlgorithm() == null ? declared : S3Checksum.named(upload.checksumAlgorithm());
        Errors.require(
                declared == null || declared == algorithm,
                "InvalidRequest",
                "Checksum Type mismatch occurred, expected checksum Type: %s, actual checksum Type: %s"
                        .formatted(algorithm, declared));
        ObjectData data = call.store(payload, algorithm);
        call.commit(new UploadCommands.PutPart(new Upload.PartKey(upload.position(), number), data));
        return data;
    }

    private static ListPartsResponse listParts(BucketCall call, ListPartsRequest request) {
        Upload upload = find(call, request);
        int max = ObjectLists.pageSize(request.maxParts());
        int after = Objects.requireNonNullElse(request.partNumberMarker(), 0);
        List<Upload.Part> found =
                upload.parts(call.state(), after).limit(max + 1L).toList();
        List<Part> parts = found.stream()
                .limit(max)
                .map(part -> Members.checksum(Part.builder(), part.data().checksum())
                        .partNumber(part.key().number())
                        .eTag(part.data().quotedEtag())
                        .size(part.data().size())
                        .lastModified(Instant.ofEpochMilli(part.modifiedMillis()))
                        .build())
                .toList();
        return ListPartsResponse.builder()
                .bucket(request.bucket())
                .key(request.key())
                .uploadId(upload.id())
                .owner(call.owner())
                .storageClass(upload.attributes().storageClass())
                .checksumAlgorithm(upload.checksumAlgorithm())
                .checksumType(upload.checksumType())
                .maxParts(max)
                .partNumberMarker(after)
                .parts(parts)
                .isTruncated(max > 0 && found.size() > max)
                .nextPartNumberMarker(parts.isEmpty() ? after : parts.getLast().partNumber())
                .build();
    }
}
