package io.gantry.control.services.cloudwatch.alarm.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmCommands;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmQuery;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRow;
import io.gantry.control.services.cloudwatch.alarm.core.AlarmRule;
import io.gantry.control.services.cloudwatch.alarm.core.Alarms;
import io.gantry.control.services.cloudwatch.alarm.core.Composites;
import io.gantry.control.services.cloudwatch.alarm.core.Evaluator;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.cloudwatch.model.CompositeAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.Statistic;

/** Evaluates the alarms of one account and region. Only a change of state is proposed. */
public final class EvaluationLoop implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(EvaluationLoop.class);
    private static final int MAX_EVALUATIONS = 64;
    private static final int MIN_INTERVAL_SECONDS = 5;
    private static final int MAX_INTERVAL_SECONDS = 60;
    private static final int EVALUATIONS_PER_PERIOD = 6;

    /** With fewer than this many samples beyond a percentile, it is not significant. */
    private static final int MIN_TAIL_SAMPLES = 10;

    /** When an alarm of a version is due. */
    private record Next(long version, long atMillis) {}

    private final Map<String, Next> next = new HashMap<>();
    private final Map<String, AlarmRule> rules = new HashMap<>();
    private final Set<String> running = new HashSet<>();
    private final Deque<Resource<AlarmRow>> due = new ArrayDeque<>();

    private EvaluationLoop() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        state -> state.get(Alarms.TYPE.table()).size() > 0,
                        false,
                        EvaluationLoop::new));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        long now = scope.node().clock().nowMillis();
        next.keySet().removeIf(name -> Alarms.find(scope.state(), name) == null);
        var usedRules = new HashSet<String>();
        var changes = new ArrayList<CompletableFuture<?>>();
        Alarms.TYPE.list(scope.state(), "").forEach(row -> {
            CompositeAlarm composite = row.model().composite();
            if (composite != null) {
                usedRules.add(composite.alarmRule());
                changes.add(propose(
                        scope,
                        row,
                        Composites.evaluate(
                                scope.state(),
                                row.model(),
                                rules.computeIfAbsent(composite.alarmRule(), AlarmRule::parse))));
            } else if (isDue(row, now) && running.add(row.id())) {
                due.add(row);
            }
        });
        rules.keySet().retainAll(usedRules);
        startDue(scope);
        return CompletableFuture.allOf(changes.toArray(CompletableFuture<?>[]::new));
    }

    private boolean isDue(Resource<AlarmRow> row, long now) {
        Next planned = next.get(row.id());
        if (planned != null && planned.version() == row.version() && now < planned.atMillis()) {
            return false;
        }
        int period = AlarmQuery.of(Check.present(row.model().metric(), row)).periodSeconds();
        int intervalSeconds = Math.clamp(period / EVALUATIONS_PER_PERIOD, MIN_INTERVAL_SECONDS, MAX_INTERVAL_SECONDS);
        next.put(row.id(), new Next(row.version(), now + 1_000L * intervalSeconds));
        // A state that was set lasts as long as it may in CloudWatch.
        AlarmRow.Status status = row.model().status();
        return !status.manual() || now >= status.sinceMillis() + 1_000L * Math.min(period, MAX_INTERVAL_SECONDS);
    }

    /** A slow query delays only its own alarm. */
    private void startDue(RegionLoop.Scope scope) {
        while (!due.isEmpty() && running.size() - due.size() < MAX_EVALUATIONS) {
            Resource<AlarmRow> row = due.remove();
            var _ = CompletableFuture.completedFuture(row)
                    .thenCompose(_ -> evaluate(scope, Check.present(row.model().metric(), row)))
                    .thenCompose(result -> propose(scope, row, result.orElse(null)))
                    .whenComplete((_, failure) -> scope.node().loops().leader().run(() -> {
                        if (failure != null) {
                            log.atDebug().setCause(failure).log("an alarm was not evaluated");
                        }
                        running.remove(row.id());
                        startDue(scope);
                    }));
        }
    }

    private static CompletableFuture<Optional<Evaluator.Result>> evaluate(RegionLoop.Scope scope, MetricAlarm alarm) {
        AlarmQuery query = AlarmQuery.of(alarm);
        Instant end = AlarmQuery.end(scope.node().clock().nowMillis());
        return read(scope, query, end)
                .thenCombine(
                        isSignificant(scope, alarm, end),
                        (result, significant) -> Optional.ofNullable(
                                        significant ? Evaluator.evaluate(alarm, query.samples(result, end)) : null)
                                .map(found -> withFirstMessage(result, found)));
    }

    private static Evaluator.Result withFirstMessage(MetricDataResult result, Evaluator.Result found) {
        return result.messages().isEmpty()
                ? found
                : new Evaluator.Result(
                        found.state(),
                        found.reason() + ' ' + result.messages().getFirst().value(),
                        found.data());
    }

    /** False if the alarm ignores percentiles of few samples, and its newest datapoint is one. */
    private static CompletableFuture<Boolean> isSignificant(RegionLoop.Scope scope, MetricAlarm alarm, Instant end) {
        String statistic = alarm.extendedStatistic();
        if (!"ignore".equals(alarm.evaluateLowSampleCountPercentile())
                || statistic == null
                || !statistic.matches("p\\d{1,2}(\\.\\d+)?")) {
            return CompletableFuture.completedFuture(true);
        }
        double percent = Double.parseDouble(statistic.substring(1));
        double needed = 100 * MIN_TAIL_SAMPLES / Math.min(percent, 100 - percent);
        return read(
                        scope,
                        AlarmQuery.of(alarm.toBuilder()
                                .statistic(Statistic.SAMPLE_COUNT)
                                .build()),
                        end)
                .thenApply(
                        counts -> counts.values().isEmpty() || counts.values().getLast() >= needed);
    }

    static CompletableFuture<MetricDataResult> read(RegionLoop.Scope scope, AlarmQuery query, Instant end) {
        return scope.node()
                .metrics()
                .query(scope.region(), query.queries(), query.start(end), end)
                .thenApply(results ->
                        results.isEmpty() ? MetricDataResult.builder().build() : results.getFirst());
    }

    private static CompletableFuture<?> propose(
            RegionLoop.Scope scope, Resource<AlarmRow> row, Evaluator.@Nullable Result result) {
        return result == null || result.state() == row.model().state()
                ? CompletableFuture.completedFuture(row)
                : scope.commands().submit(new AlarmCommands.ChangeState(row.id(), row.version(), result));
    }
}
