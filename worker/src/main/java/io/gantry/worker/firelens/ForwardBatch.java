package io.gantry.worker.firelens;

import io.gantry.common.io.Utf8;
import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Turns a container's output into messages of the forward protocol, with the fields that Docker's fluentd driver sends.
 * Does no I/O.
 *
 * @see <a href="https://github.com/fluent/fluentd/wiki/Forward-Protocol-Specification-v1">Forward protocol</a>
 */
final class ForwardBatch {
    /** A line is split at the first end of a chunk past this size. */
    private static final int MAX_LINE_BYTES = 256 << 10;

    private static final int PADDING_BYTES = 32 << 10;

    // The MessagePack formats that a message needs.
    private static final int EMPTY_ARRAY = 0x90;
    private static final int ARRAY_OF_3 = 0x93;
    private static final int ARRAY_OF_2 = 0x92;
    private static final int MAP_OF_1 = 0x81;
    private static final byte BIN32 = (byte) 0xc6;
    private static final int MAP_OF_4 = 0x84;
    private static final int FIXSTR = 0xa0;
    private static final int MAX_FIXSTR_BYTES = 31;
    private static final byte STR32 = (byte) 0xdb;
    private static final short EVENT_TIME = (short) 0xd700;

    private final Origin origin;
    private final Map<Output, Position> positions;
    private final Map<Output, StringBuilder> partialLines = new EnumMap<>(Output.class);
    private final Map<Output, Chunk> latest = new EnumMap<>(Output.class);
    private final ByteArrayOutputStream messages = new ByteArrayOutputStream();

    /** The container whose output this is. */
    record Origin(String tag, String containerId, String containerName) {}

    ForwardBatch(Origin origin, Map<Output, Position> from) {
        this.origin = origin;
        positions = new HashMap<>(from);
    }

    /** Adds one of the container engine's records: a line, or a part of one. */
    void accept(Chunk chunk) {
        String bytes = chunk.followsGap() ? emitGap(chunk) : chunk.bytes();
        latest.put(chunk.output(), chunk);
        StringBuilder line = partialLines
                .computeIfAbsent(chunk.output(), _ -> new StringBuilder())
                .append(bytes);
        if (bytes.endsWith("\n")) {
            line.setLength(line.length() - 1);
            emit(chunk, line);
        } else if (line.length() >= MAX_LINE_BYTES) {
            int cut = Utf8.wholeLength(line.toString().getBytes(StandardCharsets.ISO_8859_1));
            var rest = new StringBuilder(line.substring(cut));
            line.setLength(cut);
            emit(chunk, line);
            partialLines.put(chunk.output(), rest);
        }
    }

    /** Gives the notice of a gap a record of its own, and returns the output after it. */
    private String emitGap(Chunk chunk) {
        finish();
        int end = chunk.bytes().indexOf('\n', 1);
        write(chunk, chunk.bytes().substring(1, end));
        return chunk.bytes().substring(end + 1);
    }

    /** Completes the last lines, whose rest will not come. */
    void finish() {
        latest.forEach((output, chunk) -> {
            StringBuilder line = partialLines.get(output);
            if (line != null && !line.isEmpty()) {
                emit(chunk, line);
            }
        });
    }

    private void emit(Chunk last, StringBuilder line) {
        write(last, line.toString());
        partialLines.put(last.output(), new StringBuilder());
        positions.put(last.output(), last.end());
    }

    private void write(Chunk last, String line) {
        messages.write(ARRAY_OF_2);
        messages.writeBytes(ByteBuffer.allocate(Short.BYTES + 2 * Integer.BYTES)
                .putShort(EVENT_TIME)
                .putInt((int) (last.timeMillis() / 1_000))
                .putInt((int) (last.timeMillis() % 1_000) * 1_000_000)
                .array());
        messages.write(MAP_OF_4);
        field("container_id", origin.containerId());
        field("container_name", origin.containerName());
        field("source", last.output().name().toLowerCase(Locale.ROOT));
        field("log", new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8));
    }

    private void field(String name, String value) {
        string(name);
        string(value);
    }

    private void string(String value) {
        byte[] bytes = value.getBytes(StandardCharsets.UTF_8);
        if (bytes.length <= MAX_FIXSTR_BYTES) {
            messages.write(FIXSTR | bytes.length);
        } else {
            messages.writeBytes(ByteBuffer.allocate(1 + Integer.BYTES)
                    .put(STR32)
                    .putInt(bytes.length)
                    .array());
        }
        messages.writeBytes(bytes);
    }

    int size() {
        return messages.size();
    }

    /**
     * Removes the entries so far, and returns them as one PackedForward message: only in that mode does Fluent Bit
     * withhold its acknowledgement from what it drops while its buffer is full.
     *
     * @param chunkId what the router acknowledges; null for one that cannot
     */
    byte[] take(@Nullable String chunkId) {
        byte[] entries = drain();
        messages.write(chunkId == null ? ARRAY_OF_2 : ARRAY_OF_3);
        string(origin.tag());
        messages.writeBytes(ByteBuffer.allocate(1 + Integer.BYTES)
                .put(BIN32)
                .putInt(entries.length)
                .array());
        messages.writeBytes(entries);
        if (chunkId == null) {
            // A message without entries, larger than one read of Fluentd. It stays unread if
            // Fluentd
            // rejects the first and closes the connection, which the kernel then resets.
            messages.write(ARRAY_OF_3);
            string(origin.tag());
            messages.write(EMPTY_ARRAY);
            messages.write(MAP_OF_1);
            field("padding", " ".repeat(PADDING_BYTES));
        } else {
            messages.write(MAP_OF_1);
            field("chunk", chunkId);
        }
        return drain();
    }

    private byte[] drain() {
        byte[] bytes = messages.toByteArray();
        messages.reset();
        return bytes;
    }

    /** Where reading resumes after these messages; never inside a line that is not yet emitted. */
    Map<Output, Position> positions() {
        return Map.copyOf(positions);
    }
}
