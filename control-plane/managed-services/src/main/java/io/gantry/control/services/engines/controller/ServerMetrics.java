package io.gantry.control.services.engines.controller;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.ServerSpec;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Records the CloudWatch metrics of a server from two reports of its primary. */
final class ServerMetrics {
    private ServerMetrics() {}

    static void record(RegionLoop.Scope scope, ServerSpec spec, Report before, Report now, long elapsedMillis) {
        boolean cache = spec.version().engine() == Engine.VALKEY;
        var recorder = new MetricRecorder(
                scope.node().metrics(),
                scope.region(),
                cache ? "AWS/ElastiCache" : "AWS/RDS",
                scope.node().clock().nowMillis(),
                spec.dimensions());
        long memory = (long) spec.size().memoryMib() << 20;
        record(recorder, cache ? "CurrConnections" : "DatabaseConnections", StandardUnit.COUNT, (double)
                now.number("connections"));
        record(recorder, cache ? "BytesUsedForCache" : "FreeStorageSpace", StandardUnit.BYTES, (double)
                now.number(cache ? "used_bytes" : "free_bytes"));
        // A cache may use three quarters of its memory.
        record(
                recorder,
                "DatabaseMemoryUsagePercentage",
                StandardUnit.PERCENT,
                100.0 * now.number("used_bytes") / (memory * 0.75));
        if (now.number("private_bytes") >= 0) {
            record(recorder, "FreeableMemory", StandardUnit.BYTES, (double)
                    (memory - now.number("private_bytes") - now.number("shared_bytes")));
        }
        if (before.number("cpu_micros") >= 0 && elapsedMillis > 0) {
            double cores = (now.number("cpu_micros") - before.number("cpu_micros")) / (elapsedMillis * 1e3);
            record(
                    recorder,
                    "CPUUtilization",
                    StandardUnit.PERCENT,
                    Math.min(100, 100 * cores / Math.max(2, spec.size().cpuUnits() / 1024.0)));
        }
    }

    /** A negative value was not reported. */
    private static void record(MetricRecorder recorder, String name, StandardUnit unit, double value) {
        if (value >= 0) {
            recorder.record(name, unit, Statistics.of(value));
        }
    }
}
