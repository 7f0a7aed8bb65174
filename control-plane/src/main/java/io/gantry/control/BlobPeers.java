package io.gantry.control;

import io.gantry.common.http.LateHttpClient;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.control.admin.MemberCalls;
import io.gantry.control.kernel.blob.DirectoryBlobStore;
import io.gantry.control.kernel.blob.ReplicatedBlobStore;
import io.gantry.control.kernel.raft.RaftConfig;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.operator.OperatorRefused;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Moves blobs between the members, in requests signed with the installation's root key. */
final class BlobPeers implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final RaftNode raft;
    private final String self;
    private final DirectoryBlobStore local;
    private final LateHttpClient http = new LateHttpClient(Duration.ofSeconds(2));

    BlobPeers(RaftNode raft, String self, DirectoryBlobStore local) {
        this.raft = raft;
        this.self = self;
        this.local = local;
    }

    List<ReplicatedBlobStore.Peer> others() {
        return raft.membership().peers().stream()
                .filter(peer -> !peer.id().equals(self))
                .<ReplicatedBlobStore.Peer>map(Member::new)
                .toList();
    }

    /** The calls that this node answers for the others. */
    Map<String, OperatorDownload> downloads() {
        return Map.of("blob", this::send, "blob-copy", this::copy);
    }

    private OperatorDownload.Content send(JsonNode request) {
        try {
            byte[] content = local.read(request.path("id").asString(""));
            return out -> out.write(content);
        } catch (IOException missing) {
            throw OperatorRefused.invalid("This node has no such blob.");
        }
    }

    private OperatorDownload.Content copy(JsonNode request) {
        String id = request.path("id").asString("");
        RaftConfig.Peer source =
                raft.membership().peers().stream()
                        .filter(peer -> peer.id().equals(request.path("node").asString("")))
                        .findFirst()
                        .orElseThrow(() -> OperatorRefused.invalid("The node is not a member."));
        try {
            local.put(id, new Member(source).fetch(id));
            return _ -> {};
        } catch (IOException failed) {
            throw OperatorRefused.unavailable("The blob was not copied: " + failed.getMessage());
        }
    }

    private final class Member implements ReplicatedBlobStore.Peer {
        private final String address;

        Member(RaftConfig.Peer peer) {
            address = MemberCalls.address(peer);
        }

        @Override
        public CompletableFuture<?> replicate(String id) {
            return post("blob-copy", id);
        }

        @Override
        public byte[] fetch(String id) throws IOException {
            CompletableFuture<byte[]> content = post("blob", id);
            try {
                return content.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (ExecutionException | TimeoutException failed) {
                content.cancel(true);
                throw new IOException(address + " did not send the blob", failed);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted while asking " + address);
            }
        }

        private CompletableFuture<byte[]> post(String call, String id) {
            InstallationIdentity identity = raft.state().realm();
            if (identity == null) {
                return CompletableFuture.failedFuture(
                        new IOException("this node has no root key yet"));
            }
            URI uri = URI.create("http://" + address + "/gantry/" + call);
            byte[] body = JsonMapper.shared().writeValueAsBytes(Map.of("id", id, "node", self));
            var request =
                    HttpRequest.newBuilder(uri)
                            .timeout(TIMEOUT)
                            .POST(BodyPublishers.ofByteArray(body));
            SigV4Signer.sign(
                            "POST",
                            uri,
                            Map.of(),
                            body,
                            identity.rootKey().id(),
                            identity.rootKey().secret(),
                            null,
                            identity.region(),
                            "ecs",
                            Instant.now())
                    .forEach(request::header);
            return http.get()
                    .sendAsync(request.build(), BodyHandlers.ofByteArray())
                    .thenCompose(
                            response ->
                                    response.statusCode() == 200
                                            ? CompletableFuture.completedFuture(response.body())
                                            : CompletableFuture.failedFuture(
                                                    new IOException(
                                                            uri
                                                                    + " answered "
                                                                    + response.statusCode())));
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
