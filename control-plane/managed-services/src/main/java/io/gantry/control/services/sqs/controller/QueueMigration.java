package io.gantry.control.services.sqs.controller;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sqs.access.Queues;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.MessageStore.Migration;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.elasticmq.EngineQueue;
import io.gantry.control.services.sqs.elasticmq.EngineTask;
import io.gantry.control.services.sqs.postgres.StoreContents;
import io.gantry.control.services.sqs.postgres.StoredQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;

/** Moves the messages of an account and region from ElasticMQ to the store, each once it is visible. */
public final class QueueMigration implements BlockingStep {
    private static final Logger log = LoggerFactory.getLogger(QueueMigration.class);
    private static final int BATCH = 10;
    private static final int VISIBILITY_SECONDS = 15;
    private static final int MAX_CONCURRENT_QUEUES = 4;
    private static final long MAX_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long WARNING_MILLIS = 60_000;

    /** By then the store knows every deduplication id that still counts, and no call to ElasticMQ is in progress. */
    private static final long MIN_DURATION_MILLIS = 300_000;

    private final Queues queues;
    private long warnedAtMillis;

    public QueueMigration(Queues queues) {
        this.queues = queues;
    }

    public static boolean isActive(State state) {
        Resource<MessageStore> store = SqsState.store(state);
        return store != null && store.model().migration() != null;
    }

    @Override
    public void reconcile(Scope scope, long nowMillis) {
        Resource<MessageStore> row = Check.present(SqsState.store(scope.state()), "store");
        try {
            MessageStore next = next(scope, row.model(), nowMillis);
            if (!next.equals(row.model())) {
                scope.commands()
                        .submit(new ResourceCommands.PutResource(row.withModel(next)))
                        .join();
            }
        } catch (AwsServiceException unavailable) {
            if (nowMillis - Math.max(warnedAtMillis, row.createdAtMillis()) > WARNING_MILLIS) {
                warnedAtMillis = nowMillis;
                log.atWarn()
                        .addKeyValue("region", scope.region())
                        .addKeyValue("cause", unavailable.awsErrorDetails().errorMessage())
                        .log("the queues' move from ElasticMQ to PostgreSQL waits");
            }
        }
    }

    private MessageStore next(Scope scope, MessageStore store, long nowMillis) {
        Migration migration = Check.present(store.migration(), "migration");
        if (store.phase() == MessageStore.Phase.PREPARING) {
            new StoreContents(queues.database(), scope.region()).cleanUp();
            long now = scope.node().clock().nowMillis();
            return store.in(MessageStore.Phase.SERVING, now).with(Migration.since(now));
        }
        if (EngineTask.member(scope.state()).isGone()) {
            return store.with(null);
        }
        if (nowMillis - migration.sinceMillis() < Migration.DELAY_MILLIS) {
            return store;
        }
        List<EngineQueue> all = SqsState.QUEUES
                .list(scope.state(), "")
                .map(each -> queues.elasticMq().open(scope.region(), each, false))
                .toList();
        List<EngineQueue> drained = all.stream()
                .gather(Gatherers.mapConcurrent(
                        MAX_CONCURRENT_QUEUES, each -> move(each) ? Stream.of(each) : Stream.<EngineQueue>empty()))
                .flatMap(each -> each)
                .toList();
        return nowMillis - migration.sinceMillis() < MIN_DURATION_MILLIS
                        || EngineTask.isRestoring(scope.state(), nowMillis)
                ? store
                : store.with(advance(migration, drained, all.size()));
    }

    /** Returns whether it has found no more messages. */
    private boolean move(EngineQueue source) {
        long end = System.nanoTime() + MAX_TURN_NANOS;
        do {
            List<Message> messages = source.fetch(BATCH, VISIBILITY_SECONDS, 0);
            if (messages.isEmpty()) {
                return true;
            }
            new StoredQueue(queues.database(), source.region(), source.row()).importAll(messages);
            queues.polls(source.region()).announce(source.row().id());
            var _ = source.delete(IntStream.range(0, messages.size())
                    .mapToObj(i -> DeleteMessageBatchRequestEntry.builder()
                            .id("m" + i)
                            .receiptHandle(messages.get(i).receiptHandle())
                            .build())
                    .toList());
            if (messages.size() < BATCH) {
                return true;
            }
        } while (System.nanoTime() - end < 0);
        return false;
    }

    /** Null once all messages have moved. A FIFO queue is held only when no consumer can delay its release. */
    private static @Nullable Migration advance(Migration migration, List<EngineQueue> drained, int numberOfQueues) {
        var held = new ArrayList<>(migration.held());
        var released = new ArrayList<>(migration.released());
        int complete = 0;
        for (EngineQueue each : drained) {
            QueueRow queue = each.row().model();
            Depth depth = each.depth();
            if (migration.forwards(queue)) {
                if (depth.inFlight() == 0) {
                    held.add(queue.engineName());
                }
            } else if (depth.total() == 0) {
                complete++;
                if (held.remove(queue.engineName())) {
                    released.add(queue.engineName());
                }
            }
        }
        boolean empty = complete == numberOfQueues;
        return empty && migration.closing()
                ? null
                : new Migration(migration.sinceMillis(), held, released, empty || migration.closing());
    }
}
