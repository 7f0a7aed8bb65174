package io.gantry.worker.volume;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.check.Check;
import io.gantry.common.disk.WholeFile;
import io.gantry.worker.volume.VolumeException.Retry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A worker's attachment of an RBD image. Its files in the volume's directory outlive the worker's process.
 *
 * @param configured null if the worker has no Ceph settings, and so can only close it
 */
record CephDisk(@Nullable Ceph configured, Path home) implements Disk, WriterRegistry.Image {

    /** Holds the epoch that the control plane last gave this worker, and marks a volume as one in Ceph. */
    static final String EPOCH = "ceph-epoch";

    private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

    /** Ceph drops the watch of a client that pauses for 30 s, whose address would then be missed. */
    private static final Duration MAX_WATCH_DELAY = Duration.ofSeconds(20);

    /**
     * A mapped image. It may be written only once it has an {@code epoch} other than 0.
     *
     * @param device empty from before the image is mapped until its device is known
     */
    private record Mapping(String boot, RbdMapper mapper, String device, long epoch, List<String> addresses) {}

    static boolean isIn(Path home) {
        return Files.exists(home.resolve(EPOCH));
    }

    private long epoch() throws IOException {
        return Long.parseLong(Files.readString(home.resolve(EPOCH)));
    }

    void raiseEpoch(long epoch) throws IOException {
        if (epoch > epoch()) {
            WholeFile.write(home.resolve(EPOCH), Long.toString(epoch).getBytes(StandardCharsets.UTF_8));
        }
    }

    String name() {
        return home.getFileName().toString();
    }

    Ceph ceph() throws VolumeException {
        if (configured == null) {
            throw new VolumeException("the volume is in Ceph, and the worker has no ceph-config");
        }
        return configured;
    }

    private Path mappingFile() {
        return home.resolve("mapping.json");
    }

    private Path point() {
        return home.resolve("fuse");
    }

    /** Also true for what a reboot has left of it. Never blocks. */
    boolean hasMapping() {
        return Files.exists(mappingFile());
    }

    /** Null if there is none since the last boot. */
    private @Nullable Mapping mapping() throws IOException {
        try {
            Mapping mapping = AcsJson.mapper().readValue(Files.readAllBytes(mappingFile()), Mapping.class);
            return mapping.boot().equals(Files.readString(BOOT_ID)) ? mapping : null;
        } catch (NoSuchFileException closed) {
            return null;
        }
    }

    private void store(RbdMapper mapper, String device, long epoch, List<String> addresses) throws IOException {
        var mapping = new Mapping(Files.readString(BOOT_ID), mapper, device, epoch, addresses);
        WholeFile.write(mappingFile(), AcsJson.mapper().writeValueAsBytes(mapping));
    }

    @Override
    public @Nullable Path lastOpened() throws IOException {
        Mapping mapping = mapping();
        return mapping == null
                        || mapping.device().isEmpty()
                        || mapping.mapper().isRemoved(Path.of(mapping.device()), name())
                ? null
                : Path.of(mapping.device());
    }

    private @Nullable Path opened() throws IOException, InterruptedException {
        Mapping mapping = mapping();
        return mapping != null
                        && !mapping.device().isEmpty()
                        && mapping.mapper().isMapped(Path.of(mapping.device()), name(), point())
                ? Path.of(mapping.device())
                : null;
    }

    /** Whether it is open for another attachment than the latest that the worker was given. Never blocks. */
    boolean isOutdated() throws IOException {
        Mapping mapping = mapping();
        return mapping != null && mapping.epoch() != epoch();
    }

    /** Ends its client if another worker has fenced it, so that its task can stop. */
    void abortIfFenced() throws IOException, InterruptedException {
        Mapping mapping = mapping();
        if (mapping == null || mapping.epoch() == 0 || opened() == null) {
            return;
        }
        Map<String, String> metadata = Objects.requireNonNullElse(ceph().metadata(name()), Map.of());
        // This worker's own next attachment also replaces the entry.
        if (!new WriterRegistry(this, mapping.epoch()).isIn(metadata)
                && !new WriterRegistry(this, epoch()).isIn(metadata)
                && mapping.equals(mapping())) {
            mapping.mapper().abort(Path.of(mapping.device()), point());
        }
    }

