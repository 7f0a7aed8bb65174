package io.gantry.worker.volume;

import static io.gantry.common.volume.DesiredVolume.Intent.CREATE;
import static io.gantry.common.volume.DesiredVolume.Intent.DELETE;
import static io.gantry.common.volume.DesiredVolume.Intent.KEEP;
import static io.gantry.common.volume.VolumeStatus.State.AVAILABLE;
import static io.gantry.common.volume.VolumeStatus.State.DELETED;
import static io.gantry.common.volume.VolumeStatus.State.FAILED;
import static io.gantry.common.volume.VolumeStatus.State.MISSING;
import static io.gantry.worker.volume.TestWorker.MIB;
import static io.gantry.worker.volume.TestWorker.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.time.Await;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumeStatus;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Needs root and loop devices. */
@Tag("slow")
final class VolumesTest {
    private static final VolumeKey KEY = new VolumeKey("vol-1", 1);

    @TempDir
    Path directory;

    private TestWorker worker;

    @BeforeEach
    void start() {
        worker = new TestWorker(directory, null);
    }

    @AfterEach
    void leavesNoMountAndNoLoopDevice() throws Exception {
        worker.close();
        assertThat(Files.readString(Path.of("/proc/mounts"))).doesNotContain(directory.toString());
        shell(directory, "while losetup --all | grep -q \"$PWD\"; do sleep 0.1; done");
    }

    private static DesiredVolume volume(DesiredVolume.Intent intent, long mib, String type) {
        return new DesiredVolume(KEY, intent, mib * MIB, type, null);
    }

