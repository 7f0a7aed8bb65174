package io.gantry.worker.volume;

import static io.gantry.common.volume.JobStatus.State.FAILED;
import static io.gantry.common.volume.JobStatus.State.SUCCEEDED;
import static io.gantry.worker.volume.RestBackEnd.REPOSITORY;
import static io.gantry.worker.volume.TestWorker.shell;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.volume.ResticSnapshot;
import io.gantry.common.volume.VolumeJob;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("not-quick")
final class DirectoryBackupsTest {
    private static final String REGION = "123456789012/us-east-1/";
    private static final String LISTING = "find . -printf '%p %y %m %U:%G %l\\n' | sort; cat d/*";

    @TempDir
    Path directory;

    private Path shared;
    private RestBackEnd store;
    private TestWorker worker;

    @BeforeEach
    void start() throws Exception {
        shared = directory.resolve("efs");
        Files.createDirectories(shared.resolve(REGION + "fs-1"));
        Files.createFile(shared.resolve(".gantry-efs"));
        store = new RestBackEnd();
        worker = new TestWorker(directory.resolve("data"), shared, store.uri());
    }

    @AfterEach
    void stop() throws Exception {
        worker.close();
        store.close();
    }

    private ResticSnapshot backUp(String fileSystem) throws InterruptedException {
        return new ResticSnapshot(
                REPOSITORY,
                worker.run(VolumeJob.backUpDirectory("backup", REPOSITORY, REGION + fileSystem), SUCCEEDED)
                        .snapshotId());
    }

    @Test
    @Tag("slow")
    void filesComeBackWithOwnersModesAndLinks() throws Exception {
        Path source = shared.resolve(REGION + "fs-1");
        String listing = shell(
                source,
                "mkdir d empty; echo text > 'd/a b'; chown 7:8 d/* .; chmod 750 . d/*; ln -s /etc link; " + LISTING);
        ResticSnapshot snapshot = backUp("fs-1");

        for (String target : List.of("fs-2", "fs-1/restored")) {
            worker.run(VolumeJob.restoreDirectory(target.replace('/', '_'), snapshot, REGION + target), SUCCEEDED);
            assertThat(shell(shared.resolve(REGION + target), LISTING)).isEqualTo(listing);
        }
        assertThat(worker.run(VolumeJob.restoreDirectory("again", snapshot, REGION + "fs-2"), FAILED)
                        .error())
                .contains("is not empty");
        assertThat(shell(shared, "ls -A").lines()).containsExactlyInAnyOrder(".gantry-efs", "123456789012");
    }

    @Test
    @Tag("slow")
    void aFileSystemThatWasNeverUsedIsEmpty() throws Exception {
        worker.run(VolumeJob.restoreDirectory("restore", backUp("fs-new"), REGION + "fs-2"), SUCCEEDED);
        assertThat(shared.resolve(REGION + "fs-2")).isEmptyDirectory();
    }

    @Test
    void aPathCannotLeaveItsFileSystem() throws Exception {
        Files.createSymbolicLink(shared.resolve(REGION + "fs-1/link"), directory);
        int job = 0;
        for (String path : List.of(
                "", "/tmp", REGION + "..", REGION + "fs-1/..", REGION + "fs-1/link", REGION + "fs-1/link/data")) {
            assertThat(worker.run(VolumeJob.backUpDirectory("job" + job++, REPOSITORY, path), FAILED)
                            .error())
                    .startsWith("the directory '" + path + "' is");
        }
        assertThat(store.files).isEmpty();
    }

    @Test
    void anUnmountedSharedDirectoryIsNotBackedUpAsEmpty() throws Exception {
        Files.delete(shared.resolve(".gantry-efs"));
        worker.send(List.of(), VolumeJob.backUpDirectory("backup", REPOSITORY, REGION + "fs-1"));
        assertThat(worker.awaitJob("backup", each -> each.error() != null).error())
                .contains("is not mounted");
        assertThat(store.files).isEmpty();
    }
}
