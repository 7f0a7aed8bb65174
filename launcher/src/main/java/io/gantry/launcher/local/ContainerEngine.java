package io.gantry.launcher.local;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.command.BuildImageResultCallback;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.DockerClientException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Frame;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import io.gantry.launcher.text.Failure;
import io.gantry.worker.docker.connection.DockerConnection;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Docker or Podman on this machine, found where the workers find it. */
public final class ContainerEngine implements AutoCloseable {
    private static final String AGENT_LABEL = "io.gantry.agent";
    private static final int MAX_CHECK_SECONDS = 120;

    private final DockerClient client;

    private ContainerEngine(DockerClient client) {
        this.client = client;
    }

    public static boolean answers() {
        try (ContainerEngine engine = open()) {
            return engine != null;
        }
    }

    /** Null where none answers. */
    public static @Nullable ContainerEngine open() {
        DefaultDockerClientConfig config = DockerConnection.settings();
        DockerClient client = DockerClientImpl.getInstance(
                config,
                new ZerodepDockerHttpClient.Builder()
                        .dockerHost(config.getDockerHost())
                        .sslConfig(config.getSSLConfig())
                        .connectionTimeout(Duration.ofSeconds(3))
                        .build());
        try {
            client.pingCmd().exec();
            return new ContainerEngine(client);
        } catch (RuntimeException silent) {
            // The library throws whatever its transport does when nobody listens.
            return null;
        }
    }

    public String version() {
        var version = client.versionCmd().exec();
        return String.valueOf(version.getVersion());
    }

    /** Whether there is an image of that name with that label. */
    public boolean hasImage(String name, String label, String value) {
        try {
            var config = client.inspectImageCmd(name).exec().getConfig();
            Map<String, String> labels = config == null ? null : config.getLabels();
            return labels != null && value.equals(labels.get(label));
        } catch (NotFoundException absent) {
            return false;
        }
    }

    /**
     * Builds an image.
     *
     * @param context a tar archive with the Dockerfile
     */
    public void build(String name, String label, String value, InputStream context) {
        try {
            client.buildImageCmd(context)
                    .withTags(Set.of(name))
                    .withLabels(Map.of(label, value))
                    .exec(new BuildImageResultCallback())
                    .awaitImageId();
        } catch (DockerException refused) {
            throw new Failure("The image %s cannot be built: %s".formatted(name, refused.getMessage()), refused);
        }
    }

    /**
     * Builds an image, and names it only if a script succeeds in it. An image of that name otherwise stays.
     *
     * @param check for bash; it runs without root and without a network
     */
    public void buildAndCheck(String name, String label, String value, InputStream context, String check)
            throws InterruptedException {
        try {
            String id = client.buildImageCmd(context)
                    .withLabels(Map.of(label, value))
                    .exec(new BuildImageResultCallback())
                    .awaitImageId();
            String failure = failureOf(id, check);
            if (failure != null) {
                removeIfUnnamed(id);
                throw new Failure("The image %s does not work, and was discarded: %s".formatted(name, failure));
            }
            int colon = name.lastIndexOf(':');
            client.tagImageCmd(id, name.substring(0, colon), name.substring(colon + 1))
                    .exec();
        } catch (DockerException | DockerClientException refused) {
            throw new Failure("The image %s cannot be built: %s".formatted(name, refused.getMessage()), refused);
        }
    }

    /** Null if the script succeeds. */
    private @Nullable String failureOf(String image, String script) throws InterruptedException {
        String container = client.createContainerCmd(image)
                .withEntrypoint("bash", "-ec", script)
                .withUser("999:999")
                .withHostConfig(HostConfig.newHostConfig().withNetworkMode("none"))
                .exec()
                .getId();
        try {
            client.startContainerCmd(container).exec();
            int status =
                    client.waitContainerCmd(container).start().awaitStatusCode(MAX_CHECK_SECONDS, TimeUnit.SECONDS);
            return status == 0 ? null : "exit status %d%n%s".formatted(status, errorsOf(container));
        } catch (DockerException | DockerClientException notRun) {
            return String.valueOf(notRun.getMessage());
        } finally {
            client.removeContainerCmd(container).withForce(true).exec();
        }
    }

    private String errorsOf(String container) throws InterruptedException {
        var text = new StringBuilder();
        client.logContainerCmd(container)
                .withStdErr(true)
                .exec(new ResultCallback.Adapter<Frame>() {
                    @Override
                    public void onNext(Frame frame) {
                        text.append(new String(frame.getPayload(), StandardCharsets.UTF_8));
                    }
                })
                .awaitCompletion();
        return text.toString().strip();
    }

    /** The build's cache can give an image that has a name already. */
    private void removeIfUnnamed(String id) {
        List<String> names = client.inspectImageCmd(id).exec().getRepoTags();
        if (names == null || names.isEmpty()) {
            client.removeImageCmd(id).exec();
        }
    }

    /** The containers of a worker, running or not. */
    public List<Container> ofAgent(String agentId) {
        return client.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(Map.of(AGENT_LABEL, agentId))
                .exec();
    }

    void stop(Container container, Duration limit) {
        try {
            client.stopContainerCmd(container.getId())
                    .withTimeout((int) limit.toSeconds())
                    .exec();
        } catch (DockerException alreadyStopped) {
            // What counts is that it can be removed.
            return;
        }
    }

    void remove(Container container) {
        try {
            client.removeContainerCmd(container.getId())
                    .withForce(true)
                    .withRemoveVolumes(true)
                    .exec();
        } catch (NotFoundException | ConflictException gone) {
            // A conflict is somebody else's removal of it that has begun.
            return;
        }
    }

    @Override
    public void close() {
        try {
            client.close();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
