package io.gantry.worker.docker;

import static io.gantry.common.doctor.HostCheck.ENGINE;
import static io.gantry.common.doctor.HostCheck.REGISTRY;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.PullResponseItem;
import io.gantry.common.doctor.Finding;
import io.gantry.worker.docker.connection.DockerConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Checks the container engine over a connection of its own. */
public final class ContainerEngineChecks implements AutoCloseable {
    private static final int PULL_TIMEOUT_SECONDS = 60;
    private static final int MAX_LISTED = 20;

    private final DockerClient client;
    private final boolean local;

    public ContainerEngineChecks() {
        this(DockerConnection.open(), DockerConnection.isLocal());
    }

    ContainerEngineChecks(DockerClient client, boolean local) {
        this.client = client;
        this.local = local;
    }

    /**
     * Checks that the engine answers, and its version.
     *
     * @param severity of an engine that does not answer
     * @param directory gets the engine's directory, if that is on this machine
     */
    public List<Finding> engine(Finding.Severity severity, Consumer<Path> directory) {
        Info info;
        try {
            info = client.infoCmd().exec();
        } catch (RuntimeException noAnswer) {
            return List.of(
                    ENGINE.finding(
                            severity,
                            "no container engine answers, so containers cannot run",
                            "install Docker or Podman, run \"systemctl enable --now docker\" or \"systemctl enable --now podman.socket\", and restart the worker"));
        }
        if (local && info.getDockerRootDir() != null) {
            directory.accept(Path.of(info.getDockerRootDir()));
        }
        // Docker's versions jump from 1.13 to 17; Podman's have one digit.
        String version = String.valueOf(info.getServerVersion());
        return version.matches("(1|17|18|19)\\..*")
                ? List.of(ENGINE.warning(
                        "the engine's version %s is older than Docker 20.10, and may fail".formatted(version),
                        "upgrade the engine"))
                : List.of();
    }

    /**
     * Has the engine pull from a node without a login. A node that it trusts rejects that; an unreachable one is the
     * finding of another check.
     *
     * @param node HOST:PORT
     */
    public List<Finding> trust(String node) {
        String error = pullError(node + "/gantry-doctor");
        if (error.contains("x509:")) {
            return List.of(REGISTRY.error(
                    "the engine does not trust the registry at %s (%s)"
                            .formatted(node, error.replaceFirst("(?s).*?(x509: [^\"\\n]*).*", "$1")),
                    "run \"gantry join\" again, or copy the installation's CA to /etc/docker/certs.d/%1$s/ca.crt or /etc/containers/certs.d/%1$s/ca.crt"
                            .formatted(node)));
        }
        return error.contains("HTTP response to HTTPS client")
                ? List.of(REGISTRY.warning(
                        "the engine does not pull from the registry at %s, which has no TLS".formatted(node),
                        "turn TLS on, or add %s to the engine's insecure registries".formatted(node)))
                : List.of();
    }

    private String pullError(String image) {
        try (var pull = new QuietPull()) {
            client.pullImageCmd(image)
                    .withTag("none")
                    .withAuthConfig(new AuthConfig())
                    .exec(pull)
                    .awaitCompletion(PULL_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            return pull.error;
        } catch (IOException | RuntimeException failure) {
            return String.valueOf(failure.getMessage());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    /** Keeps the expected failure, without logging it. */
    private static final class QuietPull extends ResultCallback.Adapter<PullResponseItem> {
        volatile String error = "";

        @Override
        public void onNext(PullResponseItem item) {
            var detail = item.getErrorDetail();
            if (detail != null) {
                error = String.valueOf(detail.getMessage());
            }
        }

        @Override
        public void onError(Throwable failure) {
            error = String.valueOf(failure.getMessage());
            onComplete();
        }
    }

    /** The network namespace of one of a worker's containers on the default bridge, if any. */
    public @Nullable Path bridgeNamespace(String agentId) {
        return namespace(Map.of(DockerLabels.AGENT, agentId), Set.of("bridge", "podman")::contains);
    }

    /** The network namespace of a task whose awsvpc is enforced; null for any other. */
    public @Nullable Path awsvpcNamespace(String taskArn) {
        return namespace(
                Map.of(DockerLabels.TASK_ARN, taskArn, DockerLabels.CONTAINER_NAME, PauseContainers.NAME),
                "none"::equals);
    }

    private @Nullable Path namespace(Map<String, String> labels, Predicate<String> network) {
        try {
            for (Container container : client.listContainersCmd()
                    .withLabelFilter(labels)
                    .withStatusFilter(List.of("running"))
                    .withLimit(MAX_LISTED)
                    .exec()) {
                var networks = container.getNetworkSettings();
                if (local
                        && networks != null
                        && networks.getNetworks().keySet().stream().anyMatch(network)) {
                    String key = client.inspectContainerCmd(container.getId())
                            .exec()
                            .getNetworkSettings()
                            .getSandboxKey();
                    if (key != null && !key.isEmpty()) {
                        return Path.of(key);
                    }
                }
            }
            return null;
        } catch (RuntimeException goneOrNoAnswer) {
            return null;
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
