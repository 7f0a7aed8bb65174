package io.gantry.control;

import io.gantry.common.check.Check;
import io.gantry.common.http.LateHttpClient;
import io.gantry.common.wire.SigV4Signer;
import io.gantry.control.admin.MemberCalls;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.raft.RaftNode;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.operator.OperatorRefused;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Exchanges encryption keys with the other members, in calls signed with the root key. */
final class KeyPeers implements Keyring.Peers, AutoCloseable {
    static final String CALL = "exchange-encryption-keys";

    /** Audit records hide the member of this name. */
    private static final String KEYS = "encryptionKeys";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final JsonMapper JSON = JsonMapper.shared();

    private final RaftNode raft;
    private final String self;
    private final LateHttpClient http = new LateHttpClient(Duration.ofSeconds(1));

    KeyPeers(RaftNode raft, String self) {
        this.raft = raft;
        this.self = self;
    }

    @Override
    public Keyring.Exchange exchange(List<EncryptionKey> offered) {
        byte[] body = JSON.writeValueAsBytes(encode(offered));
        List<CompletableFuture<@Nullable List<EncryptionKey>>> calls =
                raft.membership().peers().stream()
                        .filter(peer -> !peer.id().equals(self))
                        .map(peer -> call(MemberCalls.address(peer), body))
                        .toList();
        var answers = calls.stream().map(CompletableFuture::join).filter(Objects::nonNull).toList();
        return new Keyring.Exchange(
                calls.size(), answers.size(), answers.stream().flatMap(List::stream).toList());
    }

    /** Completes with null if the member does not answer with its keys. */
    private CompletableFuture<@Nullable List<EncryptionKey>> call(String address, byte[] body) {
        InstallationIdentity realm = Check.present(raft.state().realm(), "realm");
        URI uri = URI.create("http://" + address + "/gantry/" + CALL);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofByteArray(body));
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
        return http.get()
                .sendAsync(
                        request.timeout(TIMEOUT).build(), HttpResponse.BodyHandlers.ofByteArray())
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .<@Nullable List<EncryptionKey>>thenApply(
                        answer ->
                                answer.statusCode() == 200
                                        ? decode(JSON.readTree(answer.body()))
                                        : null)
                .exceptionally(_ -> null);
    }

    static JsonNode encode(List<EncryptionKey> keys) {
        ObjectNode message = JSON.createObjectNode();
        var array = message.putArray(KEYS);
        keys.forEach(key -> array.add(key.encoded()));
        return message;
    }

    static List<EncryptionKey> decode(JsonNode message) {
        var keys = new ArrayList<EncryptionKey>();
        for (JsonNode text : message.path(KEYS)) {
            EncryptionKey key = EncryptionKey.parse(text.asString(""));
            if (key == null) {
                throw OperatorRefused.invalid("A key must be 32 bytes in base64.");
            }
            keys.add(key);
        }
        return keys;
    }

    @Override
    public void close() {
        http.close();
    }
}
