package io.gantry.worker.firelens;

import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files of one task's log router on the worker. The router can write only to {@link #socketDirectory()}, and sees
 * nothing else but its configuration.
 */
public final class RouterDirectory {
    private final Path root;
    private final String taskId;
    private final Path path;

    public RouterDirectory(Path root, String taskArn) {
        this.root = root;
        taskId = taskArn.substring(taskArn.lastIndexOf('/') + 1);
        path = root.resolve("task-" + taskId);
    }

    /** Writes the configuration, readable by whichever user the router runs as. */
    public void create(String config, @Nullable String externalConfig) throws IOException {
        PrivateDirectory.ensure(root);
        Files.createDirectories(socketDirectory());
        Files.setPosixFilePermissions(socketDirectory(), PosixFilePermissions.fromString("rwxrwxrwx"));
        write(config(), config);
        if (externalConfig != null) {
            write(externalConfig(), externalConfig);
        }
    }

    private static void write(Path file, String text) throws IOException {
        WholeFile.write(file, text.getBytes(StandardCharsets.UTF_8));
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
    }

    /** Follows no link. The task's containers must be gone, so that none can add one meanwhile. */
    public void delete() throws IOException {
        if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
            return;
        }
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.deleteIfExists(file);
            }
        }
    }

    public Path config() {
        return path.resolve("fluent.conf");
    }

    public Path externalConfig() {
        return path.resolve("external.conf");
    }

    public Path socketDirectory() {
        return path.resolve("socket");
    }

    Path socket() {
        return socketDirectory().resolve(RouterConfig.SOCKET_NAME);
    }

    Path checkpoint(String containerId) {
        return path.resolve(containerId + ".checkpoint");
    }

    String taskId() {
        return taskId;
    }
}
