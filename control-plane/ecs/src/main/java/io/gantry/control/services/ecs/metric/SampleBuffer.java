package io.gantry.control.services.ecs.metric;

import io.gantry.common.time.Clock;
import io.gantry.common.time.Timers;
import io.gantry.control.aws.metric.Intervals;
import io.gantry.control.aws.metric.MetricId;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/**
 * Merges the samples of many tasks, and records them at the end of each interval. Thread-safe; it has a timer only
 * while it has samples.
 */
final class SampleBuffer {
    /** A metric without its dimensions. */
    record Metric(String namespace, String name, StandardUnit unit) {}

    /** The dimensions are alternating names and values. */
    record Scope(AccountRegion region, List<String> dimensions) {
        Scope and(String name, String value) {
            var more = new ArrayList<>(dimensions);
            more.add(name);
            more.add(value);
            return new Scope(region, more);
        }

        static Scope of(AccountRegion region, String cluster) {
            return new Scope(region, List.of("ClusterName", cluster));
        }

        static Scope of(AccountRegion region, ServiceKey service) {
            return new Scope(region, List.of("ClusterName", service.cluster(), "ServiceName", service.name()));
        }
    }

    private record Key(Scope scope, Metric metric, long startMillis) {}

    private static final class Summary {
        double count;
        double sum;
        double min = Double.POSITIVE_INFINITY;
        double max = Double.NEGATIVE_INFINITY;
    }

    private final NodeMetrics metrics;
    private final Clock clock;
    private final Timers timers;
    private Map<Key, Summary> pending = new LinkedHashMap<>();

    SampleBuffer(NodeMetrics metrics, Clock clock, Timers timers) {
        this.metrics = metrics;
        this.clock = clock;
        this.timers = timers;
    }

    /** Ignores a value that is negative or not finite, which stands for an unknown one. */
    synchronized void add(Scope scope, Metric metric, long startMillis, double value, double weight) {
        if (!Double.isFinite(value) || value < 0) {
            return;
        }
        if (pending.isEmpty()) {
            long now = clock.nowMillis();
            timers.after(Duration.ofMillis(Intervals.start(now) + Intervals.MILLIS - now), this::flush);
        }
        Summary summary = pending.computeIfAbsent(new Key(scope, metric, startMillis), _ -> new Summary());
        summary.count += weight;
        summary.sum += value * weight;
        summary.min = Math.min(summary.min, value);
        summary.max = Math.max(summary.max, value);
    }

    private void flush() {
        Map<Key, Summary> taken;
        synchronized (this) {
            taken = pending;
            pending = LinkedHashMap.newLinkedHashMap(taken.size());
        }
        taken.forEach((key, summary) -> metrics.record(
                key.scope().region(),
                MetricId.of(
                        key.metric().namespace(),
                        key.metric().name(),
                        key.scope().dimensions().toArray(String[]::new)),
                key.metric().unit(),
                key.startMillis(),
                Statistics.summary(summary.count, summary.sum, summary.min, summary.max)));
    }
}