    private static DesiredVolume volume(DesiredVolume.Intent intent) {
        return volume(intent, 32, "ext4");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext3", "ext4", "xfs"})
    void theSizeHoldsAndGrows(String type) throws Exception {
        long mib = type.equals("xfs") ? 320 : 64;
        worker.apply(volume(CREATE, mib, type), AVAILABLE);
        Path data = worker.start("a", KEY);
        assertThat(Files.getFileStore(data).type()).isEqualTo(type);
        assertThat(shell(data, "echo kept > file; LC_ALL=C dd if=/dev/zero of=fill bs=1M count=400 2>&1 || true"))
                .contains("No space left on device");
        assertThat(Files.size(data.resolve("fill"))).isBetween(mib * MIB / 2, mib * MIB);

        worker.send(List.of(volume(KEEP, mib + 100, type)));
        VolumeStatus status = worker.awaitVolume(KEY, each -> each.sizeBytes() > mib * MIB || each.error() != null);
        if (status.error() != null) {
            // The kernel grows a mounted ext file system only with CAP_SYS_RESOURCE.
            assertThat(status.error()).contains("resize2fs", "Permission denied");
            worker.stop("a");
            worker.awaitVolume(KEY, each -> each.sizeBytes() == (mib + 100) * MIB);
            data = worker.start("b", KEY);
        }
        assertThat(shell(data, "dd if=/dev/zero of=more bs=1M count=50 status=none; cat file"))
                .isEqualTo("kept");
    }

    @Test
    void dataSurvivesARestartAndAReboot() throws Exception {
        worker.apply(volume(CREATE), AVAILABLE);
        Path data = worker.start("a", KEY);
        shell(data, "echo kept > file");

        worker.restart();
        assertThat(worker.apply(volume(KEEP), AVAILABLE).taskArn()).endsWith("/a");
        assertThat(worker.mount("a").resolve("file")).hasContent("kept");

        worker.close();
        Files.createDirectory(data);
        worker.restart();
        worker.apply(volume(CREATE), AVAILABLE);
        assertThat(worker.mount("a").resolve("file")).hasContent("kept");
    }

    @Test
    void aMissingVolumeIsReportedAndNotCreated() throws Exception {
        worker.apply(volume(KEEP), MISSING);
        assertThatThrownBy(() -> worker.start("a", KEY))
                .hasMessageStartingWith("ResourceInitializationError")
                .hasMessageContaining("vol-1: the volume is missing");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void onlyAnOrderDeletesAVolumeAndOnlyOnceItsTaskHasStopped() throws Exception {
        worker.apply(volume(CREATE), AVAILABLE);
        Path data = worker.start("a", KEY);
        shell(data, "echo kept > file");
        worker.stop("a");
        worker.send(List.of());
        worker.awaitVolume(KEY, each -> each.state() == AVAILABLE && each.taskArn() == null);
        worker.apply(new DesiredVolume(new VolumeKey("vol-1", 2), DELETE, 0, "ext4", null), DELETED);

        worker.start("b", KEY);
        assertThat(worker.apply(volume(DELETE), AVAILABLE).taskArn()).endsWith("/b");
        assertThat(data.resolve("file")).hasContent("kept");

        worker.stop("b");
        worker.awaitVolume(KEY, each -> each.state() == DELETED);
        assertThat(shell(directory, "find . -name '*.img'")).isEmpty();
    }

    @Test
    void aSecondTaskWaitsForTheFirst() throws Exception {
        worker.apply(volume(CREATE), AVAILABLE);
        Path data = worker.start("a", KEY);
        worker.assign("b", KEY);
        var second = new FutureTask<>(() -> Files.readString(worker.mount("b").resolve("file")));
        Thread waiting = Thread.ofPlatform().start(second);
        Await.seconds(120)
                .everyMillis(0)
                .until(
                        "the second mount waits",
                        () -> !waiting.isAlive() || waiting.getState() == Thread.State.TIMED_WAITING);
        assertThat(worker.apply(volume(KEEP), AVAILABLE).taskArn()).endsWith("/a");

        Files.writeString(data.resolve("file"), "last words");
        worker.stop("a");
        assertThat(second.get(1, TimeUnit.MINUTES)).isEqualTo("last words");
    }

    @Test
    void aVolumeThatCannotBeCreatedLeavesNothing() throws Exception {
        assertThat(worker.apply(volume(CREATE, 32, "ntfs"), FAILED).error())
                .contains("'ntfs' is not ext3, ext4 or xfs");
        assertThat(worker.apply(new DesiredVolume(new VolumeKey("../x", 1), CREATE, MIB, "ext4", null), FAILED)
                        .error())
                .contains("not valid");
        assertThat(shell(directory, "find . -type f")).isEmpty();
    }

    /** Freezes a file system, and never finishes its copy. */
    static final class Copier {
        public static void main(String[] paths) throws Exception {
            Path point = Path.of(paths[0]);
            WriteTrace.start(BlockDevice.of(point), _ -> {});
            new Freeze(point, Duration.ofHours(1)).during(() -> {
                System.out.println("frozen");
                Thread.sleep(Duration.ofHours(1));
            });
        }
    }

    @Test
    void aVolumeIsThawedAlthoughTheWorkerIsKilled() throws Exception {
        worker.apply(volume(CREATE), AVAILABLE);
        Path data = worker.start("a", KEY);
        String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
        Process copier = new ProcessBuilder(
                        java, "-cp", System.getProperty("java.class.path"), Copier.class.getName(), data.toString())
                .start();
        try {
            assertThat(copier.inputReader().readLine()).isEqualTo("frozen");
            shell(data, "! fsfreeze --freeze .");
        } finally {
            copier.destroyForcibly().waitFor();
        }
        shell(data, "until fsfreeze --freeze . 2>/dev/null; do sleep 0.1; done; fsfreeze --unfreeze .");

        Path trace = Path.of("/sys/kernel/tracing/instances", shell(data, "stat --format=gantry-%Hd-%Ld ."));
        assertThat(trace).exists();
        worker.restart();
        worker.apply(volume(KEEP), AVAILABLE);
        assertThat(trace).doesNotExist();
    }

    @Test
    void aRestartThawsWhatWasLeftFrozen() throws Exception {
        worker.apply(volume(CREATE), AVAILABLE);
        Path data = worker.start("a", KEY);
        shell(data, "fsfreeze --freeze .");

        worker.restart();
        worker.apply(volume(KEEP), AVAILABLE);
        // Freezing fails for a file system that is frozen.
        shell(data, "fsfreeze --freeze .; fsfreeze --unfreeze .");
    }
}
