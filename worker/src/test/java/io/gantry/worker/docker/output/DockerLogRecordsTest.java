package io.gantry.worker.docker.output;

import static io.gantry.worker.runtime.StreamPeer.Output.STDERR;
import static io.gantry.worker.runtime.StreamPeer.Output.STDOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.gantry.worker.runtime.OutputReader.Position;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DockerLogRecordsTest {
    private static String at(int nanos, String text) {
        return "1970-01-01T00:00:00.%09dZ %s".formatted(nanos, text);
    }

    @Test
    void resumesInsideATimestampAndAfterTheClockWasSetBack() throws IOException {
        var records = new DockerLogRecords(Map.of(STDOUT, new Position(5, 1), STDERR, new Position(7, 1)), true);
        assertThat(records.next(STDOUT, at(4, "old\n"))).isNull();
        assertThat(records.next(STDOUT, at(5, "part"))).isNull();
        assertThat(records.next(STDOUT, at(5, "part")).end()).isEqualTo(new Position(5, 2));
        assertThat(records.next(STDERR, at(7, "old\n"))).isNull();
        assertThat(records.next(STDERR, at(2, "new\n")).bytes()).isEqualTo("new\n");
    }

    @Test
    void marksAGapOnlyIfTheRecordAtThePositionIsGone() throws IOException {
        var from = Map.of(STDOUT, new Position(5_000_000, 1), STDERR, new Position(1, 1));
        var intact = new DockerLogRecords(from, false);
        assertThat(intact.next(STDOUT, at(5_000_000, "a\n"))).isNull();
        assertThat(intact.next(STDERR, at(9_000_000, "b\n")).bytes()).isEqualTo("b\n");

        var rotated = new DockerLogRecords(from, false);
        assertThat(rotated.next(STDERR, at(9_000_000, "b\n")).bytes())
                .contains("dropped the output from 1970-01-01T00:00:00.005Z to 1970-01-01T00:00:00.009Z")
                .endsWith("\nb\n");
        assertThat(rotated.next(STDOUT, at(9_000_001, "c\n")).followsGap()).isFalse();
    }

    @Test
    void detectsRepetitionsOnlyOfEnginesThatRepeat() throws IOException {
        var repeating = new DockerLogRecords(Map.of(), true);
        var other = new DockerLogRecords(Map.of(), false);
        repeating.next(STDOUT, at(5, "a\n"));
        other.next(STDOUT, at(5, "a\n"));

        assertThatIOException().isThrownBy(() -> repeating.next(STDOUT, at(5, "a\n")));
        assertThatIOException().isThrownBy(() -> repeating.next(STDOUT, at(4, "b\n")));
        assertThat(other.next(STDOUT, at(5, "a\n")).bytes()).isEqualTo("a\n");
    }
}
