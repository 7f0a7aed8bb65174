package io.gantry.worker.network;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The network namespace and hosts file of a Service Connect task, as links in a directory of its own. They outlive the
 * worker, and are how the data-plane process finds the task. In network mode bridge each container has a subdirectory,
 * and the task's own namespace is that of its network interface, if any.
 */
public record WiredClient(Path directory) {
    private static final int MAX_HOSTS_BYTES = 16 << 20;

    /** The directory is a child of {@code parent}, named after the task's id. */
    public static WiredClient of(Path parent, String task) {
        return new WiredClient(parent.resolve(task));
    }

    WiredClient container(Path namespace) {
        return new WiredClient(directory.resolve(namespace.getFileName()));
    }

    public List<WiredClient> containers() throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.filter(each -> Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS))
                    .map(WiredClient::new)
                    .toList();
        } catch (NoSuchFileException none) {
            return List.of();
        }
    }

    public Path namespace() {
        return directory.resolve("net");
    }

    public Path hosts() {
        return directory.resolve("hosts");
    }

    /** The start of the hosts file, which the task's containers can write too. */
    public String readHosts() throws IOException {
        try (InputStream input = Files.newInputStream(hosts())) {
            return new String(input.readNBytes(MAX_HOSTS_BYTES), StandardCharsets.ISO_8859_1);
        }
    }

    public void applyRules(String nftables) throws IOException {
        new Shell(namespace()).run(nftables, "nft", "-f", "-");
    }

    /** Without a hosts file, the task gets a copy of the machine's. */
    void link(Path namespace, @Nullable Path hosts) throws IOException {
        delete();
        Files.createDirectories(directory);
        if (hosts == null) {
            Files.copy(Path.of("/etc/hosts"), hosts());
        } else {
            Files.createSymbolicLink(hosts(), hosts);
        }
        Files.createSymbolicLink(namespace(), namespace);
    }

    /** The namespace of a task's interface keeps its path when it is created again. */
    void linkInterface(Path namespace) throws IOException {
        Files.createDirectories(directory);
        if (!Files.isSymbolicLink(namespace())) {
            Files.createSymbolicLink(namespace(), namespace);
        }
    }

    void delete() throws IOException {
        for (WiredClient container : containers()) {
            container.delete();
        }
        for (Path file : List.of(namespace(), hosts(), directory)) {
            Files.deleteIfExists(file);
        }
    }
}
