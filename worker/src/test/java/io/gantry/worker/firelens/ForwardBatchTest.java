package io.gantry.worker.firelens;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.worker.runtime.OutputReader.Chunk;
import io.gantry.worker.runtime.OutputReader.Position;
import io.gantry.worker.runtime.StreamPeer.Output;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class ForwardBatchTest {
    @Test
    void aGapEndsTheLineBeforeItAndHasARecordOfItsOwn() {
        var batch = new ForwardBatch(new ForwardBatch.Origin("tag", "id", "web"), Map.of());
        batch.accept(new Chunk(Output.STDOUT, 0, "cut", new Position(1, 1)));
        batch.accept(new Chunk(Output.STDOUT, 0, "next", new Position(9, 1)).afterGap("it"));
        assertThat(batch.positions()).isEqualTo(Map.of(Output.STDOUT, new Position(1, 1)));
        batch.accept(new Chunk(Output.STDOUT, 0, " line\n", new Position(9, 2)));

        assertThat(Pattern.compile("\u00a3log(?:\u00db.{4}|.)([ -~\n]+)")
                        .matcher(new String(batch.take("1"), StandardCharsets.ISO_8859_1))
                        .results()
                        .map(record -> record.group(1)))
                .containsExactly("cut", "[gantry] dropped it: the worker's log files were full", "next line");
    }

    @Test
    void aLongLineIsSplitBetweenCharacters() {
        var batch = new ForwardBatch(new ForwardBatch.Origin("tag", "id", "web"), Map.of());
        String bytes =
                new String(("€".repeat(100_000) + '\n').getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
        for (int at = 0; at < bytes.length(); at += 16_384) {
            batch.accept(new Chunk(
                    Output.STDOUT, 0, bytes.substring(at, Math.min(bytes.length(), at + 16_384)), Position.START));
        }

        String sent = new String(batch.take("1"), StandardCharsets.UTF_8);
        assertThat(Pattern.compile("€+")
                        .matcher(sent)
                        .results()
                        .map(run -> run.group().length()))
                .containsExactly(87_381, 12_619);
    }
}
