package io.gantry.simulator;

import io.gantry.simulator.Shrinker.RunResult;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Runs a range of seeds, several in parallel. */
public final class SeedRunner {
    private final Plan.Shape shape;
    private final int parallel;

    /**
     * Creates the runner.
     *
     * @param parallel how many runs at the same time; one per processor is best
     */
    public SeedRunner(Plan.Shape shape, int parallel) {
        this.shape = shape;
        this.parallel = parallel;
    }

    /**
     * Runs all seeds, and reports each in order of completion.
     *
     * @param first inclusive
     * @param last inclusive
     */
    public void run(long first, long last, Consumer<RunResult> ended) throws InterruptedException {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var runs = new ExecutorCompletionService<RunResult>(threads);
            long next = first;
            long open = 0;
            while (next <= last || open > 0) {
                while (next <= last && open < parallel) {
                    long seed = next++;
                    runs.submit(() -> run(seed));
                    open++;
                }
                ended.accept(runs.take().get());
                open--;
            }
        } catch (ExecutionException bug) {
            throw new IllegalStateException(bug.getCause());
        }
    }

    private RunResult run(long seed) {
        Plan plan = Plan.of(seed, shape);
        return new RunResult(plan, new Simulation(plan, line -> {}).run());
    }
}
