package io.gantry.control.startup;

import io.gantry.common.io.Closer;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.S3BlobStore;
import io.gantry.control.aws.content.ContentLimits;
import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.control.kernel.blob.ReplicatedBlobStore;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.peer.BlobPeers;
import io.gantry.control.peer.PeerCalls;
import java.io.IOException;
import java.util.Map;

/**
 * The object store of a node.
 *
 * @param downloads the calls that the store answers for other nodes
 */
public record NodeStorage(NodeContext.Storage storage, Map<String, OperatorDownload> downloads) {
    public static NodeStorage open(ControlPlaneConfig config, PeerCalls calls, Closer closer) throws IOException {
        long quota = config.storage().logQuotaBytes();
        var limits = new ContentLimits(config.storage().objectQuotaBytes());
        S3BlobStore.Config s3 = config.storage().s3();
        if (s3 != null) {
            return new NodeStorage(
                    new NodeContext.Storage(closer.on(new S3BlobStore(s3)), quota, limits, Thread::startVirtualThread),
                    Map.of());
        }
        // Blobs are refused well before the node would hand over leadership for lack of space.
        var local = new DirectoryBlobStore(config.dataDirectory().resolve("blobs"), 2 * config.minFreeSpace());
        var peers = new BlobPeers(calls, config.node(), local);
        return new NodeStorage(
                new NodeContext.Storage(
                        new ReplicatedBlobStore(local, peers::others), quota, limits, Thread::startVirtualThread),
                peers.downloads());
    }
}
