package io.gantry.control.services.ecs.metric;

import io.gantry.common.acs.TcsMessage.*;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Reads the usage of containers from an agent's report. An unknown amount is NaN. */
final class Usage {
    private static final double CPU_UNITS_PER_PERCENT = 10.24;

    private Usage() {}

    /** The sum over the containers for which the amount is known. */
    static double total(List<ContainerMetric> containers, ToDoubleFunction<ContainerMetric> amount) {
        double sum = Double.NaN;
        for (ContainerMetric container : containers) {
            double one = amount.applyAsDouble(container);
            if (Double.isFinite(one) && one >= 0) {
                sum = Double.isNaN(sum) ? one : sum + one;
            }
        }
        return sum;
    }

    static double cpuUnits(ContainerMetric container) {
        return average(container.cpuStatsSet()) * CPU_UNITS_PER_PERCENT;
    }

    static double memoryMib(ContainerMetric container) {
        return average(container.memoryStatsSet());
    }

    static double receivedPerSecond(ContainerMetric container) {
        NetworkStatsSet network = container.networkStatsSet();
        return average(network == null ? null : network.rxBytesPerSecond());
    }

    static double sentPerSecond(ContainerMetric container) {
        NetworkStatsSet network = container.networkStatsSet();
        return average(network == null ? null : network.txBytesPerSecond());
    }

    static double readBytes(ContainerMetric container) {
        StorageStatsSet storage = container.storageStatsSet();
        return latest(storage == null ? null : storage.readSizeBytes());
    }

    static double writtenBytes(ContainerMetric container) {
        StorageStatsSet storage = container.storageStatsSet();
        return latest(storage == null ? null : storage.writeSizeBytes());
    }

    /** Since the previous report. */
    static double restarts(ContainerMetric container) {
        RestartStatsSet restarts = container.restartStatsSet();
        return restarts == null ? Double.NaN : (double) restarts.restartCount();
    }

    private static double latest(@Nullable CounterStatsSet counter) {
        return counter == null ? Double.NaN : (double) counter.max();
    }

    private static double average(@Nullable StatsSet stats) {
        return stats == null || stats.sampleCount() <= 0 ? Double.NaN : stats.sum() / stats.sampleCount();
    }
}
