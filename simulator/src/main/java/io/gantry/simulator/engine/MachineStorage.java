package io.gantry.simulator.engine;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.simulator.node.MachineVolumes;
import io.gantry.simulator.time.Program;
import io.gantry.worker.WorkerLogic;
import io.gantry.worker.core.ContainerKey;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Connects a machine's worker and container engine with its volumes and engines. */
final class MachineStorage implements MachineVolumes {
    private final Engines engines;
    private final SimulatedVolumes volumes;
    private final String machine;
    private final Map<String, EngineContainer> containers = new HashMap<>();

    MachineStorage(Engines engines, SimulatedVolumes volumes, String machine) {
        this.engines = engines;
        this.volumes = volumes;
        this.machine = machine;
    }

    SimulatedVolumes volumes() {
        return volumes;
    }

    @Override
    public void workerStarted(WorkerLogic worker, Program program) {
        volumes.start(worker, program);
    }

    @Override
    public void mount(String taskArn, Runnable mounted, Consumer<String> failed) {
        volumes.mount(taskArn, mounted, failed);
    }

    @Override
    public void containerStarted(ContainerKey key, AcsTask task, AcsContainer spec) {
        String server = spec.environment().get("GANTRY_SERVER");
        if (server != null) {
            engines.started(containers.computeIfAbsent(key.taskId(), id -> {
                String address = task.elasticNetworkInterfaces()
                        .getFirst()
                        .ipv4Addresses()
                        .getFirst()
                        .privateAddress();
                var placement = new EngineContainer.Placement(server, id, machine, String.valueOf(address));
                return Engine.VALKEY.id().equals(spec.environment().get("GANTRY_ENGINE"))
                        ? new ValkeyContainer(engines, placement, volumes.of(task))
                        : new PostgresContainer(engines, placement, volumes.of(task));
            }));
        }
    }

    @Override
    public void containerEnded(ContainerKey key) {
        EngineContainer container = containers.get(key.taskId());
        if (container != null) {
            engines.ended(container);
        }
    }
}
