package io.gantry.control;

import io.gantry.common.http.LateHttpClient;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.control.admin.MemberCalls;
import io.gantry.control.events.Neighbours;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The other members, asked for events with the key of the installation. */
final class EventPeers implements Neighbours, AutoCloseable {
    private static final Duration LIMIT = Duration.ofSeconds(10);

    private final RaftNode raft;
    private final String self;
    private final LateHttpClient http = new LateHttpClient(Duration.ofSeconds(2));

    EventPeers(RaftNode raft, String self) {
        this.raft = raft;
        this.self = self;
    }

    @Override
    public List<Neighbour> of(ClusterState state) {
        InstallationIdentity realm = state.realm();
        if (realm == null) {
            return List.of();
        }
        return raft.membership().peers().stream()
                .filter(peer -> !peer.id().equals(self))
                .map(MemberCalls::address)
                .map(address -> neighbour(address, realm))
                .toList();
    }

    private Neighbour neighbour(String address, InstallationIdentity realm) {
        URI uri = URI.create("http://" + address + "/gantry/event-copies");
        return (after, until) ->
                ask(uri, "{\"after\":%d,\"until\":%d}".formatted(after, until), realm);
    }

    private InputStream ask(URI uri, String question, InstallationIdentity realm)
            throws IOException {
        byte[] body = question.getBytes(StandardCharsets.UTF_8);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).timeout(LIMIT).POST(BodyPublishers.ofByteArray(body));
        SigV4Signer.sign(
                        "POST",
                        uri,
                        Map.of(),
                        body,
                        realm.rootKey().id(),
                        realm.rootKey().secret(),
                        null,
                        realm.region(),
                        "ecs",
                        Instant.now())
                .forEach(request::header);
        try {
            HttpResponse<InputStream> response =
                    http.get().send(request.build(), BodyHandlers.ofInputStream());
            if (response.statusCode() != 200) {
                response.body().close();
                throw new IOException(uri + " answered " + response.statusCode());
            }
            return response.body();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while asking " + uri);
        }
    }

    @Override
    public void close() {
        http.close();
    }
}
