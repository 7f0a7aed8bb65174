package io.gantry.simulator.log;

import io.gantry.control.kernel.raft.codec.Batch;
import io.gantry.control.kernel.raft.codec.LogCodec;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** An immutable log entry, shared by all Raft members. */
final class LogRecord {
    private static final byte[] NOTHING = {};

    private final long term;
    private final long index;
    private final @Nullable Batch batch;
    private final byte[] bytes;
    private LogCodec.@Nullable Entry entry;

    private LogRecord(long term, long index, @Nullable Batch batch, byte[] bytes) {
        this.term = term;
        this.index = index;
        this.batch = batch;
        this.bytes = bytes;
    }

    /** An entry with commands, as {@link LogCodec} writes it. */
    static LogRecord of(long term, long index, Batch batch, byte[] bytes) {
        return new LogRecord(term, index, batch, bytes);
    }

    /** The entry with which a leader begins its term. */
    static LogRecord begin(long term, long index) {
        return new LogRecord(term, index, null, NOTHING);
    }

    long term() {
        return term;
    }

    long index() {
        return index;
    }

    /** Null for an entry without commands. */
    @Nullable Batch batch() {
        return batch;
    }

    LogCodec.Entry entry() {
        LogCodec.Entry known = entry;
        if (known == null) {
            known = LogCodec.decodeEntry(ByteBuffer.wrap(bytes));
            entry = known;
        }
        return known;
    }

    byte[] bytes() {
        return bytes;
    }
}
