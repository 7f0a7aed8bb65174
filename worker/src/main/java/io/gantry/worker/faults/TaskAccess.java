package io.gantry.worker.faults;

import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.network.VpcNetworks;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.NamedFailureException;
import io.gantry.worker.runtime.TaskNetworks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Finds the processes and the network namespace of a task. The messages of its exceptions are for users.
 *
 * @param networks null if awsvpc is disabled
 * @param isolated false for the process engine
 */
public record TaskAccess(ContainerRuntime runtime, @Nullable VpcNetworks networks, boolean isolated) {
    /** The containers that run now. */
    static List<LocalContainer> running(LocalTask task) {
        return task.containers().stream()
                .filter(container -> container.phase() == LocalContainer.Phase.RUNNING
                        || container.phase() == LocalContainer.Phase.STOPPING)
                .filter(container -> container.runtimeId() != null)
                .toList();
    }

    /** The id of a running container's first process. */
    long pid(LocalContainer container) throws IOException {
        if (!isolated) {
            throw new IOException("This fault needs Docker or Podman, and the worker uses the process engine.");
        }
        ContainerStreams.Calls engine = runtime.streams().calls();
        if (engine == null) {
            throw new IOException(
                    "This fault needs a worker that runs as root, on the machine of its container engine.");
        }
        try {
            return engine.pid(Objects.requireNonNull(container.runtimeId()));
        } catch (NamedFailureException invisible) {
            throw new IOException(
                    "The worker cannot see the processes of the container %s.".formatted(container.name()), invisible);
        }
    }

    boolean hasOwnNetwork(LocalTask task) {
        return TaskNetworks.isAwsvpc(task.spec()) && networks != null && networks.isEnforced();
    }

    /** The task's own network namespace, never the host's; null if no container of the task runs. */
    @Nullable Path namespace(LocalTask task) throws IOException {
        if (!TaskNetworks.isAwsvpc(task.spec())) {
            throw new IOException("A network fault needs network mode awsvpc, and the task uses %s."
                    .formatted(Objects.requireNonNullElse(task.spec().networkMode(), "bridge")));
        }
        if (networks == null || !networks.isEnforced()) {
            throw new IOException(
                    "A network fault needs a worker that runs as root and enforces awsvpc, and this one emulates it.");
        }
        List<LocalContainer> containers = running(task);
        Path namespace = networks.tasks().namespace(task.spec());
        if (namespace == null && !containers.isEmpty()) {
            namespace = Path.of("/proc/" + pid(containers.getFirst()) + "/ns/net");
        }
        if (namespace != null && Files.isSameFile(namespace, Path.of("/proc/self/ns/net"))) {
            throw new IOException("The task has no network interface of its own.");
        }
        return namespace;
    }

    /** The address of the name server of the task's VPC. After a restart, it waits until the VPC is known again. */
    String resolver(LocalTask task) throws InterruptedException {
        return Objects.requireNonNull(networks).tasks().await(task.spec()).resolver();
    }
}
