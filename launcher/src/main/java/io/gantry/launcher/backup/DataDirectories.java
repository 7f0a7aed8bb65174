package io.gantry.launcher.backup;

import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Tool;
import io.gantry.launcher.text.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Keeps nodes' data directories usable for their own user when root restores or recovers them. */
final class DataDirectories {
    /** The directory may be shared, so other files keep their owners. */
    private static final String RESTORED_FILES = "{raft,raft.*,restore.snapshot,secrets-key,blobs,tls,lock}";

    private DataDirectories() {}

    static void createParents(List<Path> directories) throws IOException {
        for (Path directory : directories) {
            if (!Files.exists(directory)) {
                HostFiles.createParents(directory.toAbsolutePath().normalize());
            }
        }
    }

    /** Gives a node's files to the owner of its data directory. Ignores what is no directory. */
    static void restoreOwnership(List<Path> directories) {
        if (Tool.isRoot()) {
            directories.stream().filter(Files::isDirectory).forEach(DataDirectories::giveToOwner);
        }
    }

    private static void giveToOwner(Path directory) {
        try (var entries = Files.newDirectoryStream(directory.toAbsolutePath(), RESTORED_FILES)) {
            Object user = Files.getAttribute(directory, "unix:uid");
            String owner = user + ":" + Files.getAttribute(directory, "unix:gid");
            if (!user.equals(0)) {
                entries.forEach(entry -> Tool.run("", List.of("chown", "-hR", owner, entry.toString())));
            }
        } catch (IOException unreadable) {
            throw new Failure("Cannot read " + unreadable.getMessage(), unreadable);
        }
    }
}
