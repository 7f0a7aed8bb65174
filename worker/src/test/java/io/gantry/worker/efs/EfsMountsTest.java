package io.gantry.worker.efs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsContainer;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Needs root, to mount. */
@Tag("not-quick")
final class EfsMountsTest {
    private static final FileSystemKey KEY = new FileSystemKey("111", "us-east-1", "fs-1");

    @TempDir
    Path directory;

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

    @Test
    void theDirectoryCountsAsEncryptedWhileItHasBothMarkers() throws IOException {
        String declared = "gantry.capability.efs-encryption";
        assertThat(shared.capabilities()).containsEntry(declared, false).containsEntry("gantry.capability.efs", true);

        Files.createFile(directory.resolve(".gantry-efs-encrypted"));
        assertThat(shared.capabilities()).containsEntry(declared, true);

        Files.delete(directory.resolve(".gantry-efs"));
        assertThat(shared.capabilities()).doesNotContainValue(true);
    }

    private static AcsTask task(String id, Creation creation, String... path) {
        return AcsTask.run("arn:aws:ecs:us-east-1:111:task/c/" + id, "f", "1")
                .volumes(List.of(
                        AcsVolume.efs("data", new FileSystemMount(KEY, List.of(path), creation, false, null, false))))
                .containers(List.of(container("app", "")))
                .build();
    }

    private static AcsContainer container(String name, String user) {
        return AcsContainer.of(name, "image")
                .mountPoints(List.of(new AcsContainer.MountPoint("data", "/data", false)))
                .dockerConfig(new AcsContainer.DockerConfig("1.19", "{\"User\":\"" + user + "\"}", null))
                .build();
    }

    private Map<String, Path> mount(AcsTask task) throws InterruptedException {
        return mounts.mount(task, task.containers().getFirst(), () -> "");
    }

    @Test
    void onlyTheDirectoriesOfFileSystemsAreListed() throws IOException {
        Files.createDirectories(directory.resolve("lost+found/a/fs-3"));
        Files.createDirectories(directory.resolve("111/us-east-1/.restore"));
        Files.createFile(directory.resolve("333"));

        assertThat(shared.list()).containsExactlyInAnyOrder(KEY, new FileSystemKey("222", "us-east-1", "fs-2"));
    }

    @Test
    void creationInfoAppliesToEachNewDirectoryAndToNoOther() throws Exception {
        Files.createDirectory(root.resolve("old"));
        Path source = mount(task("t", new Creation(1000, 2000, 02750), "old", "a b", "c"))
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
        assertThatThrownBy(() -> mount(task("t", null, "link"))).hasMessageContaining("'link' is a symbolic link");
        assertThatThrownBy(() -> mount(task("t", new Creation(1, 1, 0777), "link", "new")))
                .hasMessageContaining("'link' is a symbolic link");
        assertThatThrownBy(() -> mount(task("t", null, "absent")))
                .hasMessageStartingWith(
                        "ResourceInitializationError: cannot mount EFS volume data: the directory 'absent' does not exist");
        assertThat(other.resolve("new")).doesNotExist();
    }

