package io.gantry.control.services.cloudwatch.alarm.api;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.NodeCalls;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.metric.NodeMetrics;
import io.gantry.control.aws.metric.Prometheus;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmQuery;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRule;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatch.model.ComparisonOperator;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.Statistic;

/** Validates the configuration of alarms. */
final class AlarmValidator {
    private static final int MAX_QUERIES = 20;
    private static final long READ_TIMEOUT_SECONDS = 10;
    private static final long HOUR_SECONDS = 3_600;
    private static final long DAY_SECONDS = 86_400;
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final Set<ComparisonOperator> OPERATORS = Set.of(
            ComparisonOperator.GREATER_THAN_THRESHOLD,
            ComparisonOperator.GREATER_THAN_OR_EQUAL_TO_THRESHOLD,
            ComparisonOperator.LESS_THAN_THRESHOLD,
            ComparisonOperator.LESS_THAN_OR_EQUAL_TO_THRESHOLD);
    static final ErrorType INVALID = new ErrorType("ValidationError");

    private AlarmValidator() {}

    static void validate(RequestContext context, AlarmRow alarm) {
        INVALID.unless(
                !alarm.name().isBlank() && !CONTROL.matcher(alarm.name()).find(),
                "AlarmName must not be blank or contain control characters.");
        alarm.allActions().forEach(action -> validateAction(context, action, alarm.metric() != null));
        if (alarm.metric() != null) {
            validate(context, alarm.metric());
        }
        if (alarm.composite() != null) {
            validate(alarm.composite());
        }
    }

    private static void validateAction(RequestContext context, String action, boolean mayScale) {
        Arn arn = Arn.parse(action);
        if (arn == null) {
            throw INVALID.apply("Invalid arn syntax: " + action);
        }
        INVALID.unless(
                arn.service().equals("sns") || (mayScale && Alarms.isScalingPolicy(action)),
                "Gantry does not support the action %s. Use an SNS topic or, for a metric alarm, a scaling policy."
                        .formatted(action));
        INVALID.unless(
                arn.region().equals(context.region().region()),
                "Invalid region %s specified. Only %s is supported."
                        .formatted(arn.region(), context.region().region()));
    }

    private static void validate(CompositeAlarm alarm) {
        INVALID.parsing("", () -> AlarmRule.parse(alarm.alarmRule()));
        INVALID.unless(
                Stream.of(alarm.actionsSuppressorWaitPeriod(), alarm.actionsSuppressorExtensionPeriod())
                        .allMatch(seconds ->
                                alarm.actionsSuppressor() == null ? seconds == null : seconds != null && seconds >= 0),
                "ActionsSuppressor, ActionsSuppressorWaitPeriod and ActionsSuppressorExtensionPeriod must be set together, and the periods must not be negative.");
    }

    private static void validate(RequestContext context, MetricAlarm alarm) {
        INVALID.unless(
                Stream.of(alarm.metricName() != null, !alarm.metrics().isEmpty(), alarm.evaluationCriteria() != null)
                                .filter(set -> set)
                                .count()
                        == 1,
                "Exactly one of MetricName, Metrics and EvaluationCriteria must be set.");
        if (alarm.evaluationCriteria() == null) {
            validateThreshold(alarm);
            validateMetrics(alarm);
        } else {
            INVALID.unless(
                    alarm.evaluationCriteria().promQLCriteria() != null && alarm.evaluationInterval() != null,
                    "EvaluationCriteria needs PromQLCriteria and EvaluationInterval.");
            INVALID.unless(
                    alarm.threshold() == null
                            && alarm.comparisonOperator() == null
                            && alarm.evaluationPeriods() == null,
                    "EvaluationCriteria cannot be combined with Threshold, ComparisonOperator or EvaluationPeriods.");
        }
        AlarmQuery query = AlarmQuery.of(alarm);
        int period = query.periodSeconds();
        INVALID.unless(
                Set.of(10, 20, 30).contains(period) || period % 60 == 0,
                "Period must be 10, 20, 30 or a multiple of 60.");
        INVALID.unless(
                (long) period * Objects.requireNonNullElse(alarm.evaluationPeriods(), 1)
                        <= (period < HOUR_SECONDS ? DAY_SECONDS : 7 * DAY_SECONDS),
                "EvaluationPeriods * Period must be at most 86400, or 604800 for periods of an hour or more.");
        NodeMetrics metrics = context.node().metrics();
        Map<Boolean, List<MetricDataQuery>> promQl = query.queries().stream()
                .collect(Collectors.partitioningBy(each -> Prometheus.queryOf(each.expression()) != null));
        if (promQl.getOrDefault(true, List.of()).isEmpty()) {
            validateQueries(context, query);
        } else {
            INVALID.unless(
                    query.queries().size() == 1,
                    "PROMQL('…') must be the alarm's only query. Do the arithmetic in PromQL.");
            String denial = metrics.prometheus().denial(context.region().account());
            INVALID.unless(denial == null, String.valueOf(denial));
        }
    }

