package io.gantry.launcher.task;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.stream.Channel;
import io.gantry.launcher.client.Lines;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class JsonLogLinesTest {
    @Test
    void chunksOfBothStreamsBecomeJsonLinesOnStandardOutput() throws IOException {
        var out = new StringBuilder();
        var sink = new Lines("", new JsonLogLines("arn", "web", true, (channel, bytes) -> {
            assertThat(channel).isEqualTo(Channel.STDOUT);
            out.append(new String(bytes, UTF_8));
        }));
        sink.put(Channel.STDOUT, "2026-01-31T12:00:00.5Z he".getBytes(UTF_8));
        sink.put(Channel.STDOUT, "llo\r\n".getBytes(UTF_8));
        sink.put(Channel.STDERR, "\"last\"".getBytes(UTF_8));
        sink.end();
        assertThat(out.toString()).isEqualTo("""
                {"taskArn":"arn","container":"web","stream":"stdout","time":"2026-01-31T12:00:00.5Z","message":"hello"}
                {"taskArn":"arn","container":"web","stream":"stderr","message":"\\"last\\""}
                """);
    }
}
