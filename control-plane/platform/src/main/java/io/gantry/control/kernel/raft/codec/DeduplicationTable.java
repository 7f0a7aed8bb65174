package io.gantry.control.kernel.raft.codec;

import io.gantry.common.table.SortedTable;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.jspecify.annotations.Nullable;

/**
 * The latest batch of each {@link BatchProposer} and what came of it, so that a batch which is offered again is
 * answered again instead of being applied again. Ratis remembers answers too, but begins anew with a snapshot; this is
 * part of the snapshot.
 *
 * <p>One batch is enough, since a carrier offers the next one only when it has an answer to the one before or has given
 * it up.
 */
public record DeduplicationTable(SortedTable<UUID, Delivery> latest) {
    public static final DeduplicationTable NONE = new DeduplicationTable(SortedTable.empty());

    /** By the log's time. Far longer than anybody offers a batch. */
    static final long KEPT_MILLIS = 10L * 60 * 1000;

    /** The batch with number {@code call} of a carrier. */
    public record Delivery(UUID carrier, long call, long atMillis, Replies replies) {}

    /** A delivery in a snapshot, with its replies as the log would have them. */
    public record Row(UUID carrier, long call, long atMillis, ByteBuffer replies) {}

    /** What a batch was answered if it has been applied, or is too late; null if it is to be. */
    public @Nullable Replies answered(Batch batch) {
        Delivery known = latest.get(batch.carrier());
        if (known == null || known.call() < batch.call()) {
            return null;
        }
        return known.call() == batch.call() ? known.replies() : new Replies(List.of());
    }

    /** After a batch was applied. */
    public DeduplicationTable plus(Batch batch, long nowMillis, Replies replies) {
        UUID carrier = batch.carrier();
        var edit = latest.edit();
        if (latest.get(carrier) == null) {
            // Carriers of processes that are gone.
            latest.values()
                    .filter(each -> each.atMillis() + KEPT_MILLIS < nowMillis)
                    .toList()
                    .forEach(each -> edit.remove(each.carrier()));
        }
        edit.put(carrier, new Delivery(carrier, batch.call(), nowMillis, replies));
        return new DeduplicationTable(edit.done());
    }

    /** The batch in an entry of Ratis. */
    public static Batch batch(StateMachineLogEntryProto entry) {
        ByteBuffer carrier = entry.getClientId().asReadOnlyByteBuffer();
        return new Batch(new UUID(carrier.getLong(), carrier.getLong()), entry.getCallId());
    }

    public List<Row> rows() {
        return latest.values()
                .map(each -> new Row(
                        each.carrier(),
                        each.call(),
                        each.atMillis(),
                        ByteBuffer.wrap(LogCodec.encodeReplies(each.replies().replies()))))
                .toList();
    }

    public static DeduplicationTable of(List<Row> rows) {
        var edit = NONE.latest.edit();
        for (Row row : rows) {
            var replies = new Replies(LogCodec.decodeReplies(row.replies()));
            edit.put(row.carrier(), new Delivery(row.carrier(), row.call(), row.atMillis(), replies));
        }
        return new DeduplicationTable(edit.done());
    }
}