    /** The reader rejects invalid statistics and expressions. */
    private static void validateQueries(RequestContext context, AlarmQuery query) {
        Instant end = AlarmQuery.end(context.node().clock().nowMillis());
        CompletableFuture<?> read = context.node()
                .metrics()
                .query(context.region(), query.queries(), end.minusSeconds(query.periodSeconds()), end);
        try {
            var _ = read.orTimeout(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException failure) {
            throw NodeCalls.error(failure);
        }
    }

    private static void validateThreshold(MetricAlarm alarm) {

        INVALID.unless(
                alarm.comparisonOperator() != null && OPERATORS.contains(alarm.comparisonOperator()),
                "ComparisonOperator must be one of GreaterThanOrEqualToThreshold, GreaterThanThreshold, LessThanThreshold and LessThanOrEqualToThreshold.");
        INVALID.unless(
                alarm.threshold() != null && Double.isFinite(alarm.threshold()), "Threshold must be a finite number.");
        INVALID.unless(alarm.evaluationPeriods() != null, "EvaluationPeriods must be set.");
        INVALID.unless(
                alarm.datapointsToAlarm() == null || alarm.datapointsToAlarm() <= alarm.evaluationPeriods(),
                "DatapointsToAlarm must be less than or equal to EvaluationPeriods.");
        INVALID.unless(
                alarm.treatMissingData() == null
                        || Set.of("breaching", "notBreaching", "ignore", "missing")
                                .contains(alarm.treatMissingData()),
                "TreatMissingData must be breaching, notBreaching, ignore or missing.");
        INVALID.unless(
                alarm.evaluateLowSampleCountPercentile() == null
                        || Set.of("evaluate", "ignore").contains(alarm.evaluateLowSampleCountPercentile()),
                "EvaluateLowSampleCountPercentile must be evaluate or ignore.");
    }

    private static void validateMetrics(MetricAlarm alarm) {
        if (alarm.metricName() != null) {
            INVALID.unless(
                    alarm.namespace() != null && alarm.period() != null, "MetricName needs Namespace and Period.");
            INVALID.unless(
                    (alarm.statistic() == null) != (alarm.extendedStatistic() == null),
                    "Exactly one of Statistic and ExtendedStatistic must be set.");
            INVALID.unless(
                    alarm.statistic() != Statistic.UNKNOWN_TO_SDK_VERSION,
                    "Statistic must be SampleCount, Average, Sum, Minimum or Maximum.");
            return;
        }
        INVALID.unless(
                alarm.namespace() == null
                        && alarm.period() == null
                        && alarm.statistic() == null
                        && alarm.extendedStatistic() == null
                        && alarm.dimensions().isEmpty(),
                "Metrics cannot be combined with Namespace, Dimensions, Period, Statistic or ExtendedStatistic.");
        INVALID.unless(alarm.metrics().size() <= MAX_QUERIES, "An alarm can have at most " + MAX_QUERIES + " queries.");
        INVALID.unless(
                alarm.metrics().stream()
                                .filter(query -> !Boolean.FALSE.equals(query.returnData()))
                                .count()
                        == 1,
                "Exactly one element of the metrics list should return data.");
        INVALID.unless(
                alarm.metrics().stream()
                        .noneMatch(query ->
                                query.expression() != null && query.expression().matches("(?s).*\\bSEARCH\\s*\\(.*")),
                "SEARCH is not supported on Metric Alarms.");
    }
}
