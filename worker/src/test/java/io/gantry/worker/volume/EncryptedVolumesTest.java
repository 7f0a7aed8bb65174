package io.gantry.worker.volume;

import static io.gantry.common.volume.DesiredVolume.Intent.CREATE;
import static io.gantry.common.volume.DesiredVolume.Intent.DELETE;
import static io.gantry.common.volume.DesiredVolume.Intent.KEEP;
import static io.gantry.common.volume.JobStatus.State.SUCCEEDED;
import static io.gantry.common.volume.VolumeStatus.State.AVAILABLE;
import static io.gantry.common.volume.VolumeStatus.State.DELETED;
import static io.gantry.worker.volume.RestBackEnd.REPOSITORY;
import static io.gantry.worker.volume.TestWorker.MIB;
import static io.gantry.worker.volume.TestWorker.shell;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumePassphrase;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the lifecycle of an encrypted volume, on dm-crypt if this machine has it. */
@Tag("not-quick")
class EncryptedVolumesTest {
    private static final VolumeKey KEY = new VolumeKey("vol-1", 1);
    private static final VolumePassphrase PASSPHRASE = new VolumePassphrase("c0ffee".repeat(10));

    @TempDir
    Path directory;

    private RestBackEnd store;
    private TestWorker worker;

    @BeforeEach
    void start() throws Exception {
        store = new RestBackEnd();
        worker = new TestWorker(directory, null, store.uri());
    }

    @AfterEach
    void stop() throws Exception {
        worker.close();
        store.close();
    }

    private static DesiredVolume encrypted(DesiredVolume.Intent intent, long mib) {
        return new DesiredVolume(KEY, intent, mib * MIB, "xfs", null, PASSPHRASE);
    }

    private Path volumeWithData() throws Exception {
        worker.apply(encrypted(CREATE, 320), AVAILABLE);
        Path data = worker.start("a", KEY);
        shell(data, "head -c 1M /dev/urandom > file; sha256sum file > sum; sync -f .");
        return data;
    }

    private ResticSnapshot snapshot(VolumeJob job) throws Exception {
        return new ResticSnapshot(REPOSITORY, worker.run(job, SUCCEEDED).snapshotId());
    }

    /** The images on the worker's own file system. */
    private String images() throws Exception {
        return shell(directory, "find volumes -xdev -name '*.img*'");
    }

    @Test
    void snapshotsMoveBetweenEncryptedAndPlainVolumesWithoutAPlainCopy() throws Exception {
        Path data = volumeWithData();
        var job = VolumeJob.snapshotVolume("snap-1", REPOSITORY, KEY).withPassphrase(PASSPHRASE);
        store.available = new CompletableFuture<>();
        worker.send(List.of(), job);
        shell(directory, "until test -e volumes/images/*/unlocked/copies/snap-1/disk.img; do sleep 0.1; done");
        assertThat(images()).isEqualTo("volumes/images/vol-1.1/encrypted.img");
        shell(data, "touch late");
        worker.stop("a");
        store.available.complete(null);

        var plain = new VolumeKey("vol-2", 1);
        worker.apply(new DesiredVolume(plain, CREATE, 320 * MIB, "xfs", snapshot(job)), AVAILABLE);
        shell(worker.start("b", plain), "sha256sum --check sum; test ! -e late");

        var again = new VolumeKey("vol-3", 1);
        ResticSnapshot ofPlain = snapshot(VolumeJob.snapshotVolume("snap-2", REPOSITORY, plain));
        worker.apply(new DesiredVolume(again, CREATE, 102_400 * MIB, "xfs", ofPlain, PASSPHRASE), AVAILABLE);
        shell(worker.start("c", again), "sha256sum --check sum; test $(df -m --output=size . | tail -1) -gt 100000");
        assertThat(images().lines())
                .containsExactlyInAnyOrder(
                        "volumes/images/vol-1.1/encrypted.img",
                        "volumes/images/vol-2.1/disk.img",
                        "volumes/images/vol-3.1/encrypted.img");
        assertThat(Long.parseLong(shell(directory, "du -m volumes/images/vol-3.1/encrypted.img | cut -f1")))
                .isLessThan(400);
    }

    @Test
    void aVolumeStaysMountedThroughARestartAndWaitsForItsPassphraseAfterAReboot() throws Exception {
        volumeWithData();
        worker.restart();
        shell(worker.mount("a"), "sha256sum --check sum");

        worker.close();
        shell(directory, "mkdir volumes/mounts/vol-1.1 volumes/images/vol-1.1/unlocked");
        worker.restart();
        var mounting = new FutureTask<>(() -> worker.mount("a"));
        Thread.ofPlatform().daemon().start(mounting);
        assertThatThrownBy(() -> mounting.get(500, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        worker.send(List.of(encrypted(KEEP, 320)));
        shell(mounting.get(2, TimeUnit.MINUTES), "sha256sum --check sum");
    }

    @Test
    void aVolumeGrowsInUseIsLockedAfterItsTaskAndLeavesNothing() throws Exception {
        Path data = volumeWithData();
        worker.send(List.of(encrypted(KEEP, 4096)));
        worker.awaitVolume(KEY, status -> status.sizeBytes() == 4096 * MIB);
        shell(data, "sha256sum --check sum; test $(df -m --output=size . | tail -1) -gt 4000");
        shell(directory, "test $(df -m --output=size volumes/images/*/unlocked | tail -1) -gt 4096");

        worker.stop("a");
        shell(directory, "while losetup --list | grep -q \"$PWD\"; do sleep 0.1; done");
        assertThat(worker.apply(new DesiredVolume(KEY, KEEP, 0, "xfs", null, new VolumePassphrase("wrong")), AVAILABLE)
                        .sizeBytes())
                .isEqualTo(4096 * MIB);
        assertThatThrownBy(() -> worker.start("b", KEY)).hasMessageContaining("No key available");

        worker.stop("b");
        worker.apply(new DesiredVolume(KEY, DELETE, 0, "", null), DELETED);
        assertThat(shell(directory, "find volumes -type f")).isEmpty();
    }
}
