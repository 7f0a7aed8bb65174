package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.FirelensTask;
import io.gantry.common.model.FirelensOptions;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.firelens.Forwarders;
import io.gantry.worker.firelens.RouterConfig;
import io.gantry.worker.firelens.RouterDirectory;
import io.gantry.worker.runtime.ContainerNames;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * FireLens on a container engine. The worker forwards the output itself, because the engine's fluentd driver would
 * follow a link that the router puts in the place of its socket.
 */
final class DockerFirelens {
    private static final String SOURCE_LABEL = "io.gantry.firelens-source";
    private static final String ROUTER_LABEL = "io.gantry.firelens-router";
    private static final String ACK_LABEL = "io.gantry.firelens-acknowledged";
    private static final Duration MAX_STOP_DELAY = Duration.ofSeconds(30);

    private final DockerClient client;
    private final DockerSettings settings;
    private final ContainerNeeds needs;
    private final Forwarders forwarders;
    private final @Nullable String unsupported;
    private final Set<ContainerKey> routers = ConcurrentHashMap.newKeySet();

    DockerFirelens(
            DockerClient client,
            DockerSettings settings,
            Info info,
            ContainerNeeds needs,
            ContainerStreams streams,
            LogLosses losses) {
        this.client = client;
        this.settings = settings;
        this.needs = needs;
        forwarders = new Forwarders(streams, losses);
        unsupported = unsupported(settings, info);
    }

    /** Why the worker could not connect to a router's socket; null if it can. */
    private static @Nullable String unsupported(DockerSettings settings, Info info) {
        if (settings.firelens() == null || !DockerConnection.isLocal()) {
            return "an engine that shares the worker's data directory";
        }
        if (settings.fargateRuntime() != null) {
            return "the engine's default runtime, as a sandbox hides the router's socket";
        }
        boolean rootless = Objects.requireNonNullElse(info.getSecurityOptions(), List.<String>of())
                .contains("name=rootless");
        return rootless || isRoot() ? null : "a worker that runs as root, or a rootless engine";
    }

