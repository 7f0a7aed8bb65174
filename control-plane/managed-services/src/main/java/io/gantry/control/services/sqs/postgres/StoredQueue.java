package io.gantry.control.services.sqs.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gantry.common.check.Check;
import io.gantry.common.wire.Json;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.message.Messages;
import io.gantry.control.services.sqs.postgres.Database.ArrayOf;
import io.gantry.control.services.sqs.postgres.Database.Retry;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.sqs.model.BatchResultErrorEntry;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchResultEntry;
import tools.jackson.databind.json.JsonMapper;

/** The messages of one queue in its store. Each method calls one function of its schema. */
public record StoredQueue(Database database, AccountRegion region, Resource<QueueRow> row) {
    private static final String SEND = "SELECT * FROM send(?, ?, ?, ?, ?, ?, ?)";
    private static final String IMPORT = "SELECT import_messages(?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)";
    private static final String RECEIVE = """
        SELECT seq, id, receives, earlier_receives, sent_at, first_received_at, source, attributes, body
        FROM receive(?, ?, ?, ?, ?, ?::uuid, ?, ?, ?::text) ORDER BY seq\
        """;

    /** The size of a message that weighs as much as two small ones in a merged send. */
    private static final int BYTES_PER_WEIGHT = 100 << 10;

    /** The system attributes that have columns. */
    private static final Set<String> COLUMNS = Set.of(Messages.SENT, Messages.RECEIVES, Messages.SOURCE);

    /**
     * The result of a redrive.
     *
     * @param unknownSource the source of a message that has no target, or null
     * @param remaining whether there are more messages to move, which may be in flight
     */
    public record Redriven(int moved, @Nullable String unknownSource, boolean remaining) {}

    /**
     * A message from ElasticMQ.
     *
     * @param receiptId the id by which ElasticMQ's receipts name it
     * @param position orders the messages of a FIFO group
     */
    public record Imported(Message message, int receives, String receiptId, long position) {}

    record Outgoing(Message message, int delaySeconds) {}

    /** A message that was sent, or its original. */
    record Stored(UUID id, long seq) {}

    static UUID key(String engineName) {
        return UUID.nameUUIDFromBytes(engineName.getBytes(UTF_8));
    }

    private UUID key() {
        return key(row.model().engineName());
    }

    private boolean isFifo() {
        return row.model().isFifo();
    }

    private static <T> ArrayOf array(String type, List<T> all, Function<T, @Nullable Object> element) {
        return new ArrayOf(type, all.stream().<@Nullable Object>map(element).toList());
    }

    /** The arguments of {@code send}, followed by further ones. */
    private Object[] arguments(List<Message> messages, List<Integer> delays, ArrayOf... more) {
        return Stream.concat(
                        Stream.of(
                                key(),
                                array("uuid", messages, Message::messageId),
                                array(
                                        "text",
                                        messages,
                                        each -> isFifo() ? Messages.attribute(each, Messages.GROUP) : null),
                                array(
                                        "text",
                                        messages,
                                        each -> isFifo()
                                                ? row.model()
                                                        .deduplicationKey(
                                                                Messages.attribute(each, Messages.GROUP),
                                                                Messages.attribute(each, Messages.DEDUPLICATION))
                                                : null),
                                new ArrayOf("int4", delays),
                                array("bytea", messages, StoredQueue::encodeAttributes),
                                array("bytea", messages, each -> each.body().getBytes(UTF_8))),
                        Stream.of(more))
                .toArray();
    }

    private static byte[] encodeAttributes(Message message) {
        var system = new TreeMap<>(message.attributesAsStrings());
        system.keySet().removeAll(COLUMNS);
        return JsonForm.of(Message.builder()
                .attributesWithStrings(system)
                .messageAttributes(message.messageAttributes().isEmpty() ? null : message.messageAttributes())
                .build());
    }

    /** Takes valid messages. A repeated statement would store those of a standard queue twice. */
    public SendMessageBatchResponse send(List<SendMessageBatchRequestEntry> entries) {
        List<Outgoing> outgoing = entries.stream()
                .map(each -> new Outgoing(
                        Message.builder()
                                .messageId(UUID.randomUUID().toString())
                                .body(each.messageBody())
                                .messageAttributes(each.messageAttributes())
                                .attributesWithStrings(Messages.systemAttributes(row.model(), each, region.account()))
                                .build(),
                        Messages.delaySeconds(row.model(), each)))
                .toList();
        int weight = entries.stream()
                .mapToInt(each -> 1 + Messages.size(each) / BYTES_PER_WEIGHT)
                .sum();
        List<Stored> stored = database.sends.call(List.of(region, row.model()), outgoing, weight, this::store);
        return SendMessageBatchResponse.builder()
                .successful(IntStream.range(0, entries.size())
                        .mapToObj(i -> result(entries.get(i), stored.get(i)))
                        .toList())
                .build();
    }

