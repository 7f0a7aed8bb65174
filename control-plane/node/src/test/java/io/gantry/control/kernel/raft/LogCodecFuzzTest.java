package io.gantry.control.kernel.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.raft.codec.UndecodableException;
import io.gantry.control.kernel.state.Schema;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Any bytes are either undecodable or values that survive a round trip. */
@Fuzzing
class LogCodecFuzzTest {
    @Test
    void commands() {
        fuzz(
                Specimens.ofAll(Schema.installed().commands()),
                LogCodec::decodeBatch,
                commands ->
                        LogCodec.batch(commands.stream().map(LogCodec::encode).toList()));
    }

    @Test
    void replies() {
        fuzz(Specimens.ofAll(Schema.installed().replies()), LogCodec::decodeReplies, LogCodec::encodeReplies);
    }

    @Test
    void aListInAListOfStringsIsRejected() {
        // "ec2.changed" with the ids [["a"]], and with [["a"], "b"].
        for (String ids : List.of("81816161", "828161616162")) {
            byte[] reply = HexFormat.of().parseHex("016b6563322e6368616e676564bf63696473" + ids + "ff");
            assertThatThrownBy(() -> LogCodec.decodeReplies(ByteBuffer.wrap(reply)))
                    .isInstanceOf(UndecodableException.class);
        }
    }

    private static <T> void fuzz(
            List<T> specimens, Function<ByteBuffer, List<T>> decode, Function<List<T>, byte[]> encode) {
        var fuzzer = new Fuzzer();
        var accepted = new AtomicInteger();
        fuzzer.run(_ -> fuzzer.mutate(encode.apply(List.of(fuzzer.pick(specimens), fuzzer.pick(specimens)))), input -> {
            List<T> values;
            try {
                values = decode.apply(ByteBuffer.wrap(input));
            } catch (UndecodableException rejected) {
                return;
            }
            accepted.incrementAndGet();
            assertThat(values).doesNotContainNull();
            // The first encoding replaces incomplete surrogate pairs.
            List<T> stored = decode.apply(ByteBuffer.wrap(encode.apply(values)));
            assertThat(stored).hasSameSizeAs(values);
            assertThat(decode.apply(ByteBuffer.wrap(encode.apply(stored)))).isEqualTo(stored);
        });
        assertThat(accepted.get()).isBetween(1, Fuzzer.ROUNDS - 1);
    }
}
