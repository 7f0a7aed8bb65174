package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Ports;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import io.gantry.worker.docker.connection.DockerErrors;
import io.gantry.worker.runtime.ContainerNames;
import io.gantry.worker.runtime.HostPortGuard;
import io.gantry.worker.runtime.TaskNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Moves the network of each container of a Service Connect task or function in network mode bridge to a pause container
 * of its own, so that the proxy or the Runtime API listens there before the container starts.
 */
final class BridgePauses {
    private static final int MAX_ATTEMPTS = 10;
    private static final Duration RETRY = Duration.ofSeconds(1);

    private final DockerClient client;
    private final PauseContainers pauses;
    private final TaskNetworks networks;
    private final HostPortGuard guard;
    private final ContainerEngineKind kind;

    BridgePauses(DockerClient client, PauseContainers pauses, DockerSettings settings, ContainerEngineKind kind) {
        this.client = client;
        this.pauses = pauses;
        networks = settings.networks();
        guard = settings.hostPorts();
        this.kind = kind;
    }

    static boolean areUsedBy(AcsTask task) {
        return task.attachments().contains(AcsTask.Attachment.SERVICE_CONNECT)
                || (DockerCalls.isFunction(task) && !TaskNetworks.isAwsvpc(task));
    }

    /** The container engine's name of the container that holds a container's network. */
    static String networkHolder(AcsTask task, String container) {
        return ContainerNames.container(task, areUsedBy(task) ? PauseContainers.NAME + '~' + container : container);
    }

    /** Starts the pause container for a container that is to be created, and makes that join it. */
    void provide(AcsTask task, AcsContainer container, CreateContainerCmd command, HostPorts hostPorts)
            throws IOException, InterruptedException {
        HostConfig host = Objects.requireNonNull(command.getHostConfig());
        if (!areUsedBy(task) || "none".equals(host.getNetworkMode())) {
            return;
        }
        String id = start(task, container, command, hostPorts);
        InspectContainerResponse pause = client.inspectContainerCmd(id).exec();
        if (!DockerCalls.isFunction(task)) {
            networks.joinServiceConnect(task, namespace(pause), PauseContainers.hosts(pause));
        }
        host.withNetworkMode("container:" + id)
                .withPortBindings(new Ports())
                .withLinks(List.of())
                .withDns(List.of())
                .withDnsSearch(List.of())
                .withExtraHosts();
        var labels = new TreeMap<>(Objects.requireNonNull(command.getLabels()));
        labels.putAll(DockerFacts.networkLabels(pause));
        // Docker's containers inherit the host name, and may not set one.
        command.withHostName(
                        kind == ContainerEngineKind.PODMAN ? pause.getConfig().getHostName() : "")
                .withExposedPorts(List.of())
                .withLabels(labels);
    }

    /**
     * Retries with new dynamic ports. A fixed one may belong to the pause container of a task that has just stopped.
     */
    private String start(AcsTask task, AcsContainer container, CreateContainerCmd original, HostPorts hostPorts)
            throws IOException, InterruptedException {
        PauseImage.provide(client);
        String name = networkHolder(task, container.name());
        for (int attempt = 1; ; attempt++) {
            PortPlan ports = PortPlan.of(container, hostPorts, guard.bindAddress());
            guard.restrict(new ContainerKey(task.arn(), container.name()), ports.hostPorts(false));
            String id = pauses.create(name, command(task, name, original, ports));
            try {
                pauses.start(id);
                return id;
            } catch (DockerException failure) {
                if (attempt == MAX_ATTEMPTS || !DockerErrors.isPortConflict(failure)) {
                    throw failure;
                }
                client.removeContainerCmd(id).withForce(true).exec();
                Thread.sleep(RETRY);
            }
        }
    }

    private CreateContainerCmd command(AcsTask task, String name, CreateContainerCmd original, PortPlan ports) {
        HostConfig wanted = Objects.requireNonNull(original.getHostConfig());
        CreateContainerCmd command = pauses.command(task, name, wanted.getCgroupParent());
        Objects.requireNonNull(command.getHostConfig())
                .withNetworkMode(wanted.getNetworkMode())
                .withPortBindings(ports.bindings())
                .withLinks(wanted.getLinks())
                .withDns(wanted.getDns())
                .withDnsSearch(wanted.getDnsSearch())
                .withExtraHosts(wanted.getExtraHosts());
        return command.withExposedPorts(ports.exposed())
                .withHostName(Objects.requireNonNullElse(original.getHostName(), ""));
    }

    private static Path namespace(InspectContainerResponse pause) throws IOException {
        Path ofProcess = Path.of("/proc/" + PauseContainers.pid(pause.getId(), pause) + "/ns/net");
        Path file = Path.of(String.valueOf(pause.getNetworkSettings().getSandboxKey()));
        if (!Files.exists(file) || !Files.isSameFile(file, ofProcess)) {
            throw TaskNetworks.failure("the worker cannot see the network namespace "
                    + file
                    + "; it must share the mount namespace of the engine");
        }
        return file;
    }
}
