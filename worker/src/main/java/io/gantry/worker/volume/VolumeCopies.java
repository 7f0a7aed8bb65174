package io.gantry.worker.volume;

import io.gantry.common.disk.DirectoryCheck;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumePassphrase;
import io.gantry.worker.linux.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The copies of volumes from which jobs upload snapshots. */
final class VolumeCopies {
    /** Marks the directory of a copy whose deletion frees its whole size. */
    private static final String UNSHARED = "unshared";

    private final VolumeStore store;
    private final VolumeSettings settings;

    /** The size of the copies in progress, which must fit on the disk together. */
    private final AtomicLong copyingBytes = new AtomicLong();

    private final Set<VolumeKey> copyingMounted = ConcurrentHashMap.newKeySet();
    private final UnchangedVolumes unchanged = new UnchangedVolumes();

    VolumeCopies(VolumeStore store, VolumeSettings settings) {
        this.store = store;
        this.settings = settings;
    }

    /** Holds the copy of a volume for a job. That of an encrypted volume is encrypted with it. */
    Path directory(VolumeKey key, String job) throws VolumeException {
        return (store.encrypted(key).exists() ? store.encrypted(key).root() : settings.directory())
                .resolve(VolumeStore.COPIES)
                .resolve(job);
    }

    /** The directories of all copies but those in locked volumes and in Ceph, named after their jobs. */
    List<Path> all() throws IOException {
        var all = new ArrayList<>(VolumeStore.list(store.path(VolumeStore.COPIES)));
        for (VolumeKey key : store.keys()) {
            if (!store.isShared(key)) {
                all.addAll(VolumeStore.list(store.encrypted(key).root().resolve(VolumeStore.COPIES)));
            }
        }
        return all;
    }

    /**
     * Makes a crash-consistent copy of a volume's image, once for a job, so that waiting, retries and restarts keep its
     * point in time.
     */
    void make(VolumeKey key, String job, @Nullable VolumePassphrase passphrase)
            throws IOException, InterruptedException {
        boolean isEncrypted = store.encrypted(key).exists();
        if (isEncrypted) {
            store.closeIfBroken(key);
            store.encrypted(key).unlock(passphrase);
        }
        Path directory = directory(key, job);
        if (Files.exists(directory.resolve(VolumeStore.IMAGE))) {
            return;
        }
        long size = store.requireSize(key);
        if (store.isShared(key) && !isEncrypted) {
            // Opening it fences a writer that was given up.
            store.closeIfBroken(key);
            store.cephDisk(key).open();
            store.cephImages(key).snapshot(VolumeStore.name(key), job, store.mountPoint(key), settings.freezeLimit());
            return;
        }
        if (isEncrypted) {
            store.reserve(key, passphrase, size);
        }
        writeCopy(directory, partial -> copyImage(key, job, partial));
    }

    /** Completes the {@link #make copy} of a volume in Ceph. It needs no lock, so a task can start meanwhile. */
    void export(VolumeKey key, String job) throws IOException, InterruptedException {
        Path directory = directory(key, job);
        if (store.isShared(key) && !Files.exists(directory.resolve(VolumeStore.IMAGE))) {
            long used = Math.min(store.requireSize(key), store.cephImages(key).usedBytes(VolumeStore.name(key)));
            writeCopy(
                    directory,
                    partial -> withSpace(
                            used, partial, () -> store.cephImages(key).export(VolumeStore.name(key), job, partial)));
            store.cephImages(key).removeSnapshot(VolumeStore.name(key), job);
        }
    }

    /** Thaws a volume in Ceph, and removes what ended jobs have left there. */
    void removeShared(VolumeKey key, Predicate<String> hasEnded) throws IOException, InterruptedException {
        LoopMounts.thaw(store.mountPoint(key));
        for (Path copy : VolumeStore.list(store.encrypted(key).root().resolve(VolumeStore.COPIES))) {
            if (hasEnded.test(copy.getFileName().toString())) {
                VolumeStore.deleteTree(copy);
            }
        }
        for (String job : store.cephImages(key).snapshots(VolumeStore.name(key))) {
            if (hasEnded.test(job)) {
                store.cephImages(key).removeSnapshot(VolumeStore.name(key), job);
            }
        }
    }

    private interface FileWriter {
        void write(Path file) throws IOException, InterruptedException;
    }

