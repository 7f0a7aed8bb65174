package io.gantry.common.disk;

import java.nio.file.Files;
import java.nio.file.Path;

/** Measures file systems. */
public final class DiskSize {
    private DiskSize() {}

    /** The size of the file system that holds a directory, which need not exist yet. */
    public static long bytes(Path directory) {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing.toFile().getTotalSpace();
    }
}
