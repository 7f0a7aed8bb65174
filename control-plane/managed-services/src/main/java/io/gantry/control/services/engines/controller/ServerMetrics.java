package io.gantry.control.services.engines.controller;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.List;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/** Records the CloudWatch metrics of a server from two reports of its primary, or of each node of a cache. */
final class ServerMetrics {
    private ServerMetrics() {}

    static void record(
            RegionLoop.Scope scope, ServerView view, Observation before, Observation now, long elapsedMillis) {
        ServerSpec spec = view.spec();
        Roles roles = view.server().roles();
        for (int member : spec.nodes() == null ? List.of(roles.primary()) : roles.members()) {
            // The spec has the dimensions of node 1.
            String suffix = "-%03d".formatted(spec.nodes() == null ? 1 : roles.nodeOf(member));
            List<List<String>> dimensions = spec.dimensions().stream()
                    .map(each -> each.stream()
                            .map(text -> text.replaceFirst("-001$", suffix))
                            .toList())
                    .toList();
            record(scope, spec, dimensions, before.of(roles, member), now.of(roles, member), elapsedMillis);
        }
    }

    private static void record(
            RegionLoop.Scope scope,
            ServerSpec spec,
            List<List<String>> dimensions,
            Report before,
            Report now,
            long elapsedMillis) {
        boolean cache = spec.isCache();
        var recorder = new MetricRecorder(
                scope.node().metrics(),
                scope.region(),
                cache ? "AWS/ElastiCache" : "AWS/RDS",
                scope.node().clock().nowMillis(),
                dimensions);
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
        // The counter of a slow member is from an unknown time.
        if (before.number("cpu_micros") >= 0 && elapsedMillis > 0 && !before.isSlow() && !now.isSlow()) {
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