    private List<Stored> store(List<Outgoing> all) {
        return database.query(
                region,
                isFifo() ? Retry.ALWAYS : Retry.UNLESS_SENT,
                SEND,
                stored -> new Stored(stored.getObject(1, UUID.class), stored.getLong(2)),
                arguments(
                        all.stream().map(Outgoing::message).toList(),
                        all.stream().map(Outgoing::delaySeconds).toList()));
    }

    private SendMessageBatchResultEntry result(SendMessageBatchRequestEntry entry, Stored stored) {
        return SendMessageBatchResultEntry.builder()
                .id(entry.id())
                .messageId(stored.id().toString())
                .sequenceNumber(isFifo() ? sequenceNumber(stored.seq()) : null)
                .md5OfMessageBody(Messages.md5(entry.messageBody().getBytes(UTF_8)))
                .md5OfMessageAttributes(Messages.md5(entry.messageAttributes()))
                .build();
    }

    /** A message from ElasticMQ has a negative number, which this makes lower than those of later messages. */
    private static String sequenceNumber(long seq) {
        return Long.toString(seq < 0 ? (seq + 9_000_000_000_000_000_000L) / 2 : seq);
    }

    /** Stores messages, unless it has had them already. */
    public void importAll(List<Imported> imported) {
        List<Message> messages = imported.stream().map(Imported::message).toList();
        var _ = database.query(
                region,
                Retry.NEVER,
                IMPORT,
                ResultSet::getRow,
                arguments(
                        messages,
                        Collections.nCopies(messages.size(), 0),
                        array("int8", messages, each -> Messages.attribute(each, Messages.SENT)),
                        array("int4", imported, Imported::receives),
                        array(
                                "text",
                                messages,
                                each -> each.attributesAsStrings().get(Messages.SOURCE)),
                        array("uuid", imported, Imported::receiptId),
                        array("int8", imported, Imported::position)));
    }

    /** Deletes imported messages, and keeps those that are still in ElasticMQ from being stored. */
    public void deleteImported(List<String> ids) {
        var _ = database.query(
                region,
                Retry.ALWAYS,
                "SELECT delete_imported(?, ?, ?)",
                ResultSet::getRow,
                key(),
                isFifo(),
                new ArrayOf("uuid", ids));
    }

    /** The messages have all their attributes. A merged receive would split a FIFO group among its callers. */
    public List<Message> receive(int max, int visibilitySeconds, @Nullable String attemptId) {
        return isFifo()
                ? take(max, visibilitySeconds, attemptId)
                : database.receives.call(
                        List.of(region, row.model(), visibilitySeconds),
                        IntStream.range(0, max).boxed().toList(),
                        max,
                        places -> take(places.size(), visibilitySeconds, null));
    }

    private List<Message> take(int max, int visibilitySeconds, @Nullable String attemptId) {
        State state = database.state(region);
        QueueRow queue = row.model();
        MessageStore.Migration migration = SqsState.migration(state);
        Resource<QueueRow> deadLetters = SqsState.deadLetterQueue(state, queue);
        return database.query(
                region,
                Retry.ALWAYS,
                RECEIVE,
                this::message,
                key(),
                max,
                migration != null && migration.holds(queue) ? Long.MIN_VALUE : Long.MAX_VALUE,
                queue.retentionSeconds(),
                queue.maxReceiveCount(),
                deadLetters == null ? null : key(deadLetters.model().engineName()),
                SqsState.arn(region, row.id()),
                visibilitySeconds,
                attemptId);
    }

