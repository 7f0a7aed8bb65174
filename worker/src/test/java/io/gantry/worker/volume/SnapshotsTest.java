package io.gantry.worker.volume;

import static io.gantry.common.volume.DesiredVolume.Intent.CREATE;
import static io.gantry.common.volume.DesiredVolume.Intent.DELETE;
import static io.gantry.common.volume.JobStatus.State.SUCCEEDED;
import static io.gantry.common.volume.VolumeStatus.State.AVAILABLE;
import static io.gantry.worker.volume.RestBackEnd.REPOSITORY;
import static io.gantry.worker.volume.TestWorker.MIB;
import static io.gantry.worker.volume.TestWorker.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Needs root, loop devices and restic. */
@Tag("slow")
final class SnapshotsTest {
    private static final VolumeKey KEY = new VolumeKey("vol-1", 1);
    private static final VolumeKey COPY = new VolumeKey("vol-2", 1);
    private static final VolumeJob SNAPSHOT = VolumeJob.snapshotVolume("snap-1", REPOSITORY, KEY);

    @TempDir
    Path directory;

    private RestBackEnd store;
    private TestWorker worker;

    @BeforeEach
    void start() throws Exception {
        store = new RestBackEnd();
        worker = new TestWorker(directory.resolve("a"), null, store.uri());
    }

    @AfterEach
    void stop() throws Exception {
        worker.close();
        store.close();
    }

    private static Path volumeWithData(TestWorker on, String type, long mib) throws Exception {
        on.apply(new DesiredVolume(KEY, CREATE, 512 * MIB, type, null), AVAILABLE);
        Path data = on.start("a", KEY);
        shell(data, "head -c %dM /dev/urandom > file; sha256sum file > sum".formatted(mib));
        return data;
    }

    private static DesiredVolume from(JobStatus snapshot, long mib) {
        return new DesiredVolume(
                COPY, CREATE, mib * MIB, "ext4", new ResticSnapshot(REPOSITORY, snapshot.snapshotId()));
    }

