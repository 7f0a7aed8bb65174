package io.gantry.worker.volume;

import io.gantry.common.volume.VolumePassphrase;
import io.gantry.worker.volume.VolumeException.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * An XFS file system in an encrypted file, which holds a volume's image and the copies for its snapshots. The holes of
 * that image read as zeros, which those of a dm-crypt device do not, so it is the same sparse image as on any other
 * worker.
 *
 * @param home the volume's directory
 * @param disk holds the ciphertext
 */
record EncryptedDirectory(Path home, Disk disk, BlockEncryption encryption) {

    /** Empty for a volume in Ceph. */
    static final String FILE = "encrypted.img";

    /** For the header, the log, and what XFS preallocates. */
    private static final long OVERHEAD_BYTES = 1L << 30;

    private static final int MAX_UNMOUNT_ATTEMPTS = 25;
    private static final Duration UNMOUNT_DELAY = Duration.ofMillis(200);

    /** One on the worker's disk. */
    EncryptedDirectory(Path home, BlockEncryption encryption) {
        this(home, new Disk.Local(home.resolve(FILE)), encryption);
    }

    /** Where its files are while it is unlocked. */
    Path root() {
        return home.resolve("unlocked");
    }

    boolean exists() {
        return Files.exists(home.resolve(FILE));
    }

    boolean isUnlocked() throws IOException {
        return LoopMounts.isMounted(root());
    }

    /** Creates it with room for files of this size, and unlocks it. */
    void create(VolumePassphrase passphrase, long bytes) throws IOException, InterruptedException {
        disk.extend(fileBytes(bytes));
        encryption.format(disk.open(), passphrase);
        // The log is written in full, so it has the least size.
        FileSystems.createXfs(encryption.open(disk.open(), passphrase), "-K", "-m", "reflink=1", "-l", "size=64m");
        unlock(passphrase);
    }

    /** Mounts it unless it is mounted. */
    void unlock(@Nullable VolumePassphrase passphrase) throws IOException, InterruptedException {
        Path file = disk.open();
        if (!isUnlocked()) {
            Path device = encryption.open(file, require(passphrase));
            try {
                Files.createDirectories(root());
                Programs.run(
                        "mount",
                        "-t",
                        "xfs",
                        "-o",
                        "nodev,nosuid,noatime,discard,nouuid"
                                + (disk instanceof Disk.Local ? "" : LoopMounts.NEEDS_NETWORK),
                        device,
                        root());
            } catch (IOException failure) {
                encryption.close(file);
                throw failure;
            }
        }
    }

    /** Unlocks it, and grows it until files of this size fit. The space is not allocated. */
    void reserve(@Nullable VolumePassphrase passphrase, long bytes) throws IOException, InterruptedException {
        unlock(passphrase);
        if (root().toFile().getTotalSpace() < fileBytes(bytes) - OVERHEAD_BYTES / 2) {
            disk.extend(fileBytes(bytes));
            encryption.resize(disk.open(), require(passphrase));
            Programs.run("xfs_growfs", "-d", root());
        }
    }

    /** Does nothing if it does not exist. The image in it must not be mounted. */
    void lock() throws IOException, InterruptedException {
        if (!exists()) {
            return;
        }
        // The kernel releases the image a moment after its last unmount.
        for (int attempt = 1; isUnlocked(); attempt++) {
            if (attempt == MAX_UNMOUNT_ATTEMPTS) {
                Programs.run("umount", root());
            } else if (Programs.pipe(Programs.command("umount", root())).status() != 0) {
                Thread.sleep(UNMOUNT_DELAY);
            }
        }
        // This also removes the copies of the mount in other mount namespaces.
        Files.deleteIfExists(root());
        Path file = disk.lastOpened();
        if (file != null) {
            encryption.close(file);
        }
    }

    /** In whole MiB. XFS keeps up to a few percent for its own trees. */
    private static long fileBytes(long bytes) {
        return (bytes + bytes / 16 + OVERHEAD_BYTES) >> 20 << 20;
    }

    private static VolumePassphrase require(@Nullable VolumePassphrase passphrase) throws VolumeException {
        if (passphrase == null) {
            throw new VolumeException(
                    Retry.ALWAYS, "the volume is encrypted, and the control plane has not sent its key");
        }
        return passphrase;
    }
}
