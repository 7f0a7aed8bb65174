package io.gantry.control.services.s3.api;

import io.gantry.common.wire.S3Checksum;
import io.gantry.common.wire.S3Payload;
import io.gantry.control.services.s3.core.ObjectAttributes;
import io.gantry.control.services.s3.core.ObjectCommands;
import io.gantry.control.services.s3.core.ObjectData;
import io.gantry.control.services.s3.core.ObjectRow;
import java.time.Instant;
import java.util.HashMap;
import software.amazon.awssdk.services.s3.model.CopyObjectRequest;
import software.amazon.awssdk.services.s3.model.CopyObjectResponse;
import software.amazon.awssdk.services.s3.model.CopyObjectResult;
import software.amazon.awssdk.services.s3.model.MetadataDirective;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.TaggingDirective;

/** PutObject and CopyObject. */
final class ObjectWrites {
    private ObjectWrites() {}

    static void declare(S3Operations s3) {
        s3.write(PutObjectRequest.class, ObjectWrites::put)
                .restricts("IfNoneMatch", "*")
                .rejects("ChecksumXXHASH64", "ChecksumXXHASH3", "ChecksumXXHASH128");
        s3.write(CopyObjectRequest.class, ObjectWrites::copy)
                .restricts("IfNoneMatch", "*")
                .action("s3:PutObject")
                .withoutEffect("AnnotationDirective");
    }

    private static PutObjectResponse put(BucketCall call, PutObjectRequest request) {
        ObjectAttributes attributes = Attributes.of(call, request, request.metadata());
        ObjectCommands.Precondition precondition = Attributes.precondition(request.ifMatch(), request.ifNoneMatch());
        S3Payload payload = Transfer.current().payload();
        ObjectData data = call.store(payload, payload.declaredAlgorithm());
        String versionId = call.put(request.key(), data, attributes, precondition);
        return Members.checksum(PutObjectResponse.builder(), data.checksum())
                .eTag(data.quotedEtag())
                .versionId(versionId)
                .serverSideEncryption(attributes.members().get(Attributes.ENCRYPTION))
                .build();
    }

    private static CopyObjectResponse copy(BucketCall call, CopyObjectRequest request) {
        String key = Members.target(request, "Key");
        CopySource source = CopySource.of(call, request);
        ObjectAttributes given = Attributes.of(call, request, request.metadata());
        ObjectAttributes original = source.version().attributes();
        boolean replace = request.metadataDirective() == MetadataDirective.REPLACE;
        boolean itself = source.requestedVersionId() == null
                && source.version()
                        .equals(ObjectRow.find(call.state(), call.bucket().name(), key, null));
        Errors.require(
                !itself
                        || replace
                        || request.storageClass() != null
                        || request.serverSideEncryption() != null
                        || request.checksumAlgorithm() != null,
                "InvalidRequest",
                "This copy request is illegal because it is trying to copy an object to itself without changing the object's metadata, storage class, website redirect location or encryption attributes.");
        var members = new HashMap<>(given.members());
        if (!replace) {
            Attributes.HEADERS.forEach(
                    name -> members.compute(name, (_, _) -> original.members().get(name)));
        }
        var attributes = new ObjectAttributes(
                members,
                (replace ? given : original).metadata(),
                request.taggingDirective() == TaggingDirective.REPLACE ? given.tags() : source.tags());
        Attributes.authorizeTags(call, request, attributes.tags());
        ObjectCommands.Precondition precondition = Attributes.precondition(request.ifMatch(), request.ifNoneMatch());
        ObjectData.Checksum checksum = source.data().checksum();
        String algorithm = request.checksumAlgorithm() != null || checksum == null
                ? request.checksumAlgorithmAsString()
                : checksum.algorithm();

        ObjectData data = call.copying(
                () -> call.store(source.payload(null), algorithm == null ? null : S3Checksum.named(algorithm)));
        String versionId = call.put(key, data, attributes, precondition);
        return CopyObjectResponse.builder()
                .versionId(versionId)
                .copySourceVersionId(source.versionId())
                .serverSideEncryption(members.get(Attributes.ENCRYPTION))
                .copyObjectResult(Members.checksum(CopyObjectResult.builder(), data.checksum())
                        .eTag(data.quotedEtag())
                        .lastModified(Instant.ofEpochMilli(call.node().clock().nowMillis()))
                        .build())
                .build();
    }
}
