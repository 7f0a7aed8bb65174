package io.gantry.control.services.sqs.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.sqs.core.Backlog;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.engine.EngineQueue;
import io.gantry.control.services.sqs.engine.EngineTask;
import io.gantry.control.services.sqs.engine.Messages;
import io.gantry.control.services.sqs.engine.QueueEngine;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/**
 * Measures the queues of one account and region, removes what has expired, and protects the engine that Gantry runs.
 */
public final class QueueMonitor implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(QueueMonitor.class);
    private static final Duration PERIOD = Duration.ofSeconds(5);
    private static final long MINUTE_MILLIS = 60_000;
    private static final int MAX_FAILED_PROBES = 3;

    private record Estimate(Backlog backlog, long depth, long atMillis) {}

    private final QueueEngine engine;
    private final EngineSettings settings;
    private final Map<String, Estimate> estimates = new HashMap<>();
    private long probedAtMillis;
    private int failedProbes;

    private QueueMonitor(QueueEngine engine, EngineSettings settings) {
        this.engine = engine;
        this.settings = settings;
    }

    public static Controller controller(NodeContext node, QueueEngine engine, EngineSettings settings) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        SqsState::isUsed,
                        false,
                        () -> new QueueMonitor(engine, settings)));
    }

    @Override
    public CompletableFuture<?> run(Scope scope) {
        return CompletableFuture.runAsync(
                () -> {
                    try {
                        reconcile(scope, scope.node().clock().nowMillis());
                    } catch (AwsServiceException unavailable) {
                        log.atDebug().setCause(unavailable).log("queues were not measured");
                    }
                },
                scope.node().storage().executor());
    }

    private void reconcile(Scope scope, long now) {
        if (settings.queues() == null && now - probedAtMillis > MINUTE_MILLIS / 2) {
            probe(scope);
            probedAtMillis = now;
        }
        for (var retired : SqsState.RETIRED.list(scope.state(), "").toList()) {
            // Long polls end first, and a call that is still in progress could create it again.
            long age = now - retired.createdAtMillis();
            if (age > MINUTE_MILLIS / 2
                    && engine.unnamed(scope.region(), retired.id()).drop()
                    && age > 2 * MINUTE_MILLIS
                    && !isRestoring(scope, now)) {
                var _ = scope.commands().submit(SqsState.RETIRED.deletion(retired.id()));
            }
        }
        var bytes = new LinkedHashMap<Resource<QueueRow>, Long>();
        SqsState.QUEUES
                .list(scope.state(), "")
                .forEach(row -> bytes.put(
                        row,
                        Math.max(
                                measure(scope, engine.open(scope.region(), row, false), now)
                                        .bytes(),
                                lingeringBytes(scope, row, now))));
        estimates
                .keySet()
                .retainAll(bytes.keySet().stream()
                        .map(row -> row.model().engineName())
                        .collect(Collectors.toSet()));
        long limit = settings.queues() == null ? ((long) settings.queueMemoryMib() << 20) / 5 : Long.MAX_VALUE;
        boolean scarce = bytes.values().stream().mapToLong(Long::longValue).sum() > limit;
        bytes.forEach((row, held) -> {
            QueueRow queue = row.model();
            if (queue.full() != (scarce && held > limit / 4 / bytes.size())) {
                var _ = scope.commands()
                        .submit(new ResourceCommands.PutResource(row.withModel(new QueueRow(
                                queue.engineName(), queue.attributes(), queue.modifiedAtMillis(), !queue.full()))));
            }
        });
    }

    /** Replaces an engine that answers, but stores nothing any more. */
    private void probe(Scope scope) {
        try {
            engine.probes(scope.region(), 1).drop();
            engine.requireStorage(scope.region());
            failedProbes = 0;
        } catch (AwsServiceException failure) {
            failedProbes = failure.statusCode() == 500 ? failedProbes + 1 : 0;
        }
        var task = EngineTask.member(scope.state()).task();
        if (failedProbes >= MAX_FAILED_PROBES && task != null) {
            failedProbes = 0;
            var _ = scope.commands()
                    .submit(new TaskCommand.StopTask(
                            task.id(), "ServiceSchedulerInitiated", "The engine stores no messages."));
        }
    }

    private Backlog measure(Scope scope, EngineQueue queue, long now) {
        Map<String, String> counts = queue.attributes();
        counts.forEach((name, value) -> queue.metrics()
                .gauge(
                        name.equals(EngineQueue.COUNTS.getFirst()) ? name + "Visible" : name,
                        Double.parseDouble(value)));
        long depth = counts.values().stream().mapToLong(Long::parseLong).sum();
        QueueRow row = queue.row().model();
        Estimate last = estimates.getOrDefault(row.engineName(), initialEstimate(queue, now, row));
        long oldest = last.backlog().oldestMillis();
        // Reading the metrics takes longer for an older backlog, so that is done less often.
        if (depth == 0
                ? !isRestoring(scope, now)
                : depth > last.depth() * 1.1 || now - last.atMillis() > (now - oldest) / 100) {
            last = new Estimate(
                    depth == 0
                            ? new Backlog(now, 0)
                            : Backlog.of(depth, sent(scope, queue.row().id(), oldest, now), oldest),
                    depth,
                    now);
            estimates.put(row.engineName(), last);
        }
        // A receive deletes what has expired. Once it finds a message that has not, that is the
        // oldest.
        if (depth > 0 && now - last.backlog().oldestMillis() > row.retentionMillis() + MINUTE_MILLIS) {
            long bytes = last.backlog().bytes();
            queue.receive(1, 1, 0)
                    .forEach(first -> estimates.put(
                            row.engineName(), new Estimate(new Backlog(Messages.sentAt(first), bytes), depth, now)));
        }
        double ageSeconds = depth == 0 ? 0 : Math.floor((now - last.backlog().oldestMillis()) / 1e3);
        queue.metrics().record("ApproximateAgeOfOldestMessage", StandardUnit.SECONDS, Statistics.of(ageSeconds));
        return last.backlog();
    }

    private static Estimate initialEstimate(EngineQueue queue, long now, QueueRow row) {
        return new Estimate(
                new Backlog(
                        Math.max(queue.row().createdAtMillis(), now - row.retentionMillis() - 60 * MINUTE_MILLIS), 0),
                0,
                0);
    }

    /** The engine answers before it has loaded its queues. */
    private static boolean isRestoring(Scope scope, long now) {
        var task = EngineTask.member(scope.state()).task();
        return task != null && now - task.times().createdAt() < 2 * MINUTE_MILLIS;
    }

    /** The engine keeps a deleted message until its visibility timeout, or its deduplication, has ended. */
    private static long lingeringBytes(Scope scope, Resource<QueueRow> row, long now) {
        long millis =
                row.model().isFifo() ? 5 * MINUTE_MILLIS : 1_000L * row.model().number("VisibilityTimeout");
        return (long) sent(scope, row.id(), now - millis, now).stream()
                .mapToDouble(Backlog.Sent::bytes)
                .sum();
    }

    private static List<Backlog.Sent> sent(Scope scope, String queue, long fromMillis, long now) {
        int period = now - fromMillis < 30 * MINUTE_MILLIS ? 5 : now - fromMillis < 1_440 * MINUTE_MILLIS ? 60 : 3_600;
        var queries = Stream.of("SampleCount", "Sum")
                .map(statistic -> sentSizeQuery(queue, period, statistic))
                .toList();
        List<MetricDataResult> results = scope.node()
                .metrics()
                .query(
                        scope.region(),
                        queries,
                        Instant.ofEpochSecond(fromMillis / 1_000 / period * period),
                        Instant.ofEpochMilli(now).plusSeconds(period))
                .join();
        MetricDataResult counts = results.getFirst();
        List<Double> sums = results.getLast().values();
        return IntStream.range(0, Math.min(sums.size(), counts.values().size()))
                .mapToObj(i -> new Backlog.Sent(
                        counts.timestamps().get(i).toEpochMilli(),
                        counts.values().get(i),
                        sums.get(i)))
                .toList();
    }

    private static MetricDataQuery sentSizeQuery(String queue, int period, String statistic) {
        var sentSize = Metric.builder()
                .namespace("AWS/SQS")
                .metricName("SentMessageSize")
                .dimensions(Dimension.builder().name("QueueName").value(queue).build())
                .build();
        return MetricDataQuery.builder()
                .id("m" + statistic)
                .metricStat(stat -> stat.stat(statistic).period(period).metric(sentSize))
                .build();
    }
}
