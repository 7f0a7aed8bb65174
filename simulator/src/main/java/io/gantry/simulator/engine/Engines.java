package io.gantry.simulator.engine;

import io.gantry.common.check.Check;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.time.EventQueue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The engines and volumes of all machines, and the network between the engines. */
public final class Engines {
    private final World world;
    private final SplittableRandom random;
    private final Consumer<String> trace;
    private final Map<String, MachineStorage> machines = new TreeMap<>();

    /** The volume snapshots in the object store, by restic's id. */
    private final Map<String, DataVolume> snapshots = new HashMap<>();

    /** In the order of their starts. */
    private final List<EngineContainer> running = new ArrayList<>();

    private CopyListener copyListener = (_, _) -> {};

    /** Is told of each step with which a member copies another. */
    public interface CopyListener {
        /** Takes the names of their machines; the source is null if it is not reached. */
        void step(String target, @Nullable String source);
    }

    public Engines(World world, SplittableRandom random, Consumer<String> trace) {
        this.world = world;
        this.random = random;
        this.trace = trace;
    }

    /** Gives a machine, whose worker has not started yet, volumes and engines. */
    public void install(WorkerMachine machine) {
        var storage = new MachineStorage(this, new SimulatedVolumes(random.split(), snapshots), machine.name());
        machines.put(machine.name(), storage);
        machine.install(storage);
    }

    /** Erases the volumes of a machine that has no power. */
    public void erase(WorkerMachine machine) {
        Check.present(machines.get(machine.name()), machine.name()).volumes().erase();
    }

    public void onCopyStep(CopyListener listener) {
        copyListener = listener;
    }

    /** The volumes of a server on all disks, whether or not the control plane knows them. */
    public Stream<DataVolume> volumesOf(String server) {
        return machines.values().stream()
                .flatMap(machine -> machine.volumes().all())
                .filter(volume -> volume.server().equals(server));
    }

    public List<EngineContainer> runningOf(String server) {
        return running.stream()
                .filter(each -> each.placement.server().equals(server))
                .toList();
    }

    /** The container that has an address; the latest, if a restored control plane has given that out again. */
    public @Nullable EngineContainer at(@Nullable String address) {
        for (EngineContainer each : running.reversed()) {
            if (each.placement.address().equals(address)) {
                return each;
            }
        }
        return null;
    }

    public @Nullable EngineContainer ofTask(Task task) {
        String id = task.id().toString();
        return running.stream()
                .filter(each -> each.placement.taskId().equals(id))
                .findFirst()
                .orElse(null);
    }

    @Nullable EngineContainer reach(EngineContainer from, String address) {
        EngineContainer to = at(address);
        return to != null && world.network().connects(from.placement.machine(), to.placement.machine()) ? to : null;
    }

    void started(EngineContainer container) {
        running.add(container);
        container.start();
    }

    void ended(EngineContainer container) {
        running.remove(container);
        container.end();
    }

    /** Runs a task after about the given time, which a slow machine stretches. */
    EventQueue.Entry later(String machine, long averageNanos, Runnable task) {
        WorkerMachine host = world.worker(machine);
        double factor = (host == null ? 1 : host.slowness()) * (0.5 + random.nextDouble());
        return world.eventQueue().after((long) (averageNanos * factor), task);
    }

    long nowNanos() {
        return world.eventQueue().nowNanos();
    }

    /** Whether work that takes a few rounds ends in this one. */
    boolean isDone() {
        return random.nextInt(3) == 0;
    }

    void copyStep(EngineContainer target, @Nullable EngineContainer source, String step) {
        trace(target, step);
        copyListener.step(target.placement.machine(), source == null ? null : source.placement.machine());
    }

    void trace(EngineContainer container, String what) {
        EngineContainer.Placement where = container.placement;
        trace.accept("%s on %s at %s: %s".formatted(where.server(), where.machine(), where.address(), what));
    }
}