    @Test
    void aLinkThatReplacesTheDirectoryLaterChangesNothing() throws Exception {
        Files.writeString(Files.createDirectory(root.resolve("app")).resolve("owner"), "own");
        AcsTask task = task("t", null, "app");
        Path source = mount(task).get("data");
        Files.move(root.resolve("app"), root.resolve("moved"));
        Files.createSymbolicLink(root.resolve("app"), other);

        assertThat(mount(task)).containsEntry("data", source);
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
        var swaps = new FutureTask<>(() -> {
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
                    assertThat(mount(task).get("data").resolve("owner")).hasContent("own");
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
        assertThatThrownBy(() -> mount(task("t", null))).hasMessageContaining("not mounted");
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

    private static AcsTask withAccessPoint(String containerUser, Long... secondaryGids) {
        var user = new FileSystemMount.PosixUser(1001, 1002, List.of(secondaryGids));
        var mount = new FileSystemMount(KEY, List.of("app"), new Creation(1001, 1002, 0750), false, user, false);
        return task("t", null)
                .withVolumes(List.of(AcsVolume.efs("data", mount)))
                .withContainers(List.of(container("app", containerUser)));
    }

    private static boolean succeeds(int uid, Path directory, String script) throws Exception {
        return new ProcessBuilder("setpriv", "--reuid=" + uid, "--regid=" + uid, "--clear-groups", "sh", "-ec", script)
                        .directory(directory.toFile())
                        .start()
                        .waitFor()
                == 0;
    }

    @Test
    void everyOperationIsThatOfTheAccessPointsUser() throws Exception {
        AcsTask task = withAccessPoint("33", 77L);
        Path source = mount(task).get("data");
        Path app = root.resolve("app");
        assertThat(succeeds(0, app, "mkdir -m 700 private; mkdir -m 770 group; chgrp 77 group"))
                .isTrue();

        assertThat(succeeds(33, source, "echo a >user; chmod 600 user; echo b >>user; touch group/file"))
                .isTrue();
        assertThat(succeeds(0, source, "touch root")).isTrue();
        assertThat(succeeds(0, source, "touch private/file")).isFalse();
        assertThat(succeeds(0, source, "chown 0 user")).isFalse();
        assertThat(
                        succeeds(
                                33,
                                source,
                                "flock user sh -c 'touch held; until [ -e done ]; do sleep 0.1; done' >/dev/null 2>&1 & until [ -e held ]; do sleep 0.1; done"))
                .isTrue();
        assertThat(succeeds(0, app, "trap 'touch done' EXIT; flock -n user true"))
                .isFalse();

        assertThat(app.resolve("user")).hasContent("a\nb");
        for (String name : List.of("user", "root", "group/file")) {
            assertThat(Files.readAttributes(app.resolve(name), "unix:uid,gid"))
                    .isEqualTo(Map.of("uid", 1001, "gid", 1002));
        }
        assertThat(succeeds(0, app, "flock user true")).isTrue();
        assertThat(mount(task)).containsEntry("data", source);
        mounts.unmount(task);
        assertThat(source.getParent()).doesNotExist();
    }

    @Test
    void aLinkThatReplacesAWorkingDirectoryLeadsBindfsNowhere() throws Exception {
        Path source = mount(withAccessPoint("0")).get("data");
        Path app = root.resolve("app");
        assertThat(succeeds(0, source, "mkdir d; cd d; rmdir %1$s/d; ln -s /etc %1$s/d; ! cat passwd".formatted(app)))
                .isTrue();
    }

    @Test
    void aContainerThatIsTheUserAlreadyGetsTheDirectoryItself() throws Exception {
        Path source = mount(withAccessPoint("1001:1002")).get("data");
        assertThat(Files.isSameFile(source, root.resolve("app"))).isTrue();
    }

    private static AcsTask withoutRootAccess(AcsContainer... containers) {
        var mount = new FileSystemMount(KEY, List.of("app"), new Creation(1001, 1002, 0777), false, null, true);
        return task("t", null)
                .withVolumes(List.of(AcsVolume.efs("data", mount)))
                .withContainers(List.of(containers));
    }

    private int ownerOfNewFile(int uid, Path source) throws Exception {
        assertThat(succeeds(uid, source, "touch new")).isTrue();
        return (Integer) Files.getAttribute(root.resolve("app/new"), "unix:uid");
    }

    @ParameterizedTest
    @CsvSource({
        "'', '', 0, 65534",
        "'', root:www, 0, 65534",
        "00, node, 0, 65534",
        "'', node, 1000, 1000",
        "33:0, root, 33, 33"
    })
    void withoutRootAccessOnlyRootBecomesNobody(String defined, String ofImage, int uid, int owner) throws Exception {
        AcsContainer app = container("app", defined);
        AcsTask task = withoutRootAccess(app, container("sidecar", "0"));
        assertThat(ownerOfNewFile(uid, mounts.mount(task, app, () -> ofImage).get("data")))
                .isEqualTo(owner);
    }

    @Test
    void rootAlsoBecomesNobodyInAnInheritedMount() throws Exception {
        AcsTask task = withoutRootAccess(
                container("app", "33"),
                AcsContainer.of("sidecar", "image")
                        .volumesFrom(List.of(new AcsContainer.VolumeFrom("app", false)))
                        .build());
        assertThat(ownerOfNewFile(0, mount(task).get("data"))).isEqualTo(65_534);
    }
}
