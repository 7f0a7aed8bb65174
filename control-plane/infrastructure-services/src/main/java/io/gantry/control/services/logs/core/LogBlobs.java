package io.gantry.control.services.logs.core;

import io.gantry.control.aws.core.BlobIds;

/** Names the blobs of log events. */
public final class LogBlobs {
    public static final BlobIds IDS = new BlobIds("logs-");

    private LogBlobs() {}
}
