package io.gantry.simulator.fault;

import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.net.Network;
import io.gantry.simulator.net.Network.Conditions;
import io.gantry.simulator.node.ControlNode;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Injects faults and heals them. */
public final class FaultInjector {
    private static final long MILLI = 1_000_000;

    private final World world;
    private final BiFunction<FaultKind, SplittableRandom, Runnable> ofWorkload;
    private final Consumer<String> trace;

    /**
     * Creates the injector.
     *
     * @param ofWorkload injects a fault that depends on the workload, and returns what heals it
     * @param trace receives a line when a fault begins and when it ends
     */
    public FaultInjector(
            World world, BiFunction<FaultKind, SplittableRandom, Runnable> ofWorkload, Consumer<String> trace) {
        this.ofWorkload = ofWorkload;
        this.world = world;
        this.trace = trace;
    }

    public void schedule(Fault fault) {
        world.eventQueue().at(fault.atMillis() * MILLI, () -> inject(fault));
    }

    private void inject(Fault fault) {
        var random = new SplittableRandom(fault.draw());
        Runnable heal = switch (fault.kind()) {
            case NODE_KILLED -> disrupt(node(random), ControlNode::kill);
            case NODE_WITHOUT_POWER -> disrupt(node(random), ControlNode::losePower);
            case ALL_NODES_WITHOUT_POWER -> disrupt(world.nodes(), ControlNode::losePower, ControlNode::start);
            case NODE_PAUSED -> pause(node(random));
            case NODES_CUT_OFF -> cutNodes(random);
            case NODE_ONE_WAY -> cutOneWay(random);
            case QUORUM_LOST -> loseQuorum(random);
            case SLOW_DISK -> slowDisk(random);
            case ALL_DISKS_SLOW -> {
                long delay = random.nextLong(50 * MILLI, 1_300 * MILLI);
                yield disrupt(
                        world.nodes(),
                        each -> each.disk().delay(delay),
                        each -> each.disk().delay(0));
            }
            case FULL_DISK -> fillDisk(node(random));
            case NODE_CLOCK_WRONG -> {
                ControlNode node = node(random);
                node.host().skew(skew(random));
                yield () -> node.host().skew(0);
            }
            case WORKER_KILLED -> disrupt(silenced(fault, workers(random)), WorkerMachine::kill, WorkerMachine::start);
            case WORKER_WITHOUT_POWER ->
                disrupt(silenced(fault, workers(random)), WorkerMachine::losePower, WorkerMachine::start);
            case WORKER_PAUSED ->
                disrupt(silenced(fault, workers(random)), each -> each.pause(true), each -> each.pause(false));
            case WORKER_CUT_OFF -> cutWorkers(silenced(fault, workers(random)), random);
            case WORKER_CLOCK_WRONG -> {
                long skew = skew(random);
                yield disrupt(
                        workers(random),
                        each -> each.host().skew(skew),
                        each -> each.host().skew(0));
            }
            case WORKER_DISK_FULL ->
                disrupt(silenced(fault, workers(random)), each -> each.fullDisk(true), each -> each.fullDisk(false));
            case SLOW_ENGINE -> {
                double factor = 2 + random.nextInt(30);
                yield disrupt(workers(random), each -> each.slow(factor), each -> each.slow(1));
            }
            case CONTAINERS_KILLED -> killContainers(random);
            case ZONE_LOST -> disrupt(silenced(fault, zone(random)), WorkerMachine::losePower, WorkerMachine::start);
            case BAD_NETWORK -> {
                silenced(fault, List.copyOf(world.workers()));
                yield degradeNetwork(random);
            }
            case CLOCK_JUMP -> {
                ControlNode node = node(random);
                node.host()
                        .skew(Duration.ofDays(List.of(3, 40, 400, -3, -400).get(random.nextInt(5)))
                                .toMillis());
                yield () -> node.host().skew(0);
            }
            case WORKERS_CUT_APART -> cutApart(any(world.workers(), random));
            case WORKER_STAYS_DOWN, DISK_LOST, DISK_LOST_IN_COPY, BACKUP_RESTORED ->
                ofWorkload.apply(fault.kind(), random);
        };
        trace.accept(fault + " begins");
        world.eventQueue().after(fault.forMillis() * MILLI, () -> {
            trace.accept(fault + " ends");
            heal.run();
        });
    }

    /** Notes that a fault can keep these workers from reaching a healthy control plane. */
    private static List<WorkerMachine> silenced(Fault fault, List<WorkerMachine> workers) {
        workers.forEach(each -> each.silenceUntil(fault.atMillis() + fault.forMillis()));
        return workers;
    }

    /** The leader half of the time, otherwise a random node. */
    private ControlNode node(SplittableRandom random) {
        if (random.nextBoolean()) {
            for (ControlNode node : world.nodes()) {
                LogNode log = node.log();
                if (log != null && log.role().leading()) {
                    return node;
                }
            }
        }
        return any(world.nodes(), random);
    }

    private static <T> T any(Collection<T> all, SplittableRandom random) {
        return List.copyOf(all).get(random.nextInt(all.size()));
    }

    /** Usually one worker, sometimes up to a third of them. */
    private List<WorkerMachine> workers(SplittableRandom random) {
        int draws = random.nextInt(4) == 0 ? Math.max(1, world.workers().size() / 3) : 1;
        var some = new ArrayList<WorkerMachine>();
        for (int i = 0; i < draws; i++) {
            WorkerMachine one = any(world.workers(), random);
            if (!some.contains(one)) {
                some.add(one);
            }
        }
        return some;
    }

