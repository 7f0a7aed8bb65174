package io.gantry.worker.docker.image;

import io.gantry.common.disk.WholeFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files through which Docker and Podman trust the registry at each node. Both read every {@code *.crt} of a
 * registry's directory at each pull, so the operator's {@code ca.crt} stays.
 *
 * @param root the directory that holds {@code etc}
 */
public record RegistryTrust(Path root) {
    private static final String FILE = "gantry.crt";

    private List<Path> directories() {
        return List.of(root.resolve("etc/docker/certs.d"), root.resolve("etc/containers/certs.d"));
    }

    private List<Path> files(List<URI> nodes) {
        return directories().stream()
                .flatMap(directory -> nodes.stream()
                        .filter(node -> node.getScheme().equals("https"))
                        .map(node -> directory.resolve(node.getAuthority(), FILE)))
                .toList();
    }

    /** Returns the files that were missing or different. */
    public List<Path> install(List<URI> nodes, Path caFile) throws IOException {
        byte[] authority = Files.readAllBytes(caFile);
        var written = new ArrayList<Path>();
        for (Path file : files(nodes)) {
            if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), authority)) {
                Files.createDirectories(file.resolveSibling(""));
                WholeFile.write(file, authority);
                written.add(file);
            }
        }
        return written;
    }

    /** The same, but only on a machine that has such a file already. */
    public List<Path> extend(List<URI> nodes, Path caFile) throws IOException {
        return files(nodes).stream().anyMatch(Files::exists) ? install(nodes, caFile) : List.of();
    }

    /** Returns the files that it deleted. */
    public List<Path> remove() throws IOException {
        var deleted = new ArrayList<Path>();
        for (Path directory : directories().stream().filter(Files::isDirectory).toList()) {
            for (Path registry : entries(directory)) {
                if (Files.isDirectory(registry) && Files.deleteIfExists(registry.resolve(FILE))) {
                    deleted.add(registry.resolve(FILE));
                    if (entries(registry).isEmpty()) {
                        Files.delete(registry);
                    }
                }
            }
        }
        return deleted;
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.sorted().toList();
        }
    }
}
