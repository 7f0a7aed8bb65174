package io.gantry.control.services.sqs.access;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.core.MoveTask;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.message.Messages;
import io.gantry.control.services.sqs.migration.ElasticMq;
import io.gantry.control.services.sqs.migration.ImportPlan;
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

/** One queue as a request uses it. */
public record QueueAccess(Queues queues, RequestContext context, Resource<QueueRow> row) {
    private State state() {
        return context.log().state();
    }

    private <T> T onStore(Function<StoredQueue, T> call) {
        beginImport();
        return queues.limited(row.model(), () -> call.apply(new StoredQueue(queues.database(), context.region(), row)));
    }

    /** A leader of release 0.4.0 creates no store while it has the setting sqs-engine. */
    private void beginImport() {
        State state = state();
        if (SqsState.store(state) == null && queues.needsImport(state)) {
            var _ = context.log().commitUnconditionally(queues.storeCreation(context.region(), state));
        }
    }

    /** The sender's next message would overtake this one, if a node of release 0.4.0 put that into ElasticMQ. */
    private void closeElasticMq() {
        beginImport();
        if (ImportPlan.closing(state()) == null) {
            return;
        }
        // Older nodes need ElasticMQ until the store serves, which this call waits for.
        var _ = onStore(StoredQueue::nextSequenceNumber);
        context.log().restartTimeout();
        Command closing = ImportPlan.closing(state());
        if (closing != null) {
            var _ = context.log().commitUnconditionally(closing);
        }
        if (ImportPlan.closing(state()) != null) {
            throw AwsErrors.unavailable("The queue engine is starting.");
        }
    }

    private void announce() {
        queues.polls(context.region()).announce(row.id());
    }

    public MetricRecorder metrics() {
        return queues.metrics(context.region(), row.id());
    }

    /** Takes valid messages. */
    public SendMessageBatchResponse send(List<SendMessageBatchRequestEntry> entries) {
        if (row.model().isFifo()) {
            closeElasticMq();
        }
        SendMessageBatchResponse sent = onStore(queue -> {
            queues.register(context.region(), row, true);
            return queue.send(entries);
        });
        announce();
        return sent;
    }

    /** The messages have all their attributes. */
    public List<Message> receive(int max, int visibilitySeconds, int waitSeconds, @Nullable String attemptId) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        Supplier<List<Message>> receive =
                () -> latest().onStore(queue -> queue.receive(max, visibilitySeconds, attemptId));
        return waitSeconds == 0 ? receive.get() : queues.polls(context.region()).poll(row.id(), max, end, receive);
    }

    /** A purge during a long poll gives the queue another row. */
    private QueueAccess latest() {
        return new QueueAccess(
                queues, context, Objects.requireNonNullElse(SqsState.QUEUES.find(state(), row.id()), row));
    }

    /** Returns the entries that failed. A receipt of ElasticMQ is valid until the import ends. */
    public List<BatchResultErrorEntry> delete(List<DeleteMessageBatchRequestEntry> entries) {
        beginImport();
        boolean imports = SqsState.migration(state()) != null;
        var importedIds = new ArrayList<String>();
        var importedReceipts = new ArrayList<String>();
        var others = new ArrayList<DeleteMessageBatchRequestEntry>();
        for (var entry : entries) {
            String id = imports ? ElasticMq.idInReceipt(entry.receiptHandle()) : null;
            if (id != null) {
                importedIds.add(id);
                importedReceipts.add(entry.receiptHandle());
            } else {
                others.add(entry);
            }
        }
        if (!importedIds.isEmpty()) {
            new StoredQueue(queues.database(), context.region(), row).deleteImported(importedIds);
            queues.importSources().delete(context.region(), state(), row.model(), importedReceipts);
        }
        var failed = withReceipts(
                others,
                DeleteMessageBatchRequestEntry::id,
                DeleteMessageBatchRequestEntry::receiptHandle,
                StoredQueue::delete);
        if (row.model().isFifo()) {
            announce();
        }
        return failed;
    }

    /** Returns the entries that failed. */
    public List<BatchResultErrorEntry> changeVisibility(List<ChangeMessageVisibilityBatchRequestEntry> entries) {
        var failed = withReceipts(
                entries,
                ChangeMessageVisibilityBatchRequestEntry::id,
                ChangeMessageVisibilityBatchRequestEntry::receiptHandle,
                StoredQueue::changeVisibility);
        if (entries.stream().anyMatch(each -> each.visibilityTimeout() == 0)) {
            announce();
        }
        return failed;
    }

    /** Makes a call with the entries whose receipts are well-formed. Returns those that failed, and the others. */
    private <E> List<BatchResultErrorEntry> withReceipts(
            List<E> entries,
            Function<E, String> id,
            Function<E, String> handle,
            BiFunction<StoredQueue, List<E>, List<BatchResultErrorEntry>> call) {
        var failed = new ArrayList<BatchResultErrorEntry>();
        var valid = new ArrayList<E>();
        for (E entry : entries) {
            if (Receipt.parse(handle.apply(entry)) != null) {
                valid.add(entry);
            } else {
                failed.add(Messages.failure(
                        id.apply(entry), "ReceiptHandleIsInvalid", "The receipt handle is not valid."));
            }
        }
        if (!valid.isEmpty()) {
            failed.addAll(onStore(queue -> call.apply(queue, valid)));
        }
        return failed;
    }

    /** Takes whether it waits for a store that is not available. */
    public Depth depth(boolean waits) {
        beginImport();
        return new StoreContents(queues.database(), context.region())
                .measure(List.of(row.model().engineName()), waits)
                .getFirst()
                .depth();
    }

    /** A task that will move the messages that this queue has now. */
    public MoveTask newMoveTask(@Nullable String destinationArn, @Nullable Integer maxPerSecond) {
        new ErrorType("UnsupportedOperation")
                .unless(
                        SqsState.migration(state()) == null,
                        "Messages cannot be moved before their import from ElasticMQ has ended.");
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
