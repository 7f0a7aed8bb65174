package io.gantry.control.services.cloudwatch.alarm.core;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.cloudwatch.model.AlarmPromQLCriteria;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.StatusCode;

/**
 * What a metric alarm reads: the last {@code periods} periods of the one query that returns data.
 *
 * @param periods the evaluation range, which is longer than the evaluation periods
 */
public record AlarmQuery(List<MetricDataQuery> queries, int periodSeconds, int periods) {
    private static final int EXTRA_PERIODS = 2;
    private static final int DEFAULT_PERIOD_SECONDS = 60;
    private static final long RESOLUTION_MILLIS = 5_000;

    /** How long a sample may take to become visible. */
    private static final long DELAY_MILLIS = 3_000;

    public static AlarmQuery of(MetricAlarm alarm) {
        if (alarm.evaluationCriteria() != null) {
            AlarmPromQLCriteria criteria = alarm.evaluationCriteria().promQLCriteria();
            int interval = alarm.evaluationInterval();
            // The line break ends a comment.
            var count = MetricDataQuery.builder()
                    .id("m")
                    .period(interval)
                    .expression("PROMQL('count(%s\n) or vector(0)')".formatted(criteria.query()))
                    .build();
            return new AlarmQuery(
                    List.of(count),
                    interval,
                    Math.max(
                            evaluations(criteria.pendingPeriod(), interval),
                            evaluations(criteria.recoveryPeriod(), interval)));
        }
        List<MetricDataQuery> queries = alarm.metrics().isEmpty() ? List.of(single(alarm)) : alarm.metrics();
        int period = queries.stream()
                .sorted(Comparator.comparing(query -> Boolean.FALSE.equals(query.returnData())))
                .map(query -> query.metricStat() == null
                        ? query.period()
                        : query.metricStat().period())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(DEFAULT_PERIOD_SECONDS);
        return new AlarmQuery(queries, period, alarm.evaluationPeriods() + EXTRA_PERIODS);
    }

    /** How long a metric must breach before the alarm notices. */
    static long evaluationSeconds(MetricAlarm alarm) {
        AlarmQuery query = of(alarm);
        return (long) query.periodSeconds() * Objects.requireNonNullElse(alarm.evaluationPeriods(), query.periods());
    }

    /** How many consecutive evaluations span a duration. */
    static int evaluations(@Nullable Integer seconds, int interval) {
        return 1 + Math.ceilDiv(seconds == null ? 0 : seconds, interval);
    }

    private static MetricDataQuery single(MetricAlarm alarm) {
        return MetricDataQuery.builder()
                .id("m")
                .metricStat(stat -> stat.metric(metric -> metric.namespace(alarm.namespace())
                                .metricName(alarm.metricName())
                                .dimensions(alarm.dimensions()))
                        .period(alarm.period())
                        .unit(alarm.unitAsString())
                        .stat(Objects.requireNonNullElse(alarm.statisticAsString(), alarm.extendedStatistic())))
                .build();
    }

    /** The end of the newest period. The window slides. */
    public static Instant end(long nowMillis) {
        return Instant.ofEpochMilli((nowMillis - DELAY_MILLIS) / RESOLUTION_MILLIS * RESOLUTION_MILLIS);
    }

    public Instant start(Instant end) {
        return end.minusSeconds((long) periodSeconds * periods);
    }

    /** The datapoints of a result, newest first; none if some samples could not be read. */
    public List<Sample> samples(MetricDataResult result, Instant end) {
        if (result.statusCode() == StatusCode.INTERNAL_ERROR) {
            return List.of();
        }
        var samples = new ArrayList<Sample>();
        for (int i = result.values().size() - 1; i >= 0; i--) {
            Instant time = result.timestamps().get(i);
            if (Double.isFinite(result.values().get(i))) {
                samples.add(new Sample(
                        time,
                        (int) Math.ceilDiv(Duration.between(time, end).toSeconds(), periodSeconds),
                        result.values().get(i)));
            }
        }
        return samples;
    }

    /**
     * A datapoint.
     *
     * @param age in periods; 1 for the newest period
     */
    public record Sample(Instant time, int age, double value) {}
}
