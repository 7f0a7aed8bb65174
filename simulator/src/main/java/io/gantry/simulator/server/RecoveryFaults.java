package io.gantry.simulator.server;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.State;
import io.gantry.simulator.engine.Engines;
import io.gantry.simulator.fault.FaultKind;
import io.gantry.simulator.node.ControlNode;
import io.gantry.simulator.node.WorkerMachine;
import io.gantry.simulator.node.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Injects the faults that destroy data, or that no timer heals. */
final class RecoveryFaults {
    private static final long BACKUP_INTERVAL_NANOS = Duration.ofSeconds(3).toNanos();
    private static final int MAX_COPY_STEPS = 6;

    private final World world;
    private final Engines engines;
    private final CommitsAreKept commits;
    private final Consumer<State> restored;
    private final Consumer<String> trace;
    private final List<State> backups = new ArrayList<>();
    private boolean ended;

    /** @param restored is told of the backup from which the nodes will start */
    RecoveryFaults(
            World world, Engines engines, CommitsAreKept commits, Consumer<State> restored, Consumer<String> trace) {
        this.world = world;
        this.engines = engines;
        this.commits = commits;
        this.restored = restored;
        this.trace = trace;
    }

    /** Takes backups until the faults end. */
    void begin() {
        NodeContext leader = world.leader();
        if (leader != null && leader.replica().state().realm() != null) {
            backups.add(leader.replica().state());
        }
        if (!ended) {
            world.eventQueue().after(BACKUP_INTERVAL_NANOS, this::begin);
        }
    }

    void end() {
        ended = true;
    }

    /** Returns what heals it. */
    Runnable inject(FaultKind kind, SplittableRandom random) {
        WorkerMachine machine =
                List.copyOf(world.workers()).get(random.nextInt(world.workers().size()));
        switch (kind) {
            case WORKER_STAYS_DOWN -> {
                trace.accept("the worker of " + machine.name() + " dies");
                machine.disable();
            }
            case DISK_LOST -> loseDisk(machine, random);
            case DISK_LOST_IN_COPY -> loseDiskInCopy(random);
            case BACKUP_RESTORED -> restore(random);
            default -> throw new IllegalArgumentException(kind.name());
        }
        return kind == FaultKind.BACKUP_RESTORED ? () -> world.nodes().forEach(ControlNode::start) : () -> {};
    }

    /** Either only the disk of the volumes is replaced, or a new machine joins in place of this one. */
    private void loseDisk(WorkerMachine machine, SplittableRandom random) {
        boolean isGone = random.nextBoolean();
        trace.accept(machine.name() + (isGone ? " is gone for good" : " loses its volumes"));
        machine.losePower();
        commits.destroy(() -> engines.erase(machine));
        WorkerMachine next = machine;
        if (isGone) {
            world.remove(machine);
            next = world.add(machine.kind());
            engines.install(next);
        }
        world.eventQueue().after(random.nextLong(Duration.ofSeconds(30).toNanos()), next::start);
    }

    private void loseDiskInCopy(SplittableRandom random) {
        var stepsLeft = new AtomicInteger(random.nextInt(MAX_COPY_STEPS));
        engines.onCopyStep((target, source) -> {
            if (stepsLeft.getAndDecrement() == 0) {
                String name = source != null && random.nextInt(3) > 0 ? source : target;
                world.eventQueue().after(0, () -> {
                    WorkerMachine machine = world.worker(name);
                    if (machine != null && !ended) {
                        loseDisk(machine, random);
                    }
                });
            }
        });
    }

    private void restore(SplittableRandom random) {
        if (!backups.isEmpty()) {
            State backup = backups.get(random.nextInt(backups.size()));
            trace.accept("the backup of %.1f s is restored"
                    .formatted((backup.nowMillis()
                                    - world.eventQueue().nowMillis()
                                    + world.eventQueue().nowNanos() / 1e6)
                            / 1e3));
            world.restore(backup);
            restored.accept(backup);
        }
    }
}
