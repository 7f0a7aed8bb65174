package io.gantry.control;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.S3BlobStore;
import io.gantry.control.aws.content.ContentLimits;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.control.kernel.blob.ReplicatedBlobStore;
import io.gantry.control.operator.OperatorDownload;
import java.io.IOException;
import java.util.Map;

/**
 * The object store of a node.
 *
 * @param downloads the calls that the store answers for other nodes
 */
record NodeStorage(NodeContext.Storage storage, Map<String, OperatorDownload> downloads) {
    static NodeStorage open(ControlPlaneConfig config, PeerCalls calls, Closing closing)
            throws IOException {
        long quota = config.storage().logQuotaBytes();
        var limits = new ContentLimits(config.storage().objectQuotaBytes());
        S3BlobStore.Config s3 = config.storage().s3();
        if (s3 != null) {
            return new NodeStorage(
                    new NodeContext.Storage(
                            closing.on(new S3BlobStore(s3)),
                            quota,
                            limits,
                            Thread::startVirtualThread),
                    Map.of());
        }
        // Blobs are refused well before the node would hand over leadership for lack of space.
        var local =
                new DirectoryBlobStore(
                        config.dataDirectory().resolve("blobs"), 2 * config.minFreeSpace());
        var peers = new BlobPeers(calls, config.node(), local);
        return new NodeStorage(
                new NodeContext.Storage(
                        new ReplicatedBlobStore(local, peers::others),
                        quota,
                        limits,
                        Thread::startVirtualThread),
                peers.downloads());
    }
}
