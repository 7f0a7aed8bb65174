package io.gantry.control.admin.backup;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.blob.BackupBlobs;
import io.gantry.control.aws.core.BackupState;
import io.gantry.control.aws.core.BackupState.*;
import io.gantry.control.aws.core.BlobIds;
import io.gantry.control.aws.core.EncryptedValues;
import io.gantry.control.aws.crypto.EncryptionKey;
import io.gantry.control.kernel.raft.snapshot.SnapshotImage;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Writes backups to the object store.
 *
 * @param snapshots gives what this node has applied
 * @param references gives the ids of all blobs that a state refers to
 */
public record BackupWriter(
        NodeContext node, Supplier<SnapshotImage> snapshots, Function<State, Stream<String>> references) {
    private static final int COMMIT_TIMEOUT_SECONDS = 10;

    Manifest write(Claim claim) throws IOException {
        // Without this key in the backup, content that is written later could not be exported.
        node.contents().createKey();
        String id = newId(BackupState.MANIFESTS);
        // Before the snapshot is taken, so that no blob of it is deleted while it is written.
        commit(new StartBackup(new StoredBackup(id, claim.installation(), List.of(), List.of())));
        Manifest manifest;
        try {
            manifest = store(id, claim, snapshots.get());
        } catch (IOException | RuntimeException failed) {
            var _ = node.commands().submit(new RemoveBackups(List.of(id)));
            throw failed;
        }
        commit(new CompleteBackup(manifest.backup()));
        return manifest;
    }

    private Manifest store(String id, Claim claim, SnapshotImage image) throws IOException {
        var blobs = new BackupBlobs(node.storage().blobs());
        Supplier<String> partIds = () -> newId(BackupState.PARTS);
        EncryptionKey key = node.keyring().forEncryption(EncryptedValues.fingerprintInUse(image.state()));
        MessageDigest digest = Manifest.newDigest();
        var bytes = new AtomicLong();
        List<String> snapshotParts = blobs.write(
                out -> image.writeTo(
                        new DigestOutputStream(out, digest) {
                            @Override
                            public void write(byte[] data, int offset, int length) throws IOException {
                                bytes.addAndGet(length);
                                super.write(data, offset, length);
                            }
                        },
                        node.clock().nowMillis()),
                partIds,
                (part, payload) -> Base64.getDecoder().decode(key.encrypt(payload, part)));
        List<String> referenceParts =
                blobs.writeReferences(references.apply(image.state()).distinct(), partIds);
        var manifest = new Manifest(
                Manifest.FORMAT,
                new StoredBackup(id, claim.installation(), snapshotParts, referenceParts),
                key.fingerprint(),
                bytes.get(),
                HexFormat.of().formatHex(digest.digest()),
                Manifest.countRows(image.state()));
        blobs.put(id, manifest.encode());
        return manifest;
    }

    String newId(BlobIds ids) {
        return ids.id(node.clock().nowMillis(), node.random().nextLong());
    }

    /** Returns once this node has applied the command. */
    void commit(Command command) throws IOException {
        try {
            Reply reply = node.commands()
                    .submit(command)
                    .thenCompose(done -> node.replica().await(done.index()).thenApply(_ -> done.reply()))
                    .orTimeout(COMMIT_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join();
            if (reply instanceof Reply.Rejection rejection) {
                throw new IOException("a command was rejected: " + rejection);
            }
        } catch (CompletionException failed) {
            throw new IOException("the control plane did not commit a command", failed.getCause());
        }
    }
}
