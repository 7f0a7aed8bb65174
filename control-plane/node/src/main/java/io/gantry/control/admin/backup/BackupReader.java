package io.gantry.control.admin.backup;

import io.gantry.control.aws.blob.BackupBlobs;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.aws.crypto.KeyUnavailableException;
import io.gantry.control.kernel.blob.BlobStore;
import io.gantry.control.kernel.raft.Backup;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds, downloads and verifies backups without a running node. It never writes to the store. */
public record BackupReader(BlobStore store) {
    /**
     * The backups of a store, oldest first.
     *
     * @param corrupt what is wrong with each manifest that cannot be used, by id
     */
    public record Listing(List<Manifest> manifests, SortedMap<String, String> corrupt) {}

    /**
     * A backup that was restored into scratch space and equals what was saved.
     *
     * @param snapshot the decrypted file, which holds the root key
     * @param references how many blobs it refers to
     * @param missing those of them that the store lacks
     */
    public record Verified(Path snapshot, int references, List<String> missing) {}

    public Listing list() throws IOException {
        var manifests = new ArrayList<Manifest>();
        var corrupt = new TreeMap<String, String>();
        for (String id : new TreeSet<>(store.list(BackupState.MANIFESTS.prefix()))) {
            try {
                if (BackupState.MANIFESTS.isId(id)) {
                    manifests.add(Manifest.decode(id, new BackupBlobs(store).get(id)));
                }
            } catch (BackupBlobs.CorruptException unusable) {
                corrupt.put(id, String.valueOf(unusable.getMessage()));
            }
        }
        return new Listing(manifests, corrupt);
    }

    /**
     * Downloads a backup, loads it as a node would, and compares the result with its manifest.
     *
     * @param scratch a private directory
     * @throws IOException that says what is wrong with the backup or the keys
     */
    public Verified verify(Manifest manifest, List<EncryptionKey> keys, Path scratch) throws IOException {
        List<String> lost = absent(manifest.backup().parts().toList());
        if (!lost.isEmpty()) {
            throw new IOException("the store lacks its part " + lost.getFirst());
        }
        Path snapshot = scratch.resolve("snapshot");
        download(manifest, find(keys, manifest.keyFingerprint()), snapshot);
        State state = Backup.read(snapshot);
        Map<String, Integer> rows = Manifest.countRows(state);
        if (!rows.equals(manifest.rows())) {
            throw new IOException("it restores the rows %s, but %s were saved".formatted(rows, manifest.rows()));
        }
        for (State region : state.everywhere().toList()) {
            for (EncryptedValues.Value value :
                    region.get(EncryptedValues.TABLE).values().toList()) {
                find(keys, value.fingerprint());
            }
        }
        var references = new ArrayList<String>();
        new BackupBlobs(store).readReferences(manifest.backup().referenceParts(), references::add);
        return new Verified(snapshot, references.size(), absent(references));
    }

    private static EncryptionKey find(List<EncryptionKey> keys, String fingerprint) throws IOException {
        return keys.stream()
                .filter(key -> key.fingerprint().equals(fingerprint))
                .findFirst()
                .orElseThrow(() -> new IOException(
                        "it needs the secrets key %s, which is not in the key file".formatted(fingerprint)));
    }

    private void download(Manifest manifest, EncryptionKey key, Path file) throws IOException {
        MessageDigest digest = Manifest.newDigest();
        BackupBlobs.Transform decrypt =
                (part, payload) -> key.decrypt(Base64.getEncoder().encodeToString(payload), part);
        try (var in = new DigestInputStream(
                new BackupBlobs(store).read(manifest.backup().snapshotParts(), decrypt), digest)) {
            Files.copy(in, file);
        } catch (KeyUnavailableException altered) {
            throw new IOException("a part of it was altered and cannot be decrypted", altered);
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(manifest.sha256())) {
            throw new IOException("its SHA-256 differs from that in its manifest");
        }
    }

    private List<String> absent(List<String> ids) throws IOException {
        var present = new HashSet<String>();
        for (String prefix : ids.stream()
                .map(id -> id.substring(0, id.indexOf('-') + 1))
                .distinct()
                .toList()) {
            present.addAll(store.list(prefix));
        }
        return ids.stream().filter(id -> !present.contains(id)).toList();
    }
}
