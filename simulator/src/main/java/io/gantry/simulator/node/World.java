package io.gantry.simulator.node;

import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.autoscaling.controller.MachineProvider;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.ecs.controller.Webhooks;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.log.Group;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.net.Network;
import io.gantry.simulator.time.Coroutines;
import io.gantry.simulator.time.EventQueue;
import io.gantry.simulator.time.Host;
import io.gantry.worker.core.ContainerKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A simulated installation with its machines, network and time. */
public final class World {
    private final InitialConditions initialConditions;
    private final EventQueue eventQueue;
    private final Coroutines coroutines;
    private final SplittableRandom random;
    private final Network network;
    private final Keyring keyring = Keyring.inMemory();
    private final SimulatedLiveStore liveStore;
    private final NodeContext.Storage storage = NodeContext.Storage.inMemory();
    private final Webhooks hooks;
    private final Observer observer;
    private final Map<String, ControlNode> nodes = new TreeMap<>();
    private final Map<String, WorkerMachine> workers = new TreeMap<>();
    private Group group;
    private Policy policy;
    private UnaryOperator<ServiceModule> modules = UnaryOperator.identity();
    private int machines;
    private MachineProvider provider = MachineProvider.NONE;
    private Timing scalingTiming = Timing.FAST;

    /** Observes the simulation without changing it. */
    public interface Observer extends LogNode.ApplyObserver {

        /** Simulated code has thrown an unexpected exception. */
        void bug(Throwable bug);

        /** A container of a task has started or stopped. */
        void container(String worker, ContainerKey container, boolean runs);

        /** A control-plane node tells an agent to stop a task, by its id. */
        default void stopRequested(String task) {}

        /** The nodes will start from a backup, with a new log. */
        default void restored() {}
    }

    /**
     * A world without workers, whose control-plane nodes do not run yet.
     *
     * @param controlNodes how many; n1, n2 and so on
     * @param limits of their logs
     */
    public World(SplittableRandom random, int controlNodes, LogNode.Limits limits, Observer observer) {
        this(
                random,
                controlNodes,
                limits,
                observer,
                new EventQueue(),
                new InitialConditions(ClusterState.EMPTY, Image::of, new HookTargets(Map.of()), true));
    }

    /** Creates a world with the given event queue and initial conditions. */
    public World(
            SplittableRandom random,
            int controlNodes,
            LogNode.Limits limits,
            Observer observer,
            EventQueue eventQueue,
            InitialConditions initialConditions) {
        this.eventQueue = eventQueue;
        this.initialConditions = initialConditions;
        this.policy = initialConditions.state().policy();
        this.coroutines = new Coroutines(eventQueue);
        this.random = random;
        this.observer = observer;
        this.network = new Network(eventQueue, random.split());
        this.liveStore = new SimulatedLiveStore(network);
        this.hooks = new Hooks(eventQueue, random.split());
        List<String> ids = new ArrayList<>();
        for (int i = 1; i <= controlNodes; i++) {
            ids.add("n" + i);
        }
        this.group = new Group(eventQueue, network, ids);
        ids.forEach(id -> nodes.put(id, new ControlNode(this, id, limits, random.split())));
    }

    /** Sets the autoscaling settings of the nodes that start from now on. */
    public void configure(MachineProvider machineProvider, Timing timing) {
        provider = machineProvider;
        scalingTiming = timing;
    }

    /** Sets the policy of the nodes that start from now on. */
    public void configure(Policy configured) {
        policy = configured;
    }

    /** Replaces modules of the nodes that start from now on. */
    public void replaceModules(UnaryOperator<ServiceModule> replacement) {
        modules = replacement;
    }

    UnaryOperator<ServiceModule> modules() {
        return modules;
    }

    /** Stops all nodes, and gives each a new disk with a backup. */
    public void restore(State backup) {
        nodes.values().forEach(node -> node.restore(backup));
        group = new Group(eventQueue, network, group.ids());
        observer.restored();
    }

    Policy policy() {
        return policy;
    }

    MachineProvider provider() {
        return provider;
    }

    Timing scalingTiming() {
        return scalingTiming;
    }

    /** The context of a node that leads; null if none does. */
    public @Nullable NodeContext leader() {
        return nodes.values().stream()
                .map(ControlNode::context)
                .filter(node -> node != null && node.replica().role().leading())
                .findFirst()
                .orElse(null);
    }

    /** The machine that is registered as a container instance; null if there is none. */
    public @Nullable WorkerMachine instance(WorkerId id) {
        WorkerMachine named = workers.get(id.toString());
        String suffix = "/" + id;
        return named != null
                ? named
                : workers.values().stream()
                        .filter(each -> String.valueOf(each.arn()).endsWith(suffix))
                        .findFirst()
                        .orElse(null);
    }

    public EventQueue eventQueue() {
        return eventQueue;
    }

    public Network network() {
        return network;
    }

    public Group group() {
        return group;
    }

    /** All control-plane nodes, also those that are down. */
    public Collection<ControlNode> nodes() {
        return nodes.values();
    }

    public @Nullable ControlNode node(String id) {
        return nodes.get(id);
    }

    /** All workers' machines, also those that are down. */
    public Collection<WorkerMachine> workers() {
        return workers.values();
    }

    public @Nullable WorkerMachine worker(String name) {
        return workers.get(name);
    }

    /** Adds a machine whose worker does not run yet. */
    public WorkerMachine add(WorkerMachine.Kind kind) {
        return add("w%03d".formatted(++machines), kind);
    }

    /**
     * Adds a machine with the given name.
     *
     * @param name that no other machine has
     */
    public WorkerMachine add(String name, WorkerMachine.Kind kind) {
        var machine = new WorkerMachine(this, new Host(name, eventQueue, random.split()), kind, random.split());
        workers.put(name, machine);
        return machine;
    }

    InitialConditions initialConditions() {
        return initialConditions;
    }

    /** Removes a machine permanently. */
    public void remove(WorkerMachine machine) {
        machine.retire();
        workers.remove(machine.name());
    }

    public Coroutines coroutines() {
        return coroutines;
    }

    SimulatedLiveStore liveStore() {
        return liveStore;
    }

    /** The object store that all nodes share. */
    NodeContext.Storage storage() {
        return storage;
    }

    /** The encryption keys, which all nodes have. */
    Keyring keyring() {
        return keyring;
    }

    Webhooks hooks() {
        return hooks;
    }

    /** The observer of this world. */
    public Observer observer() {
        return observer;
    }

    void bug(Throwable bug) {
        observer.bug(bug);
    }
}
