package io.gantry.bench;

import static java.util.Objects.requireNonNull;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.AuthConfig;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.LocalNodeState;
import com.github.dockerjava.api.model.ResourceRequirements;
import com.github.dockerjava.api.model.ResourceSpecs;
import com.github.dockerjava.api.model.ServiceModeConfig;
import com.github.dockerjava.api.model.ServiceReplicatedModeOptions;
import com.github.dockerjava.api.model.ServiceRestartCondition;
import com.github.dockerjava.api.model.ServiceRestartPolicy;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.SwarmInfo;
import com.github.dockerjava.api.model.SwarmSpec;
import com.github.dockerjava.api.model.Task;
import com.github.dockerjava.api.model.TaskSpec;
import com.github.dockerjava.api.model.TaskState;
import com.github.dockerjava.api.model.UpdateConfig;
import com.github.dockerjava.api.model.UpdateOrder;
import java.util.List;
import java.util.Objects;

/** A service of Docker Swarm, on this machine's engine alone. */
final class Swarm {
    private static final String NAME = "gantry-bench";
    private static final long AT_ONCE = 0;

    private final DockerClient client;
    private final String service;
    private final ContainerSpec container;
    private final long memoryBytes;
    private final UpdateConfig updating;
    private int replicas;
    private int updates;

    /**
     * Makes a service without tasks, and a swarm if the engine is in none.
     *
     * @param container whose image is named by its id, as Swarm would ask a registry for others
     * @param login for the images of later updates
     */
    Swarm(
            Scratch scratch,
            ContainerEngine engine,
            ContainerSpec container,
            long memoryBytes,
            UpdateOrder order,
            AuthConfig login) {
        client = engine.client();
        // All tasks at once, and no time to watch them afterwards.
        updating = new UpdateConfig().withParallelism(AT_ONCE).withOrder(order).withMonitor(1L);
        this.container = container;
        this.memoryBytes = memoryBytes;
        SwarmInfo swarm = client.infoCmd().exec().getSwarm();
        if (swarm == null || swarm.getLocalNodeState() != LocalNodeState.ACTIVE) {
            client.initializeSwarmCmd(new SwarmSpec())
                    .withListenAddr("127.0.0.1:" + Scratch.freePorts(1))
                    .withAdvertiseAddr("127.0.0.1")
                    .exec();
            scratch.atTheEnd(() -> client.leaveSwarmCmd().withForceEnabled(true).exec());
        }
        removeOld();
        service = client.createServiceCmd(spec()).withAuthConfig(login).exec().getId();
        scratch.atTheEnd(() -> client.removeServiceCmd(service).exec());
    }

    /** A benchmark that was killed has left its service. */
    private void removeOld() {
        try {
            client.removeServiceCmd(NAME).exec();
        } catch (NotFoundException none) {
            return;
        }
    }

    private ServiceSpec spec() {
        var tasks = new TaskSpec()
                .withContainerSpec(container)
                .withResources(new ResourceRequirements().withLimits(new ResourceSpecs().withMemoryBytes(memoryBytes)))
                .withRestartPolicy(new ServiceRestartPolicy()
                        .withCondition(ServiceRestartCondition.ANY)
                        .withDelay(0L))
                .withForceUpdate(updates);
        return new ServiceSpec()
                .withName(NAME)
                .withTaskTemplate(tasks)
                .withMode(new ServiceModeConfig()
                        .withReplicated(new ServiceReplicatedModeOptions().withReplicas(replicas)))
                .withUpdateConfig(updating);
    }

    void scale(int count) {
        replicas = count;
        apply();
    }

    /** Replaces all tasks. */
    void update() {
        updates++;
        apply();
    }

    /** The same with another image. */
    void update(String image) {
        container.withImage(image);
        update();
    }

    /** Whether exactly the wanted tasks run, all of the latest update. A task runs once it is healthy. */
    boolean isDeployed() {
        List<Task> running = client.listTasksCmd().withServiceFilter(service).exec().stream()
                .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                .toList();
        return running.size() == replicas
                && running.stream()
                        .allMatch(task -> Objects.equals(task.getSpec().getForceUpdate(), updates));
    }

    private void apply() {
        var version = requireNonNull(client.inspectServiceCmd(service).exec().getVersion());
        client.updateServiceCmd(service, spec()).withVersion(version.getIndex()).exec();
    }
}
