package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.WireException;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.s3.core.ObjectData;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads an object for another service, with the permissions of a caller. */
public record ObjectReader(NodeContext node, Authorizer authorizer) {
    /**
     * The bytes of an object. Blocks.
     *
     * @param versionId null for the latest
     * @throws AwsServiceException with S3's code, such as AccessDenied, NoSuchKey or EntityTooLarge
     */
    public byte[] read(Identity identity, String bucket, String key, @Nullable String versionId, int maxBytes) {
        var bytes = new ByteArrayOutputStream();
        copy(identity, bucket, key, versionId, maxBytes, bytes);
        return bytes.toByteArray();
    }

    /** The same into a stream. */
    public void copy(
            Identity identity, String bucket, String key, @Nullable String versionId, int maxBytes, OutputStream out) {
        Permission needed = BucketCall.permission("s3:GetObject", bucket, key, versionId);
        try {
            BucketCall call = BucketCall.open(
                    node,
                    new Caller(identity, _ -> null, "", true),
                    new BucketAccess(authorizer),
                    authorizer.currentState(),
                    bucket,
                    needed);
            call.require(needed, key, versionId);
            ObjectData data = Objects.requireNonNull(call.object(key, versionId).data());
            Errors.require(
                    data.size() <= maxBytes, "EntityTooLarge", "The object is larger than " + maxBytes + " bytes.");
            ObjectRange.whole(data).writeTo(node.contents(), out);
        } catch (WireException denied) {
            throw AwsErrors.of(403, "AccessDenied", String.valueOf(denied.getMessage()));
        } catch (IOException failure) {
            throw Errors.of(failure);
        }
    }
}
