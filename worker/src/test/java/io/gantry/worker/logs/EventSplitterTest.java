package io.gantry.worker.logs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.re2j.Pattern;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class EventSplitterTest {
    private static Chunk chunk(Output output, long millis, String bytes) {
        return new Chunk(output, millis, bytes, Position.START);
    }

    private static String bytes(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    @Test
    @Fuzzing
    void chunkBoundariesAndRestartsDoNotChangeEvents() {
        var random = new Random(1);
        String output = bytes("first\n\nINFO größe 🙂\n  at a\r\nINFO\nlast");
        for (int round = 0; round < Fuzzer.rounds(2_000); round++) {
            Pattern start = round % 2 == 0 ? null : Pattern.compile("^INFO");
            var splitter = new EventSplitter(start, EventSplitter.State.INITIAL);
            List<LogEvent> events = new ArrayList<>();
            int from = 0;
            while (from < output.length()) {
                int end = Math.min(output.length(), from + 1 + random.nextInt(20));
                events.addAll(splitter.accept(chunk(Output.STDOUT, 1, output.substring(from, end))));
                byte[] saved = AcsJson.mapper().writeValueAsBytes(splitter.state());
                splitter = new EventSplitter(start, AcsJson.mapper().readValue(saved, EventSplitter.State.class));
                from = end;
            }
            events.addAll(splitter.finish());
            assertThat(events)
                    .extracting(LogEvent::message)
                    .isEqualTo(
                            start == null
                                    ? List.of("first", "INFO größe 🙂", "  at a\r", "INFO", "last")
                                    : List.of("first\n\n", "INFO größe 🙂\n  at a\r\n", "INFO\nlast\n"));
        }
    }

    @Test
    void stdoutAndStderrKeepTheirLinesAndTimeNeverDecreases() {
        var splitter = new EventSplitter(null, EventSplitter.State.INITIAL);
        assertThat(splitter.accept(chunk(Output.STDOUT, 5, "ou"))).isEmpty();
        assertThat(splitter.accept(chunk(Output.STDERR, 9, "err\n"))).containsExactly(new LogEvent(9, "err"));
        assertThat(splitter.accept(chunk(Output.STDOUT, 7, "t\n"))).containsExactly(new LogEvent(9, "out"));
    }

    @Test
    void longLinesAreSplitBetweenCharacters() {
        var splitter = new EventSplitter(null, EventSplitter.State.INITIAL);
        List<LogEvent> events = new ArrayList<>(splitter.accept(chunk(Output.STDOUT, 1, bytes("€".repeat(100_000)))));
        events.addAll(splitter.finish());
        assertThat(events).extracting(LogEvent::message).containsExactly("€".repeat(87_372), "€".repeat(12_628));
    }

    @Test
    void invalidBytesCountAsTheirReplacement() {
        var splitter = new EventSplitter(null, EventSplitter.State.INITIAL);
        assertThat(splitter.accept(chunk(Output.STDOUT, 1, "ÿ".repeat(100_000) + '\n')))
                .extracting(event -> event.message().length())
                .containsExactly(87_372, 12_628);
    }

    @Test
    void aRequestOfControlCharactersFitsTheBodyLimit() {
        var event = new LogEvent(0, "\0".repeat(262_118));
        List<LogEvent> request = LogEvent.firstRequest(List.of(event, event, event, event));
        assertThat(request).isNotEmpty();
        assertThat(AcsJson.mapper().writeValueAsBytes(request).length).isLessThan(4 << 20);
    }

    @Test
    void aRequestSpansLessThanADay() {
        var events = List.of(new LogEvent(0, "a"), new LogEvent(86_399_999, "b"), new LogEvent(86_400_000, "c"));
        assertThat(LogEvent.firstRequest(events)).hasSize(2);
    }
}
