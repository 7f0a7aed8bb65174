package io.gantry.worker.dataplane;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.disk.PrivateDirectory;
import io.gantry.common.traffic.BalancerNodeReport;
import io.gantry.worker.network.WiredBalancerNode;
import io.gantry.worker.network.WiredNameServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * The files in a data plane's directory. Each has mode 0600, and all but the logs are replaced atomically. A worker has
 * two such directories, the main one and {@code alternate} in it, which a {@link Replacement} swaps.
 */
record DataPlaneFiles(Path directory) {
    private static final String ALTERNATE = "alternate";

    /**
     * What the worker writes.
     *
     * @param sequence the control plane's position in its log; orders the files of two workers
     * @param retired whether a successor has taken over
     */
    record Desired(
            long sequence,
            List<WiredBalancerNode> nodes,
            List<WiredNameServer> nameServers,
            ServedClients.Desired serviceConnect,
            ServedAddresses.Desired shared,
            boolean retired) {
        static final Desired NOTHING = new Desired(0, List.of(), List.of(), ServedClients.Desired.NOTHING, false);

        Desired(
                long sequence,
                List<WiredBalancerNode> nodes,
                List<WiredNameServer> nameServers,
                ServedClients.Desired serviceConnect,
                boolean retired) {
            this(sequence, nodes, nameServers, serviceConnect, ServedAddresses.Desired.NOTHING, retired);
        }

        Desired {
            shared = Objects.requireNonNullElse(shared, ServedAddresses.Desired.NOTHING);
            serviceConnect = Objects.requireNonNullElse(serviceConnect, ServedClients.Desired.NOTHING);
        }

        /** Whether there is nothing to serve, so that no process is needed. */
        boolean isEmpty() {
            return nodes.isEmpty()
                    && nameServers.isEmpty()
                    && shared.challenges().isEmpty()
                    && serviceConnect.namespaces().isEmpty();
        }
    }

    /**
     * What the data plane writes.
     *
     * @param failingTasks those whose Service Connect proxy does not work
     */
    record Status(List<BalancerNodeReport> nodes, List<String> failingTasks) {
        static final Status NONE = new Status(List.of(), List.of());

        /** The balancer nodes and tasks that this process fails to serve, although {@code old} serves them. */
        List<String> regressionsFrom(Status old) {
            return Stream.concat(
                            old.healthyNodes().filter(id -> healthyNodes().noneMatch(id::equals)),
                            failingTasks.stream().filter(task -> !old.failingTasks.contains(task)))
                    .toList();
        }

        private Status withoutTargets() {
            return new Status(
                    nodes.stream()
                            .map(node -> new BalancerNodeReport(node.id(), node.error(), List.of()))
                            .toList(),
                    failingTasks);
        }

        private Stream<String> healthyNodes() {
            return nodes.stream().filter(node -> node.error() == null).map(BalancerNodeReport::id);
        }
    }

    boolean isAlternate() {
        return directory.endsWith(ALTERNATE);
    }

    private Path main() {
        return isAlternate() ? directory.resolve("..").normalize() : directory;
    }

    DataPlaneFiles other() {
        return new DataPlaneFiles(isAlternate() ? main() : directory.resolve(ALTERNATE));
    }

    /** Names the current directory; without it, that is the main one. */
    Path marker() {
        return main().resolve("current");
    }

    /** Whether this directory is the one that gets the desired state. */
    boolean isCurrent() {
        try {
            return Files.readString(marker()).equals(ALTERNATE) == isAlternate();
        } catch (IOException none) {
            return !isAlternate();
        }
    }

    /** The time of the last {@link #markCurrent}. */
    Instant currentSince() throws IOException {
        return Files.getLastModifiedTime(marker()).toInstant();
    }

    /** Makes this directory the current one, with the desired state of the other. */
    void prepareToReplace(DataPlaneFiles old) throws IOException {
        PrivateDirectory.ensure(directory);
        Files.deleteIfExists(status());
        Desired latest = old.desiredFile().read();
        if (latest == null) {
            throw new NoSuchFileException(old.desired().toString());
        }
        desiredFile().writeWhole(latest);
        markCurrent();
    }

    void markCurrent() throws IOException {
        writeBytes(marker(), (isAlternate() ? ALTERNATE : "main").getBytes(StandardCharsets.UTF_8));
    }

    /** The process runs for as long as this file exists. */
    Path desired() {
        return directory.resolve("desired.json");
    }

    /** See {@link StateFile}. */
    Path desiredLog() {
        return directory.resolve("desired.log");
    }

    StateFile<Desired> desiredFile() {
        return new StateFile<>(
                desired(),
                desiredLog(),
                Desired.class,
                state -> state.nodes().stream()
                        .map(wired -> wired.node().identity())
                        .toList());
    }

    Path status() {
        return directory.resolve("status.json");
    }

    /** Only the health of targets may be outdated in {@link #status}. */
    StateFile<Status> statusFile() {
        return new StateFile<>(status(), directory.resolve("status.log"), Status.class, Status::withoutTargets);
    }

    /** The worker touches it while it is connected to the control plane. */
    Path connected() {
        return main().resolve("connected");
    }

    /** The data plane adds files, and the worker ships them. */
    Path accessLogs() {
        return directory.resolve("access-logs");
    }

    TrafficSpool traffic() {
        return new TrafficSpool(directory.resolve("traffic"));
    }

    /** See {@link StoredNetworks}. */
    Path networks() {
        return main().resolveSibling("networks.json");
    }

    Path log() {
        return main().resolve("data-plane.log");
    }

    static void write(Path file, Object value) throws IOException {
        writeBytes(file, AcsJson.mapper().writeValueAsBytes(value));
    }

    static void writeBytes(Path file, byte[] content) throws IOException {
        Path fresh = file.resolveSibling("." + file.getFileName());
        Files.deleteIfExists(fresh);
        Files.createFile(fresh, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(fresh, content);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Null if the file does not exist. */
    static <T> @Nullable T read(Path file, Class<T> type) throws IOException {
        try {
            return AcsJson.mapper().readValue(Files.readAllBytes(file), type);
        } catch (NoSuchFileException absent) {
            return null;
        } catch (JacksonException malformed) {
            throw new IOException(file + " is malformed", malformed);
        }
    }

    /** Differs whenever the file was replaced; empty if it does not exist. */
    static String version(Path file) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
            return attributes.fileKey() + " " + attributes.lastModifiedTime() + " " + attributes.size();
        } catch (NoSuchFileException absent) {
            return "";
        }
    }
}
