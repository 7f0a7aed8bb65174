package io.gantry.control.services.s3.api;

import io.gantry.common.wire.Identity;
import io.gantry.common.wire.S3Payload;
import io.gantry.control.aws.NodeCalls;
import java.io.InputStream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** Writes an object for another service, with the permissions of a caller. */
public record ObjectWriter(NodeCalls calls) {
    /** Streams the body, and blocks; see {@link NodeCalls#call} for failures. */
    public void put(Identity caller, PutObjectRequest request, InputStream body) {
        new Transfer(new S3Payload(body)).call(() -> calls.callBlocking(caller, request, SdkPojo.class, null));
    }
}
