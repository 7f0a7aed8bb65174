package io.gantry.simulator;

import io.gantry.simulator.fault.Fault;
import io.gantry.simulator.fault.FaultKind;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.time.BusyPeriods;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The inputs of a run. Two runs of the same plan are identical, event by event.
 *
 * @param seed of all randomness in the run
 * @param nodes the number of nodes, at least 1
 * @param workers the number of workers, at least 1
 * @param users the number of users; in {@link Scenario#RECOVERY}, each has one server
 * @param thinkTime the average time between two calls of a user
 * @param length of the period with faults; afterwards all are healed
 * @param log how much of the log nodes keep
 */
public record Plan(
        long seed,
        Scenario scenario,
        int nodes,
        int workers,
        int users,
        Duration thinkTime,
        Duration length,
        LogNode.Limits log,
        List<Fault> faults) {
    private static final long QUIET_MILLIS = 20_000;

    /** Longer than the default lease. */
    private static final long MIN_QUORUM_LOSS_MILLIS = 60_000;

    private static final long MAX_QUORUM_LOSS_MILLIS = 300_000;

    public Plan {
        faults = List.copyOf(faults);
    }

    /**
     * The parameters that all runs of a series share.
     *
     * @param nodes of the control plane; 0 to leave it to the seed, like the other numbers
     * @param length of the period with faults
     * @param faultsPerMinute on average, during busy periods
     */
    public record Shape(Scenario scenario, int nodes, int workers, int users, Duration length, double faultsPerMinute) {

        /** Five minutes with any kind of fault. */
        public static final Shape DEFAULT = new Shape(Scenario.ALL, 0, 0, 0, Duration.ofMinutes(5), 2);
    }

    /** Derives a plan from a seed. */
    public static Plan of(long seed, Shape shape) {
        var random = new SplittableRandom(seed);
        // In a small installation, most faults hit a server.
        boolean small = shape.scenario() == Scenario.RECOVERY;
        int nodes = shape.nodes() > 0 ? shape.nodes() : 1 + 2 * random.nextInt(small ? 2 : 3);
        int workers = shape.workers() > 0 ? shape.workers() : small ? 2 + random.nextInt(3) : 3 + random.nextInt(12);
        int users = shape.users() > 0 ? shape.users() : 1 + random.nextInt(small ? 3 : 6);
        int snapshot = List.of(20, 100, 1_000).get(random.nextInt(3));
        return new Plan(
                seed,
                shape.scenario(),
                nodes,
                workers,
                users,
                Duration.ofMillis(500 + random.nextInt(5_000)),
                shape.length(),
                new LogNode.Limits(snapshot, random.nextInt(snapshot)),
                faults(shape, random));
    }

    /**
     * Each run uses a random subset of the fault kinds, so that faults that would mask each other often occur apart.
     */
    private static List<Fault> faults(Shape shape, SplittableRandom random) {
        List<FaultKind> kinds = new ArrayList<>();
        for (FaultKind kind : shape.scenario().kinds()) {
            if (shape.scenario().kinds().size() < 3 || random.nextInt(3) == 0) {
                kinds.add(kind);
            }
        }
        List<Fault> faults = new ArrayList<>();
        long length = shape.length().toMillis();
        long at = QUIET_MILLIS;
        while (!kinds.isEmpty() && shape.faultsPerMinute() > 0) {
            at += (long) (random.nextDouble() * 120_000 / shape.faultsPerMinute());
            at = BusyPeriods.nextBusyNanos(at * 1_000_000) / 1_000_000;
            if (at >= length) {
                break;
            }
            long lasts = random.nextInt(4) == 0 ? random.nextLong(180_000) : random.nextLong(20_000);
            FaultKind kind = kinds.get(random.nextInt(kinds.size()));
            if (kind == FaultKind.QUORUM_LOST) {
                lasts = random.nextLong(MIN_QUORUM_LOSS_MILLIS, MAX_QUORUM_LOSS_MILLIS);
            }
            faults.add(new Fault(faults.size() + 1, kind, at, lasts, random.nextLong()));
        }
        return faults;
    }

    /** When all faults are healed: after {@link #length}, and after each loss of the quorum. */
    Duration healedAfter() {
        return Duration.ofMillis(faults.stream()
                .filter(fault -> fault.kind() == FaultKind.QUORUM_LOST && fault.atMillis() < length.toMillis())
                .mapToLong(fault -> fault.atMillis() + fault.forMillis())
                .reduce(length.toMillis(), Math::max));
    }

    /** The same run with other faults. */
    public Plan with(List<Fault> others) {
        return new Plan(seed, scenario, nodes, workers, users, thinkTime, length, log, others);
    }

    /** The same run with fewer users or a shorter length. */
    Plan with(int fewerUsers, Duration shorter) {
        return new Plan(seed, scenario, nodes, workers, fewerUsers, thinkTime, shorter, log, faults);
    }
}
