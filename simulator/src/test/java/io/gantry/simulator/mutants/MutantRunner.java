package io.gantry.simulator.mutants;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongFunction;

/** Runs one mutant's seeds until an invariant detects it. */
final class MutantRunner {
    private static final Path ROOT = Path.of("..");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Mutant mutant;

    MutantRunner(Mutant mutant) {
        this.mutant = mutant;
    }

    /**
     * The result for one mutant.
     *
     * @param seed in which it was detected, or the last one
     * @param simulated the simulated time of all mutated runs
     * @param failure the invariant's message, beginning with its name; empty if none failed
     */
    record Detection(Mutant mutant, long seed, Duration simulated, String failure) {
        /** The invariant that detected it; empty if none did. */
        String invariant() {
            return failure.split(":", 2)[0];
        }
    }

    /**
     * Runs the seeds in order, ignoring those that also fail without the mutation.
     *
     * @throws IllegalArgumentException if the mutation no longer applies to the code
     */
    Detection run() throws Exception {
        LongFunction<Map.Entry<Duration, String>> right = new Trial(mutant.runs());
        LongFunction<Map.Entry<Duration, String>> wrong = trial(compileMutant());
        Duration simulated = Duration.ZERO;
        for (long seed = 1; seed <= mutant.seeds(); seed++) {
            var found = runWithTimeout(wrong, seed);
            simulated = simulated.plus(found.getKey());
            if (!found.getValue().isEmpty()
                    && runWithTimeout(right, seed).getValue().isEmpty()) {
                return new Detection(mutant, seed, simulated, found.getValue());
            }
        }
        return new Detection(mutant, mutant.seeds(), simulated, "");
    }

    private Map<String, byte[]> compileMutant() throws IOException {
        return MemoryCompiler.compile(mutant.file().split("/java/", 2)[1], source());
    }

    /**
     * The mutated source file.
     *
     * @throws IllegalArgumentException if the mutation no longer applies to the code
     */
    String source() throws IOException {
        String text = Files.readString(ROOT.resolve(mutant.file()));
        return new SourceText(text).replacing(mutant.before(), mutant.after());
    }

    @SuppressWarnings("unchecked")
    private LongFunction<Map.Entry<Duration, String>> trial(Map<String, byte[]> changed)
            throws ReflectiveOperationException {
        return (LongFunction<Map.Entry<Duration, String>>) new IsolatingClassLoader(changed)
                .loadClass(Trial.class.getName())
                .getConstructor(String.class)
                .newInstance(mutant.runs());
    }

    /** Runs a seed on a virtual thread, where a simulation is fastest. A mutant may never end, hence the timeout. */
    private static Map.Entry<Duration, String> runWithTimeout(
            LongFunction<Map.Entry<Duration, String>> trial, long seed)
            throws InterruptedException, ExecutionException {
        var run = new FutureTask<>(() -> trial.apply(seed));
        Thread.ofVirtual().start(run);
        try {
            return run.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (TimeoutException endless) {
            throw new IllegalStateException("seed " + seed + " does not end", endless);
        }
    }
}
