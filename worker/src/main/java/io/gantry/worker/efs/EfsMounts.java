package io.gantry.worker.efs;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AcsVolume;
import io.gantry.common.model.FileSystemMount;
import io.gantry.common.model.FileSystemMount.PosixUser;
import io.gantry.worker.linux.Syscalls;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the container engine a path for each EFS volume of a task. The engine follows symbolic links, and resolves the
 * path again at each start. So it never gets a path that tasks can change: a subdirectory is opened here, and its
 * descriptor is bound to a mount point of the task.
 */
public final class EfsMounts {
    private static final Logger log = LoggerFactory.getLogger(EfsMounts.class);
    private static final long TIMEOUT_SECONDS = 60;

    /** Outside the data directory, whose recursive removal must not reach shared files. */
    private static final Path MOUNT_POINTS = Path.of("/run/gantry-efs");

    private final SharedDirectory shared;
    private final String agentId;

    public EfsMounts(SharedDirectory shared, String agentId) {
        this.shared = shared;
        this.agentId = agentId;
    }

    /**
     * The path of each EFS volume of a container, by its name. Calls for one task must not overlap.
     *
     * @param imageUser the USER of the container's image; empty if it has none
     * @throws NamedFailureException if a volume cannot be mounted
     */
    public Map<String, Path> mount(AcsTask task, AcsContainer container, Supplier<String> imageUser)
            throws InterruptedException {
        var paths = new HashMap<String, Path>();
        for (int index = 0; index < task.volumes().size(); index++) {
            AcsVolume volume = task.volumes().get(index);
            FileSystemMount mount = volume.fileSystemMount();
            if (mount == null || !MountUsers.mounts(container, volume)) {
                continue;
            }
            Path mountPoint = MOUNT_POINTS.resolve(prefix(task) + index);
            PosixUser user = MountUsers.toEnforce(task, container, volume, imageUser);
            var work = new FutureTask<>(() -> mount(mount, mountPoint, user));
            // A file system that hangs would block the carrier of a virtual thread.
            Thread.ofPlatform().daemon().name("efs-mount").start(work);
            try {
                paths.put(volume.name(), work.get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
            } catch (ExecutionException failure) {
                throw failed(volume, reason(Objects.requireNonNullElse(failure.getCause(), failure)), failure);
            } catch (TimeoutException late) {
                throw failed(volume, "the shared file system does not answer", late);
            }
        }
        return paths;
    }

    private static String reason(Throwable failure) {
        return failure instanceof AccessDeniedException
                ? failure.getMessage() + ": Permission denied"
                : String.valueOf(failure.getMessage());
    }

    private static NamedFailureException failed(AcsVolume volume, String reason, Exception cause) {
        return new NamedFailureException(
                "ResourceInitializationError",
                "cannot mount EFS volume %s: %s".formatted(volume.name(), reason),
                cause);
    }

    private Path mount(FileSystemMount mount, Path mountPoint, @Nullable PosixUser user) throws IOException {
        Path source;
        try {
            source = bind(mount, mountPoint);
        } catch (IOException failure) {
            if (reason(failure).matches(".*(Permission denied|Operation not permitted)") && shared.isNfs()) {
                throw new IOException(
                        reason(failure)
                                + "; the NFS server must export efs-dir with no_root_squash, to a worker that runs as root",
                        failure);
            }
            throw failure;
        }
        if (user == null) {
            return source;
        }
        Path root = Path.of(mountPoint + "-user");
        if (!isMounted(PosixUserMounts.view(root))) {
            // An earlier attempt may have got halfway.
            remove(root);
            createMountPoint(root);
            PosixUserMounts.mount(source, root, user);
        }
        return PosixUserMounts.view(root);
    }

    private static void createMountPoint(Path path) throws IOException {
        Files.createDirectories(
                path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    private Path bind(FileSystemMount mount, Path mountPoint) throws IOException {
        Path root = shared.create(mount.fileSystem());
        if (mount.path().isEmpty()) {
            return root;
        }
        if (!Files.isWritable(MOUNT_POINTS.getParent())) {
            throw new IOException("only a worker that runs as root on Linux can mount a subdirectory");
        }
        if (!isMounted(mountPoint)) {
            try (var directory = OpenDirectory.open(root, mount.path(), mount.creation())) {
                createMountPoint(mountPoint);
                Syscalls.bind(directory.path(), mountPoint);
            }
        }
        return mountPoint;
    }

    private static boolean isMounted(Path mountPoint) throws IOException {
        return Files.readString(Path.of("/proc/self/mountinfo"), StandardCharsets.ISO_8859_1)
                .contains(" " + mountPoint + " ");
    }

    private String prefix(AcsTask task) {
        return agentId + '.' + task.arn().substring(task.arn().lastIndexOf('/') + 1) + '.';
    }

    /** Unmounts the volumes of a task whose containers have ended. */
    public void unmount(AcsTask task) {
        if (task.volumes().stream().anyMatch(volume -> volume.fileSystemMount() != null)) {
            mountPoints(prefix(task)).forEach(EfsMounts::remove);
        }
    }

    /** Unmounts the volumes of tasks that the worker no longer knows. */
    public void unmountUnknown(Supplier<? extends Collection<AcsTask>> known) {
        List<Path> mountPoints = mountPoints(agentId + '.');
        Set<String> used = known.get().stream().map(this::prefix).collect(Collectors.toSet());
        for (Path mountPoint : mountPoints) {
            String name = mountPoint.getFileName().toString();
            if (!used.contains(name.substring(0, name.lastIndexOf('.') + 1))) {
                remove(mountPoint);
            }
        }
    }

    /** Unmounts the volumes of a worker whose containers are removed. */
    public static void unmountAll(String agentId) {
        mountPoints(agentId + '.').forEach(EfsMounts::remove);
    }

    private static List<Path> mountPoints(String prefix) {
        String[] names = MOUNT_POINTS.toFile().list((_, name) -> name.startsWith(prefix));
        return names == null
                ? List.of()
                : Arrays.stream(names).map(MOUNT_POINTS::resolve).toList();
    }

    private static void remove(Path mountPoint) {
        try {
            if (isMounted(mountPoint)) {
                Syscalls.detach(mountPoint);
            }
            Files.deleteIfExists(mountPoint);
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("path", mountPoint)
                    .addKeyValue("error", failure.getMessage())
                    .log("cannot unmount an EFS volume");
        }
    }
}
