package io.gantry.worker.doctor;

import static io.gantry.common.doctor.HostCheck.DISK;
import static io.gantry.common.doctor.HostCheck.FSYNC;

import io.gantry.common.disk.DiskHeadroom;
import io.gantry.common.doctor.Finding;
import io.gantry.worker.linux.DiskSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;

/** Checks the disks of directories, which need not exist yet. */
public final class DiskChecks {
    /** Each write of the API waits for a majority of the nodes' disks. */
    public static final Duration MAX_NODE_FSYNC = Duration.ofMillis(50);

    static final Duration MAX_WORKER_FSYNC = Duration.ofMillis(500);

    private static final int FSYNC_ATTEMPTS = 5;
    private static final int BLOCK_BYTES = 4_096;

    private DiskChecks() {}

    /** One finding for each disk that is nearly full. */
    public static List<Finding> space(List<Path> directories) {
        var findings = new ArrayList<Finding>();
        var devices = new HashSet<Object>();
        for (Path directory : directories) {
            Path existing = existing(directory);
            DiskSpace disk = DiskSpace.of(existing);
            if (disk == null || !devices.add(device(existing))) {
                continue;
            }
            String remedy = "free up space on the disk of %s, or enlarge it".formatted(directory);
            if (disk.freeBytes() < DiskHeadroom.thresholdBytes(disk.bytes())) {
                findings.add(DISK.warning(
                        "the disk of %s has %d of %d MiB free"
                                .formatted(directory, disk.freeBytes() >> 20, disk.bytes() >> 20),
                        remedy));
            } else if (disk.freeInodes() < disk.inodes() / 20) {
                findings.add(DISK.warning(
                        "the disk of %s has %d of %d inodes free"
                                .formatted(directory, disk.freeInodes(), disk.inodes()),
                        remedy));
            }
        }
        return findings;
    }

    private static Object device(Path directory) {
        try {
            return Files.getAttribute(directory, "unix:dev");
        } catch (IOException unknown) {
            return directory;
        }
    }

    /** Times synced writes. The fastest counts, so that a busy moment is no finding. */
    public static List<Finding> fsync(Path directory, Duration limit) {
        try (var file = FileChannel.open(
                existing(directory).resolve(".fsync-" + UUID.randomUUID()),
                StandardOpenOption.CREATE_NEW,
                StandardOpenOption.WRITE,
                StandardOpenOption.DELETE_ON_CLOSE)) {
            long fastest = Long.MAX_VALUE;
            for (int attempt = 0; attempt < FSYNC_ATTEMPTS; attempt++) {
                file.write(ByteBuffer.allocate(BLOCK_BYTES));
                long begun = System.nanoTime();
                file.force(false);
                fastest = Math.min(fastest, System.nanoTime() - begun);
                if (fastest <= limit.toNanos()) {
                    return List.of();
                }
            }
            return List.of(FSYNC.warning(
                    "an fsync in %s takes %d ms, more than %d ms"
                            .formatted(directory, fastest / 1_000_000, limit.toMillis()),
                    "move %s to a faster or less busy disk".formatted(directory)));
        } catch (IOException failure) {
            return List.of(FSYNC.error(
                    "cannot write to " + directory,
                    "check the permissions, the mount options and the free space of " + directory));
        }
    }

    private static Path existing(Path directory) {
        Path parent = directory.toAbsolutePath().getParent();
        return parent == null || Files.exists(directory) ? directory : existing(parent);
    }
}
