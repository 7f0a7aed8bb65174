package io.gantry.worker.docker.connection;

import com.github.dockerjava.core.DockerClientConfig;
import com.github.dockerjava.core.DockerClientConfigDelegate;
import com.github.dockerjava.core.RemoteApiVersion;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Negotiates the Engine API version. Every response names the container engine's newest version, so the result follows
 * an engine that is upgraded while the worker runs.
 */
final class ApiVersion extends DockerClientConfigDelegate {
    /** The newest version that tests run against. */
    private static final RemoteApiVersion MAX = RemoteApiVersion.create(1, 51);

    private static final Map<URI, RemoteApiVersion> NEGOTIATED = new ConcurrentHashMap<>();

    ApiVersion(DockerClientConfig engine) {
        super(engine);
    }

    /** Unknown until the first response; such requests carry no version. */
    @Override
    public RemoteApiVersion getApiVersion() {
        return NEGOTIATED.getOrDefault(getDockerHost(), RemoteApiVersion.unknown());
    }

    /** Such as {@code /v1.41}; empty until the first response. */
    static String pathPrefix(DockerClientConfig engine) {
        RemoteApiVersion version = NEGOTIATED.get(engine.getDockerHost());
        return version == null ? "" : '/' + version.asWebPathPart();
    }

    void update(Response response) {
        String header = response.getHeaders().entrySet().stream()
                .filter(entry -> entry.getKey().equalsIgnoreCase("Api-Version"))
                .flatMap(entry -> entry.getValue().stream())
                .findFirst()
                .orElse("");
        if (header.matches("1\\.\\d{1,4}")) {
            RemoteApiVersion offered = RemoteApiVersion.parseConfig(header);
            NEGOTIATED.put(getDockerHost(), offered.isGreater(MAX) ? MAX : offered);
        }
    }
}
