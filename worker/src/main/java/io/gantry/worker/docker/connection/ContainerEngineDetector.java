package io.gantry.worker.docker.connection;

import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Detects a container engine from the environment and the default sockets. It does not use the Docker client, whose
 * loading takes half of a worker's start.
 */
public final class ContainerEngineDetector {
    static final Path DEFAULT_DOCKER_SOCKET = Path.of("/var/run/docker.sock");

    private ContainerEngineDetector() {}

    /** Whether an engine is likely: a default socket accepts connections, or the settings name one. */
    public static boolean isLikely() {
        Path home = Path.of(System.getProperty("user.home"));
        if (Stream.of("DOCKER_HOST", "DOCKER_CONTEXT", "DOCKER_CONFIG").anyMatch(System.getenv()::containsKey)
                || Files.exists(home.resolve(".docker/config.json"))
                || Files.exists(home.resolve(".docker-java.properties"))) {
            return true;
        }
        return sockets(System.getenv()).stream().anyMatch(ContainerEngineDetector::listens);
    }

    /** Docker's before Podman's; rootless Docker has its socket in the user's runtime directory. */
    static List<Path> sockets(Map<String, String> environment) {
        Path user = Path.of(environment.getOrDefault("XDG_RUNTIME_DIR", "/run"));
        return List.of(
                DEFAULT_DOCKER_SOCKET,
                user.resolve("docker.sock"),
                user.resolve("podman/podman.sock"),
                Path.of("/run/podman/podman.sock"));
    }

    private static boolean listens(Path socket) {
        try (var _ = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return true;
        } catch (IOException nobody) {
            return false;
        }
    }
}
