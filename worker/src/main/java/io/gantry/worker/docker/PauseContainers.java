package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.Capability;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.LogConfig;
import com.github.dockerjava.api.model.Ulimit;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.docker.connection.DockerErrors;
import io.gantry.worker.runtime.ContainerNames;
import io.gantry.worker.runtime.TaskNetworks;
import io.gantry.worker.runtime.TaskNetworks.Addresses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the idle containers that hold the namespaces which a task's containers share. One starts before the task's
 * first container and is removed after its last; the control plane does not see it.
 */
final class PauseContainers {
    private static final Logger log = LoggerFactory.getLogger(PauseContainers.class);

    /** The name that Amazon's agent uses. */
    static final String NAME = "~internal~ecs~pause~namespace";

    private final DockerClient client;
    private final DockerSettings settings;
    private final AccountNetworks accounts;

    PauseContainers(DockerClient client, DockerSettings settings, AccountNetworks accounts) {
        this.accounts = accounts;
        this.client = client;
        this.settings = settings;
    }

    /**
     * Makes sure that the shared namespaces of {@code task} are there.
     *
     * @param vpc the task's addresses in network mode awsvpc, otherwise null
     * @return the running container that holds them; null if the task shares none
     */
    @Nullable String provide(AcsTask task, @Nullable String cgroupParent, @Nullable Addresses vpc)
            throws IOException, InterruptedException {
        if (!NamespacePlan.isShared(task)) {
            return null;
        }
        String name = ContainerNames.container(task, NAME);
        String id = find(name);
        if (id == null) {
            PauseImage.provide(client);
            id = create(task, name, cgroupParent, vpc);
        }
        start(id);
        if (vpc != null && vpc.enforced()) {
            InspectContainerResponse pause = client.inspectContainerCmd(id).exec();

            settings.networks().attach(task, pid(id, pause), hosts(pause));
        }
        return id;
    }

    void start(String id) {
        try {
            client.startContainerCmd(id).exec();
        } catch (NotModifiedException runsAlready) {
            log.atTrace().addKeyValue("id", id).log("namespaces are held already");
        }
    }

    static @Nullable Path hosts(InspectContainerResponse pause) {
        String hosts = pause.getHostsPath();
        return hosts == null || hosts.isEmpty() ? null : Path.of(hosts);
    }

    /** The container engine's process ids mean nothing to a worker on another host or in a PID namespace. */
    static long pid(String id, InspectContainerResponse pause) throws IOException {
        Long pid = pause.getState().getPidLong();
        Path cgroup = Path.of("/proc/" + pid + "/cgroup");
        if (pid == null || !Files.exists(cgroup) || !Files.readString(cgroup).contains(id)) {
            throw TaskNetworks.failure("the worker cannot see the pause container's process; it must share the"
                    + " network and PID namespaces of the engine's host");
        }
        return pid;
    }

    /** The task's containers inherit the host name and the files hosts and resolv.conf. */
    private static void configureNetwork(AcsTask task, Addresses vpc, HostConfig host, CreateContainerCmd command) {
        String hostname = "ip-" + vpc.privateIp().replace('.', '-');
        command.withHostName(hostname);
        if (vpc.enforced()) {
            host.withDns(vpc.resolver()).withExtraHosts(hostname + ':' + vpc.privateIp());
            return;
        }
        host.withNetworkMode("bridge");
        if (vpc.publicIp() != null) {
            PortPlan ports = PortPlan.onAddress(task, vpc.publicIp());
            host.withPortBindings(ports.bindings());
            command.withExposedPorts(ports.exposed());
        }
    }

    private @Nullable String find(String name) {
        try {
            return client.inspectContainerCmd(name).exec().getId();
        } catch (NotFoundException missing) {
            return null;
        }
    }

    private String create(AcsTask task, String name, @Nullable String cgroupParent, @Nullable Addresses vpc) {
        CreateContainerCmd command = command(task, name, cgroupParent);
        HostConfig host = Objects.requireNonNull(command.getHostConfig());
        if (NamespacePlan.sharesIpc(task)) {
            host.withIpcMode("shareable");
            Long shared = sharedMemory(task);
            if (shared != null) {
                host.withShmSize(shared);
            }
        }

        if (vpc != null) {
            configureNetwork(task, vpc, host, command);
            accounts.assign(task, host);
        }
        return create(name, command);
    }

