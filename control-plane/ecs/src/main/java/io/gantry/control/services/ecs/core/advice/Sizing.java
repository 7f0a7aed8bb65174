package io.gantry.control.services.ecs.core.advice;

import io.gantry.common.model.Resources;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A task size for measured use.
 *
 * @param minutes how many have data
 * @param used the 95th percentile of CPU and the peak of memory; null with too little data
 * @param recommended null with too little data
 */
public record Sizing(
        int minutes, @Nullable Resources used, @Nullable Resources recommended) {
    private static final double CPU_PERCENTILE = 0.95;
    private static final double CPU_TARGET = 0.7;
    private static final double MEMORY_HEADROOM = 1.25;
    private static final int CPU_STEP = 32;
    private static final int MEMORY_STEP = 16;

    /**
     * Recommends a size.
     *
     * @param cpuUnits for each minute, the average of the tasks
     * @param memoryMib for each minute, the maximum of any task
     * @param allowed the sizes to choose from, in ascending order; empty for any
     */
    public static Sizing of(List<Double> cpuUnits, List<Double> memoryMib, int minMinutes, List<Resources> allowed) {
        int minutes = Math.min(cpuUnits.size(), memoryMib.size());
        if (minutes < Math.max(1, minMinutes)) {
            return new Sizing(minutes, null, null);
        }
        double cpu = cpuUnits.stream().sorted().toList().get((int) Math.ceil(CPU_PERCENTILE * cpuUnits.size()) - 1);
        double memory = Collections.max(memoryMib);
        var needed = new Resources(roundUp(cpu / CPU_TARGET, CPU_STEP), roundUp(memory * MEMORY_HEADROOM, MEMORY_STEP));
        return new Sizing(
                minutes,
                new Resources((int) Math.round(cpu), (int) Math.round(memory)),
                allowed.isEmpty()
                        ? needed
                        : allowed.stream().filter(needed::fitsIn).findFirst().orElse(allowed.getLast()));
    }

    private static int roundUp(double value, int step) {
        return Math.max(1, (int) Math.ceil(value / step)) * step;
    }
}
