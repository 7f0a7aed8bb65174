package io.gantry.launcher.backup;

import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Tool;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Keeps nodes' data directories usable for their own user when root restores or recovers them. */
final class DataDirectories {
    private DataDirectories() {}

    static void createParents(List<Path> directories) throws IOException {
        for (Path directory : directories) {
            if (!Files.exists(directory)) {
                HostFiles.createParents(directory.toAbsolutePath().normalize());
            }
        }
    }

    /**
     * Gives the files in each directory to that directory's owner. One that root has created needs
     * nothing: systemd gives it to the unit's user.
     */
    static void restoreOwnership(List<Path> directories) throws IOException {
        for (Path directory : directories) {
            Object user = Files.getAttribute(directory, "unix:uid");
            if (Tool.isRoot() && !user.equals(0)) {
                String owner = user + ":" + Files.getAttribute(directory, "unix:gid");
                Tool.run("", List.of("chown", "-hR", owner, directory.toRealPath().toString()));
            }
        }
    }
}
