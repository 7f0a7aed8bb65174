package io.gantry.control.services.ecs.core.advice;

import io.gantry.common.model.Resources;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/** Estimates the workers that tasks need, by CPU and memory alone. */
public final class Packing {
    private static final Comparator<Resources> LARGEST_FIRST = Comparator.comparingInt(Resources::memoryMib)
            .thenComparingInt(Resources::cpuUnits)
            .reversed();

    private Packing() {}

    /**
     * Fills the largest workers first, each with the largest tasks that fit; then further ones like the largest.
     *
     * @param tasks how many there are of each size
     * @return empty if a task fits on no worker
     */
    public static OptionalInt workersFor(Map<Resources, Integer> tasks, List<Resources> workers) {
        var left = new TreeMap<Resources, Integer>(LARGEST_FIRST);
        left.putAll(tasks);
        List<Resources> sorted = workers.stream().sorted(LARGEST_FIRST).toList();
        int needed = 0;
        for (Resources worker : sorted) {
            needed += fill(worker, left) ? 1 : 0;
        }
        for (Resources worker : sorted) {
            while (fill(worker, left)) {
                needed++;
            }
        }
        return left.isEmpty() ? OptionalInt.of(needed) : OptionalInt.empty();
    }

    /** Returns whether it took any task. */
    private static boolean fill(Resources worker, Map<Resources, Integer> left) {
        Resources free = worker;
        boolean took = false;
        for (Map.Entry<Resources, Integer> entry : left.entrySet()) {
            Resources size = entry.getKey();
            int count = Math.min(
                    entry.getValue(),
                    Math.min(times(free.cpuUnits(), size.cpuUnits()), times(free.memoryMib(), size.memoryMib())));
            free = free.minus(new Resources(count * size.cpuUnits(), count * size.memoryMib()));
            entry.setValue(entry.getValue() - count);
            took |= count > 0;
        }
        left.values().removeIf(count -> count == 0);
        return took;
    }

    private static int times(int free, int each) {
        return each == 0 ? Integer.MAX_VALUE : free / each;
    }
}