    String create(String name, CreateContainerCmd command) {
        try {
            return command.exec().getId();
        } catch (DockerException another) {
            // An earlier request whose response was lost may have created it.
            String there = DockerErrors.isNameConflict(another) ? find(name) : null;
            if (there == null) {
                throw another;
            }
            return there;
        }
    }

    /** Describes a pause container without a network. */
    CreateContainerCmd command(AcsTask task, String name, @Nullable String cgroupParent) {
        HostConfig host = HostConfig.newHostConfig()
                .withNetworkMode("none")
                .withReadonlyRootfs(true)
                .withCapDrop(Capability.ALL)
                .withLogConfig(new LogConfig(LogConfig.LoggingType.NONE));
        if (cgroupParent != null) {
            host.withCgroupParent(cgroupParent);
        }
        return client.createContainerCmd(PauseImage.NAME)
                .withName(name)
                .withEntrypoint(PauseImage.PROGRAM)
                // It ignores SIGTERM, and Podman waits out the timeout before it removes a
                // container.
                .withStopTimeout(0)
                .withHostConfig(host)
                .withLabels(DockerLabels.of(settings, task, NAME));
    }

    /** Shared memory belongs to the namespace's holder, so it gets the largest size requested. */
    private static @Nullable Long sharedMemory(AcsTask task) {
        return task.containers().stream()
                .map(container -> DockerConfigMerge.of(container).sharedMemoryBytes())
                .filter(size -> size > 0)
                .max(Long::compare)
                .orElse(null);
    }

    /** Whether the container engine can start a container with this limit. */
    boolean startsWith(Ulimit limit) {
        PauseImage.provide(client);
        String id = client.createContainerCmd(PauseImage.NAME)
                .withEntrypoint(PauseImage.PROGRAM)
                .withStopTimeout(0)
                .withHostConfig(
                        HostConfig.newHostConfig().withNetworkMode("none").withUlimits(List.of(limit)))
                // With these, the next worker removes it if this one is killed.
                .withLabels(Map.of(DockerLabels.AGENT, settings.agentId(), DockerLabels.CONTAINER_NAME, NAME))
                .exec()
                .getId();
        try {
            client.startContainerCmd(id).exec();
            return true;
        } catch (DockerException failure) {
            if (!DockerErrors.message(failure).contains("rlimit")) {
                throw failure;
            }
            return false;
        } finally {
            client.removeContainerCmd(id).withForce(true).exec();
        }
    }

    /** Ends those of a task. */
    void remove(String taskArn) {
        list(Map.of(DockerLabels.TASK_ARN, taskArn)).forEach(one -> remove(one));
    }

    /** Removes those whose tasks have no other container, as no later cleanup would. */
    void removeOrphaned() {
        for (Container pause : list(Map.of())) {
            String task = String.valueOf(pause.getLabels().get(DockerLabels.TASK_ARN));
            if (hasNoOther(task)) {
                remove(pause);
            }
        }
    }

    /** Whether nothing but a pause container is left of a task. */
    boolean hasNoOther(String taskArn) {
        return client
                .listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(labels(Map.of(DockerLabels.TASK_ARN, taskArn)))
                .exec()
                .stream()
                .allMatch(one -> NAME.equals(one.getLabels().get(DockerLabels.CONTAINER_NAME)));
    }

    private List<Container> list(Map<String, String> more) {
        List<String> labels = new ArrayList<>(labels(more));
        labels.add(DockerLabels.CONTAINER_NAME + '=' + NAME);
        return client.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(labels)
                .exec();
    }

    private List<String> labels(Map<String, String> more) {
        List<String> labels = new ArrayList<>();
        labels.add(DockerLabels.AGENT + '=' + settings.agentId());
        more.forEach((name, value) -> labels.add(name + '=' + value));
        return labels;
    }

    private void remove(Container pause) {
        try {
            client.removeContainerCmd(pause.getId()).withForce(true).exec();
        } catch (NotFoundException gone) {
            log.atTrace().addKeyValue("id", pause.getId()).log("already removed");
        } catch (DockerException refused) {
            // Podman keeps it as long as stopped containers of the task refer to it.
            log.atDebug().setCause(refused).addKeyValue("id", pause.getId()).log("only ended");
            end(pause.getId());
        }
    }

    private void end(String id) {
        try {
            client.killContainerCmd(id).exec();
        } catch (DockerException endedAlready) {
            log.atDebug().setCause(endedAlready).addKeyValue("id", id).log("not running");
        }
    }
}
