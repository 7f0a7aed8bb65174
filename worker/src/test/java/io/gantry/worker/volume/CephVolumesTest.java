package io.gantry.worker.volume;

import static io.gantry.common.volume.DesiredVolume.Intent.CREATE;
import static io.gantry.common.volume.DesiredVolume.Intent.DELETE;
import static io.gantry.common.volume.DesiredVolume.Intent.KEEP;
import static io.gantry.common.volume.VolumeStatus.State.AVAILABLE;
import static io.gantry.worker.volume.RestBackEnd.REPOSITORY;
import static io.gantry.worker.volume.TestWorker.MIB;
import static io.gantry.worker.volume.TestWorker.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.doctor.Finding;
import io.gantry.common.time.Await;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.PoolListing;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.common.volume.TestCeph;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumePassphrase;
import io.gantry.common.volume.VolumeStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Year;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two workers on a real Ceph, with the test as their control plane. */
@Tag("ceph")
@Timeout(300)
final class CephVolumesTest {

    private static final VolumePassphrase PASSPHRASE = new VolumePassphrase("c0ffee".repeat(10));

    private static TestCeph ceph;
    private static int volumes;

    private final VolumeKey key = new VolumeKey("vol-" + ++volumes, 1);
    private VolumePassphrase passphrase;
    private String fileSystem = "xfs";
    private long mib = 320;

    @TempDir
    Path directory;

    private RestBackEnd store;
    private TestWorker first;
    private TestWorker second;

    @BeforeAll
    static void startCeph(@TempDir Path cluster) throws Exception {
        ceph = new TestCeph(cluster);
    }

    @AfterAll
    static void stopCeph() {
        ceph.close();
    }

    @BeforeEach
    void start() throws Exception {
        store = new RestBackEnd();
        first = worker("first");
        second = worker("second");
    }

    @AfterEach
    void stop() throws Exception {
        first.close();
        second.close();
        store.close();
    }

    private TestWorker worker(String name) throws Exception {
        var worker = new TestWorker(directory.resolve(name), null, store.uri());
        worker.ceph = new CephSettings(ceph.config(), TestCeph.POOL);
        worker.restart();
        return worker;
    }

    private DesiredVolume desired(
            VolumeKey of, DesiredVolume.Intent intent, long epoch, String task, ResticSnapshot source) {
        return new DesiredVolume(
                of,
                intent,
                mib * MIB,
                fileSystem,
                source,
                passphrase,
                new DesiredVolume.Shared(first.pool(), epoch, task, epoch));
    }

    private DesiredVolume desired(DesiredVolume.Intent intent, long epoch, String task) {
        return desired(key, intent, epoch, task, null);
    }

    private Path attach(TestWorker worker, DesiredVolume.Intent intent, long epoch, String task) throws Exception {
        worker.apply(desired(intent, epoch, task), AVAILABLE);
        return worker.start(task, key);
    }

    @Test
    void anotherWorkerListsTheVolumesOfThePool() throws Exception {
        first.apply(desired(CREATE, 1, null), AVAILABLE);
        var pool = Ceph.of(first.ceph);
        pool.rbd("create", "--size=1M", pool.spec("foreign.1"));

        PoolListing listing = second.listPool(7);

        assertThat(listing.pool()).isEqualTo(first.pool());
        assertThat(listing.images())
                .contains(new PoolListing.Image(key, 320 * MIB, false))
                .noneMatch(image -> image.key().id().equals("foreign"));
        pool.rbd("rm", "--no-progress", pool.spec("foreign.1"));
        first.apply(desired(DELETE, 2, null), VolumeStatus.State.DELETED);
        assertThat(second.listPool(8).images()).noneMatch(image -> image.key().equals(key));
    }

    /** A client that is fenced or cannot reach Ceph may wait instead of failing. */
    private static Process write(Path volume, String line) throws IOException {
        return new ProcessBuilder("sh", "-ec", "echo $1 >> log; sync log", "sh", line)
                .directory(volume.toFile())
                .start();
    }

    private static long blocklisted() throws Exception {
        return ceph.admin("ceph osd blocklist ls").lines().count();
    }

