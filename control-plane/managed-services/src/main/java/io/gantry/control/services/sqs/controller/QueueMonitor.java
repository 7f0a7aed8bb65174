package io.gantry.control.services.sqs.controller;

import io.gantry.control.aws.Headroom;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.aws.metric.Statistics;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.postgres.QueueCatalog;
import io.gantry.control.services.sqs.postgres.StoreContents;
import io.gantry.control.services.sqs.postgres.StoreContents.Measurement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import software.amazon.awssdk.services.cloudwatch.model.StandardUnit;

/**
 * Measures the queues of one account and region, removes what has expired, and stops sends to the large ones when the
 * storage is nearly full.
 */
public final class QueueMonitor implements BlockingStep {
    public static final Duration PERIOD = Duration.ofSeconds(5);

    private static final Headroom.Kind STORAGE = new Headroom.Kind(
            "queue_storage",
            Headroom.Unit.BYTES,
            "the storage of the queues",
            "consume or purge messages, or raise the setting sqs-storage.");
    private static final long MAX_DELETING_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long CLEAN_UP_MILLIS = 10_000;

    /** A call that is in progress can still add to a retired queue. */
    private static final long MIN_RETIRED_MILLIS = 120_000;

    /** Retains nothing, even if the store's clock has gone back. */
    private static final int NO_RETENTION = -86_400;

    /** What was last measured. */
    public record Usage(Headroom headroom, long atMillis) {}

    private final Queues queues;
    private final Map<AccountRegion, Usage> usage;
    private long cleanedAtMillis;

    public QueueMonitor(Queues queues, Map<AccountRegion, Usage> usage) {
        this.queues = queues;
        this.usage = usage;
    }

    @Override
    public void reconcile(Scope scope, long nowMillis) {
        Resource<MessageStore> store = SqsState.store(scope.state());
        if (store != null) {
            reconcile(scope, store.model(), nowMillis);
        }
    }

    private void reconcile(Scope scope, MessageStore store, long now) {
        List<Resource<QueueRow>> rows = SqsState.QUEUES.list(scope.state(), "").toList();
        var contents = new StoreContents(queues.database(), scope.region());
        var retired = SqsState.RETIRED.list(scope.state(), "").toList();
        List<Measurement> measured = contents.measure(
                Stream.concat(
                                rows.stream().map(row -> row.model().engineName()),
                                retired.stream().map(Resource::id))
                        .toList(),
                false);
        long used = measured.stream().mapToLong(Measurement::bytes).sum();
        usage.put(
                scope.region(),
                new Usage(
                        Headroom.ofLimit(STORAGE, "", used, store.capacityBytes())
                                .in(scope.region()),
                        now));
        long end = System.nanoTime() + MAX_DELETING_NANOS;
        for (int i = 0; i < rows.size(); i++) {
            Resource<QueueRow> row = rows.get(i);
            Measurement queue = measured.get(i);
            setFull(scope, row, isFull(queue.bytes(), used, store.capacityBytes(), rows.size()));
            record(scope, row, queue.depth(), queue.ageMillis());
            if (queue.depth().total() > 0) {
                // Dead letters and moved messages arrive without a send.
                queues.register(scope.region(), row, false);
            }
            if (queue.retainedMillis() > 1_000L * row.model().retentionSeconds()) {
                expire(contents, row.model().engineName(), row.model().retentionSeconds(), end);
            }
        }
        for (int i = 0; i < retired.size(); i++) {
            if (measured.get(rows.size() + i).depth().total() > 0) {
                expire(contents, retired.get(i).id(), NO_RETENTION, end);
            } else if (now - retired.get(i).createdAtMillis() > MIN_RETIRED_MILLIS) {
                new QueueCatalog(queues.database(), scope.region())
                        .remove(QueueCatalog.key(retired.get(i).id()));
                var _ = scope.commands()
                        .submit(SqsState.RETIRED.deletion(retired.get(i).id()));
            }
        }
        if (now - cleanedAtMillis >= CLEAN_UP_MILLIS) {
            contents.cleanUp();
            cleanedAtMillis = now;
        }
    }

    /** Above the capacity, the small queues can together use another quarter of it. */
    private static boolean isFull(long bytes, long used, long capacity, int numberOfQueues) {
        return used > capacity && bytes > capacity / 4 / numberOfQueues;
    }

    private static void expire(StoreContents contents, String engineName, int retentionSeconds, long endNanos) {
        boolean more = true;
        while (more && System.nanoTime() - endNanos < 0) {
            more = contents.expire(engineName, retentionSeconds);
        }
    }

    private static void setFull(Scope scope, Resource<QueueRow> row, boolean full) {
        QueueRow queue = row.model();
        if (queue.full() != full) {
            var _ = scope.commands()
                    .submit(new ResourceCommands.PutResource(row.withModel(
                            new QueueRow(queue.engineName(), queue.attributes(), queue.modifiedAtMillis(), full))));
        }
    }

    private void record(Scope scope, Resource<QueueRow> row, Depth depth, long ageMillis) {
        MetricRecorder metrics = queues.metrics(scope.region(), row.id());
        metrics.gauge("ApproximateNumberOfMessagesVisible", (double) depth.visible());
        metrics.gauge("ApproximateNumberOfMessagesNotVisible", (double) depth.inFlight());
        metrics.gauge("ApproximateNumberOfMessagesDelayed", (double) depth.delayed());
        metrics.record(
                "ApproximateAgeOfOldestMessage", StandardUnit.SECONDS, Statistics.of(Math.floor(ageMillis / 1e3)));
    }
}
