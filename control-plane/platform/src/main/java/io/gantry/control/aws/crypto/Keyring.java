package io.gantry.control.aws.crypto;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Provides the encryption keys of a node. The first value that is stored generates a key, and a majority of nodes has
 * it before that value is proposed. Each rotation adds a key; every value names the fingerprint of its key.
 */
public final class Keyring {
    /** Keeps this node's keys durably. */
    public interface Store {
        List<EncryptionKey> read();

        void write(List<EncryptionKey> keys);
    }

    /** Reaches the other nodes. */
    public interface Peers {
        /** Has each other node {@link Keyring#merge} these keys. */
        Exchange exchange(List<EncryptionKey> offered);
    }

    /**
     * The result of an exchange.
     *
     * @param keys those of all nodes that answered
     */
    public record Exchange(int asked, int answered, List<EncryptionKey> keys) {
        /** The result without other nodes. */
        public static final Exchange NONE = new Exchange(0, 0, List.of());
    }

    private static final class MemoryStore implements Store {
        private volatile List<EncryptionKey> stored = List.of();

        @Override
        public List<EncryptionKey> read() {
            return stored;
        }

        @Override
        public void write(List<EncryptionKey> keys) {
            stored = List.copyOf(keys);
        }
    }

    /** As many as fit into a {@link KeyFile} with room to spare. */
    private static final int MAX_KEYS = 1_000;

    private final Store store;
    private final Peers peers;
    private final ReentrantLock writing = new ReentrantLock();

    public Keyring(Store store, Peers peers) {
        this.store = store;
        this.peers = peers;
    }

    /** For a single node whose state is not durable either. */
    public static Keyring inMemory() {
        return new Keyring(new MemoryStore(), _ -> Exchange.NONE);
    }

    /**
     * The key for a new value.
     *
     * @param inUse the fingerprint of a stored value; null if there is no value
     */
    public EncryptionKey forEncryption(@Nullable String inUse) {
        if (inUse != null) {
            return require(inUse);
        }
        if (store.read().isEmpty()) {
            copyFromPeers();
        }
        EncryptionKey key = firstOrGenerate();
        Exchange exchange = peers.exchange(List.of(key));
        if (2 * (exchange.answered() + 1) <= exchange.asked() + 1) {
            throw new KeyUnavailableException(
                    "The encryption key could not be copied to a majority of the nodes.", true);
        }
        merge(exchange.keys());
        return key;
    }

    /** Generates a further key, and returns it once every node has stored it. */
    public EncryptionKey generateOnAllNodes() {
        // Asks first, so that a node that is down leaves no unused key behind.
        List<EncryptionKey> known = merge(exchangeWithAll(List.of()).keys());
        if (known.size() >= MAX_KEYS) {
            throw new KeyUnavailableException(
                    "The file secrets-key holds %d keys; remove old ones on all nodes.".formatted(known.size()), false);
        }
        EncryptionKey key = EncryptionKey.generate();
        exchangeWithAll(merge(List.of(key)));
        return key;
    }

    private Exchange exchangeWithAll(List<EncryptionKey> offered) {
        Exchange exchange = peers.exchange(offered);
        if (exchange.answered() < exchange.asked()) {
            throw new KeyUnavailableException(
                    ("Every node must store the new key, but %d of the other nodes did not answer."
                                    + " Start or remove them, and try again.")
                            .formatted(exchange.asked() - exchange.answered()),
                    true);
        }
        return exchange;
    }

    private EncryptionKey firstOrGenerate() {
        writing.lock();
        try {
            List<EncryptionKey> keys = store.read();
            return (keys.isEmpty() ? merge(List.of(EncryptionKey.generate())) : keys).getFirst();
        } finally {
            writing.unlock();
        }
    }

    /** Copies the keys of the other nodes, and returns how many of those did not answer. */
    public int copyFromPeers() {
        Exchange exchange = peers.exchange(List.of());
        merge(exchange.keys());
        return exchange.asked() - exchange.answered();
    }

    /** The key of a fingerprint, copied from another node if this one lacks it. */
    public EncryptionKey require(String fingerprint) {
        EncryptionKey key = find(store.read(), fingerprint);
        if (key != null) {
            return key;
        }
        Exchange exchange = peers.exchange(List.of());
        List<EncryptionKey> keys = merge(exchange.keys());
        key = find(keys, fingerprint);
        if (key != null) {
            return key;
        }
        int silent = exchange.asked() - exchange.answered();
        String ownFile = keys.isEmpty() ? "is missing or empty" : "holds a different key";
        String otherNodes = silent == 0
                ? ", and no other node has the key"
                : ", and %d other nodes did not answer".formatted(silent);
        throw new KeyUnavailableException(
                ("Stored values are encrypted with the key %s, but the file secrets-key in the"
                                + " node's data directory %s%s. Restore that file from a backup.")
                        .formatted(fingerprint, ownFile, otherNodes),
                silent > 0);
    }

    /** The key of a fingerprint, without asking other nodes. */
    public EncryptionKey requireLocal(String fingerprint) {
        EncryptionKey key = find(store.read(), fingerprint);
        if (key == null) {
            throw new KeyUnavailableException("This node does not have the key " + fingerprint + " yet.", true);
        }
        return key;
    }

    /** Stores the keys that are new, and returns all. No key is ever removed. */
    public List<EncryptionKey> merge(List<EncryptionKey> offered) {
        writing.lock();
        try {
            var keys = new ArrayList<>(store.read());
            int known = keys.size();
            for (EncryptionKey key : offered) {
                if (find(keys, key.fingerprint()) == null) {
                    keys.add(key);
                }
            }
            if (keys.size() > known) {
                store.write(keys);
            }
            return keys;
        } finally {
            writing.unlock();
        }
    }

    private static @Nullable EncryptionKey find(List<EncryptionKey> keys, String fingerprint) {
        return keys.stream()
                .filter(key -> key.fingerprint().equals(fingerprint))
                .findFirst()
                .orElse(null);
    }
}
