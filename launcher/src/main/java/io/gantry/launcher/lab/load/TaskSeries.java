package io.gantry.launcher.lab.load;

import io.gantry.launcher.lab.result.ExperimentResult.TaskCount;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The task counts of services over time.
 *
 * @param samples by the seconds since the start of the load
 */
public record TaskSeries(NavigableMap<Double, Map<String, TaskCount>> samples) {
    /** The lowest count of each service within a second. */
    Map<String, TaskCount> in(int second) {
        var lowest = new TreeMap<String, TaskCount>();
        for (Map<String, TaskCount> sample :
                samples.subMap((double) second, second + 1.0).values()) {
            sample.forEach(
                    (service, count) -> lowest.merge(service, count, (a, b) -> a.running() <= b.running() ? a : b));
        }
        return lowest;
    }

    /**
     * The seconds from {@code from} until the first sample from which all services had their desired counts until
     * {@code to}; 0 if they always had. Null if there is no such sample.
     */
    public @Nullable Double recovery(double from, double to) {
        Double since = null;
        for (var sample : samples.subMap(from, true, to, false).descendingMap().entrySet()) {
            if (!isComplete(sample.getValue())) {
                return since == null ? null : Math.round((since - from) * 1_000) / 1_000.0;
            }
            since = sample.getKey();
        }
        return since == null ? null : 0.0;
    }

    public static boolean isComplete(Map<String, TaskCount> counts) {
        return counts.values().stream().allMatch(count -> count.running() >= count.desired());
    }
}
