package io.gantry.worker.docker.output;

import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parses the container engine's timestamped log records and skips those up to a saved position. A position is the
 * timestamp in nanoseconds and the number of records with that timestamp.
 */
final class DockerLogRecords {
    private static final int MAX_TIMESTAMP_LENGTH = 35;

    private final boolean engineReplays;
    private final Map<Output, Position> skipThrough;
    private final Map<Output, Latest> latest = new EnumMap<>(Output.class);
    private final Set<Output> delivered = EnumSet.noneOf(Output.class);

    /** The time of the last record that was read, here or before {@code from}; 0 if there is none. */
    private long readNanos;

    private boolean gap;

    /** The last record of an output, and the first one with the same timestamp. */
    private record Latest(Position position, String first, boolean endedLine) {
        static final Latest NONE = new Latest(Position.START, "", false);
    }

    /**
     * Starts after {@code from}.
     *
     * @param engineReplays whether the engine may repeat records after it rotated a log file
     */
    DockerLogRecords(Map<Output, Position> from, boolean engineReplays) {
        skipThrough = new HashMap<>(from);
        this.engineReplays = engineReplays;
        readNanos = from.values().stream().mapToLong(Position::mark).max().orElse(0);
    }

    long readNanos() {
        return readNanos;
    }

    /** Makes the next chunk say that output before it is lost. */
    void markGap() {
        gap = true;
    }

    /**
     * The record as a chunk; null if it was read before.
     *
     * @throws IOException if it may be a repetition; reading again from the last position tells a repetition from a
     *     clock that was set back
     */
    @Nullable Chunk next(Output output, String record) throws IOException {
        Latest previous = latest.getOrDefault(output, Latest.NONE);
        long previousNanos = previous.position().mark();
        Long stamped = nanos(record);
        // A record without a timestamp continues the previous one.
        long nanos = stamped == null ? previousNanos : stamped;
        boolean repeated = nanos < previousNanos || (previous.endedLine() && record.equals(previous.first()));
        if (engineReplays && repeated && delivered.contains(output)) {
            throw new IOException("the engine repeated log records after a rotation");
        }
        // The engine sends the record at the saved position again, unless it has deleted that.
        gap |= latest.isEmpty() && readNanos > 0 && nanos > readNanos;
        boolean sameTime = nanos == previousNanos;
        var position = new Position(nanos, sameTime ? previous.position().count() + 1 : 1);
        latest.put(output, new Latest(position, sameTime ? previous.first() : record, record.endsWith("\n")));
        if (wasRead(output, position)) {
            return null;
        }
        delivered.add(output);
        var chunk = new Chunk(
                output,
                TimeUnit.NANOSECONDS.toMillis(nanos),
                stamped == null ? record : record.substring(record.indexOf(' ') + 1),
                position);
        if (gap) {
            chunk = chunk.afterGap("the output from %s to %s".formatted(time(readNanos), time(nanos)));
            gap = false;
        }
        readNanos = nanos;
        return chunk;
    }

    private static Instant time(long nanos) {
        return Instant.ofEpochMilli(TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    private boolean wasRead(Output output, Position position) {
        Position saved = skipThrough.get(output);
        if (saved == null) {
            return false;
        }
        int order = position.mark() == saved.mark()
                ? Long.compare(position.count(), saved.count())
                : Long.compare(position.mark(), saved.mark());
        if (order >= 0) {
            // Later records are new even if the clock was set back.
            skipThrough.remove(output);
        }
        return order <= 0;
    }

    /** The timestamp of a record; null if it has none. */
    static @Nullable Long nanos(String record) {
        int space = record.indexOf(' ');
        if (space < 0 || space > MAX_TIMESTAMP_LENGTH) {
            return null;
        }
        try {
            return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(record.substring(0, space)));
        } catch (DateTimeParseException | ArithmeticException notTimestamp) {
            return null;
        }
    }
}
