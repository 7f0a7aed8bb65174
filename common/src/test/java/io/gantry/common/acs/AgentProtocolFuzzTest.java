package io.gantry.common.acs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Fuzzer;
import io.gantry.common.wire.Fuzzing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

/** Any frame is malformed, of an unknown type, or a message that survives a round trip. */
@Fuzzing
class AgentProtocolFuzzTest {
    @Test
    void agentFrames() throws IOException {
        fuzz(resource("acs-frames.jsonl").lines().toList(), AcsCodec::decode, AcsCodec::encode);
    }

    @Test
    void telemetryFrames() throws IOException {
        var frames = new ArrayList<>(resource("tcs-frames.jsonl").lines().toList());
        frames.add(resource("tcs-signed.txt").strip().replace("\n", "\r\n"));
        fuzz(frames, TcsCodec::decode, TcsCodec::encode);
    }

    private static <T> void fuzz(List<String> frames, Function<String, T> decode, Function<T, String> encode) {
        var fuzzer = new Fuzzer();
        var accepted = new AtomicInteger();
        fuzzer.run(_ -> fuzzer.mutate(fuzzer.pick(frames).getBytes(StandardCharsets.UTF_8)), input -> {
            T message;
            try {
                message = decode.apply(new String(input, StandardCharsets.UTF_8));
            } catch (MalformedMessageException rejected) {
                return;
            }
            if (message != null) {
                accepted.incrementAndGet();
                // As JSON, because an absent "essential" is written as the false that it
                // means.
                String frame = encode.apply(message);
                assertThat(JsonMapper.shared().readTree(encode.apply(decode.apply(frame))))
                        .isEqualTo(JsonMapper.shared().readTree(frame));
            }
        });
        assertThat(accepted.get()).isBetween(1, Fuzzer.ROUNDS - 1);
    }

    private static String resource(String name) throws IOException {
        try (var in = AgentProtocolFuzzTest.class.getResourceAsStream(name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
