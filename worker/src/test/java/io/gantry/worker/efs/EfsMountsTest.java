package io.gantry.worker.efs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.model.FileSystemMount;
import io.gantry.common.model.FileSystemMount.Creation;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Needs root, to mount. */
final class EfsMountsTest {
    private static final FileSystemKey KEY = new FileSystemKey("111", "us-east-1", "fs-1");

    @TempDir Path directory;
    private SharedDirectory shared;
    private EfsMounts mounts;
    private Path root;
    private Path other;

    @BeforeEach
    void createFileSystems() throws IOException {
        Files.createFile(directory.resolve(".gantry-efs"));
        shared = new SharedDirectory(directory);
        mounts = new EfsMounts(shared, "test-" + UUID.randomUUID());
        root = Files.createDirectories(directory.resolve("111/us-east-1/fs-1"));
        other = Files.createDirectories(directory.resolve("222/us-east-1/fs-2"));
        Files.writeString(other.resolve("owner"), "other");
    }

    @AfterEach
    void unmount() {
        mounts.unmountUnknown(List::of);
    }

    private static AcsTask task(String id, Creation creation, String... path) {
        return AcsTask.run("arn:aws:ecs:us-east-1:111:task/c/" + id, "f", "1")
                .volumes(
                        List.of(
                                AcsVolume.efs(
                                        "data",
                                        new FileSystemMount(
                                                KEY, List.of(path), creation, false, null))))
                .build();
    }

    @Test
    void creationInfoAppliesToEachNewDirectoryAndToNoOther() throws Exception {
        Files.createDirectory(root.resolve("old"));
        Path source =
                mounts.mount(task("t", new Creation(1000, 2000, 02750), "old", "a b", "c"))
                        .get("data");
        Files.writeString(source.resolve("file"), "text");

        assertThat(root.resolve("old/a b/c/file")).hasContent("text");
        assertThat(Files.getAttribute(root.resolve("old"), "unix:uid")).isEqualTo(0);
        for (String path : List.of("old/a b", "old/a b/c")) {
            assertThat(Files.readAttributes(root.resolve(path), "unix:uid,gid,mode"))
                    .isEqualTo(Map.of("uid", 1000, "gid", 2000, "mode", 042750));
        }
    }

    @Test
    void linksAndMissingDirectoriesAreRejected() throws Exception {
        Files.createSymbolicLink(root.resolve("link"), other);
        assertThatThrownBy(() -> mounts.mount(task("t", null, "link")))
                .hasMessageContaining("'link' is a symbolic link");
        assertThatThrownBy(() -> mounts.mount(task("t", new Creation(1, 1, 0777), "link", "new")))
                .hasMessageContaining("'link' is a symbolic link");
        assertThatThrownBy(() -> mounts.mount(task("t", null, "absent")))
                .hasMessageStartingWith(
                        "ResourceInitializationError: cannot mount EFS volume data: the directory 'absent' does not exist");
        assertThat(other.resolve("new")).doesNotExist();
    }

    @Test
    void aLinkThatReplacesTheDirectoryLaterChangesNothing() throws Exception {
        Files.writeString(Files.createDirectory(root.resolve("app")).resolve("owner"), "own");
        AcsTask task = task("t", null, "app");
        Path source = mounts.mount(task).get("data");
        Files.move(root.resolve("app"), root.resolve("moved"));
        Files.createSymbolicLink(root.resolve("app"), other);

        assertThat(mounts.mount(task)).containsEntry("data", source);
        mounts.unmountUnknown(() -> List.of(task));
        assertThat(source.resolve("owner")).hasContent("own");
        mounts.unmount(task);
        assertThat(source).doesNotExist();
        assertThat(root.resolve("moved/owner")).hasContent("own");
    }

    @Test
    void aLinkThatIsSwappedInConcurrentlyIsNeverFollowed() throws Exception {
        Files.writeString(Files.createDirectory(root.resolve("real")).resolve("owner"), "own");
        Files.createSymbolicLink(root.resolve("link"), other);
        var done = new AtomicBoolean();
        var swaps =
                new FutureTask<>(
                        () -> {
                            while (!done.get()) {
                                for (String name : List.of("real", "link")) {
                                    Files.move(root.resolve(name), root.resolve("app"));
                                    Files.move(root.resolve("app"), root.resolve(name));
                                }
                            }
                            return null;
                        });
        Thread.ofPlatform().start(swaps);
        int mounted = 0;
        try {
            for (int attempt = 0; mounted < 20 && attempt < 20_000; attempt++) {
                AcsTask task = task("t" + attempt, null, "app");
                try {
                    assertThat(mounts.mount(task).get("data").resolve("owner")).hasContent("own");
                    mounted++;
                } catch (NamedFailureException rejected) {
                    assertThat(rejected).hasMessageContaining("'app'");
                }
            }
        } finally {
            done.set(true);
            swaps.get();
        }
        assertThat(mounted).isPositive();
    }

    @Test
    void nothingIsCreatedOrDeletedWithoutTheMarker() throws Exception {
        Files.delete(root);
        Files.delete(directory.resolve(".gantry-efs"));
        assertThatThrownBy(() -> mounts.mount(task("t", null))).hasMessageContaining("not mounted");
        assertThatThrownBy(() -> shared.delete(new FileSystemKey("222", "us-east-1", "fs-2")))
                .hasMessageContaining("not mounted");
        assertThat(root).doesNotExist();
        assertThat(other).exists();
    }

    @Test
    void deletionFollowsNoLink() throws Exception {
        Files.createSymbolicLink(root.resolve("link"), other);
        shared.delete(KEY);
        shared.delete(KEY);
        assertThat(root).doesNotExist();
        assertThat(other.resolve("owner")).exists();
    }
}
