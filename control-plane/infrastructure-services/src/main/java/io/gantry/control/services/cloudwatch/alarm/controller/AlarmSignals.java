package io.gantry.control.services.cloudwatch.alarm.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmQuery;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmState;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tells a scaling policy which alarms invoke it now. Level-triggered: ask at each evaluation. */
public final class AlarmSignals {
    /**
     * An alarm whose current state has the policy as an action.
     *
     * @param values the datapoints of the evaluation periods, newest first; empty without data
     * @param sinceMillis when the alarm entered its state
     */
    public record Signal(String alarmName, AlarmState state, double threshold, List<Double> values, long sinceMillis) {}

    private AlarmSignals() {}

    /** Does not block or fail; may complete on another thread. Reads no metric unless an alarm invokes the policy. */
    public static CompletableFuture<List<Signal>> of(RegionLoop.Scope scope, String policyArn) {
        List<CompletableFuture<Signal>> signals = Alarms.invoking(scope.state(), policyArn).stream()
                .map(row -> signal(scope, row))
                .toList();
        return CompletableFuture.allOf(signals.toArray(CompletableFuture<?>[]::new))
                .thenApply(_ -> signals.stream().map(CompletableFuture::join).toList());
    }

    private static CompletableFuture<Signal> signal(RegionLoop.Scope scope, AlarmRow row) {
        MetricAlarm alarm = Check.present(row.metric(), row);
        return values(scope, row, alarm)
                .thenApply(values -> new Signal(
                        row.name(),
                        row.state(),
                        Objects.requireNonNullElse(alarm.threshold(), 0.0),
                        values,
                        row.status().sinceMillis()));
    }

    private static CompletableFuture<List<Double>> values(RegionLoop.Scope scope, AlarmRow row, MetricAlarm alarm) {
        if (row.status().manual() && row.status().data() != null) {
            JsonNode given = JsonMapper.shared().readTree(row.status().data()).path("recentDatapoints");
            return CompletableFuture.completedFuture(given.valueStream()
                    .filter(JsonNode::isNumber)
                    .map(JsonNode::asDouble)
                    .toList()
                    .reversed());
        }
        AlarmQuery query = AlarmQuery.of(alarm);
        Instant end = AlarmQuery.end(scope.node().clock().nowMillis());
        return EvaluationLoop.read(scope, query, end)
                .thenApply(result -> query.samples(result, end).stream()
                        .limit(Objects.requireNonNullElse(alarm.evaluationPeriods(), 1))
                        .map(AlarmQuery.Sample::value)
                        .toList())
                .exceptionally(_ -> List.of());
    }
}
