package io.gantry.simulator.mutants;

import static org.assertj.core.api.Assertions.catchThrowable;

import io.gantry.control.kernel.state.Policy;
import io.gantry.simulator.Outcome;
import io.gantry.simulator.Plan;
import io.gantry.simulator.Scenario;
import io.gantry.simulator.Simulation;
import io.gantry.simulator.autoscaling.ScalingSimulation;
import io.gantry.simulator.blob.NodeReplacementSimulation;
import io.gantry.simulator.fault.Fault;
import io.gantry.simulator.fault.FaultKind;
import io.gantry.simulator.volume.SharedVolumeSimulation;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs one seed at a time. It may be loaded by another class loader than its caller, so it uses only JDK types: it
 * returns a run's simulated time and its failure, which begins with the invariant's name and is empty if the run
 * passed.
 */
public final class Trial implements LongFunction<Map.Entry<Duration, String>> {
    /** Names the runs of {@link ScalingSimulation} instead of a scenario. */
    private static final String AUTOSCALING = "AUTOSCALING";

    /** Names the runs of {@link SharedVolumeSimulation}. */
    private static final String VOLUMES = "VOLUMES";

    /** Names the runs of {@link NodeReplacementSimulation}. */
    private static final String REPLACED_NODES = "REPLACED_NODES";

    private final String runs;
    private final Plan.@Nullable Shape shape;

    /** Empty for those of the scenario. */
    private final List<FaultKind> kinds;

    private final int stride;
    private final Policy policy;

    /**
     * Parses the parameters of all runs: a scenario or kinds of faults joined by {@code +}, and pairs such as
     * {@code faults=6} (a minute), {@code nodes=5} or {@code lost=10} (seconds).
     */
    public Trial(String runs) {
        this.runs = runs;
        String[] words = runs.split(" ", -1);
        var numbers = new HashMap<String, Integer>();
        for (int i = 1; i < words.length; i++) {
            String[] pair = words[i].split("=", 2);
            numbers.put(pair[0], Integer.valueOf(pair[1]));
        }
        String[] named = words[0].split("\\+", -1);
        boolean ofServers = named[0].equals(Scenario.RECOVERY.name());
        kinds = named.length > 1
                ? Stream.of(named)
                        .skip(ofServers ? 1 : 0)
                        .map(FaultKind::valueOf)
                        .toList()
                : List.of();
        stride = numbers.getOrDefault("stride", 1);
        policy = numbers.containsKey("lost")
                ? new Policy(Policy.DEFAULT.stoppedTaskRetentionMillis(), 5_000, numbers.get("lost") * 1_000L, false)
                : Policy.DEFAULT;
        shape = List.of(AUTOSCALING, VOLUMES, REPLACED_NODES).contains(runs)
                ? null
                : new Plan.Shape(
                        kinds.isEmpty() || ofServers ? Scenario.valueOf(named[0]) : Scenario.ZONE_LOSS,
                        numbers.getOrDefault("nodes", 3),
                        numbers.getOrDefault("workers", 6),
                        numbers.getOrDefault("users", 6),
                        Duration.ofMinutes(numbers.getOrDefault("minutes", 3)),
                        numbers.getOrDefault("faults", 2));
    }

    @Override
    public Map.Entry<Duration, String> apply(long seed) {
        if (runs.equals(VOLUMES)) {
            return Map.entry(
                    SharedVolumeSimulation.LENGTH, describe(catchThrowable(new SharedVolumeSimulation(seed)::run)));
        }
        if (runs.equals(REPLACED_NODES)) {
            return Map.entry(
                    NodeReplacementSimulation.LENGTH,
                    describe(catchThrowable(new NodeReplacementSimulation(seed)::run)));
        }
        if (shape == null) {
            return Map.entry(ScalingSimulation.LENGTH, describe(catchThrowable(new ScalingSimulation(seed)::run)));
        }
        Outcome outcome = new Simulation(withKinds(Plan.of(seed * stride, shape)), policy, line -> {}).run();
        return Map.entry(outcome.simulated(), describe(outcome.failure()));
    }

    /** The kinds take turns at the times of the plan's faults. */
    private Plan withKinds(Plan plan) {
        return kinds.isEmpty()
                ? plan
                : plan.with(plan.faults().stream().map(this::withKind).toList());
    }

    private Fault withKind(Fault fault) {
        FaultKind kind = kinds.get(fault.number() % kinds.size());
        return new Fault(fault.number(), kind, fault.atMillis(), fault.forMillis(), fault.draw());
    }

    private static String describe(@Nullable Throwable failure) {
        if (failure == null) {
            return "";
        }
        String said = String.valueOf(failure.getMessage());
        boolean invariant = failure.getClass().getName().endsWith(".InvariantViolation");
        return invariant ? said : failure.getClass().getSimpleName() + ": " + said;
    }
}
