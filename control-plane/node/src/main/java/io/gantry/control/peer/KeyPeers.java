package io.gantry.control.peer;

import io.gantry.control.admin.Peer;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.operator.OperatorRefused;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** Exchanges encryption keys with the other members. */
public final class KeyPeers implements Keyring.Peers {
    public static final String CALL = "exchange-encryption-keys";

    private static final String KEYS = "encryptionKeys";

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final JsonMapper JSON = JsonMapper.shared();

    private final PeerCalls peers;

    public KeyPeers(PeerCalls peers) {
        this.peers = peers;
    }

    @Override
    public Keyring.Exchange exchange(List<EncryptionKey> offered) {
        JsonNode message = encode(offered);
        List<CompletableFuture<@Nullable List<EncryptionKey>>> calls =
                peers.others().stream().map(peer -> call(peer, message)).toList();
        var answers = calls.stream()
                .map(CompletableFuture::join)
                .filter(Objects::nonNull)
                .toList();
        return new Keyring.Exchange(
                calls.size(),
                answers.size(),
                answers.stream().flatMap(List::stream).toList());
    }

    /** Completes with null if the member does not answer with its keys. */
    private CompletableFuture<@Nullable List<EncryptionKey>> call(Peer peer, JsonNode message) {
        return peers.post(peer, CALL, message, TIMEOUT, HttpResponse.BodyHandlers.ofByteArray())
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .<@Nullable List<EncryptionKey>>thenApply(body -> decode(JSON.readTree(body)))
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
}
