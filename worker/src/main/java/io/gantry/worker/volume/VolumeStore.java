package io.gantry.worker.volume;

import io.gantry.common.check.Check;
import io.gantry.common.disk.DirectoryCheck;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.disk.WholeFile;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumePassphrase;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The volumes in a worker's directory. A volume is built in {@code tmp} and renamed into {@code images}, so it is
 * complete or absent. The directory of a volume in Ceph holds only what the worker knows of it. Change a volume only
 * within {@link #locked}.
 */
public final class VolumeStore {
    /** The name of every volume's image, on disk and in snapshots. */
    static final String IMAGE = "disk.img";

    /** Holds the previous size from before the image is extended until its file system is. */
    private static final String GROWING = "growing";

    /** Holds the size of an encrypted volume, whose image cannot be seen while it is locked. */
    private static final String SIZE = "size";

    static final String COPIES = "copies";

    /** Left free for the volumes in use, which get I/O errors when the disk is full. */
    static final long RESERVED_BYTES = 256 << 20;

    private static final Pattern NAME = Pattern.compile("([\\w-]{1,100})\\.(\\d{1,18})");

    private final VolumeSettings settings;
    private final BlockEncryption encryption;
    private final Path images;
    private final Path mounts;
    private final Path temporary;
    private final @Nullable Ceph ceph;

    /** The listed volumes of which Ceph has said that it has no image, with the epoch in which it did. */
    private final Map<VolumeKey, Long> absent = new ConcurrentHashMap<>();

    private final VolumeCopies copies;
    private final KeyedLocks<VolumeKey> locks = new KeyedLocks<>();

    VolumeStore(VolumeSettings settings, BlockEncryption encryption) {
        this.encryption = encryption;
        this.settings = settings;
        copies = new VolumeCopies(this, settings);
        try {
            ceph = settings.ceph() == null ? null : Ceph.of(settings.ceph());
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid.getMessage(), invalid);
        }
        images = settings.directory().resolve("images");
        mounts = settings.directory().resolve("mounts");
        temporary = settings.directory().resolve("tmp");
    }

    /** The ids of the volumes that have an image in a {@code volume-dir}. */
    public static List<String> volumeIds(Path directory) throws IOException {
        return keys(directory.resolve("images")).stream()
                .map(VolumeKey::id)
                .distinct()
                .toList();
    }

    /** Unmounts and locks the volumes in the {@code volume-dir} of a stopped worker. */
    public static void unmountAll(Path directory) throws IOException, InterruptedException {
        unmountAll(directory, new Cryptsetup());
    }

    static void unmountAll(Path directory, BlockEncryption encryption) throws IOException, InterruptedException {
        for (Path point : mountPoints(directory.resolve("mounts"))) {
            if (!CephDisk.isIn(directory.resolve("images").resolve(point.getFileName()))) {
                removeTrace(point);
            }
            LoopMounts.unmount(point);
        }
        lockAll(directory.resolve("images"), encryption);
        lockAll(directory.resolve("tmp"), encryption);
    }

    private static void removeTrace(Path point) {
        try {
            if (LoopMounts.isMounted(point)) {
                WriteTrace.remove(BlockDevice.of(point));
            }
        } catch (IOException broken) {
            // It only takes memory, until the next snapshot on that device replaces it.
        }
    }

    private static void lockAll(Path parent, BlockEncryption encryption) throws IOException, InterruptedException {
        for (Path home : list(parent)) {
            new EncryptedDirectory(home, disk(home, null), encryption).lock();
            if (CephDisk.isIn(home)) {
                new CephDisk(null, home).close();
            }
        }
    }

    private static List<Path> mountPoints(Path mounts) throws IOException {
        return list(mounts).stream()
                .filter(path -> !path.toString().endsWith(".lock"))
                .toList();
    }

    /** Thaws all volumes, and removes what an earlier worker process left incomplete. */
    void recover() throws IOException, InterruptedException {
        for (Path point : mountPoints(mounts)) {
            if (key(point) == null) {
                LoopMounts.unmount(point);
            } else if (!CephDisk.isIn(images.resolve(
                    point.getFileName()))) { // Ceph may be away, so CephMonitor thaws its volumes in the background.
                LoopMounts.thaw(point);
                removeTrace(point);
            }
        }
        if (Files.exists(temporary)) {
            lockAll(temporary, encryption);
            deleteTree(temporary);
        }
        // restic does not fsync its cache, and older versions take a torn file for corrupt data.
        if (Files.exists(path("cache"))) {
            deleteTree(path("cache"));
        }
    }

    void locked(VolumeKey key, Operations.Operation operation) throws IOException, InterruptedException {
        locks.run(key, operation);
    }

    List<VolumeKey> keys() throws IOException {
        return keys(images);
    }

    private static List<VolumeKey> keys(Path images) throws IOException {
        return list(images).stream()
                .flatMap(path -> Stream.ofNullable(key(path)))
                .toList();
    }

    static boolean isValid(VolumeKey key) {
        return NAME.matcher(key.id() + '.' + key.generation()).matches();
    }

    private static @Nullable VolumeKey key(Path path) {
        return key(path.getFileName().toString());
    }

    static @Nullable VolumeKey key(String text) {
        Matcher name = NAME.matcher(text);
        return name.matches() ? new VolumeKey(name.group(1), Long.parseLong(name.group(2))) : null;
    }

    static String name(VolumeKey key) throws VolumeException {
        if (!isValid(key)) {
            throw new VolumeException("the id or generation of the volume is not valid");
        }
        return key.id() + '.' + key.generation();
    }

    private Path home(VolumeKey key) throws VolumeException {
        return images.resolve(name(key));
    }

    EncryptedDirectory encrypted(VolumeKey key) throws VolumeException {
        return new EncryptedDirectory(home(key), disk(home(key), ceph), encryption);
    }

    private static Disk disk(Path home, @Nullable Ceph ceph) {
        Path encrypted = home.resolve(EncryptedDirectory.FILE);
        return CephDisk.isIn(home)
                ? new CephDisk(ceph, home)
                : new Disk.Local(Files.exists(encrypted) ? encrypted : home.resolve(IMAGE));
    }

    CephDisk cephDisk(VolumeKey key) throws VolumeException {
        return new CephDisk(ceph, home(key));
    }

    CephImages cephImages(VolumeKey key) throws VolumeException {
        return new CephImages(cephDisk(key).ceph());
    }

    @Nullable String cephPool() {
        return ceph == null ? null : ceph.id();
    }

    PoolListing listPool(long request) throws IOException, InterruptedException {
        Ceph pool = Check.present(ceph, "ceph");
        return new PoolListing(request, pool.id(), new CephImages(pool).list());
    }

    /** Whether the worker knows a volume to be in Ceph. */
    boolean isShared(VolumeKey key) throws VolumeException {
        return isValid(key) && CephDisk.isIn(home(key));
    }

    /** Whether Ceph must be asked if a volume exists. */
    boolean needsProbe(DesiredVolume volume) throws VolumeException {
        return volume.shared() != null
                && !isShared(volume.key())
                && !Long.valueOf(volume.shared().epoch()).equals(absent.get(volume.key()));
    }

    /**
     * Records the epochs of the listed volumes in Ceph, so that a task can mount its volume after a reboot without a
     * control plane.
     */
    void adopt(List<DesiredVolume> listed) throws IOException {
        absent.keySet().retainAll(listed.stream().map(DesiredVolume::key).collect(Collectors.toSet()));
        for (DesiredVolume volume : listed) {
            if (volume.shared() != null && isShared(volume.key())) {
                cephDisk(volume.key()).raiseEpoch(volume.shared().epoch());
            }
        }
    }

    /** Asks Ceph for a volume, and gives it a directory if it exists. */
    void probe(DesiredVolume volume) throws IOException, InterruptedException {
        VolumeKey key = volume.key();
        DesiredVolume.Shared shared = Check.present(volume.shared(), key);
        if (ceph == null || !ceph.id().equals(shared.pool())) {
            throw new VolumeException(
                    VolumeException.Retry.ALWAYS,
                    "the volume is in the Ceph pool " + shared.pool() + ", which the worker's settings do not name");
        }
        Map<String, String> metadata = ceph.metadata(name(key));
        if (metadata == null) {
            if (volume.intent() == DesiredVolume.Intent.DELETE) {
                cephImages(key).delete(name(key));
            }
            absent.put(key, shared.epoch());
            return;
        }
        String size = metadata.getOrDefault(CephImages.SIZE, "");
        if (!size.matches("[0-9]{1,18}")) {
            throw new VolumeException(
                    VolumeException.Retry.ALWAYS,
                    "the image " + ceph.spec(name(key)) + " lacks its metadata " + CephImages.SIZE);
        }
        Path staged = Files.createTempDirectory(directory("tmp"), "ceph-");
        writeSize(staged.resolve(SIZE), Long.parseLong(size));
        writeSize(staged.resolve(CephDisk.EPOCH), shared.epoch());
        if (Boolean.parseBoolean(metadata.get(CephImages.ENCRYPTED))) {
            Files.createFile(staged.resolve(EncryptedDirectory.FILE));
        }
        publish(staged, key);
        absent.remove(key);
    }

    private void publish(Path staged, VolumeKey key) throws IOException {
        DirectoryCheck.syncAll(staged);
        Files.move(staged, directory("images").resolve(name(key)), StandardCopyOption.ATOMIC_MOVE);
        DirectoryCheck.sync(images);
        DirectoryCheck.sync(settings.directory());
    }

    @Nullable String cephProblem(VolumeKey key) throws IOException, InterruptedException {
        return cephDisk(key).ceph().problem(name(key));
    }

    /** Opens a volume in Ceph that is not encrypted. */
    Path image(VolumeKey key) throws IOException, InterruptedException {
        return encrypted(key).exists()
                ? encrypted(key).root().resolve(IMAGE)
                : disk(home(key), ceph).open();
    }

    boolean isUnlocked(VolumeKey key) throws IOException {
        return isShared(key)
                ? cephDisk(key).hasMapping()
                : isValid(key) && encrypted(key).isUnlocked();
    }

    /** Unmounts a volume and, if it is encrypted, removes its key from the kernel. Closes an image in Ceph. */
    void lock(VolumeKey key) throws IOException, InterruptedException {
        unmount(key);
        encrypted(key).lock();
        if (isShared(key)) {
            cephDisk(key).close();
        }
    }

    Path mountPoint(VolumeKey key) throws VolumeException {
        return mounts.resolve(name(key));
    }

    /** Null if the volume does not exist. */
    @Nullable Long sizeBytes(VolumeKey key) throws IOException {
        try {
            if (!isValid(key)) {
                return null;
            }
            if (encrypted(key).exists() || isShared(key)) {
                return Long.parseLong(Files.readString(home(key).resolve(SIZE)));
            }
            long length = Files.size(home(key).resolve(IMAGE));
            try {
                return Long.parseLong(Files.readString(home(key).resolve(GROWING)));
            } catch (NoSuchFileException notGrowing) {
                return length;
            }
        } catch (NoSuchFileException absent) {
            return null;
        }
    }

    /** Also true for what a reboot has left of a mount. */
    boolean hasMountPoint(VolumeKey key) throws IOException {
        return isValid(key) && Files.exists(mountPoint(key));
    }

    long freeBytes() throws IOException {
        Path existing = settings.directory();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return DirectoryCheck.freeBytes(existing);
    }

    Path path(String name) {
        return settings.directory().resolve(name);
    }

    /** A subdirectory of the store, created if necessary. */
    Path directory(String name) throws IOException {
        Path directory = path(name);
        PrivateDirectory.ensure(directory);
        return directory;
    }

    void create(DesiredVolume volume, Restic restic) throws IOException, InterruptedException {
        String name = name(volume.key());
        requireSpace(volume.source() == null ? 0 : restic.sizeBytes(volume.source()), RESERVED_BYTES);
        Path staged = Files.createTempDirectory(directory("tmp"), "new-");
        var encrypted = new EncryptedDirectory(staged, encryption);
        VolumePassphrase passphrase = volume.passphrase();
        Path root = passphrase == null ? staged : encrypted.root();
        Path image = root.resolve(IMAGE);
        Path point = directory("mounts").resolve(staged.getFileName());
        try {
            if (passphrase != null) {
                encrypted.create(passphrase, volume.sizeBytes());
            }
            if (volume.source() == null) {
                extend(image, volume.sizeBytes());
                LoopMounts.format(image, volume.fileSystemType());
                LoopMounts.mount(image, point);
                // The container may run as any user.
                Files.setPosixFilePermissions(point, PosixFilePermissions.fromString("rwxrwxrwx"));
            } else {
                restic.restoreImage(volume.source(), root);
                LoopMounts.mount(image, point);
                LoopMounts.unmount(point);
                if (Files.size(image) < volume.sizeBytes()) {
                    extend(image, volume.sizeBytes());
                    LoopMounts.resize(image, point);
                }
            }
            LoopMounts.unmount(point);
            long size = Files.size(image);
            if (passphrase != null) {
                writeSize(staged.resolve(SIZE), size);
                encrypted.lock();
            }
            if (volume.shared() == null) {
                publish(staged, volume.key());
            } else {
                cephImages(volume.key())
                        .upload(disk(staged, null).open(), name, volume.shared().epoch(), size, passphrase != null);
                probe(volume);
            }
        } finally {
            LoopMounts.unmount(point);
            encrypted.lock();
            deleteTree(staged);
        }
    }

    private static void writeSize(Path file, long bytes) throws IOException {
        WholeFile.write(file, Long.toString(bytes).getBytes(StandardCharsets.UTF_8));
    }

    static void extend(Path image, long bytes) throws IOException {
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(Math.max(bytes, file.length()));
            file.getFD().sync();
        } catch (IOException failure) {
            throw new VolumeException(
                    "the worker cannot create a file of %d bytes: %s".formatted(bytes, failure.getMessage()));
        }
    }

    void requireSpace(long bytes, long reserveBytes) throws IOException {
        long free = freeBytes();
        if (free < bytes + reserveBytes) {
            throw new VolumeException("the worker's disk is full: %s has %d MiB free and needs %d MiB"
                    .formatted(settings.directory(), free >> 20, (bytes + reserveBytes) >> 20));
        }
    }

    long requireSize(VolumeKey key) throws IOException {
        Long size = sizeBytes(key);
        if (size == null) {
            throw new VolumeException("the volume " + key.id() + " is missing on the worker");
        }
        return size;
    }

    void grow(DesiredVolume volume) throws IOException, InterruptedException {
        VolumeKey key = volume.key();
        Path marker = home(key).resolve(GROWING);
        boolean isEncrypted = encrypted(key).exists();
        if (isEncrypted) {
            reserve(key, volume.passphrase(), volume.sizeBytes());
            extend(image(key), volume.sizeBytes());
        } else {
            if (!isShared(key)) {
                writeSize(marker, requireSize(key));
            }
            disk(home(key), ceph).extend(volume.sizeBytes());
        }
        directory("mounts");
        LoopMounts.resize(image(key), mountPoint(key));
        if (isShared(key)) {
            cephDisk(key).set(CephImages.SIZE, Long.toString(volume.sizeBytes()));
        }
        if (isEncrypted || isShared(key)) {
            writeSize(home(key).resolve(SIZE), volume.sizeBytes());
        } else {
            Files.delete(marker);
        }
    }

    /** Makes room for an encrypted volume and its copies, which may come to share no blocks. */
    void reserve(VolumeKey key, @Nullable VolumePassphrase passphrase, long bytes)
            throws IOException, InterruptedException {
        EncryptedDirectory encrypted = encrypted(key);
        encrypted.unlock(passphrase);
        encrypted.reserve(
                passphrase, bytes * (1 + list(encrypted.root().resolve(COPIES)).size()));
    }

    void mount(VolumeKey key, @Nullable VolumePassphrase passphrase) throws IOException, InterruptedException {
        requireSize(key);
        closeIfBroken(key);
        if (encrypted(key).exists()) {
            encrypted(key).unlock(passphrase);
        }
        LoopMounts.mount(image(key), directory("mounts").resolve(name(key)));
    }

    void closeIfBroken(VolumeKey key) throws IOException, InterruptedException {
        if (isShared(key) && cephDisk(key).isBroken()) {
            lock(key);
        }
        if (isShared(key) && !cephDisk(key).hasMapping() && cephDisk(key).ceph().metadata(name(key)) == null) {
            // The next probe reports it as missing.
            forget(key);
            throw new VolumeException("the image " + name(key) + " is missing in Ceph");
        }
    }

    void unmount(VolumeKey key) throws IOException, InterruptedException {
        copies.unchanged().forget(key);
        LoopMounts.unmount(mountPoint(key));
    }

    VolumeCopies copies() {
        return copies;
    }

    void delete(VolumeKey key) throws IOException, InterruptedException {
        lock(key);
        if (isShared(key)) {
            cephImages(key).delete(name(key));
            forget(key);
        } else {
            deleteTree(home(key));
        }
    }

    /** Removes the directory of a volume in Ceph, which holds no data. */
    void forget(VolumeKey key) throws IOException, InterruptedException {
        Path removed = Files.createTempDirectory(directory("tmp"), "old-");
        Files.move(home(key), removed, StandardCopyOption.ATOMIC_MOVE);
        deleteTree(removed);
    }

    /** Does not follow links, enter mounts, or depend on the encoding of names. */
    static void deleteTree(Path tree) throws IOException, InterruptedException {
        // A cancelled operation must still remove its files.
        boolean interrupted = Thread.interrupted();
        try {
            Programs.run("rm", "-rf", "--one-file-system", "--", tree);
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** The entries of a directory, sorted; none if it does not exist. */
    static List<Path> list(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        } catch (NoSuchFileException absent) {
            return List.of();
        }
    }
}
