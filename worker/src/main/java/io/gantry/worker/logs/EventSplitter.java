package io.gantry.worker.logs;

import com.google.re2j.Pattern;
import io.gantry.common.model.Re2Stack;
import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns chunks of output into log events with ascending timestamps. Does no I/O. */
final class EventSplitter {
    /** The limit of Docker's awslogs driver; longer lines become several events. */
    static final int MAX_EVENT_BYTES = 262_118;

    private static final int MAX_CONTINUATION_BYTES = 3;

    private final @Nullable Pattern eventStart;
    private final Map<Output, Position> positions = new EnumMap<>(Output.class);
    private final Map<Output, StringBuilder> partialLines = new EnumMap<>(Output.class);
    private final StringBuilder openEvent;
    private long openEventMillis;
    private long latestMillis;

    /**
     * Everything needed to resume splitting after a restart.
     *
     * @param partialLines bytes after the last newline, in ISO 8859-1
     * @param openEvent lines of a multiline event that may continue, in ISO 8859-1
     */
    record State(
            Map<Output, Position> positions,
            Map<Output, String> partialLines,
            String openEvent,
            long openEventMillis,
            long latestMillis) {
        static final State INITIAL = new State(Map.of(), Map.of(), "", 0, 0);
    }

    EventSplitter(@Nullable Pattern eventStart, State state) {
        this.eventStart = eventStart;
        positions.putAll(state.positions());
        state.partialLines().forEach((output, bytes) -> partialLines.put(output, new StringBuilder(bytes)));
        openEvent = new StringBuilder(state.openEvent());
        openEventMillis = state.openEventMillis();
        latestMillis = state.latestMillis();
    }

    State state() {
        Map<Output, String> partial = new EnumMap<>(Output.class);
        partialLines.forEach((output, bytes) -> partial.put(output, bytes.toString()));
        return new State(Map.copyOf(positions), partial, openEvent.toString(), openEventMillis, latestMillis);
    }

    /** The events that {@code chunk} completes. */
    List<LogEvent> accept(Chunk chunk) {
        List<LogEvent> events = new ArrayList<>();
        positions.put(chunk.output(), chunk.end());
        latestMillis = Math.max(latestMillis, chunk.timeMillis());
        StringBuilder line = partialLines.computeIfAbsent(chunk.output(), _ -> new StringBuilder());
        String bytes = chunk.bytes();
        int from = 0;
        for (int end = bytes.indexOf('\n'); end >= 0; end = bytes.indexOf('\n', from)) {
            endLine(line.append(bytes, from, end), events);
            from = end + 1;
        }
        line.append(bytes, from, bytes.length());
        while (line.length() > MAX_EVENT_BYTES) {
            int cut = boundary(line, MAX_EVENT_BYTES);
            endEvent(events);
            emit(latestMillis, line.substring(0, cut), events);
            line.delete(0, cut);
        }
        return events;
    }

    /** Completes the open multiline event, as no further line has arrived in time. */
    List<LogEvent> flush() {
        List<LogEvent> events = new ArrayList<>();
        endEvent(events);
        return events;
    }

    /** Completes everything, as the container has exited. */
    List<LogEvent> finish() {
        List<LogEvent> events = new ArrayList<>();
        partialLines.values().stream().filter(line -> !line.isEmpty()).forEach(line -> endLine(line, events));
        endEvent(events);
        return events;
    }

    private void endLine(StringBuilder buffer, List<LogEvent> events) {
        String line = buffer.toString();
        buffer.setLength(0);
        if (eventStart == null) {
            emit(latestMillis, line, events);
            return;
        }
        if (openEvent.length() + line.length() >= MAX_EVENT_BYTES || finds(eventStart, decode(line))) {
            endEvent(events);
        }
        if (openEvent.isEmpty()) {
            openEventMillis = latestMillis;
        }
        openEvent.append(line).append('\n');
    }

    private void endEvent(List<LogEvent> events) {
        emit(openEventMillis, openEvent.toString(), events);
        openEvent.setLength(0);
    }

    /** Emits nothing for an empty line, which CloudWatch Logs rejects. */
    private static void emit(long millis, String bytes, List<LogEvent> events) {
        // Each invalid byte grows to a replacement character, so the size is measured afterwards.
        String valid = new String(decode(bytes).getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        int from = 0;
        while (from < valid.length()) {
            int end = boundary(valid, from + MAX_EVENT_BYTES);
            events.add(new LogEvent(millis, decode(valid.substring(from, end))));
            from = end;
        }
    }

    /** The last position up to {@code limit} that is not inside a UTF-8 sequence. */
    private static int boundary(CharSequence bytes, int limit) {
        if (limit >= bytes.length()) {
            return bytes.length();
        }
        int cut = limit;
        while (cut > limit - MAX_CONTINUATION_BYTES && (bytes.charAt(cut) & 0xC0) == 0x80) {
            cut--;
        }
        return cut;
    }

    private static String decode(String bytes) {
        return new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private static boolean finds(Pattern pattern, String line) {
        return Re2Stack.match(() -> pattern.matcher(line).find());
    }
}
