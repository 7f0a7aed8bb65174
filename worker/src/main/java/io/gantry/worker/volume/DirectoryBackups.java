package io.gantry.worker.volume;

import io.gantry.common.disk.DirectoryCheck;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.volume.ResticRepository;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.worker.efs.SharedDirectory;
import io.gantry.worker.volume.VolumeException.Retry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Backs up and restores directories of the shared file system that holds EFS file systems. */
final class DirectoryBackups {
    /** Nothing deeper: a task could replace a directory on the way with a link. */
    private static final Pattern DIRECTORY =
            Pattern.compile("([\\w-]{1,64})/([\\w-]{1,64})/([\\w-]{1,64})(?:/(?!\\.\\.?$)([^/]+))?");

    private final SharedDirectory shared;
    private final Restic restic;

    DirectoryBackups(SharedDirectory shared, Restic restic) {
        this.shared = shared;
        this.restic = restic;
    }

    Restic.Summary backUp(String job, String directory, ResticRepository repository)
            throws IOException, InterruptedException {
        Path source = resolve(directory);
        if (!Files.isDirectory(source)) {
            throw new VolumeException("the directory " + source + " does not exist");
        }
        return restic.backUpDirectory(repository, job, source);
    }

    void restore(String job, String directory, ResticSnapshot snapshot) throws IOException, InterruptedException {
        Path target = resolve(directory);
        if (!VolumeStore.list(target).isEmpty()) {
            throw new VolumeException("the directory " + target + " is not empty");
        }
        // Outside of every file system, so that no task sees it before it is complete.
        Path root = Objects.requireNonNull(shared.root());
        String prefix = ".restore." + job + '.';
        for (Path entry : VolumeStore.list(root)) {
            if (entry.getFileName().toString().startsWith(prefix)) {
                VolumeStore.deleteTree(entry);
            }
        }
        Path staged = Files.createTempDirectory(root, prefix);
        try {
            restic.restoreDirectory(snapshot, staged);
            List<Path> restored = VolumeStore.list(staged);
            if (restored.size() != 1 || !Files.isDirectory(restored.getFirst(), LinkOption.NOFOLLOW_LINKS)) {
                throw new VolumeException("the snapshot is not one of a directory");
            }
            Programs.run("sync", "-f", staged);
            Files.move(restored.getFirst(), target, StandardCopyOption.ATOMIC_MOVE);
            DirectoryCheck.syncParent(target);
        } finally {
            VolumeStore.deleteTree(staged);
        }
    }

    /** Returns a file system's root directory, which is created at its first use, or an entry of it. */
    private Path resolve(String directory) throws IOException {
        Matcher parts = DIRECTORY.matcher(directory);
        if (!parts.matches()) {
            throw new VolumeException("the directory '" + directory + "' is not a file system or an entry of one");
        }
        Path path;
        try {
            path = shared.create(new FileSystemKey(parts.group(1), parts.group(2), parts.group(3)));
        } catch (IOException unavailable) {
            throw new VolumeException(Retry.LIMITED, "the worker cannot use its efs-dir: " + unavailable.getMessage());
        }
        path = parts.group(4) == null ? path : path.resolve(parts.group(4));
        if (Files.isSymbolicLink(path)) {
            throw new VolumeException("the directory '" + directory + "' is a symbolic link");
        }
        return path;
    }
}
