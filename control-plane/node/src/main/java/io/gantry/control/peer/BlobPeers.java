package io.gantry.control.peer;

import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.control.kernel.blob.ReplicatedBlobStore;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.operator.OperatorRefused;
import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/** Moves blobs between the members. */
public final class BlobPeers {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Any other failure proves no loss. */
    private static final int NO_SUCH_BLOB_STATUS = 410;

    private final PeerCalls calls;
    private final String self;
    private final DirectoryBlobStore local;

    public BlobPeers(PeerCalls calls, String self, DirectoryBlobStore local) {
        this.calls = calls;
        this.self = self;
        this.local = local;
    }

    public List<ReplicatedBlobStore.Peer> others() {
        return calls.others().stream()
                .<ReplicatedBlobStore.Peer>map(RemoteStore::new)
                .toList();
    }

    /** The calls that this node answers for the others. */
    public Map<String, OperatorDownload> downloads() {
        return Map.of("blob", calls.restrictDownload(this::send), "blob-copy", calls.restrictDownload(this::copy));
    }

    private OperatorDownload.Content send(JsonNode request) {
        try {
            String id = request.path("id").asString("");
            byte[] content = request.has("probe") ? local.read(id, 0, 0) : local.read(id);
            return out -> out.write(content);
        } catch (NoSuchFileException missing) {
            throw OperatorRefused.gone("This node has no such blob.");
        } catch (IOException failed) {
            throw OperatorRefused.unavailable("The blob cannot be read: " + failed.getMessage());
        }
    }

    private OperatorDownload.Content copy(JsonNode request) {
        String id = request.path("id").asString("");
        Peer source = calls.others().stream()
                .filter(peer -> peer.id().equals(request.path("node").asString("")))
                .findFirst()
                .orElseThrow(() -> OperatorRefused.invalid("The node is not a member."));
        try {
            local.put(id, new RemoteStore(source).fetch(id));
            return _ -> {};
        } catch (IOException failed) {
            throw OperatorRefused.unavailable("The blob was not copied: " + failed.getMessage());
        }
    }

    private final class RemoteStore implements ReplicatedBlobStore.Peer {
        private final Peer peer;

        RemoteStore(Peer peer) {
            this.peer = peer;
        }

        @Override
        public CompletableFuture<?> replicate(String id) {
            return post("blob-copy", Map.of("id", id, "node", self));
        }

        @Override
        public byte[] fetch(String id) throws IOException {
            return get(id, Map.of("id", id));
        }

        @Override
        public byte[] probe(String id) throws IOException {
            return get(id, Map.of("id", id, "probe", true));
        }

        private byte[] get(String id, Map<String, ?> request) throws IOException {
            try {
                return PeerClient.await(post("blob", request), TIMEOUT);
            } catch (IOException failed) {
                if (failed.getCause() instanceof PeerClient.StatusException answer
                        && answer.status() == NO_SUCH_BLOB_STATUS) {
                    throw new NoSuchFileException(id);
                }
                throw failed;
            }
        }

        private CompletableFuture<byte[]> post(String call, Map<String, ?> request) {
            return calls.post(peer, call, request, TIMEOUT, BodyHandlers.ofByteArray());
        }
    }
}