    private static boolean isRoot() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid").equals(0);
        } catch (IOException notLinux) {
            return false;
        }
    }

    List<String> capabilities() {
        return unsupported != null
                ? List.of()
                : List.of(
                        "com.amazonaws.ecs.capability.logging-driver.awsfirelens",
                        "ecs.capability.logging-driver.awsfirelens.log-driver-buffer-limit",
                        "ecs.capability.firelens.fluentbit",
                        "ecs.capability.firelens.fluentd",
                        "ecs.capability.firelens.options.config.file",
                        "ecs.capability.firelens.options.config.s3");
    }

    private RouterDirectory directory(String taskArn) {
        Path root = settings.firelens();
        if (unsupported != null || root == null) {
            throw new NamedFailureException("ResourceInitializationError", "FireLens needs " + unsupported);
        }
        return new RouterDirectory(root, taskArn);
    }

    /** Writes a router's files, and returns the container with the variables of FireLens. */
    AcsContainer prepare(AcsTask task, AcsContainer container) throws IOException, InterruptedException {
        FirelensTask firelens = FirelensTask.of(task);
        if (firelens == null) {
            return container;
        }
        RouterDirectory directory = directory(task.arn());
        Map<String, String> variables = new TreeMap<>(container.environment());
        FirelensOptions options = firelens.options();
        if (container.firelensConfiguration() != null) {
            directory.create(
                    RouterConfig.of(firelens, settings.cluster()),
                    options.isFromS3() ? needs.firelensConfig(task, String.valueOf(options.configValue())) : null);
            for (FirelensTask.Source source : firelens.sources()) {
                needs.secretValues(task, source.secrets())
                        .forEach((name, value) -> variables.put(source.variable(name), value));
            }
            if (!options.isFluentBit()) {
                // Older Fluentd images switch to this user.
                variables.putIfAbsent("FLUENT_UID", "0");
            }
        } else if (firelens.isSource(container.name())) {
            String host = routerAddress(firelens, container);
            if (host != null) {
                variables.putAll(Map.of("FLUENT_HOST", host, "FLUENT_PORT", RouterConfig.PORT));
            }
        }
        return container.withEnvironment(variables);
    }

    private @Nullable String routerAddress(FirelensTask firelens, AcsContainer source) {
        if (firelens.networkMode().equals("awsvpc")) {
            return "127.0.0.1";
        }
        if (!firelens.listensOnTcp() || !firelens.waitsForRouter(source.name())) {
            return null;
        }
        String router =
                ContainerNames.container(firelens.task(), firelens.router().name());
        return DockerFacts.facts(client.inspectContainerCmd(router).exec()).ipv4();
    }

    /** Adds a router's mounts, and the labels by which a restarted worker knows the containers. */
    void configure(AcsTask task, AcsContainer container, CreateContainerCmd command) {
        FirelensTask firelens = FirelensTask.of(task);
        if (firelens == null) {
            return;
        }
        Map<String, String> labels = new HashMap<>(Objects.requireNonNull(command.getLabels()));
        labels.put(SOURCE_LABEL, String.valueOf(firelens.isSource(container.name())));
        labels.put(ROUTER_LABEL, String.valueOf(container.firelensConfiguration() != null));
        labels.put(ACK_LABEL, String.valueOf(firelens.options().isFluentBit()));
        command.withLabels(labels);
        if (container.firelensConfiguration() == null) {
            return;
        }
        RouterDirectory directory = directory(task.arn());
        FirelensOptions options = firelens.options();
        HostConfig host = Objects.requireNonNull(command.getHostConfig());
        List<Mount> mounts = new ArrayList<>(Objects.requireNonNullElse(host.getMounts(), List.of()));
        mounts.add(bind(directory.socketDirectory(), RouterConfig.SOCKET_DIRECTORY));
        mounts.add(bind(directory.config(), options.configPath()).withReadOnly(true));
        if (options.isFromS3()) {
            mounts.add(bind(directory.externalConfig(), String.valueOf(options.includePath()))
                    .withReadOnly(true));
        }
        host.withMounts(mounts);
    }

    private static Mount bind(Path source, String target) {
        return new Mount()
                .withType(MountType.BIND)
                .withSource(source.toString())
                .withTarget(target);
    }

    /** Notes a container that has started or is adopted. */
    void observe(InspectContainerResponse seen) {
        Map<String, String> labels = DockerFacts.labels(seen);
        FoundContainer found = unsupported == null && labels.containsKey(SOURCE_LABEL) ? DockerFacts.found(seen) : null;
        if (found == null || found.facts() == null) {
            return;
        }
        if (Boolean.parseBoolean(labels.get(ROUTER_LABEL))) {
            routers.add(found.key());
        }
        if (Boolean.parseBoolean(labels.get(SOURCE_LABEL))) {
            forwarders.forward(
                    found.key(),
                    directory(found.key().taskArn()),
                    found.runtimeId(),
                    seen.getName(),
                    Boolean.parseBoolean(labels.get(ACK_LABEL)));
        }
    }

    /** Delays the stop of a router until it has the output of the containers that have exited. */
    void beforeStop(ContainerKey key, Supplier<Set<ContainerKey>> exited) throws InterruptedException {
        if (routers.contains(key)) {
            forwarders.awaitDelivered(key.taskArn(), exited.get()::contains, MAX_STOP_DELAY);
            routers.remove(key);
        }
    }

    /** All containers of the task have exited. */
    void release(String taskArn) {
        routers.removeIf(key -> key.taskArn().equals(taskArn));
        forwarders.stop(key -> key.taskArn().equals(taskArn));
    }

    /** All containers of the task are removed. */
    void remove(String taskArn) {
        release(taskArn);
        try {
            if (unsupported == null) {
                directory(taskArn).delete();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    void close() {
        forwarders.stop(_ -> true);
    }
}
