package io.gantry.launcher.lab;

import io.gantry.launcher.lab.fault.Fault;
import io.gantry.launcher.lab.file.Fields;
import io.gantry.launcher.lab.result.ExperimentResult.*;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** What an expectation can limit. */
enum Measure {
    ERROR_RATE("error-rate", "%"),
    P99("p99", "ms"),
    TIME_TO_RECOVER("time-to-recover", "s"),
    TIME_TO_DESIRED_COUNT("time-to-desired-count", "s");

    private final String key;
    private final String unit;

    Measure(String key, String unit) {
        this.key = key;
        this.unit = unit;
    }

    boolean isRecovery() {
        return this == TIME_TO_RECOVER || this == TIME_TO_DESIRED_COUNT;
    }

    /** The limit in this measure's unit; null if the file sets none. */
    @Nullable Double parse(Fields expect) {
        if (this == ERROR_RATE) {
            return expect.percent(key);
        }
        Duration limit = expect.duration(key, Duration.ZERO, Fault.MAX_DURATION);
        return limit == null ? null : limit.toMillis() / (this == P99 ? 1.0 : 1_000.0);
    }

    Expectation check(double limit, Totals totals, List<FaultRun> faults) {
        Double measured = switch (this) {
            case ERROR_RATE -> Double.valueOf(100.0 * totals.errors() / totals.requests());
            case P99 -> Double.valueOf(totals.p99Millis());
            case TIME_TO_RECOVER -> slowest(faults, FaultRun::requestsRecoverySeconds);
            case TIME_TO_DESIRED_COUNT -> slowest(faults, FaultRun::tasksRecoverySeconds);
        };
        return new Expectation(key, unit, limit, measured, measured != null && measured <= limit);
    }

    private static @Nullable Double slowest(List<FaultRun> faults, Function<FaultRun, @Nullable Double> recovery) {
        double slowest = 0;
        for (FaultRun fault : faults) {
            Double seconds = recovery.apply(fault);
            if (seconds == null) {
                return null;
            }
            slowest = Math.max(slowest, seconds);
        }
        return slowest;
    }
}
