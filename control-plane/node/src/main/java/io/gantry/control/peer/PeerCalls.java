package io.gantry.control.peer;

import io.gantry.common.time.Clock;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.control.admin.Peer;
import io.gantry.control.admin.PeerClient;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.RootKeys;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorDownload;
import io.gantry.control.operator.OperatorRefused;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandler;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Both ends of the calls between members: the sender signs with the installation's root key, and the receiver accepts
 * no other key.
 */
public final class PeerCalls {
    private static final String RECIPIENT = "recipient";

    private final Replica replica;
    private final Supplier<List<Peer>> members;
    private final String self;
    private final PeerClient client;
    private final Clock clock;

    public PeerCalls(Replica replica, Supplier<List<Peer>> members, String self, PeerClient client, Clock clock) {
        this.clock = clock;
        this.replica = replica;
        this.members = members;
        this.self = self;
        this.client = client;
    }

    public List<Peer> members() {
        return members.get();
    }

    public List<Peer> others() {
        return members().stream().filter(peer -> !peer.id().equals(self)).toList();
    }

    /**
     * Posts a message as a JSON object to {@code /gantry/<call>}.
     *
     * @param timeout until the response begins
     */
    public <T> CompletableFuture<T> post(
            Peer peer, String call, Object message, Duration timeout, BodyHandler<T> response) {
        InstallationIdentity identity = replica.state().realm();
        if (identity == null) {
            return CompletableFuture.failedFuture(new IOException("this node has no root key yet"));
        }
        URI uri;
        try {
            uri = client.memberUri(peer, "/gantry/" + call);
        } catch (IOException unresolved) {
            return CompletableFuture.failedFuture(unresolved);
        }
        ObjectNode fields = JsonMapper.shared().valueToTree(message);
        byte[] body = JsonMapper.shared().writeValueAsBytes(fields.put(RECIPIENT, peer.id()));
        var request = HttpRequest.newBuilder(uri).timeout(timeout).POST(BodyPublishers.ofByteArray(body));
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
                        clock.now())
                .forEach(request::header);
        return client.send(request.build(), response);
    }

    /** The same call, for members only. */
    public OperatorCall restrictCall(OperatorCall call) {
        return new OperatorCall() {
            @Override
            public JsonNode answer(JsonNode request) {
                return answer(request, Identity.ANONYMOUS);
            }

            @Override
            public JsonNode answer(JsonNode request, Identity caller) {
                authenticate(caller);
                validateRecipient(request);
                return call.answer(request);
            }
        };
    }

    /** The same download, for members only. */
    public OperatorDownload restrictDownload(OperatorDownload download) {
        return new OperatorDownload() {
            @Override
            public Content open(JsonNode request) {
                return open(request, Identity.ANONYMOUS);
            }

            @Override
            public Content open(JsonNode request, Identity caller) {
                authenticate(caller);
                validateRecipient(request);
                return download.open(request);
            }
        };
    }

    /** A node that has taken over another's address must not count as a second copy of a blob or key. */
    private void validateRecipient(JsonNode request) {
        if (!request.path(RECIPIENT).asString("").equals(self)) {
            throw OperatorRefused.conflict("The call is not addressed to " + self + '.');
        }
    }

    /** The operator API has verified the signature already. */
    private void authenticate(Identity caller) {
        if (RootKeys.find(replica.state(), caller.accessKey(), clock.nowMillis()) == null) {
            throw OperatorRefused.denied("Only the root key may make the calls between nodes.");
        }
    }
}
