package io.gantry.worker.docker.connection;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Locates the container engine and connects to it. */
public final class DockerConnection {
    private static final Logger log = LoggerFactory.getLogger(DockerConnection.class);

    private DockerConnection() {}

    public static DockerClient open() {
        return open(settings(), CallLimit::of);
    }

    /** To the engine at an address such as {@code unix:///run/docker.sock}, with limits as given. */
    public static DockerClient open(String address, BiFunction<String, String, CallLimit> limits) {
        return open(
                DefaultDockerClientConfig.createDefaultConfigBuilder()
                        .withDockerHost(address)
                        .build(),
                limits);
    }

    private static DockerClient open(DefaultDockerClientConfig config, BiFunction<String, String, CallLimit> limits) {
        ApiVersion version = new ApiVersion(config);
        var http = new ZerodepDockerHttpClient.Builder()
                .dockerHost(config.getDockerHost())
                .sslConfig(config.getSSLConfig())
                .connectionTimeout(Duration.ofSeconds(5))
                .build();
        return DockerClientImpl.getInstance(version, BoundedTransport.around(http, limits, version::update));
    }

    /** Whether the engine runs on this machine. */
    public static boolean isLocal() {
        return "unix".equals(settings().getDockerHost().getScheme());
    }

    /** Where the engine is: {@code DOCKER_HOST}, the Docker context, or the first default socket. */
    public static DefaultDockerClientConfig settings() {
        DefaultDockerClientConfig.Builder builder = DefaultDockerClientConfig.createDefaultConfigBuilder();
        return System.getenv("DOCKER_HOST") == null
                ? locate(builder, ContainerEngineDetector.sockets(System.getenv()))
                : builder.build();
    }

    static DefaultDockerClientConfig locate(DefaultDockerClientConfig.Builder builder, List<Path> sockets) {
        DefaultDockerClientConfig configured = builder.build();
        if (!configured.getDockerHost().toString().equals("unix://" + ContainerEngineDetector.DEFAULT_DOCKER_SOCKET)) {
            return configured;
        }
        return sockets.stream()
                .filter(Files::exists)
                .findFirst()
                .map(socket -> builder.withDockerHost("unix://" + socket).build())
                .orElse(configured);
    }

    /** Whether an engine answers at all. */
    public static boolean available() {
        DockerClient client = open();
        try {
            return answers(client);
        } finally {
            closeQuietly(client);
        }
    }

    public static boolean answers(DockerClient client) {
        try {
            client.pingCmd().exec();
            return true;
        } catch (RuntimeException noAnswer) {
            return false;
        }
    }

    public static void closeQuietly(DockerClient client) {
        try {
            client.close();
        } catch (IOException failure) {
            log.atDebug().setCause(failure).log("connection to the engine not closed");
        }
    }
}
