package io.gantry.simulator;

import io.gantry.simulator.fault.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Looks for a smaller run that goes wrong as well: over earlier, with fewer users and faults. What is left out changes
 * what chance makes of the rest, so the failure may be another one; it is one all the same.
 */
public final class Shrinker {
    private final Function<Plan, Outcome> simulation;
    private final Consumer<String> progress;
    private int runs;

    /**
     * Has not tried anything.
     *
     * @param progress is told what was found, in words
     */
    public Shrinker(Consumer<String> progress) {
        this(plan -> new Simulation(plan, line -> {}).run(), progress);
    }

    Shrinker(Function<Plan, Outcome> simulation, Consumer<String> progress) {
        this.simulation = simulation;
        this.progress = progress;
    }

    /** A run and what came of it. */
    public record Found(Plan plan, Outcome outcome) {}

    /**
     * The smallest run that was found within so many tries.
     *
     * @param failed a run that went wrong
     */
    public Found shrink(Found failed, int most) {
        Found best = withoutTheRest(failed);
        boolean smaller = true;
        while (smaller && runs < most) {
            smaller = false;
            for (Plan next : smallerThan(best.plan())) {
                if (runs >= most) {
                    break;
                }
                Found found = tried(next);
                if (!found.outcome().isGood()) {
                    best = withoutTheRest(found);
                    smaller = true;
                    progress.accept("%d users, %d faults, fails after %d s"
                            .formatted(
                                    best.plan().users(),
                                    best.plan().faults().size(),
                                    best.outcome().simulated().toSeconds()));
                    break;
                }
            }
        }
        return best;
    }

    private Found tried(Plan plan) {
        runs++;
        return new Found(plan, simulation.apply(plan));
    }

    /** What would have come after the failure does not matter. */
    private static Found withoutTheRest(Found found) {
        long end = found.outcome().simulated().toMillis();
        List<Fault> before = found.plan().faults().stream()
                .filter(fault -> fault.atMillis() < end)
                .toList();
        return new Found(found.plan().with(before), found.outcome());
    }

    /** Half of the faults first, then fewer and fewer; then users and time. */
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
