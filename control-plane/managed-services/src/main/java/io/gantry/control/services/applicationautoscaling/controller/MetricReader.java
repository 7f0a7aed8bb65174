package io.gantry.control.services.applicationautoscaling.controller;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.applicationautoscaling.core.decision.SeasonalForecast;
import io.gantry.control.services.applicationautoscaling.core.decision.Series;
import io.gantry.control.services.applicationautoscaling.core.decision.Series.Point;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import software.amazon.awssdk.services.applicationautoscaling.model.PredictiveScalingMetricSpecification;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingScalingPolicyConfiguration;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.StatusCode;

/** Reads the metrics of a service's policies. No method blocks; a future fails if data is unavailable. */
public record MetricReader(NodeContext node, AccountRegion region, ServiceKey service) {
    public static final long HOUR_MILLIS = 3_600_000;
    private static final long SAMPLE_MILLIS = 5_000;
    private static final long MINUTE_MILLIS = 60_000;

    /** CloudWatch's limit; larger values count as missing. */
    private static final double MAX_VALUE = 0x1p360;

    /** How long a recorded sample takes to be visible on all nodes. */
    private static final long VISIBLE_MILLIS = 2_000;

    CompletableFuture<Series> series(
            TargetTrackingScalingPolicyConfiguration policy, Timing timing, long windowMillis) {
        List<MetricDataQuery> queries = PolicyMetrics.of(policy, service);
        boolean predefined = policy.predefinedMetricSpecification() != null;
        boolean additive = PolicyMetrics.isAdditive(queries);
        // Targets of sums are per minute. Only the balancer's count is known to arrive evenly.
        long period = timing == Timing.AWS || (additive && !predefined) ? MINUTE_MILLIS : SAMPLE_MILLIS;
        long complete =
                floor(node.clock().nowMillis() - VISIBLE_MILLIS, timing == Timing.AWS ? MINUTE_MILLIS : SAMPLE_MILLIS);
        long maxGap = predefined && timing == Timing.FAST ? 20_000 : 90_000;
        long start = complete - floor(windowMillis + maxGap + period, period);
        double factor = additive ? (double) MINUTE_MILLIS / period : 1;
        return points(queries, period, start, complete)
                .thenApply(points -> new Series(
                        points.stream()
                                .map(point -> new Point(point.startMillis(), point.value() * factor))
                                .toList(),
                        period,
                        predefined ? 10_000 : 30_000,
                        maxGap));
    }

    /** Whether none of the target groups had a request during a window. */
    CompletableFuture<Boolean> isIdle(List<String> groupArns, long windowMillis) {
        long now = node.clock().nowMillis();
        CompletableFuture<Boolean> idle = CompletableFuture.completedFuture(true);
        for (String arn : groupArns) {
            idle = idle.thenCombine(
                    points(PolicyMetrics.requests(arn), MINUTE_MILLIS, now - windowMillis, now + SAMPLE_MILLIS),
                    (others, points) -> others && points.stream().allMatch(point -> point.value() == 0));
        }
        return idle;
    }

    /** Forecasts the load metric. */
    public CompletableFuture<SeasonalForecast> load(PredictiveScalingMetricSpecification spec) {
        List<MetricDataQuery> queries = ForecastMetrics.of(spec, service).load();
        boolean utilization = spec.customizedLoadMetricSpecification() == null
                && queries.getFirst().metricStat().metric().namespace().equals("AWS/ECS");
        return hourly(queries, utilization ? MINUTE_MILLIS : HOUR_MILLIS).thenApply(SeasonalForecast::new);
    }

    /** Forecasts the number of tasks that keeps the scaling metric at its target. */
    public CompletableFuture<SeasonalForecast> capacity(PredictiveScalingMetricSpecification spec) {
        ForecastMetrics metrics = ForecastMetrics.of(spec, service);
        List<MetricDataQuery> capacity = metrics.capacity();
        var tasks = capacity == null
                ? hourly(PolicyMetrics.ecs("CPUUtilization", "SampleCount", service), MINUTE_MILLIS)
                : hourly(capacity, HOUR_MILLIS);
        boolean requests =
                spec.customizedScalingMetricSpecification() == null && PolicyMetrics.isAdditive(metrics.scaling());
        return hourly(metrics.scaling(), requests ? MINUTE_MILLIS : HOUR_MILLIS)
                .thenCombine(tasks, (values, counts) -> {
                    var needed = new TreeMap<Long, Double>();
                    values.forEach((hour, value) -> {
                        Double count = counts.get(hour);
                        if (count != null) {
                            needed.put(hour, value * count / spec.targetValue());
                        }
                    });
                    return new SeasonalForecast(needed);
                });
    }

    /** The values of complete hours, each divided by the number of units in an hour. */
    private CompletableFuture<Map<Long, Double>> hourly(List<MetricDataQuery> queries, long unitMillis) {
        long end = floor(node.clock().nowMillis(), HOUR_MILLIS);
        return points(queries, HOUR_MILLIS, end - SeasonalForecast.HISTORY_DAYS * 24 * HOUR_MILLIS, end)
                .thenApply(points -> points.stream()
                        .collect(Collectors.toMap(
                                point -> point.startMillis() / HOUR_MILLIS,
                                point -> point.value() * unitMillis / HOUR_MILLIS)));
    }

    /** Runs queries over the last minute, so that CloudWatch validates them. */
    public CompletableFuture<?> validate(List<MetricDataQuery> queries) {
        long now = node.clock().nowMillis();
        return query(queries, MINUTE_MILLIS, now - MINUTE_MILLIS, now)
                .thenAccept(results -> results.stream()
                        .filter(result -> result.statusCode() == StatusCode.FORBIDDEN)
                        .forEach(MetricReader::pointsOf));
    }

    private CompletableFuture<List<Point>> points(
            List<MetricDataQuery> queries, long periodMillis, long start, long end) {
        return query(queries, periodMillis, start, end)
                .thenApply(results -> results.size() == 1 ? pointsOf(results.getFirst()) : List.of());
    }

    private CompletableFuture<List<MetricDataResult>> query(
            List<MetricDataQuery> queries, long periodMillis, long start, long end) {
        return node.metrics()
                .query(
                        region,
                        PolicyMetrics.withPeriod(queries, (int) (periodMillis / 1_000)),
                        Instant.ofEpochMilli(start),
                        Instant.ofEpochMilli(end));
    }

    private static List<Point> pointsOf(MetricDataResult result) {
        if (result.statusCode() == StatusCode.FORBIDDEN || result.statusCode() == StatusCode.INTERNAL_ERROR) {
            throw AwsErrors.of(
                    "ValidationException",
                    result.messages().stream().map(message -> message.value()).collect(Collectors.joining(" ")));
        }
        return IntStream.range(0, result.values().size())
                .mapToObj(i -> new Point(
                        result.timestamps().get(i).toEpochMilli(),
                        result.values().get(i)))
                .filter(point -> Math.abs(point.value()) <= MAX_VALUE)
                .toList();
    }

    private static long floor(long millis, long unit) {
        return millis - Math.floorMod(millis, unit);
    }
}
