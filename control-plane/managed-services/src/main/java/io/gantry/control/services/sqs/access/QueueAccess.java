package io.gantry.control.services.sqs.access;

import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.MoveTask;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.elasticmq.EngineQueue;
import io.gantry.control.services.sqs.message.Messages;
import io.gantry.control.services.sqs.postgres.Receipt;
import io.gantry.control.services.sqs.postgres.StoreContents;
import io.gantry.control.services.sqs.postgres.StoredQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResponse;

/** One queue as a request uses it. While its messages move, they are in ElasticMQ and in the store. */
public record QueueAccess(Queues queues, RequestContext context, Resource<QueueRow> row) {
    /** No long poll stays with ElasticMQ for longer once its messages have begun to move. */
    private static final int MAX_ENGINE_WAIT_SECONDS = 2;

    private State state() {
        return context.log().state();
    }

    /** The call to the engine may have used up the request's time for the log. */
    private State freshState() {
        context.log().restartTimeout();
        return context.log().fresh();
    }

    private EngineQueue old() {
        return queues.elasticMq().open(context.region(), row, true);
    }

    /** A purge during a long poll gives the queue another row. */
    private StoredQueue stored() {
        return new StoredQueue(
                queues.database(),
                context.region(),
                Objects.requireNonNullElse(SqsState.QUEUES.find(state(), row.id()), row));
    }

    private <T> T onStore(Function<StoredQueue, T> call) {
        return queues.limited(row.model(), () -> call.apply(new StoredQueue(queues.database(), context.region(), row)));
    }

    private static MessageStore.@Nullable Migration migration(State state) {
        Resource<MessageStore> store = SqsState.store(state);
        return store == null ? null : store.model().migration();
    }

    private boolean usesElasticMq() {
        return queues.elasticMq().serves(state()) || migration(state()) != null;
    }

    private boolean sendsToElasticMq(State state) {
        MessageStore.Migration migration = migration(state);
        return queues.elasticMq().serves(state) || (migration != null && migration.forwards(row.model()));
    }

    private void announce() {
        queues.polls(context.region()).announce(row.id());
    }

    public MetricRecorder metrics() {
        return queues.metrics(context.region(), row.id());
    }

    /** Takes valid messages. */
    public SendMessageBatchResponse send(List<SendMessageBatchRequestEntry> entries) {
        if (sendsToElasticMq(state())) {
            SendMessageBatchResponse sent = old().send(entries);
            // The sender's next message may go to the store, so this one must be there first. Its copy is a duplicate.
            if (!row.model().isFifo() || sendsToElasticMq(freshState())) {
                return sent;
            }
        }
        SendMessageBatchResponse sent = onStore(queue -> queue.send(entries));
        announce();
        return sent;
    }

