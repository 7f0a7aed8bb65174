package io.gantry.worker.volume;

import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.VolumeKey;
import io.gantry.worker.linux.Syscalls;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import tools.jackson.databind.JsonNode;

/**
 * Creates, exports and deletes the RBD images of volumes. An image is uploaded under another name, so it is complete or
 * absent.
 */
record CephImages(Ceph ceph) {

    /** The size of the volume, which is less than that of an image that is encrypted or growing. */
    static final String SIZE = "gantry.size";

    static final String ENCRYPTED = "gantry.encrypted";

    private static final String UPLOAD = ".upload.";
    private static final String SNAPSHOT_PREFIX = "gantry-";
    private static final int BLOCK_BYTES = 4 << 20;
    private static final int EEXIST = 17;

    /** Stores a sparse file as an image, unless there is one of that name by then. */
    void upload(Path file, String name, long epoch, long sizeBytes, boolean encrypted)
            throws IOException, InterruptedException {
        String staged = name + UPLOAD + epoch;
        ceph.remove("rm", "--no-progress", ceph.spec(staged));
        // With exclusive-lock, the kernel's client would refuse snapshots and resizing by any other.
        ceph.rbd("create", "--size=" + Files.size(file) + 'B', "--image-feature=layering", ceph.spec(staged));
        Ceph.check(Programs.feed(
                out -> writeDiff(file, out),
                ceph.command("rbd", "import-diff", "--no-progress", "-", ceph.spec(staged))));
        ceph.setMetadata(staged, SIZE, sizeBytes);
        ceph.setMetadata(staged, ENCRYPTED, encrypted);
        Programs.Result renamed = Programs.pipe(ceph.command("rbd", "rename", ceph.spec(staged), ceph.spec(name)));
        if (renamed.status() == EEXIST) {
            ceph.remove("rm", "--no-progress", ceph.spec(staged));
        } else {
            Ceph.check(renamed);
        }
    }

    /** Writes the file's data in RBD's incremental format, since {@code rbd import} would read its holes too. */
    private static void writeDiff(Path file, OutputStream out) throws IOException {
        out.write("rbd diff v1\n".getBytes(StandardCharsets.US_ASCII));
        byte[] block = new byte[BLOCK_BYTES];
        try (var in = new RandomAccessFile(file.toFile(), "r")) {
            for (Syscalls.Extent extent : Syscalls.dataExtents(file)) {
                in.seek(extent.start());
                for (long at = extent.start(); at < extent.end(); at += BLOCK_BYTES) {
                    int length = (int) Math.min(BLOCK_BYTES, extent.end() - at);
                    in.readFully(block, 0, length);
                    out.write(ByteBuffer.allocate(1 + 2 * Long.BYTES)
                            .order(ByteOrder.LITTLE_ENDIAN)
                            .put((byte) 'w')
                            .putLong(at)
                            .putLong(length)
                            .array());
                    out.write(block, 0, length);
                }
            }
        }
        out.write('e');
    }

    private String snapshotSpec(String name, String job) {
        return ceph.spec(name) + '@' + SNAPSHOT_PREFIX + job;
    }

    /** The jobs whose RBD snapshots an image has. */
    List<String> snapshots(String name) throws IOException, InterruptedException {
        return ceph.query("rbd", "snap", "ls", ceph.spec(name))
                .valueStream()
                .map(each -> each.path("name").asString())
                .filter(each -> each.startsWith(SNAPSHOT_PREFIX))
                .map(each -> each.substring(SNAPSHOT_PREFIX.length()))
                .toList();
    }

    /** Takes an RBD snapshot for a job, unless it has one. A mounted file system is frozen meanwhile. */
    void snapshot(String name, String job, Path point, Duration freezeLimit) throws IOException, InterruptedException {
        if (!snapshots(name).contains(job)) {
            new Freeze(point, freezeLimit)
                    .run(ceph.command("rbd", "snap", "create", snapshotSpec(name, job))
                            .command());
        }
    }

    /** At least what an export of one of its snapshots takes. */
    long usedBytes(String name) throws IOException, InterruptedException {
        // It has a row for each snapshot and one for the image, but a total only for a whole pool.
        return ceph.query("rbd", "du", ceph.spec(name))
                .path("images")
                .valueStream()
                .mapToLong(row -> row.path("used_size").asLong())
                .sum();
    }

    /** Writes a job's RBD snapshot to a sparse file. */
    void export(String name, String job, Path file) throws IOException, InterruptedException {
        Programs.Result result =
                Programs.pipe(ceph.command("rbd", "export", "--no-progress", snapshotSpec(name, job), file));
        if (result.errors().contains("No space left on device")) {
            throw new VolumeException("the worker's disk has no space for a copy of the volume");
        }
        Ceph.check(result);
    }

    void removeSnapshot(String name, String job) throws IOException, InterruptedException {
        ceph.remove("snap", "rm", "--no-progress", snapshotSpec(name, job));
    }

    /** The complete images of volumes. The pool may have others. */
    List<PoolListing.Image> list() throws IOException, InterruptedException {
        var images = new ArrayList<PoolListing.Image>();
        for (JsonNode name : ceph.query("rbd", "ls", ceph.settings().pool())) {
            VolumeKey key = VolumeStore.key(name.asString());
            Map<String, String> metadata = key == null ? null : ceph.metadata(name.asString());
            if (key != null
                    && metadata != null
                    && metadata.getOrDefault(SIZE, "").matches("[0-9]{1,18}")) {
                images.add(new PoolListing.Image(
                        key,
                        Long.parseLong(metadata.getOrDefault(SIZE, "")),
                        Boolean.parseBoolean(metadata.get(ENCRYPTED))));
            }
        }
        return images;
    }

    /** Also removes the uploads of workers that were lost while they created it. */
    void delete(String name) throws IOException, InterruptedException {
        // Ceph does not remove an image that a lost worker still has open.
        for (String address : WriterRegistry.addresses(Objects.requireNonNullElse(ceph.metadata(name), Map.of()))) {
            ceph.blocklist(address);
        }
        for (JsonNode each : ceph.query("rbd", "ls", ceph.settings().pool())) {
            String image = each.asString();
            if (image.equals(name) || image.startsWith(name + UPLOAD)) {
                ceph.rbd("snap", "purge", "--no-progress", ceph.spec(image));
                ceph.remove("rm", "--no-progress", ceph.spec(image));
            }
        }
    }
}