    private Message message(ResultSet stored) throws SQLException {
        var receipt = new Receipt(stored.getLong("seq"), stored.getObject("id", UUID.class), stored.getInt("receives"));
        Message message;
        try (var in = JsonMapper.shared().createParser(stored.getBytes("attributes"))) {
            in.nextToken();
            message = Json.read(in, Message.class);
        }
        var system = new TreeMap<>(message.attributesAsStrings());
        system.put(Messages.SENT, Long.toString(stored.getLong("sent_at")));
        system.put(Messages.RECEIVES, Integer.toString(stored.getInt("earlier_receives") + receipt.receives()));
        system.putIfAbsent(Messages.FIRST_RECEIVED, Long.toString(stored.getLong("first_received_at")));
        if (isFifo()) {
            system.putIfAbsent(Messages.SEQUENCE, sequenceNumber(receipt.seq()));
        }
        String source = stored.getString("source");
        if (source != null) {
            system.put(Messages.SOURCE, source);
        }
        byte[] body = stored.getBytes("body");
        return message.toBuilder()
                .messageId(receipt.id().toString())
                .receiptHandle(receipt.handle())
                .body(new String(body, UTF_8))
                .md5OfBody(Messages.md5(body))
                .attributesWithStrings(system)
                .build();
    }

    /** Returns the entries that failed. */
    public List<BatchResultErrorEntry> delete(List<DeleteMessageBatchRequestEntry> entries) {
        List<Receipt> receipts =
                entries.stream().map(each -> receipt(each.receiptHandle())).toList();
        List<Boolean> rejected =
                database.deletes.call(List.of(region, row.model()), receipts, receipts.size(), this::deleteAll);
        return IntStream.range(0, entries.size())
                .filter(rejected::get)
                .mapToObj(i -> Messages.failure(
                        entries.get(i).id(), "InvalidParameterValue", "The receipt handle has expired."))
                .toList();
    }

    private List<Boolean> deleteAll(List<Receipt> receipts) {
        List<Receipt> rejected = rejected(
                "SELECT * FROM delete_received(?, ?, ?, ?, ?)",
                isFifo(),
                inLockOrder(receipts, each -> each),
                each -> each);
        return receipts.stream().map(rejected::contains).toList();
    }

    /** Returns the entries that failed. */
    public List<BatchResultErrorEntry> changeVisibility(List<ChangeMessageVisibilityBatchRequestEntry> entries) {
        Function<ChangeMessageVisibilityBatchRequestEntry, Receipt> receipt = each -> receipt(each.receiptHandle());
        var sorted = inLockOrder(entries, receipt);
        return rejected(
                        "SELECT * FROM change_visibility(?, ?, ?, ?, ?)",
                        array("int4", sorted, ChangeMessageVisibilityBatchRequestEntry::visibilityTimeout),
                        sorted,
                        receipt)
                .stream()
                .map(each -> Messages.failure(
                        each.id(), "ReceiptHandleIsInvalid", "The message was deleted, or received again."))
                .toList();
    }

    private static Receipt receipt(String handle) {
        return Check.present(Receipt.parse(handle), "receipt");
    }

    /** A handle begins with the sequence number. */
    private static <E> List<E> inLockOrder(List<E> entries, Function<E, Receipt> receipt) {
        return entries.stream()
                .sorted(Comparator.comparing(receipt.andThen(Receipt::handle)))
                .toList();
    }

    private <E> List<E> rejected(String sql, Object argument, List<E> entries, Function<E, Receipt> receipt) {
        List<Receipt> receipts = entries.stream().map(receipt).toList();
        return database.query(
                region,
                Retry.ALWAYS,
                sql,
                position -> entries.get(position.getInt(1) - 1),
                key(),
                argument,
                array("int8", receipts, Receipt::seq),
                array("uuid", receipts, Receipt::id),
                array("int4", receipts, Receipt::receives));
    }

    /** Higher than the sequence number of each message so far. */
    public long nextSequenceNumber() {
        return database.query(region, Retry.ALWAYS, "SELECT nextval('sequence_numbers')", next -> next.getLong(1))
                .getFirst();
    }

    /** Moves messages to a destination, or else each to its source, if that is among the given queues. */
    public Redriven redrive(int max, long below, @Nullable QueueRow destination, List<Resource<QueueRow>> sources) {
        return database.query(
                        region,
                        Retry.NEVER,
                        "SELECT * FROM redrive(?, ?, ?, ?, ?::uuid, ?, ?)",
                        result -> new Redriven(result.getInt(1), result.getString(2), result.getBoolean(3)),
                        key(),
                        max,
                        below,
                        row.model().retentionSeconds(),
                        destination == null ? null : key(destination.engineName()),
                        array("text", sources, each -> SqsState.arn(region, each.id())),
                        array("uuid", sources, each -> key(each.model().engineName())))
                .getFirst();
    }
}
