package io.gantry.control.services.sqs.elasticmq;

import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.message.Messages;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataResult;

/**
 * Estimates the age of each queue's oldest message, and removes what has expired. The engine tells only how many
 * messages it has, so they are taken to be the last ones sent.
 */
public final class AgeEstimates {
    private static final long MINUTE_MILLIS = 60_000;

    private record Estimate(long oldestMillis, long depth, long atMillis) {}

    private final Map<String, Estimate> estimates = new HashMap<>();

    public void forget(String engineName) {
        estimates.remove(engineName);
    }

    public long ageMillis(Scope scope, EngineQueue queue, long depth, long now) {
        QueueRow row = queue.row().model();
        long retention = 1_000L * row.retentionSeconds();
        Estimate last = estimates.getOrDefault(
                row.engineName(),
                new Estimate(Math.max(queue.row().createdAtMillis(), now - retention - 60 * MINUTE_MILLIS), 0, 0));
        long oldest = last.oldestMillis();
        // Reading the metrics takes longer for an older backlog, so that is done less often.
        if (depth == 0
                ? !EngineTask.isRestoring(scope.state(), now)
                : depth > last.depth() * 1.1 || now - last.atMillis() > (now - oldest) / 100) {
            last = new Estimate(
                    depth == 0 ? now : oldest(depth, sent(scope, queue.row().id(), oldest, now), oldest), depth, now);
            estimates.put(row.engineName(), last);
        }
        // A receive deletes what has expired. Once it finds a message that has not, that is the oldest.
        if (depth > 0 && now - last.oldestMillis() > retention + MINUTE_MILLIS) {
            queue.receive(1, 1, 0)
                    .forEach(first -> estimates.put(
                            row.engineName(),
                            new Estimate(Long.parseLong(Messages.attribute(first, Messages.SENT)), depth, now)));
        }
        return depth == 0 ? 0 : now - last.oldestMillis();
    }

    /** The start of the period that a backlog reaches back to, given the number of sends in ascending periods. */
    public static long oldest(long depth, MetricDataResult sent, long notBeforeMillis) {
        double left = (double) depth;
        for (int i = sent.values().size() - 1; i >= 0; i--) {
            left -= sent.values().get(i);
            if (left <= 0) {
                return Math.max(notBeforeMillis, sent.timestamps().get(i).toEpochMilli());
            }
        }
        return notBeforeMillis;
    }

    private static MetricDataResult sent(Scope scope, String queue, long fromMillis, long now) {
        int period = now - fromMillis < 30 * MINUTE_MILLIS ? 5 : now - fromMillis < 1_440 * MINUTE_MILLIS ? 60 : 3_600;
        var sentSize = Metric.builder()
                .namespace("AWS/SQS")
                .metricName("SentMessageSize")
                .dimensions(Dimension.builder().name("QueueName").value(queue).build())
                .build();
        var query = MetricDataQuery.builder()
                .id("sent")
                .metricStat(stat -> stat.stat("SampleCount").period(period).metric(sentSize))
                .build();
        return scope.node()
                .metrics()
                .query(
                        scope.region(),
                        List.of(query),
                        Instant.ofEpochSecond(fromMillis / 1_000 / period * period),
                        Instant.ofEpochMilli(now).plusSeconds(period))
                .join()
                .getFirst();
    }
}
