package io.gantry.worker.efs;

import io.gantry.common.model.FileSystemMount;
import io.gantry.worker.linux.Syscalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A directory held by its descriptor. It stays the same directory whatever tasks rename or replace meanwhile, and no
 * name below it is resolved through a symbolic link.
 */
final class OpenDirectory implements AutoCloseable {
    /** Without the setgid bit, which a new directory inherits. */
    private static final int PERMISSION_BITS = 0777;

    private final int descriptor;

    private OpenDirectory(int descriptor) {
        this.descriptor = descriptor;
    }

    /**
     * Opens a directory of a file system.
     *
     * @param root the file system's root, whose path no task can change
     */
    static OpenDirectory open(Path root, List<String> names, FileSystemMount.@Nullable Creation creation)
            throws IOException {
        var current = new OpenDirectory(Syscalls.openDirectory(root.toRealPath().toString()));
        for (String name : names) {
            try (OpenDirectory parent = current) {
                current = parent.child(name, creation);
            } catch (Syscalls.ErrnoException failure) {
                throw new IOException(describe(name, failure), failure);
            }
        }
        return current;
    }

    private static String describe(String name, Syscalls.ErrnoException failure) {
        return switch (failure.errno) {
            case Syscalls.ENOENT ->
                "the directory '%s' does not exist; an access point with CreationInfo creates it".formatted(name);
            case Syscalls.ENOTDIR -> "'%s' is a symbolic link or a file, not a directory".formatted(name);
            default -> "'%s': %s".formatted(name, failure.getMessage());
        };
    }

    private OpenDirectory child(String name, FileSystemMount.@Nullable Creation creation) throws IOException {
        String path = path() + "/" + name;
        if (creation == null) {
            return new OpenDirectory(Syscalls.openDirectory(path));
        }
        Syscalls.createDirectoryIfAbsent(path, 0);
        var child = new OpenDirectory(Syscalls.openDirectory(path));
        try {
            child.initializeIfNew(creation);
            return child;
        } catch (IOException failure) {
            child.close();
            throw failure;
        }
    }

    /** Mode 0 marks a new directory, so any worker completes what another has only begun. */
    private void initializeIfNew(FileSystemMount.Creation creation) throws IOException {
        if (((int) Files.getAttribute(path(), "unix:mode") & PERMISSION_BITS) == 0) {
            Files.setAttribute(path(), "unix:uid", (int) creation.uid());
            Files.setAttribute(path(), "unix:gid", (int) creation.gid());
            Files.setAttribute(path(), "unix:mode", creation.mode());
        }
    }

    /** A path that names this directory in this process, until it is closed. */
    Path path() {
        return Path.of("/proc/self/fd/" + descriptor);
    }

    @Override
    public void close() {
        Syscalls.close(descriptor);
    }
}
