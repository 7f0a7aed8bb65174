package io.gantry.simulator.forecast;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.agent.payload.Payloads;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.worker.core.AgentEvent.Health;
import io.gantry.worker.core.FoundContainer.Exit;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalContainer.Acknowledged;
import io.gantry.worker.core.LocalContainer.HealthCheckResult;
import io.gantry.worker.core.LocalContainer.Phase;
import io.gantry.worker.core.LocalContainer.Run;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.core.LocalTask.Reports;
import io.gantry.worker.core.LocalTask.Times;
import io.gantry.worker.core.PortBinding;
import io.gantry.worker.core.RuntimeFacts;
import io.gantry.worker.core.TaskStatus;
import io.gantry.worker.runtime.ContainerNames;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.NetworkBinding;

/**
 * Builds simulated machines from a snapshot's container instances, with their running tasks as a worker finds them
 * after a restart.
 */
final class WorkerRestorer {
    private final ClusterState state;

    WorkerRestorer(ClusterState state) {
        this.state = state;
    }

    static WorkerMachine.Kind kind(Worker worker) {
        var attributes = new TreeMap<String, String>();
        var capabilities = new ArrayList<String>();
        worker.attributes().forEach((name, value) -> {
            if (value.isEmpty()) {
                capabilities.add(name);
            } else {
                attributes.put(name, value);
            }
        });
        return new WorkerMachine.Kind(
                worker.cluster(),
                worker.total(),
                attributes,
                capabilities,
                new HashSet<>(worker.reservedPorts()),
                worker.gpus());
    }

    WorkerMachine machine(World world, Worker worker) {
        WorkerMachine machine = world.add(worker.id().toString(), kind(worker));
        machine.restore(
                arn(worker),
                state.aliveOn(worker.id())
                        .filter(task -> task.last() == Status.RUNNING)
                        .map(this::task)
                        .toList());
        return machine;
    }

    private String arn(Worker worker) {
        InstallationIdentity identity = Check.present(state.realm(), "realm");
        String name = "container-instance/" + worker.cluster() + '/' + worker.id();
        return Arn.ecs(identity.region(), identity.account(), name).toString();
    }

    private LocalTask task(Task task) {
        AcsTask order = Payloads.order(state, task);
        Map<String, Task.Container> seen =
                task.containers().stream().collect(Collectors.toMap(Task.Container::name, each -> each));
        List<LocalContainer> containers = order.containers().stream()
                .map(each -> container(task, order, each, seen.get(each.name())))
                .toList();
        return new LocalTask(
                order,
                false,
                null,
                containers,
                new Times(null, null, null, null),
                new Reports(0, null, TaskStatus.RUNNING, null),
                false);
    }

    private static LocalContainer container(
            Task task, AcsTask order, AcsContainer spec, Task.@Nullable Container seen) {
        String id = ContainerNames.container(order, spec.name());
        List<PortBinding> bindings = seen == null
                ? List.of()
                : seen.bindings().stream().map(WorkerRestorer::binding).toList();
        long began = task.times().startedAt();
        var facts = new RuntimeFacts(id, id, null, bindings, null, began);
        String digest = seen == null ? null : seen.imageDigest();
        Exit exit = seen != null && seen.last() == Status.STOPPED
                ? new Exit(seen.exitCode(), seen.reason(), began, (Long) began)
                : null;
        boolean over = exit != null;
        return new LocalContainer(
                spec,
                over ? Phase.STOPPED : Phase.RUNNING,
                new Run(id, facts, true, exit, null, 0),
                new HealthCheckResult(health(seen), null, null, null),
                digest,
                new Acknowledged(over ? TaskStatus.STOPPED : TaskStatus.RUNNING, digest, bindings),
                null,
                null);
    }

    private static PortBinding binding(NetworkBinding binding) {
        return new PortBinding(
                binding.bindIP(),
                orZero(binding.containerPort()),
                orZero(binding.hostPort()),
                binding.protocolAsString(),
                binding.containerPortRange(),
                binding.hostPortRange());
    }

    private static int orZero(@Nullable Integer port) {
        return port == null ? 0 : port;
    }

    private static Health health(Task.@Nullable Container seen) {
        if (seen == null) {
            return Health.UNKNOWN;
        }
        return switch (seen.health()) {
            case HEALTHY -> Health.HEALTHY;
            case UNHEALTHY -> Health.UNHEALTHY;
            case UNKNOWN, UNCHECKED -> Health.UNKNOWN;
        };
    }
}
