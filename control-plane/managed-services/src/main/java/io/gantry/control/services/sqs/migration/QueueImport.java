package io.gantry.control.services.sqs.migration;

import io.gantry.common.check.Check;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.MessageStore.Migration;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.postgres.Database;
import io.gantry.control.services.sqs.postgres.StoreContents;
import io.gantry.control.services.sqs.postgres.StoredQueue;
import io.gantry.control.services.sqs.postgres.StoredQueue.Imported;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Moves the messages of an account and region from ElasticMQ to the store, each once it is visible. A FIFO queue
 * delivers nothing until all its messages have moved, since only then is their order known. While nodes of release
 * 0.4.0 take part, they may add messages, and would deliver imported ones at once. The import therefore neither moves
 * FIFO messages nor ends before they are gone.
 */
public final class QueueImport {
    /** Also how long a step works on one queue. */
    public static final Duration PERIOD = Duration.ofMillis(500);

    private static final int MAX_CONCURRENT_QUEUES = 4;

    /** ElasticMQ answers before it has loaded its queues, so an empty one counts only after it has answered so long. */
    private static final long LOADING_MILLIS = 120_000;

    private static final String NEEDS_IMAGE =
            "It waits for PostgreSQL, whose image a worker without a registry gets from \"gantry images engines postgres\". ";

    private record Remainder(QueueRow queue, long messages) {}

    private final Database database;
    private final ImportSources sources;
    private final ImportStatus status;
    private @Nullable Long answersSinceMillis;

    public QueueImport(Database database, ImportSources sources, ImportStatus status) {
        this.database = database;
        this.sources = sources;
        this.status = status;
    }

    /** Blocks. */
    public void reconcile(Scope scope, long nowMillis) {
        Resource<MessageStore> row = Check.present(SqsState.store(scope.state()), "store");
        try {
            Command next = next(scope, row, nowMillis);
            if (next != null) {
                scope.commands().submit(next).join();
            }
        } catch (AwsServiceException unavailable) {
            answersSinceMillis = null;
            boolean needsImage = row.model().phase() == MessageStore.Phase.PREPARING
                    && row.model().passwords() != null;
            status.report(
                    scope.region(),
                    (needsImage ? NEEDS_IMAGE : "")
                            + unavailable.awsErrorDetails().errorMessage());
        }
    }

    private @Nullable Command next(Scope scope, Resource<MessageStore> row, long nowMillis) {
        MessageStore store = row.model();
        if (store.phase() == MessageStore.Phase.PREPARING) {
            new StoreContents(database, scope.region()).cleanUp();
            long now = scope.node().clock().nowMillis();
            return put(
                    row,
                    store.in(MessageStore.Phase.SERVING, now).with(new Migration(now, List.of(), List.of(), true)));
        }
        Migration migration = Check.present(store.migration(), "migration");
        if (!migration.closing()) {
            return ImportPlan.closing(scope.state());
        }
        if (!SqsState.hasQueues(scope.state())) {
            return put(row, store.with(null));
        }
        List<Remainder> remainders = moveAll(scope, sources.of(scope.region(), scope.state(), row));
        if (ImportPlan.hasOlderNodes(scope.state())) {
            status.clear(scope.region());
            return null;
        }
        Migration next = advance(scope.region(), migration, remainders, nowMillis);
        return migration.equals(next) ? null : put(row, store.with(next));
    }

    private static Command put(Resource<MessageStore> row, MessageStore store) {
        return new ResourceCommands.PutResource(row.withModel(store));
    }

    /** Releases the FIFO queues that are complete. Returns null once all messages have moved. */
    private @Nullable Migration advance(
            AccountRegion region, Migration migration, List<Remainder> remainders, long nowMillis) {
        long since = Objects.requireNonNullElse(answersSinceMillis, nowMillis);
        answersSinceMillis = since;
        long left = remainders.stream().mapToLong(Remainder::messages).sum();
        status.report(
                region,
                left == 0
                        ? "None is left. The import ends once ElasticMQ has answered for two minutes."
                        : "Messages left: %d. One that is delayed or in flight moves when it becomes visible."
                                .formatted(left));
        if (nowMillis - since < LOADING_MILLIS) {
            return migration;
        }
        var released = new ArrayList<>(migration.released());
        remainders.stream()
                .filter(each -> each.messages() == 0 && migration.holds(each.queue()))
                .forEach(each -> released.add(each.queue().engineName()));
        return left == 0 ? null : new Migration(migration.sinceMillis(), migration.held(), released, true);
    }

    private List<Remainder> moveAll(Scope scope, List<ElasticMq> servers) {
        return SqsState.QUEUES
                .list(scope.state(), "")
                .filter(row -> !row.model().isFifo() || !ImportPlan.hasOlderNodes(scope.state()))
                .map(row -> new StoredQueue(database, scope.region(), row))
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_QUEUES, target -> move(servers, target)))
                .toList();
    }

    private static Remainder move(List<ElasticMq> sources, StoredQueue target) {
        QueueRow queue = target.row().model();
        long left = 0;
        for (ElasticMq source : sources) {
            long end = System.nanoTime() + PERIOD.toNanos();
            do {
                List<Imported> messages = source.receive(queue);
                if (messages.isEmpty()) {
                    break;
                }
                target.importAll(messages);
                source.delete(
                        queue,
                        messages.stream()
                                .map(each -> each.message().receiptHandle())
                                .toList());
            } while (System.nanoTime() - end < 0);
            left += source.count(queue);
        }
        return new Remainder(queue, left);
    }
}