    /** Whether its client has been fenced or has died, so that it must be closed before it is opened again. */
    boolean isBroken() throws IOException, InterruptedException {
        Path device = opened();
        if (device == null) {
            return hasMapping();
        }
        abortIfFenced();
        Programs.Result read = Programs.pipe(
                Programs.command("dd", "if=" + device, "of=/dev/null", "iflag=direct", "bs=4096", "count=1"));
        if (read.status() < 0) {
            Ceph.check(read);
        }
        return read.status() != 0;
    }

    @Override
    public Path open() throws IOException, InterruptedException {
        long epoch = epoch();
        Mapping mapping = opened() == null ? null : mapping();
        if (mapping != null && mapping.epoch() == epoch) {
            return Path.of(mapping.device());
        }
        List<String> own = mapping == null ? List.of() : mapping.addresses();
        if (own.isEmpty()) {
            unmap();
        }
        List<String> addresses = new WriterRegistry(this, epoch).acquire(own, this::map);
        Mapping mapped = Check.present(mapping(), name());
        store(mapped.mapper(), mapped.device(), epoch, addresses);
        return Path.of(mapped.device());
    }

    private List<String> map() throws IOException, InterruptedException {
        RbdMapper mapper = RbdMapper.detect();
        if (mapper == null) {
            throw new VolumeException("the worker has neither the kernel module rbd, nor rbd-nbd, nor rbd-fuse");
        }
        store(mapper, "", 0, List.of());
        long began = System.nanoTime();
        Path device = mapper.map(ceph(), name(), point());
        store(mapper, device.toString(), 0, List.of());
        String address = mapper.address(device);
        if (address != null) {
            return List.of(address);
        }
        // Any other watcher is an earlier client, so fencing it with this one does no harm.
        List<String> addresses = ceph().watchers(name());
        if (addresses.isEmpty() || System.nanoTime() - began > MAX_WATCH_DELAY.toNanos()) {
            throw new VolumeException(Retry.ALWAYS, "Ceph is slow");
        }
        return addresses;
    }

    @Override
    public void extend(long bytes) throws IOException, InterruptedException {
        Path device = open();
        if (sizeOf(device) < bytes) {
            Check.present(mapping(), name()).mapper().resize(ceph(), device, name(), point(), bytes);
        }
        // rbd-nbd follows a moment later.
        if (sizeOf(device) < bytes) {
            throw new VolumeException(Retry.ALWAYS, "the device has not grown yet");
        }
    }

    private static long sizeOf(Path device) throws IOException, InterruptedException {
        return Long.parseLong(Programs.run("blockdev", "--getsize64", device));
    }

    /** Nothing may be mounted on it. Needs no answer from Ceph. */
    void close() throws IOException, InterruptedException {
        Mapping mapping = mapping();
        unmap();
        if (mapping != null && mapping.epoch() != 0 && configured != null) {
            try {
                new WriterRegistry(this, mapping.epoch()).release();
            } catch (VolumeException away) {
                LoggerFactory.getLogger(CephDisk.class)
                        .atInfo()
                        .addKeyValue("image", name())
                        .addKeyValue("error", away.getMessage())
                        .log("a closed client stays registered, and is fenced later");
            }
        }
    }

    private void unmap() throws IOException, InterruptedException {
        Mapping mapping = mapping();
        if (mapping != null && mapping.device().isEmpty()) {
            mapping.mapper().unmapUnrecorded(name(), point());
        } else if (mapping != null) {
            mapping.mapper().unmap(Path.of(mapping.device()), name(), point());
        }
        Files.deleteIfExists(mappingFile());
    }

    @Override
    public Map<String, String> metadata() throws IOException, InterruptedException {
        Map<String, String> values = ceph().metadata(name());
        if (values == null) {
            throw new VolumeException("the image " + ceph().spec(name()) + " is missing in Ceph");
        }
        return values;
    }

    @Override
    public void set(String key, String value) throws IOException, InterruptedException {
        ceph().setMetadata(name(), key, value);
    }

    @Override
    public void remove(String key) throws IOException, InterruptedException {
        ceph().remove("image-meta", "remove", ceph().spec(name()), key);
    }

    @Override
    public void blocklist(String address) throws IOException, InterruptedException {
        ceph().blocklist(address);
    }
}
