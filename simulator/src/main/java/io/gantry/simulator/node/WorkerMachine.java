package io.gantry.simulator.node;

import io.gantry.common.acs.AcsMessage.GantryLeaseMessage;
import io.gantry.common.model.HostPort;
import io.gantry.common.model.Resources;
import io.gantry.simulator.node.World.Observer;
import io.gantry.simulator.time.Host;
import io.gantry.simulator.time.Program;
import io.gantry.worker.WorkerLogic;
import io.gantry.worker.core.AgentSettings;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.endpoints.CredentialStore;
import io.gantry.worker.session.SessionSettings;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The machine of a worker, across restarts. Its containers keep running while the worker is down. It runs the classes
 * of real workers.
 */
public final class WorkerMachine {
    private static final List<String> DEFAULT_CAPABILITIES = List.of(
            GantryLeaseMessage.CAPABILITY,
            "com.amazonaws.ecs.capability.task-iam-role",
            "ecs.capability.container-health-check",
            "com.amazonaws.ecs.capability.docker-remote-api.1.24");

    private final World world;
    private final Host host;
    private final Kind kind;
    private final SplittableRandom random;
    private final SimulatedContainerEngine containerEngine;
    private final Lease lease;
    private final MemoryJournal journal;
    private @Nullable Incarnation incarnation;
    private MachineVolumes storage = MachineVolumes.NONE;
    private boolean retired;
    private boolean disabled;
    private long silencedUntilMillis = Long.MIN_VALUE;

    /** One run of the worker's process, from start to exit. */
    private record Incarnation(Program program, WorkerLogic logic) {}

    /**
     * A machine's cluster, resources and attributes.
     *
     * @param capabilities names of attributes without a value
     * @param reservedPorts that tasks may not have
     * @param gpus ids of its graphics processors
     */
    public record Kind(
            String cluster,
            Resources total,
            Map<String, String> attributes,
            List<String> capabilities,
            Set<HostPort> reservedPorts,
            List<String> gpus) {
        public Kind {
            attributes = Map.copyOf(attributes);
            capabilities = List.copyOf(capabilities);
            reservedPorts = Set.copyOf(reservedPorts);
            gpus = List.copyOf(gpus);
        }

        /** A machine with the default capabilities and reserved ports. */
        public Kind(String cluster, Resources total, Map<String, String> attributes) {
            this(cluster, total, attributes, DEFAULT_CAPABILITIES, Set.of(HostPort.tcp(22)), List.of());
        }
    }

    WorkerMachine(World world, Host host, Kind kind, SplittableRandom random) {
        this.world = world;
        this.host = host;
        this.kind = kind;
        this.random = random;
        Observer observer = world.observer();
        containerEngine = new SimulatedContainerEngine(
                world.eventQueue(),
                host,
                random.split(),
                world.initialConditions().images(),
                world.initialConditions().reportsUsage(),
                (container, runs) -> observer.container(host.name(), container, runs));
        lease = new Lease(world.eventQueue(), containerEngine::kill);
        journal = new MemoryJournal("agent-" + host.name(), kind.cluster());
    }

    /** Records a fault that can keep this worker from reaching the nodes until a simulated time. */
    public void silenceUntil(long millis) {
        silencedUntilMillis = Math.max(silencedUntilMillis, millis);
    }

    public boolean wasSilencedAfter(long millis) {
        return silencedUntilMillis >= millis;
    }

    public String name() {
        return host.name();
    }

    public Kind kind() {
        return kind;
    }

    public Host host() {
        return host;
    }

    /** ARN of the container instance; null before the worker has registered. */
    public @Nullable String arn() {
        return journal.identity().containerInstanceArn();
    }

    public boolean runs() {
        return incarnation != null;
    }

    /**
     * Restores the state of a worker that has run before; must be called before it starts.
     *
     * @param arn of its container instance
     * @param tasks that run there
     */
    public void restore(String arn, List<LocalTask> tasks) {
        journal.save(journal.identity().registeredAs(arn));
        journal.save(AgentState.of(tasks));
        lease.renew(lease.stamp());
        tasks.forEach(containerEngine::restore);
    }

    /** Gives the machine volumes; must be called before it starts. */
    public void install(MachineVolumes volumes) {
        storage = volumes;
        containerEngine.install(volumes);
    }

    /** Starts the worker, unless it runs, is disabled, or the machine was removed. */
    public void start() {
        if (incarnation != null || retired || disabled) {
            return;
        }
        var program = new Program(host, world::bug);
        List<URI> nodes = new ArrayList<>();
        world.group().ids().forEach(id -> nodes.add(URI.create("http://" + id + "/")));
        Collections.rotate(nodes, random.nextInt(nodes.size()));
        var logic = new WorkerLogic(
                new WorkerLogic.Collaborators(
                        journal,
                        containerEngine,
                        new SimulatedTransport(world, program),
                        (_, uri, _, _, _) -> Map.of("Host", uri.getHost()),
                        host.clock(),
                        program.loop(),
                        random.split(),
                        Runnable::run,
                        lease),
                AgentSettings.defaults(),
                new SessionSettings(
                        nodes,
                        kind.cluster(),
                        kind.total(),
                        kind.reservedPorts(),
                        kind.capabilities(),
                        kind.attributes(),
                        "1",
                        "simulated",
                        kind.gpus()),
                new CredentialStore());
        incarnation = new Incarnation(program, logic);
        storage.workerStarted(logic, program);
        containerEngine.setEventListener(event -> program.act(() -> logic.post(event)));
        program.act(() -> logic.begin(containerEngine.adopt()));
    }

    /** SIGKILL of the worker; its containers run on. */
    public void kill() {
        end(Program::kill);
    }

    /** Kills the worker, which starts again only through {@link #enable}. */
    public void disable() {
        disabled = true;
        kill();
    }

    public void enable() {
        disabled = false;
        start();
    }

    /** Whether the worker has a session, and is not paused. */
    public boolean isConnected() {
        Incarnation current = incarnation;
        return current != null && !current.program().paused() && current.logic().isConnected();
    }

    /** Runs a task in the worker's process, if there is one. */
    public void inWorker(Runnable task) {
        if (incarnation != null) {
            incarnation.program().act(task);
        }
    }

    /** The machine loses its power: all its containers end. */
    public void losePower() {
        end(Program::killSilently);
        containerEngine.reboot();
        lease.reboot();
    }

    void retire() {
        retired = true;
        losePower();
    }

    private void end(Consumer<Program> how) {
        Incarnation last = incarnation;
        if (last != null) {
            incarnation = null;
            containerEngine.setEventListener(_ -> {});
            how.accept(last.program());
        }
    }

    /** SIGSTOP of the worker, and SIGCONT. */
    public void pause(boolean now) {
        Incarnation current = incarnation;
        if (current != null) {
            if (now) {
                current.program().pause();
            } else {
                current.program().resume();
            }
        }
    }

    /** Multiplies the duration of its container engine's operations by a factor. */
    public void slow(double factor) {
        containerEngine.slow(factor);
    }

    public double slowness() {
        return containerEngine.slowness();
    }

    /** Sets whether its disk is full. */
    public void fullDisk(boolean now) {
        journal.full(now);
    }

    /** How often a node has renewed its lease. */
    public long leaseRenewals() {
        return lease.renewals();
    }

    /** The containers that run here, by their ids. */
    public Map<String, ContainerKey> running() {
        return containerEngine.running();
    }

    /** Ends a container that runs here, as an operator does by hand. */
    public void killContainer(String runtimeId) {
        containerEngine.kill(runtimeId);
    }
}