    private static void writeCopy(Path directory, FileWriter writer) throws IOException, InterruptedException {
        PrivateDirectory.ensure(directory.resolve("..").normalize());
        Files.createDirectories(directory);
        Path partial = directory.resolve(VolumeStore.IMAGE + ".partial");
        try {
            Files.deleteIfExists(partial);
            writer.write(partial);
            DirectoryCheck.syncAll(directory);
            Files.move(partial, directory.resolve(VolumeStore.IMAGE), StandardCopyOption.ATOMIC_MOVE);
            DirectoryCheck.sync(directory);
            DirectoryCheck.syncParent(directory);
        } finally {
            Files.deleteIfExists(partial);
        }
    }

    private void copyImage(VolumeKey key, String job, Path copy) throws IOException, InterruptedException {
        Path image = store.image(key);
        Path point = store.mountPoint(key);
        if (!LoopMounts.isMounted(point) && LoopMounts.device(image).isEmpty()) {
            if (!reflink(image, copy)) {
                withSpaceFor(image, copy, () -> BlockCopy.ofUnused(image, copy, () -> requireSpace(0)));
            }
            return;
        }
        LoopMounts.mount(image, point);
        var freeze = new Freeze(point, settings.freezeLimit());
        Operations.Operation mark = () -> unchanged.mark(key, job, point);
        if (hasReflinks(copy)) {
            freeze.flush();
            freeze.during(() -> {
                if (reflink(image, copy)) {
                    mark.run();
                }
            });
        }
        if (!Files.exists(copy)) {
            copyingMounted.add(key);
            try {
                withSpaceFor(image, copy, () -> BlockCopy.ofMounted(image, copy, () -> requireSpace(0), freeze, mark));
            } finally {
                copyingMounted.remove(key);
            }
        }
    }

    /** Whether a volume is mounted, and stays locked for as long as it takes to copy its data. */
    boolean isCopyingMounted(VolumeKey key) {
        return copyingMounted.contains(key);
    }

    UnchangedVolumes unchanged() {
        return unchanged;
    }

    /** Tries it with an empty file, as a failed attempt with the image would cost a freeze. */
    private boolean hasReflinks(Path copy) throws IOException, InterruptedException {
        Path empty = Files.write(copy.resolveSibling("empty"), new byte[0]);
        try {
            return reflink(empty, copy);
        } finally {
            Files.delete(empty);
            Files.deleteIfExists(copy);
        }
    }

    /** Leaves no copy if it fails. Writes to the file wait until it ends, also after a thaw, so it has a limit. */
    private boolean reflink(Path file, Path copy) throws IOException, InterruptedException {
        Programs.Result result = Programs.pipe(Programs.command(
                "timeout",
                "-s",
                "KILL",
                settings.freezeLimit().toMillis() / 1000.0,
                "cp",
                "--reflink=always",
                file,
                copy));
        if (result.status() != 0) {
            Files.deleteIfExists(copy);
        }
        return result.status() == 0;
    }

    private void withSpaceFor(Path image, Path copy, Operations.Operation write)
            throws IOException, InterruptedException {
        withSpace(BlockDevice.SECTOR_BYTES * Long.parseLong(Programs.run("stat", "--format=%b", image)), copy, write);
    }

    private void withSpace(long bytes, Path copy, Operations.Operation write) throws IOException, InterruptedException {
        try {
            requireSpace(copyingBytes.addAndGet(bytes));
            write.run();
            Files.write(copy.resolveSibling(UNSHARED), new byte[0]);
        } finally {
            copyingBytes.addAndGet(-bytes);
        }
    }

    /** A copy gives way before the disk is so full that the worker stops tasks. */
    private void requireSpace(long bytes) throws IOException {
        DiskSpace disk = DiskSpace.of(settings.directory());
        store.requireSpace(bytes, Math.max(VolumeStore.RESERVED_BYTES, disk == null ? 0 : disk.reserveBytes() / 2 * 3));
    }

    /** Throws if a job has a complete copy that shares no blocks with its volume, and the disk lacks space. */
    void requireSpaceBeside(String job) throws IOException {
        if (Files.exists(store.path(VolumeStore.COPIES).resolve(job).resolve(UNSHARED))) {
            requireSpace(0);
        }
    }
}
