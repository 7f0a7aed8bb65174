package io.gantry.control.aws.metric;

import io.gantry.common.traffic.TrafficCounts;
import io.gantry.common.traffic.TrafficCounts.Counter;
import io.gantry.common.traffic.TrafficCounts.Latency;
import io.gantry.control.kernel.state.AccountRegion;
import java.util.List;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/**
 * Records the metrics of one interval under several sets of dimensions.
 *
 * @param dimensions each set has alternating names and values
 */
public record MetricRecorder(
        NodeMetrics metrics, AccountRegion region, String namespace, long atMillis, List<List<String>> dimensions) {
    public void record(String name, StandardUnit unit, Statistics samples) {
        for (List<String> set : dimensions) {
            metrics.record(region, MetricId.of(namespace, name, set.toArray(String[]::new)), unit, atMillis, samples);
        }
    }

    public void count(String name, double value) {
        record(name, StandardUnit.COUNT, Statistics.of(value));
    }

    /** Records a counter unless it is 0, as AWS does. */
    public void nonZero(String name, TrafficCounts counts, Counter counter) {
        long value = counts.get(counter);
        if (value > 0) {
            record(name, counter == Counter.BYTES ? StandardUnit.BYTES : StandardUnit.COUNT, Statistics.of((double)
                    value));
        }
    }

    /** Records a gauge so that its {@code Sum} over a minute adds the averages of its sources. */
    public void gauge(String name, double value) {
        record(
                name,
                StandardUnit.COUNT,
                Statistics.summary(Intervals.weight(atMillis), value * Intervals.weight(atMillis), value, value));
    }

    /** Records the targets' status classes, and their response time in seconds or milliseconds. */
    public void responses(TrafficCounts counts, StandardUnit timeUnit) {
        nonZero("HTTPCode_Target_2XX_Count", counts, Counter.TARGET_2XX);
        nonZero("HTTPCode_Target_3XX_Count", counts, Counter.TARGET_3XX);
        nonZero("HTTPCode_Target_4XX_Count", counts, Counter.TARGET_4XX);
        nonZero("HTTPCode_Target_5XX_Count", counts, Counter.TARGET_5XX);
        Latency latency = counts.latency();
        if (latency == null) {
            return;
        }
        double micros = timeUnit == StandardUnit.SECONDS ? 1e6 : 1e3;
        double count =
                latency.buckets().values().stream().mapToLong(Long::longValue).sum();
        latency.buckets().entrySet().stream()
                .map(bucket -> Histogram.of(
                        Latency.micros(bucket.getKey()) / micros,
                        bucket.getValue().doubleValue()))
                .reduce(Histogram::plus)
                .ifPresent(histogram -> record(
                        "TargetResponseTime",
                        timeUnit,
                        new Statistics(
                                count,
                                latency.sum() / micros,
                                latency.min() / micros,
                                latency.max() / micros,
                                histogram)));
    }
}