    @ParameterizedTest
    @CsvSource({"xfs,false", "ext4,false", "xfs,true"})
    void aWriterThatStillRunsIsFencedAndCanHaveTheVolumeBack(String type, boolean encrypted) throws Exception {
        fileSystem = type;
        passphrase = encrypted ? PASSPHRASE : null;
        Path old = attach(first, CREATE, 1, "a");
        shell(old, "echo one > log; sync log .");

        // The control plane never heard that the volume was created.
        Path next = attach(second, CREATE, 2, "b");
        Process stale = write(old, "stale");
        assertThat(shell(next, "echo two >> log; sync log; cat log")).isEqualTo("one\ntwo");
        first.send(List.of());
        assertThat(stale.waitFor()).isNotZero();
        first.apply(desired(KEEP, 1, "a"), AVAILABLE);
        assertThatThrownBy(() -> first.mount("a")).hasMessageContaining("another worker has attached");
        assertThat(ceph.admin("ceph osd blocklist ls | cut -d' ' -f2 | cut -c1-4")
                        .lines())
                .allMatch(year ->
                        Integer.parseInt(year) > Year.now(ZoneOffset.UTC).getValue() + 5);

        first.stop("a");
        assertThat(shell(attach(first, KEEP, 3, "c"), "cat log")).isEqualTo("one\ntwo");
        stale = write(next, "stale");
        second.send(List.of());
        assertThat(stale.waitFor()).isNotZero();
    }

    @Test
    void anotherWorkerDeletesAVolumeThatALostOneStillHasOpen() throws Exception {
        Path old = attach(first, CREATE, 1, "a");

        second.send(List.of(desired(DesiredVolume.Intent.DELETE, 2, null)));

        Await.THREADS.until(
                "the deletion", () -> !ceph.admin("rbd ls " + TestCeph.POOL).contains(key.id() + '.'));
        Process stale = write(old, "stale");
        first.send(List.of());
        assertThat(stale.waitFor()).isNotZero();
    }

