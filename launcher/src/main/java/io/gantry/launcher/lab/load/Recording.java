package io.gantry.launcher.lab.load;

import io.gantry.launcher.lab.result.ExperimentResult.*;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The outcome of each request. Request number {@code i} was scheduled at {@code i / rate} s. */
public final class Recording {
    private final int rate;
    private final int[] micros;
    private final BitSet failed = new BitSet();
    private final Map<String, Long> errorsByCause = new TreeMap<>();

    public Recording(int rate, int seconds) {
        this.rate = rate;
        micros = new int[rate * seconds];
    }

    /** Records a request; {@code error} is null if it succeeded. */
    public synchronized void add(int request, Duration latency, @Nullable String error) {
        micros[request] = Math.clamp(latency.toNanos() / 1_000, 0, Integer.MAX_VALUE);
        if (error != null) {
            failed.set(request);
            errorsByCause.merge(error, 1L, Long::sum);
        }
    }

    public synchronized Totals totals() {
        int[] sorted = sorted(0, micros.length);
        return new Totals(
                micros.length,
                failed.cardinality(),
                percentile(sorted, 50),
                percentile(sorted, 99),
                new TreeMap<>(errorsByCause));
    }

    public synchronized List<Second> seconds(TaskSeries tasks) {
        var seconds = new ArrayList<Second>();
        for (int from = 0; from < micros.length; from += rate) {
            int[] sorted = sorted(from, from + rate);
            seconds.add(new Second(
                    from / rate,
                    rate,
                    failed.get(from, from + rate).cardinality(),
                    percentile(sorted, 50),
                    percentile(sorted, 99),
                    tasks.in(from / rate)));
        }
        return seconds;
    }

    /**
     * The seconds from {@code from} until the first request after which none failed before {@code to}. Null if a
     * request failed in the last second before {@code to}.
     */
    public synchronized @Nullable Double recovery(double from, double to) {
        int end = Math.min(micros.length, (int) Math.ceil(to * rate));
        int lastFailed = failed.previousSetBit(end - 1);
        if (lastFailed < Math.floor(from * rate)) {
            return 0.0;
        }
        return lastFailed >= end - rate ? null : Math.round(((lastFailed + 1.0) / rate - from) * 1_000) / 1_000.0;
    }

    private int[] sorted(int from, int to) {
        int[] sorted = Arrays.copyOfRange(micros, from, to);
        Arrays.sort(sorted);
        return sorted;
    }

    /** In milliseconds, by the nearest-rank method. */
    private static double percentile(int[] sorted, int percent) {
        return sorted[Math.ceilDiv(sorted.length * percent, 100) - 1] / 1_000.0;
    }
}
