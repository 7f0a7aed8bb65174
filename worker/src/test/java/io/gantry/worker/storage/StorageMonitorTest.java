package io.gantry.worker.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.linux.DiskSpace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StorageMonitorTest {
    private static final int MIB = 1 << 20;

    @TempDir
    private Path disk;

    private long free = 20 * MIB;
    private final List<String> stopped = new ArrayList<>();
    private final StorageMonitor monitor = new StorageMonitor(
            (task, _, reason) -> stopped.add(task + " " + reason), _ -> new DiskSpace(20 * MIB, free, 0, 0));

    private void add(String task, int limitMib) throws IOException {
        monitor.add(
                task, (long) limitMib * MIB, "container-" + task, List.of(Files.createDirectory(disk.resolve(task))));
    }

    private void write(String file, int mib) throws IOException {
        Files.write(disk.resolve(file), new byte[mib * MIB]);
        free -= (long) mib * MIB;
    }

    @Test
    void onlyTheTaskAboveItsLimitIsStopped() throws IOException {
        add("a", 3);
        add("b", 3);
        write("a/1", 2);
        monitor.check();
        write("b/1", 2);
        monitor.check();
        assertThat(stopped).isEmpty();

        write("a/2", 2);
        monitor.check();
        monitor.check();
        assertThat(stopped)
                .containsExactly(
                        "a EphemeralStorageError: the task uses 4 MiB of ephemeral storage, and its limit is 3 MiB");
    }

    @Test
    void aTaskIsStoppedForWhatOthersWriteOnlyOnceTheDiskIsFull() throws IOException {
        add("large", 100);
        monitor.check();
        write("large/1", 10);
        monitor.check();
        write("image", 9);
        monitor.check();
        monitor.check();
        assertThat(stopped).isEmpty();

        write("layer", 1);
        monitor.check();
        assertThat(stopped).singleElement().asString().startsWith("large");
    }

    @Test
    void anIdleTaskOnANearlyFullDiskIsNotMeasuredAgain() {
        var disks = DiskPressure.of(List.of(new DiskSpace(100 * MIB, 5 * MIB, 0, 0)));
        var usage = StorageUsage.measured(50 * MIB, 5 * MIB, 0);
        assertThat(usage.withFreeBytes(5 * MIB - 4096).needsMeasuring(80 * MIB, disks, 1))
                .isFalse();
        assertThat(usage.withFreeBytes(4 * MIB).needsMeasuring(80 * MIB, disks, 1))
                .isTrue();
    }

    @Test
    void aNearlyFullDiskStopsTheLargestTaskAndNoSmallOne() throws Exception {
        add("large", 100);
        add("medium", 100);
        add("small", 100);
        monitor.check();
        write("large/1", 14);
        write("medium/1", 4);
        write("small/1", 1);
        Files.createSymbolicLink(disk.resolve("large/link"), disk.resolve("small"));
        monitor.check();
        for (String task : List.of("large", "medium", "small")) {
            Files.write(disk.resolve(task + "/2"), new byte[1 << 16]);
            free -= 1 << 16;
        }
        monitor.check();
        monitor.check();
        assertThat(stopped).singleElement().asString().startsWith("large").contains("nearly full");

        monitor.release("large");
        assertThat(disk.resolve("large")).isEmptyDirectory();
        assertThat(disk.resolve("small/1")).exists();
        monitor.release("medium");
        monitor.check();
        assertThat(stopped).hasSize(1);
    }
}