    @Test
    void aReleasedVolumeMovesWithItsUnsyncedWritesAndNoFence() throws Exception {
        long fenced = blocklisted();
        shell(attach(first, CREATE, 1, "a"), "echo cached > log");
        first.restart();
        first.stop("a");
        Path again = attach(first, KEEP, 2, "b");
        shell(again, "echo again >> log");
        first.send(List.of(desired(KEEP, 2, null)));
        assertThat(first.awaitVolume(key, _ -> true).releasedAtMillis()).isNull();
        first.stop("b");
        first.awaitVolume(key, status -> status.releasedAtMillis() != null);

        assertThat(shell(attach(second, KEEP, 3, "c"), "cat log")).isEqualTo("cached\nagain");
        assertThat(blocklisted()).isEqualTo(fenced);
        first.send(List.of());
        Await.THREADS.until(
                "the directory's removal",
                () -> VolumeStore.volumeIds(first.data.resolve("volumes")).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itGrowsMovesToADiskAndBackAndIsDeleted(boolean encrypted) throws Exception {
        passphrase = encrypted ? PASSPHRASE : null;
        Path data = attach(first, CREATE, 1, "a");
        shell(data, "yes readable | head -c 9M > file; sha256sum file > sum");
        mib = 2_048;
        first.send(List.of(desired(KEEP, 1, "a")));
        first.awaitVolume(key, status -> status.sizeBytes() == mib * MIB);
        shell(data, "test $(df -m --output=size . | tail -1) -gt 1900");

        ResticSnapshot inCeph = snapshot(first, List.of(desired(KEEP, 1, "a")), "snap-1", key);
        assertThat(new CephImages(Ceph.of(first.ceph)).usedBytes(key.id() + ".1"))
                .isBetween(9 * MIB, 1_024 * MIB);
        var local = new VolumeKey(key.id(), 2);
        second.apply(new DesiredVolume(local, CREATE, mib * MIB, "xfs", inCeph, passphrase), AVAILABLE);
        shell(second.start("b", local), "sha256sum --check sum");
        var back = new VolumeKey(key.id(), 3);
        second.apply(desired(back, CREATE, 2, "c", snapshot(second, List.of(), "snap-2", local)), AVAILABLE);
        shell(second.start("c", back), "sha256sum --check sum");
        assertThat(ceph.admin("rbd snap ls volumes/" + key.id() + ".1")).isEmpty();

        first.stop("a");
        first.apply(desired(DELETE, 0, null), VolumeStatus.State.DELETED);
        assertThat(ceph.admin("rbd ls volumes").lines().filter(name -> name.startsWith(key.id() + '.')))
                .containsExactly(key.id() + ".3");
    }

    private ResticSnapshot snapshot(TestWorker worker, List<DesiredVolume> listed, String id, VolumeKey of)
            throws Exception {
        worker.send(listed, VolumeJob.snapshotVolume(id, REPOSITORY, of).withPassphrase(passphrase));
        JobStatus status = worker.awaitJob(id, each -> each.state() != JobStatus.State.RUNNING);
        assertThat(status.state()).as(status.error()).isEqualTo(JobStatus.State.SUCCEEDED);
        return new ResticSnapshot(REPOSITORY, status.snapshotId());
    }

    @Test
    void anImageThatIsGoneIsMissingAndNotCreated() throws Exception {
        first.apply(desired(CREATE, 1, "a"), AVAILABLE);
        ceph.admin("rbd rm volumes/" + key.id() + ".1");
        first.apply(desired(KEEP, 2, "b"), AVAILABLE);
        assertThatThrownBy(() -> first.start("b", key)).hasMessageContaining("missing in Ceph");
        first.awaitVolume(key, each -> each.state() == VolumeStatus.State.MISSING);

        second.ceph = new CephSettings(ceph.config(), "other");
        second.restart();
        second.send(List.of(new DesiredVolume(
                key, KEEP, MIB, "xfs", null, null, new DesiredVolume.Shared(second.pool(), 1, "a", 1))));
        VolumeStatus status = second.awaitVolume(key, each -> each.error() != null);
        assertThat(status.state())
                .as("a pool that does not exist says nothing of its images")
                .isEqualTo(VolumeStatus.State.CREATING);
        assertThat(ceph.admin("rbd ls volumes")).doesNotContain(key.id() + '.');
    }

    @Test
    void whileCephIsAwayItsVolumesSayWhyAndOthersWork() throws Exception {
        Path data = attach(first, CREATE, 1, "a");
        var local = new VolumeKey(key.id() + "-local", 1);
        var waiting = new VolumeKey(key.id() + "-new", 1);
        Process writer;
        ceph.signal("STOP");
        try {
            writer = write(data, "late");
            first.restart();
            first.send(List.of(
                    desired(KEEP, 1, "a"),
                    desired(waiting, CREATE, 1, "b", null),
                    new DesiredVolume(local, CREATE, 320 * MIB, "xfs", null)));
            first.awaitVolume(local, status -> status.state() == AVAILABLE);
            shell(first.start("c", local), "touch file; sync file");
            first.awaitVolume(key, status -> "Ceph does not answer".equals(status.error()));
            assertThat(first.awaitVolume(waiting, status -> status.error() != null)
                            .state())
                    .isEqualTo(VolumeStatus.State.CREATING);
            assertThat(writer.isAlive()).isTrue();
        } finally {
            ceph.signal("CONT");
        }
        assertThat(writer.waitFor()).isZero();
        first.awaitVolume(key, status -> status.error() == null);
        first.awaitVolume(waiting, status -> status.state() == AVAILABLE);
    }

    @Test
    void aWorkerThatCannotFenceSaysWhyItsTaskWaits() throws Exception {
        attach(first, CREATE, 1, "a");
        ceph.admin("ceph auth caps client.gantry mon 'allow r' osd 'profile rbd pool=volumes'");
        var attaching = new FutureTask<Path>(() -> second.start("b", key));
        try {
            second.apply(desired(KEEP, 2, "b"), AVAILABLE);
            Thread.ofPlatform().start(attaching);
            assertThat(second.awaitVolume(key, each -> each.error() != null).error())
                    .contains("access denied");
            assertThat(attaching).isNotDone();
        } finally {
            ceph.admin("ceph auth caps client.gantry mon 'profile rbd' osd 'profile rbd pool=volumes'");
        }
        shell(attaching.get(), "touch file");
        first.send(List.of());
        first.stop("a");
        Await.PROCESSES.until(
                "the close",
                () -> VolumeStore.volumeIds(first.data.resolve("volumes")).isEmpty());
    }

    @Test
    void theDoctorChecksTheKeyAndThePool() throws Exception {
        assertThat(CephChecks.run(first.ceph)).noneMatch(finding -> finding.severity() == Finding.Severity.ERROR);

        Path weak = Files.writeString(directory.resolve("weak.conf"), Files.readString(ceph.config()));
        ceph.admin(
                "ceph osd pool create small 1; ceph osd pool set small size 2; ceph auth caps client.gantry mon 'allow r' osd 'profile rbd pool=small'");
        try {
            assertThat(CephChecks.run(new CephSettings(weak, "small")).toString())
                    .contains("keeps 2 replicas", "cannot blocklist");
            assertThat(CephChecks.run(new CephSettings(weak, TestCeph.POOL)).toString())
                    .contains("cannot use the pool volumes");
        } finally {
            ceph.admin("ceph auth caps client.gantry mon 'profile rbd' osd 'profile rbd pool=volumes'");
        }
    }
}
