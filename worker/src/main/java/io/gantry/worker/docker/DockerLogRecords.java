package io.gantry.worker.docker;

import io.gantry.worker.runtime.OtherEnd.Output;
import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Parses the engine's timestamped log records and skips those up to a saved position. A position is
 * the timestamp in nanoseconds and the number of records with that timestamp.
 */
final class DockerLogRecords {
    private static final int MAX_TIMESTAMP_LENGTH = 35;

    private final Map<Output, Position> skipThrough;
    private final Map<Output, Position> latest = new EnumMap<>(Output.class);

    DockerLogRecords(Map<Output, Position> from) {
        skipThrough = new HashMap<>(from);
    }

    /** The record as a chunk; null if it was read before. */
    @Nullable Chunk next(Output output, String record) {
        Position previous = latest.getOrDefault(output, Position.START);
        int space = record.indexOf(' ');
        Long stamped =
                space < 0 || space > MAX_TIMESTAMP_LENGTH
                        ? null
                        : nanos(record.substring(0, space));
        // A record without a timestamp continues the previous one.
        long nanos = stamped == null ? previous.mark() : stamped;
        var position = new Position(nanos, nanos == previous.mark() ? previous.count() + 1 : 1);
        latest.put(output, position);
        Position saved = skipThrough.get(output);
        if (saved != null
                && (nanos < saved.mark()
                        || (nanos == saved.mark() && position.count() < saved.count()))) {
            return null;
        }
        // Later records are new even if the clock was set back.
        skipThrough.remove(output);
        if (position.equals(saved)) {
            return null;
        }
        return new Chunk(
                output,
                TimeUnit.NANOSECONDS.toMillis(nanos),
                stamped == null ? record : record.substring(space + 1),
                position);
    }

    private static @Nullable Long nanos(String timestamp) {
        try {
            return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.parse(timestamp));
        } catch (DateTimeParseException | ArithmeticException notTimestamp) {
            return null;
        }
    }
}