    /** The messages have all their attributes. */
    public List<Message> receive(int max, int visibilitySeconds, int waitSeconds, @Nullable String attemptId) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        while (queues.elasticMq().serves(state())) {
            int left = Math.clamp(Math.round((end - System.nanoTime()) / 1e9), 0, waitSeconds);
            List<Message> received = old().receive(max, visibilitySeconds, Math.min(left, MAX_ENGINE_WAIT_SECONDS));
            if (!received.isEmpty() && row.model().isFifo() && isMoving(freshState())) {
                // Earlier messages of their groups may be in the store by now.
                var _ = old().changeVisibility(received.stream()
                        .map(each -> ChangeMessageVisibilityBatchRequestEntry.builder()
                                .id(each.messageId())
                                .receiptHandle(each.receiptHandle())
                                .visibilityTimeout(0)
                                .build())
                        .toList());
            } else if (!received.isEmpty() || left <= MAX_ENGINE_WAIT_SECONDS) {
                return received;
            }
        }
        Supplier<List<Message>> receive =
                () -> queues.limited(row.model(), () -> stored().receive(max, visibilitySeconds, attemptId));
        return waitSeconds == 0 ? receive.get() : queues.polls(context.region()).poll(row.id(), max, end, receive);
    }

    private boolean isMoving(State state) {
        Resource<MessageStore> store = SqsState.store(state);
        MessageStore.Migration migration = migration(state);
        return store != null
                && store.model().phase() != MessageStore.Phase.PREPARING
                && (migration == null
                        || context.node().clock().nowMillis() - migration.sinceMillis()
                                >= MessageStore.Migration.DELAY_MILLIS / 2);
    }

    /** Returns the entries that failed. */
    public List<BatchResultErrorEntry> delete(List<DeleteMessageBatchRequestEntry> entries) {
        var failed = byReceipt(
                entries,
                DeleteMessageBatchRequestEntry::id,
                DeleteMessageBatchRequestEntry::receiptHandle,
                StoredQueue::delete,
                this::deleteFromBoth);
        if (row.model().isFifo() && !queues.elasticMq().serves(state())) {
            announce();
        }
        return failed;
    }

    /** A message whose visibility timeout has ended may have moved. */
    private List<BatchResultErrorEntry> deleteFromBoth(EngineQueue old, List<DeleteMessageBatchRequestEntry> entries) {
        if (!queues.elasticMq().serves(state())) {
            stored().deleteImported(entries.stream()
                    .map(each -> EngineQueue.messageIdOf(each.receiptHandle()))
                    .toList());
        }
        return old.delete(entries);
    }

    /** Returns the entries that failed. */
    public List<BatchResultErrorEntry> changeVisibility(List<ChangeMessageVisibilityBatchRequestEntry> entries) {
        var failed = byReceipt(
                entries,
                ChangeMessageVisibilityBatchRequestEntry::id,
                ChangeMessageVisibilityBatchRequestEntry::receiptHandle,
                StoredQueue::changeVisibility,
                EngineQueue::changeVisibility);
        if (entries.stream().anyMatch(each -> each.visibilityTimeout() == 0)
                && !queues.elasticMq().serves(state())) {
            announce();
        }
        return failed;
    }

    /** Gives each entry to the engine that issued its receipt. */
    private <E> List<BatchResultErrorEntry> byReceipt(
            List<E> entries,
            Function<E, String> id,
            Function<E, String> handle,
            BiFunction<StoredQueue, List<E>, List<BatchResultErrorEntry>> ofStore,
            BiFunction<EngineQueue, List<E>, List<BatchResultErrorEntry>> ofElasticMq) {
        var failed = new ArrayList<BatchResultErrorEntry>();
        var stored = new ArrayList<E>();
        var old = new ArrayList<E>();
        for (E entry : entries) {
            if (Receipt.parse(handle.apply(entry)) != null
                    && !queues.elasticMq().serves(state())) {
                stored.add(entry);
            } else if (EngineQueue.isReceipt(handle.apply(entry)) && usesElasticMq()) {
                old.add(entry);
            } else {
                failed.add(Messages.failure(
                        id.apply(entry), "ReceiptHandleIsInvalid", "The receipt handle is not valid."));
            }
        }
        if (!stored.isEmpty()) {
            failed.addAll(onStore(queue -> ofStore.apply(queue, stored)));
        }
        if (!old.isEmpty()) {
            failed.addAll(ofElasticMq.apply(old(), old));
        }
        return failed;
    }

    /** Takes whether it waits for an engine that is not available. */
    public Depth depth(boolean waits) {
        Depth old = usesElasticMq()
                ? queues.elasticMq().open(context.region(), row, waits).depth()
                : new Depth(0, 0, 0);
        return queues.elasticMq().serves(state())
                ? old
                : old.plus(new StoreContents(queues.database(), context.region())
                        .measure(List.of(row.model().engineName()), waits)
                        .getFirst()
                        .depth());
    }

    /** A task that will move the messages that this queue has now. */
    public MoveTask newMoveTask(@Nullable String destinationArn, @Nullable Integer maxPerSecond) {
        new ErrorType("UnsupportedOperation")
                .unless(!usesElasticMq(), "Messages cannot be moved while ElasticMQ holds these queues.");
        return new MoveTask(
                row.model().engineName(),
                destinationArn,
                maxPerSecond,
                onStore(StoredQueue::nextSequenceNumber),
                depth(true).visible(),
                0,
                MoveTask.Status.RUNNING,
                null);
    }
}
