package io.gantry.control.peer;

import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.crypto.KeyFile;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.operator.OperatorRefused;
import java.nio.file.Path;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Keeps the encryption keys on every node: it answers the other members' exchanges, and copies the key to a node that
 * was down or has joined later.
 */
public final class KeyReplication implements OperatorCall, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(KeyReplication.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(30);

    private final Replica replica;
    private final Keyring keyring;
    private final Thread copier;

    public KeyReplication(Replica replica, PeerCalls peers, Path dataDirectory) {
        this.replica = replica;
        keyring = new Keyring(new KeyFile(dataDirectory.resolve("secrets-key")), new KeyPeers(peers));
        copier = Thread.ofVirtual().name("key-replication").start(this::copyMissingKeys);
    }

    public Keyring keyring() {
        return keyring;
    }

    private void copyMissingKeys() {
        try {
            while (true) {
                Thread.sleep(copyMissingKey() ? CHECK_INTERVAL : RETRY_INTERVAL);
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean copyMissingKey() {
        String fingerprint = EncryptedValues.fingerprintInUse(replica.state());
        try {
            if (fingerprint != null) {
                keyring.require(fingerprint);
            }
            return true;
        } catch (KeyUnavailableException missing) {
            log.atWarn().addKeyValue("cause", missing.getMessage()).log("secrets are unreadable");
            return false;
        }
    }

    @Override
    public JsonNode answer(JsonNode request) {
        try {
            return KeyPeers.encode(keyring.merge(KeyPeers.decode(request)));
        } catch (KeyUnavailableException unusable) {
            throw OperatorRefused.unavailable(String.valueOf(unusable.getMessage()));
        }
    }

    @Override
    public void close() {
        copier.interrupt();
    }
}