    @Test
    void aFinalSnapshotHasTheLastWritesOfATaskThatWasStillRunning() throws Exception {
        Path data = volumeWithData(worker, "ext4", 1);
        var job = VolumeJob.finalSnapshot("snap-1", REPOSITORY, KEY);
        // A snapshot that is requested later, and does not wait, has ended by then.
        worker.send(List.of(), job, VolumeJob.snapshotVolume("snap-2", REPOSITORY, KEY));
        worker.awaitJob("snap-2", each -> each.state() == SUCCEEDED);
        shell(data, "echo last > late");
        worker.stop("a");

        JobStatus snapshot = worker.awaitJob("snap-1", each -> each.state() == SUCCEEDED);
        worker.apply(from(snapshot, 512), AVAILABLE);
        assertThat(shell(worker.start("b", COPY), "cat late")).isEqualTo("last");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void aSnapshotUnderWritesRestoresLargerOnAnotherWorker(String type) throws Exception {
        Path data = volumeWithData(worker, type, 20);
        // At every instant the first file has as many lines as the second, or one more.
        Process writer = new ProcessBuilder(
                        "sh", "-c", "until [ -e end ]; do echo >> first; echo >> second; sleep 0.001; done")
                .directory(data.toFile())
                .start();
        JobStatus snapshot;
        try {
            shell(data, "until [ -s second ]; do sleep 0.01; done");
            snapshot = worker.run(SNAPSHOT, SUCCEEDED);
        } finally {
            shell(data, "touch end");
            writer.waitFor();
        }
        assertThat(snapshot.bytesAdded()).isBetween(20 * MIB, 100 * MIB);

        try (var other = new TestWorker(directory.resolve("b"), null, store.uri())) {
            other.send(List.of(from(snapshot, 1024)));
            Path copy = other.start("b", COPY);
            shell(copy, "sha256sum --check sum");
            assertThat(Files.size(copy.resolve("first")) - Files.size(copy.resolve("second")))
                    .isBetween(0L, 1L);
            assertThat(copy.resolve("end")).doesNotExist();
            assertThat(Files.getFileStore(copy).getTotalSpace()).isGreaterThan(900 * MIB);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext3", "ext4", "xfs"})
    void aVolumeIsUnchangedUntilOneBlockIsOverwritten(String type) throws Exception {
        Path data = volumeWithData(worker, type, 1);
        worker.run(SNAPSHOT, SUCCEEDED);
        shell(data, "sync -f .");
        worker.send(List.of());
        assertThat(worker.awaitVolume(KEY, _ -> true).local().changes().noneSince())
                .isEqualTo("snap-1");

        shell(data, "dd if=/dev/urandom of=file bs=4k count=1 conv=notrunc oflag=direct; sync -f .");
        worker.send(List.of());
        worker.awaitVolume(KEY, each -> each.local().changes().noneSince() == null);
    }

    @Test
    void forgettingASnapshotKeepsTheOthersAndFreesItsData() throws Exception {
        Path data = volumeWithData(worker, "ext4", 40);
        JobStatus first = worker.run(SNAPSHOT, SUCCEEDED);
        long stored = store.bytes("data");
        worker.restart();
        assertThat(worker.run(SNAPSHOT, SUCCEEDED)).isEqualTo(first);

        shell(data, "echo new > added");
        worker.stop("a");
        // The deletion waits for the snapshot.
        worker.send(
                List.of(new DesiredVolume(KEY, DELETE, 0, "ext4", null)),
                VolumeJob.snapshotVolume("snap-2", REPOSITORY, KEY));
        JobStatus second = worker.awaitJob("snap-2", each -> each.state() != JobStatus.State.RUNNING);
        assertThat(second.error()).isNull();
        assertThat(store.bytes("data")).isLessThan(stored * 3 / 2);

        var forgotten = new ResticSnapshot(REPOSITORY, first.snapshotId());
        worker.run(VolumeJob.forgetSnapshot("forget-1", forgotten), SUCCEEDED);
        worker.run(VolumeJob.forgetSnapshot("forget-1-again", forgotten), SUCCEEDED);
        assertThat(worker.apply(from(first, 512), VolumeStatus.State.FAILED).error())
                .startsWith("the snapshot does not exist");
        worker.send(List.of());
        worker.restart();
        worker.apply(from(second, 512), AVAILABLE);
        shell(worker.start("b", COPY), "sha256sum --check sum; test -s added");

        worker.run(
                VolumeJob.forgetSnapshot("forget-2", new ResticSnapshot(REPOSITORY, second.snapshotId())), SUCCEEDED);
        assertThat(store.bytes("data")).isZero();
    }

    @Test
    void anUnreachableNodeIsReportedAndTheNextOneGetsTheSameCopy() throws Exception {
        URI down;
        try (var stopped = new RestBackEnd()) {
            down = stopped.uri();
        }
        try (var other = new TestWorker(directory.resolve("b"), null, down, store.uri())) {
            Path data = volumeWithData(other, "ext4", 1);
            other.send(List.of(), SNAPSHOT);
            JobStatus failing = other.awaitJob("snap-1", each -> each.error() != null);
            shell(data, "touch late");
            assertThat(failing.state()).isEqualTo(JobStatus.State.RUNNING);
            assertThat(failing.error())
                    .startsWith("the backup store is unreachable")
                    .doesNotContain("s3cr");

            worker.apply(from(other.run(SNAPSHOT, SUCCEEDED), 512), AVAILABLE);
            shell(worker.start("b", COPY), "sha256sum --check sum; test ! -e late");
        }
    }

    @Test
    void corruptDataFailsTheRestoreAndLeavesNoVolume() throws Exception {
        volumeWithData(worker, "ext4", 8);
        JobStatus snapshot = worker.run(SNAPSHOT, SUCCEEDED);
        store.files.values().stream().filter(file -> file.length > MIB).forEach(file -> file[file.length / 2] ^= 1);

        try (var other = new TestWorker(directory.resolve("b"), null, store.uri())) {
            assertThat(other.apply(from(snapshot, 512), VolumeStatus.State.FAILED)
                            .error())
                    .startsWith("the stored data is corrupt");
            assertThat(shell(other.data, "find . -name '*.img'")).isEmpty();
        }
    }

    @Test
    void filesThatAPowerCutHasTornFailNeitherASnapshotNorARestore() throws Exception {
        volumeWithData(worker, "ext4", 1);
        worker.run(SNAPSHOT, SUCCEEDED);
        worker.close();
        shell(
                worker.data,
                "find volumes/cache volumes/jobs -type f ! -name version -exec truncate -s 50 {} +; mkdir volumes/mounts/vol-1.1");
        worker.restart();

        worker.apply(from(worker.run(SNAPSHOT, SUCCEEDED), 512), AVAILABLE);
        shell(worker.start("b", COPY), "sha256sum --check sum");
    }

    @Test
    void aFullStoreFailsTheSnapshot() throws Exception {
        volumeWithData(worker, "ext4", 1);
        store.full = true;
        assertThat(worker.run(SNAPSHOT, JobStatus.State.FAILED).error()).startsWith("the backup store is full");
    }

    @Test
    void theFreezeLimitFailsTheSnapshotAndThaws() throws Exception {
        worker.freezeLimit = Duration.ofMillis(1);
        worker.restart();
        Path data = volumeWithData(worker, "ext4", 200);
        assertThat(worker.run(SNAPSHOT, JobStatus.State.FAILED).error()).contains("volume-freeze-limit");
        shell(data, "fsfreeze --freeze .; fsfreeze --unfreeze .");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void aCopyNeedsSpaceUnlessTheWorkersDiskSharesBlocks(String disk) throws Exception {
        shell(
                directory,
                "mkdir small; truncate -s 512M small.img; mkfs.%s -q small.img; mount -o loop small.img small"
                        .formatted(disk));
        try (var other = new TestWorker(directory.resolve("small"), null, store.uri())) {
            Path data = volumeWithData(other, "ext4", 150);
            shell(data, "sync -f .");
            if (disk.equals("xfs")) {
                assertThat(other.run(SNAPSHOT, SUCCEEDED).bytesAdded()).isGreaterThan(150 * MIB);
            } else {
                assertThat(other.run(SNAPSHOT, JobStatus.State.FAILED).error()).startsWith("the worker's disk is full");
            }
            shell(data, "sha256sum --check sum; touch writable");
        } finally {
            shell(directory, "umount --lazy small");
        }
    }

    @Test
    void aCopyThatAwaitsItsUploadGivesWayToAVolumeThatGrows() throws Exception {
        shell(
                directory,
                "mkdir small; truncate -s 700M small.img; mkfs.ext4 -q -m 0 small.img; mount -o loop small.img small");
        store.available = new CompletableFuture<>();
        try (var other = new TestWorker(directory.resolve("small"), null, store.uri())) {
            Path data = volumeWithData(other, "ext4", 120);
            other.send(List.of(), SNAPSHOT);
            shell(directory, "until [ -e small/volumes/copies/snap-1/disk.img ]; do sleep 0.1; done");
            shell(data, "head -c 200M /dev/urandom > more; sync -f .");

            assertThat(other.awaitJob("snap-1", each -> each.state() == JobStatus.State.FAILED)
                            .error())
                    .startsWith("the worker's disk is full");
            shell(directory, "while [ -e small/volumes/copies/snap-1 ]; do sleep 0.1; done");
            shell(data, "sha256sum --check sum");
        } finally {
            store.available.complete(null);
            shell(directory, "umount --lazy small");
        }
    }

    @Test
    void forgettingAJobRemovesWhatItHasStored() throws Exception {
        volumeWithData(worker, "ext4", 1);
        worker.run(SNAPSHOT, SUCCEEDED);
        // As after an interrupted upload, only packs are left of the first job.
        store.files.keySet().removeIf(path -> path.matches("/repo/(snapshots|index)/.+"));
        worker.run(VolumeJob.snapshotVolume("snap-2", REPOSITORY, KEY), SUCCEEDED);

        worker.run(VolumeJob.forgetSnapshot("forget-1", new ResticSnapshot(REPOSITORY, "snap-1")), SUCCEEDED);
        assertThat(store.bytes("data")).isBetween(MIB, 2 * MIB);
        worker.run(VolumeJob.forgetSnapshot("forget-2", new ResticSnapshot(REPOSITORY, "snap-2")), SUCCEEDED);
        assertThat(store.bytes("data")).isZero();
    }

    @Test
    void aFullStoreStillRestores() throws Exception {
        volumeWithData(worker, "ext4", 1);
        JobStatus snapshot = worker.run(SNAPSHOT, SUCCEEDED);
        store.full = true;

        worker.apply(from(snapshot, 512), AVAILABLE);
        shell(worker.start("b", COPY), "sha256sum --check sum");
    }

    @Test
    void neitherWaitingForAnUploadNorARestartChangesThePointInTime() throws Exception {
        Path data = volumeWithData(worker, "ext4", 1);
        VolumeJob[] jobs = IntStream.rangeClosed(1, 5)
                .mapToObj(i -> VolumeJob.snapshotVolume("snap-" + i, REPOSITORY, KEY))
                .toArray(VolumeJob[]::new);
        store.available = new CompletableFuture<>();
        worker.send(List.of(), jobs);
        shell(worker.data, "until [ $(ls volumes/copies/*/disk.img | wc -l) = 5 ]; do sleep 0.1; done");
        shell(data, "touch late");
        worker.restart();
        store.available.complete(null);

        worker.apply(from(worker.run(jobs[4], SUCCEEDED), 512), AVAILABLE);
        shell(worker.start("b", COPY), "sha256sum --check sum; test ! -e late");
        assertThat(worker.data.resolve("volumes/copies")).isEmptyDirectory();
    }
}
