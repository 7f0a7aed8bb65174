package io.gantry.simulator;

import io.gantry.control.kernel.raft.ReplicatedState.Applied;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.check.Checks;
import io.gantry.simulator.fault.FaultInjector;
import io.gantry.simulator.load.Workload;
import io.gantry.simulator.node.ControlNode;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.InvariantViolation;
import io.gantry.simulator.server.ServerWorkload;
import io.gantry.simulator.time.EventQueue;
import io.gantry.worker.core.ContainerKey;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Executes one run: starts an installation, applies load and faults, heals all faults and checks that the installation
 * converges.
 */
public final class Simulation {

    private static final long SECOND_NANOS = 1_000_000_000;

    /** More events in one simulated second indicate a livelock. */
    private static final int MAX_EVENTS_PER_SECOND = 1_000_000;

    private static final Duration CONVERGENCE_TIMEOUT = Duration.ofMinutes(30);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(10);

    private final Plan plan;
    private final Consumer<String> trace;
    private final World world;
    private final Workload workload;
    private final FaultInjector injector;
    private final CRC32C checksum = new CRC32C();
    private Checks checks;
    private @Nullable Throwable failure;

    /**
     * Prepares a run with the default policy.
     *
     * @param trace receives the trace, one timestamped line at a time
     */
    public Simulation(Plan plan, Consumer<String> trace) {
        this(plan, Policy.DEFAULT, trace);
    }

    /** Prepares a run with the given policy. */
    public Simulation(Plan plan, Policy policy, Consumer<String> trace) {
        this.plan = plan;
        this.trace = trace;
        var random = new SplittableRandom(plan.seed());
        this.world = new World(random.split(), plan.nodes(), plan.log(), new CheckingObserver());

        // One run in five has the setting "fencing: all".
        world.configure(policy.withSelectiveFencing(plan.seed() % 5 != 0));
        this.workload = plan.scenario() == Scenario.RECOVERY
                ? new ServerWorkload(world, plan.workers(), plan.users(), random, this::writeTrace)
                : new TaskWorkload(world, plan, random, this::writeTrace);
        this.injector = new FaultInjector(world, workload::inject, this::writeTrace);
        this.checks = newChecks();
    }

    private Checks newChecks() {
        return new Checks(
                Stream.concat(Stream.of(new TraceWriter(world, this::writeTrace)), workload.invariants().stream())
                        .toList());
    }

    private final class CheckingObserver implements World.Observer {

        @Override
        public void applied(String node, List<Command> commands, Applied done) {
            checks.applied(node, commands, done);
        }

        @Override
        public void bug(Throwable bug) {
            if (failure == null) {
                failure = bug;
            }
        }

        @Override
        public void container(String worker, ContainerKey container, boolean runs) {
            checks.container(worker, container, runs);
        }

        /** The invariants remember a history that has ended. */
        @Override
        public void restored() {
            checks = newChecks();
        }

        @Override
        public void stopRequested(String task) {
            try {
                checks.stopRequested(task);
            } catch (InvariantViolation thrown) {
                bug(thrown);
            }
        }
    }

    private void writeTrace(String line) {
        EventQueue eventQueue = world.eventQueue();
        String text = "%12.6f %s".formatted(eventQueue.nowNanos() / 1e9, line);
        checksum.update(text.getBytes(StandardCharsets.UTF_8));
        trace.accept(text);
    }

    /** Runs to the end, or to the first failure. */
    public Outcome run() {
        try {
            begin();
            runUntil(plan.healedAfter().toNanos());
            workload.end();
            injector.healAll();
            writeTrace("all faults are healed");
            awaitConvergence();
        } catch (RuntimeException | AssertionError thrown) {
            failure = failure == null ? thrown : failure;
        }
        EventQueue eventQueue = world.eventQueue();
        long commands = commands();
        if (failure != null) {
            writeTrace("failed: " + failure.getMessage());
        }
        checksum.update(HexFormat.of().toHexDigits(eventQueue.executed()).getBytes(StandardCharsets.UTF_8));
        return new Outcome(
                failure,
                Duration.ofNanos(eventQueue.nowNanos()),
                eventQueue.executed(),
                commands,
                HexFormat.of().toHexDigits((int) checksum.getValue()));
    }

    private long commands() {
        return world.group().running().stream()
                .mapToLong(node -> node.state().sequence())
                .max()
                .orElse(0);
    }

    private void begin() {
        world.nodes().forEach(ControlNode::start);
        for (WorkerMachine machine : world.workers()) {
            world.eventQueue().after(Duration.ofSeconds(2).toNanos(), machine::start);
        }

        plan.faults().forEach(injector::schedule);
        world.eventQueue().after(Duration.ofSeconds(10).toNanos(), workload::begin);
    }

    private void runUntil(long endNanos) {
        EventQueue eventQueue = world.eventQueue();
        long nextCheck = eventQueue.executed() + MAX_EVENTS_PER_SECOND;
        long begun = eventQueue.nowNanos();
        while (failure == null && eventQueue.next(endNanos)) {
            if (eventQueue.executed() == nextCheck) {
                if (eventQueue.nowNanos() - begun < SECOND_NANOS) {
                    throw new IllegalStateException("what happens leaves no time to pass");
                }
                nextCheck += MAX_EVENTS_PER_SECOND;
                begun = eventQueue.nowNanos();
            }
        }
    }

    /** Waits for convergence; a problem that outlasts the timeout fails the run. */
    private void awaitConvergence() {

        long end = world.eventQueue().nowNanos() + CONVERGENCE_TIMEOUT.toNanos();
        long limit;
        do {
            runUntil(world.eventQueue().nowNanos() + SAMPLE_INTERVAL.toNanos());
            workload.sample();
            // A service that starts one task at a time gets twice as long, while it progresses.
            limit = workload.isChanging() ? end + CONVERGENCE_TIMEOUT.toNanos() : end;
        } while (failure == null && world.eventQueue().nowNanos() < limit && !workload.hasConverged());
        if (failure == null) {
            workload.check();
            checks.converged(world);
        }
    }

    /** The final state. */
    public ClusterState state() {
        return ClusterState.of(world.group().running().getFirst().state());
    }
}
