package io.gantry.simulator.check;

import io.gantry.control.kernel.raft.ReplicatedState.Applied;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.simulator.node.World;
import io.gantry.simulator.rule.InvariantViolation;
import io.gantry.worker.core.ContainerKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Runs all invariants. The first violation ends the run. */
public final class Checks {
    private final List<Invariant> invariants = new ArrayList<>();
    private final ReplicasAgree replicas = new ReplicasAgree();
    private long highestSequence;

    /**
     * Creates the standard invariants.
     *
     * @param first are checked before the standard ones
     */
    public Checks(List<Invariant> first) {
        invariants.addAll(first);
        invariants.add(new TasksMoveOn());
        invariants.add(new RoomOnMachines());
        invariants.add(new PercentagesHold());
        invariants.add(new BreakerTrips());
        invariants.add(new CrashesAreReported());
        invariants.add(new OldTasksAreReplaced());
        invariants.add(new CountersAddUp());
        invariants.add(new FencedTasksEnd());
        invariants.add(new DeadlinesPass());
        invariants.add(new ProtectedTasksStay());
        invariants.add(new ExitCodesAreKept());
        invariants.add(new EndedTasksStay());
        invariants.add(new CallsStartOnce());
        invariants.add(new CallsApplyOnce());
        invariants.add(new AddressesAreUnique());
        invariants.add(new TargetsDrainFirst());
    }

    /** A node has applied an entry. */
    public void applied(String node, List<Command> commands, Applied done) {
        ClusterState before = ClusterState.of(done.before());
        for (int i = 0; i < done.after().size(); i++) {
            ClusterState after = ClusterState.of(done.after().get(i));
            if (after.sequence() > highestSequence) {
                highestSequence = after.sequence();
                replicas.first(after);
                Step step = new Step(commands.get(i), before, after);
                each(invariant -> invariant.applied(step));
            } else {
                replicas.next(node, after);
            }
            before = after;
        }
    }

    public void container(String worker, ContainerKey container, boolean runs) {
        each(invariant -> invariant.container(worker, container, runs));
    }

    public void stopRequested(String task) {
        each(invariant -> invariant.stopRequested(task));
    }

    public void converged(World world) {
        each(invariant -> invariant.converged(world));
    }

    private void each(Consumer<Invariant> check) {
        for (Invariant invariant : invariants) {
            try {
                check.accept(invariant);
            } catch (InvariantViolation violation) {
                throw violation.named(invariant.getClass().getSimpleName());
            }
        }
    }
}
