package io.gantry.control.kernel.raft.codec;

import io.gantry.common.wire.WireException;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Kinds;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.ObjectReader;

/**
 * The bytes of the log. A batch is a format byte and, for each command, its kind and its members as two CBOR items; an
 * entry is a batch with the leader's time after the format byte. Replies travel like batches.
 */
public final class LogCodec {

    /** Raised only if entries are laid out anew; new commands and members do not need it. */
    public static final byte FORMAT = 1;

    private static final int ENTRY_HEADER_BYTES = 1 + Long.BYTES;
    private static final int USUAL_BYTES = 512;

    private static final ObjectReader COMMANDS = Records.CBOR.readerFor(Command.class);
    private static final ObjectReader REPLIES = Records.CBOR.readerFor(Reply.class);

    private LogCodec() {}

    /** One command as it stands in a batch. */
    public static byte[] encode(Command command) {
        return item(Schema.installed().commands(), command);
    }

    /** A batch of commands that were encoded one by one. */
    public static byte[] batch(List<byte[]> commands) {
        int length = 1 + commands.stream().mapToInt(command -> command.length).sum();
        ByteBuffer batch = ByteBuffer.allocate(length).put(FORMAT);
        commands.forEach(batch::put);
        return batch.array();
    }

    /** The entry that the leader makes of a batch. */
    public static byte[] entry(long proposedAtMillis, ByteBuffer batch) {
        checkFormat(batch);
        return ByteBuffer.allocate(batch.remaining() + Long.BYTES)
                .put(FORMAT)
                .putLong(proposedAtMillis)
                .put(batch.slice(batch.position() + 1, batch.remaining() - 1))
                .array();
    }

    /** What an entry holds. */
    public static Entry decodeEntry(ByteBuffer entry) {
        checkFormat(entry);
        if (entry.remaining() < ENTRY_HEADER_BYTES) {
            throw new UndecodableException("entry of only " + entry.remaining() + " bytes");
        }
        long proposedAtMillis = entry.getLong(entry.position() + 1);
        return new Entry(proposedAtMillis, items(COMMANDS, entry, ENTRY_HEADER_BYTES));
    }

    public static List<Command> decodeBatch(ByteBuffer batch) {
        checkFormat(batch);
        return items(COMMANDS, batch, 1);
    }

    public static byte[] encodeReplies(List<Reply> replies) {
        return batch(replies.stream()
                .map(reply -> item(Schema.installed().replies(), reply))
                .toList());
    }

    public static List<Reply> decodeReplies(ByteBuffer replies) {
        checkFormat(replies);
        return items(REPLIES, replies, 1);
    }

    /** The commands of an entry and the time at which the leader took them. */
    public record Entry(long proposedAtMillis, List<Command> commands) {}

    private static void checkFormat(ByteBuffer bytes) {
        if (!bytes.hasRemaining() || bytes.get(bytes.position()) != FORMAT) {
            throw new UndecodableException(
                    bytes.hasRemaining() ? "entry of format " + bytes.get(bytes.position()) : "empty entry");
        }
    }

    private static <T> byte[] item(Kinds<T> kinds, T value) {
        var bytes = new ByteArrayOutputStream(USUAL_BYTES);
        try (JsonGenerator out = Records.CBOR.createGenerator(bytes)) {
            out.writeString(kinds.nameOf(value.getClass()));
            out.writePOJO(value);
        }
        return bytes.toByteArray();
    }

    private static <T> List<T> items(ObjectReader reader, ByteBuffer bytes, int skip) {
        var copy = new byte[bytes.remaining() - skip];
        bytes.get(bytes.position() + skip, copy);
        try (MappingIterator<T> items = reader.readValues(copy)) {
            return items.readAll();
        } catch (JacksonException | WireException | AssertionError malformed) {
            // An AssertionError comes from a record that validates its members.
            throw new UndecodableException("cannot read an entry", malformed);
        }
    }
}