    private List<WorkerMachine> zone(SplittableRandom random) {
        WorkerMachine one = any(world.workers(), random);
        return world.workers().stream()
                .filter(each -> each.kind().attributes().equals(one.kind().attributes()))
                .toList();
    }

    private static <T> Runnable disrupt(Collection<T> all, Consumer<T> disruption, Consumer<T> heal) {
        all.forEach(disruption);
        return () -> all.forEach(heal);
    }

    private static Runnable disrupt(ControlNode node, Consumer<ControlNode> disruption) {
        disruption.accept(node);
        return node::start;
    }

    private static Runnable pause(ControlNode node) {
        node.pause(true);
        return () -> node.pause(false);
    }

    /** Up to an hour, in either direction. */
    private static long skew(SplittableRandom random) {
        return random.nextLong(-3_600_000, 3_600_000);
    }

    private Runnable loseQuorum(SplittableRandom random) {
        var nodes = new ArrayList<>(world.nodes());
        Collections.shuffle(nodes, random);
        List<ControlNode> lost = nodes.subList(0, random.nextInt((nodes.size() + 1) / 2, nodes.size() + 1));
        List<String> ids = lost.stream().map(ControlNode::id).toList();
        List<String> others = Stream.concat(
                        world.group().ids().stream().filter(id -> !ids.contains(id)),
                        world.workers().stream().map(WorkerMachine::name))
                .toList();
        // A single node that is cut off keeps its quorum.
        return switch (Math.min(random.nextInt(3), nodes.size())) {
            case 0 -> disrupt(lost, ControlNode::kill, ControlNode::start);
            case 1 -> disrupt(lost, each -> each.pause(true), each -> each.pause(false));
            default -> {
                Runnable inner = cut(ids, ids, false);
                Runnable outer = cut(ids, others, true);
                yield () -> {
                    inner.run();
                    outer.run();
                };
            }
        };
    }

    private Runnable slowDisk(SplittableRandom random) {
        ControlNode node = node(random);
        node.disk().delay(random.nextLong(10 * MILLI, 300 * MILLI));
        return () -> node.disk().delay(0);
    }

    /** A node exits when its disk fills up, and does not start while it is full. */
    private static Runnable fillDisk(ControlNode node) {
        node.disk().full(true);
        node.kill();
        return () -> {
            node.disk().full(false);
            node.start();
        };
    }

    private Runnable cutNodes(SplittableRandom random) {
        List<String> ids = world.group().ids();
        var one = new ArrayList<String>();
        var other = new ArrayList<String>();
        for (String id : ids) {
            (random.nextBoolean() ? one : other).add(id);
        }
        return cut(one, other, true);
    }

    private Runnable cutOneWay(SplittableRandom random) {
        List<String> one = List.of(node(random).id());
        List<String> others = world.group().ids().stream()
                .filter(id -> !id.equals(one.getFirst()))
                .toList();
        return random.nextBoolean() ? cut(one, others, false) : cut(others, one, false);
    }

    private Runnable cutWorkers(List<WorkerMachine> machines, SplittableRandom random) {
        List<String> workers = machines.stream().map(WorkerMachine::name).toList();
        List<String> nodes =
                world.group().ids().stream().filter(_ -> random.nextInt(3) > 0).toList();
        return random.nextInt(4) == 0 ? cut(nodes, workers, false) : cut(workers, nodes, random.nextInt(4) > 0);
    }

    private Runnable cutApart(WorkerMachine machine) {
        List<String> others = world.workers().stream()
                .filter(each -> !each.equals(machine))
                .map(WorkerMachine::name)
                .toList();
        return cut(List.of(machine.name()), others, true);
    }

    private Runnable cut(List<String> from, List<String> to, boolean both) {
        Network network = world.network();
        var heals = new ArrayList<Runnable>();
        for (String one : from) {
            for (String other : to) {
                network.cut(one, other);
                heals.add(() -> network.heal(one, other));
                if (both) {
                    network.cut(other, one);
                    heals.add(() -> network.heal(other, one));
                }
            }
        }
        return () -> heals.forEach(Runnable::run);
    }

    private Runnable killContainers(SplittableRandom random) {
        for (WorkerMachine machine : workers(random)) {
            List.copyOf(machine.running().keySet()).stream()
                    .filter(_ -> random.nextBoolean())
                    .forEach(machine::killContainer);
        }
        return () -> {};
    }

    private Runnable degradeNetwork(SplittableRandom random) {
        world.network()
                .conditions(new Conditions(
                        random.nextLong(MILLI, 20 * MILLI),
                        random.nextDouble() / 20,
                        random.nextDouble() / 10,
                        random.nextDouble() / 10));
        return () -> world.network().conditions(Conditions.NORMAL);
    }

    /** Heals all faults that are still active. */
    public void healAll() {
        Network network = world.network();
        network.healAll();
        network.conditions(Conditions.NORMAL);
        for (ControlNode node : world.nodes()) {
            node.disk().full(false);
            node.disk().delay(0);
            node.host().skew(0);
            node.pause(false);
            node.start();
        }
        for (WorkerMachine machine : world.workers()) {
            machine.fullDisk(false);
            machine.slow(1);
            machine.host().skew(0);
            machine.pause(false);
            machine.start();
        }
    }
}
