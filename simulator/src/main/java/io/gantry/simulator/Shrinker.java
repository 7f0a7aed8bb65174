package io.gantry.simulator;

import io.gantry.simulator.fault.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Searches for a smaller failing run: shorter, with fewer users and faults. Removing anything changes the later random
 * draws, so the smaller run may fail in a different way.
 */
public final class Shrinker {
    private final Function<Plan, Outcome> simulation;
    private final Consumer<String> progress;
    private int runs;

    /**
     * Creates a shrinker that runs real simulations.
     *
     * @param progress receives a line for each smaller failing run
     */
    public Shrinker(Consumer<String> progress) {
        this(plan -> new Simulation(plan, line -> {}).run(), progress);
    }

    Shrinker(Function<Plan, Outcome> simulation, Consumer<String> progress) {
        this.simulation = simulation;
        this.progress = progress;
    }

    /** A plan and its outcome. */
    public record RunResult(Plan plan, Outcome outcome) {}

    /**
     * The smallest failing run found within {@code maxRuns} simulations.
     *
     * @param failed a run that failed
     */
    public RunResult shrink(RunResult failed, int maxRuns) {
        RunResult best = withoutLaterFaults(failed);
        boolean smaller = true;
        while (smaller && runs < maxRuns) {
            smaller = false;
            for (Plan next : smallerThan(best.plan())) {
                if (runs >= maxRuns) {
                    break;
                }
                RunResult found = simulate(next);
                if (!found.outcome().isGood()) {
                    best = withoutLaterFaults(found);
                    smaller = true;
                    progress.accept(summary(best));
                    break;
                }
            }
        }
        return best;
    }

    private static String summary(RunResult found) {
        return "%d users, %d faults, fails after %d s"
                .formatted(
                        found.plan().users(),
                        found.plan().faults().size(),
                        found.outcome().simulated().toSeconds());
    }

    private RunResult simulate(Plan plan) {
        runs++;
        return new RunResult(plan, simulation.apply(plan));
    }

    /** Drops the faults that begin after the failure. */
    private static RunResult withoutLaterFaults(RunResult found) {
        long end = found.outcome().simulated().toMillis();
        List<Fault> before = found.plan().faults().stream()
                .filter(fault -> fault.atMillis() < end)
                .toList();
        return new RunResult(found.plan().with(before), found.outcome());
    }

    /** Candidates without half of the faults, then without ever smaller parts; then with fewer users and less time. */
    private static List<Plan> smallerThan(Plan plan) {
        var smaller = new ArrayList<Plan>();
        List<Fault> faults = plan.faults();
        for (int part = Math.ceilDiv(faults.size(), 2); part > 0; part /= 2) {
            for (int from = 0; from < faults.size(); from += part) {
                var others = new ArrayList<>(faults);
                others.subList(from, Math.min(faults.size(), from + part)).clear();
                smaller.add(plan.with(others));
            }
        }
        if (plan.users() > 1) {
            smaller.add(plan.with(plan.users() / 2, plan.length()));
            smaller.add(plan.with(plan.users() - 1, plan.length()));
        }
        if (plan.length().compareTo(Duration.ofMinutes(1)) > 0) {
            smaller.add(plan.with(plan.users(), plan.length().dividedBy(2)));
        }
        return smaller;
    }
}
