package io.gantry.control.services.ecs.exec;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.VirtualTime;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class DataChannelTest {
    private final VirtualTime time = new VirtualTime();
    private final List<String> heard = new ArrayList<>();
    private final Deque<byte[]> toClient = new ArrayDeque<>();
    private final Deque<byte[]> toAgent = new ArrayDeque<>();
    private boolean room = true;
    private final DataChannel channel = new DataChannel("s-1", "sh", time, new RecordingEnds());
    private Plugin plugin = new Plugin(false, toAgent::add);

    private final class RecordingEnds implements DataChannel.Ends {
        @Override
        public void send(byte[] message) {
            toClient.add(message);
        }

        @Override
        public void ready() {
            heard.add("ready");
        }

        @Override
        public boolean typed(byte[] bytes) {
            if (room) {
                heard.add("typed " + new String(bytes, StandardCharsets.UTF_8));
            }
            return room;
        }

        @Override
        public void resized(int columns, int rows) {
            heard.add("resized %d x %d".formatted(columns, rows));
        }

        @Override
        public void ended(String reason) {
            heard.add("ended " + reason);
        }
    }

    /** Lets both sides hear everything that is on its way. */
    private void deliver() {
        while (!toClient.isEmpty() || !toAgent.isEmpty()) {
            for (byte[] message = toClient.poll(); message != null; message = toClient.poll()) {
                plugin.receive(message);
            }
            for (byte[] message = toAgent.poll(); message != null; message = toAgent.poll()) {
                channel.received(message);
            }
        }
    }

    private void greet() {
        channel.connected();
        deliver();
        assertThat(heard).containsExactly("ready");
        heard.clear();
    }

    private void say(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        channel.output(bytes, 0, bytes.length);
    }

    private void pass(long millis) {
        time.advance(Duration.ofMillis(millis));
        channel.tick();
        deliver();
    }

    @Test
    void messagesAreLaidOutAsAmazonsPluginReadsThem() {
        var message = new AgentMessage(
                AgentMessage.OUTPUT,
                0x0102030405060708L,
                9,
                1,
                UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"),
                Payload.DATA,
                "hi".getBytes(StandardCharsets.UTF_8));

        assertThat(HexFormat.of().formatHex(message.encode()))
                .isEqualTo("00000074"
                        + "6f75747075745f73747265616d5f646174612020202020202020202020202020"
                        + "00000001"
                        + "0102030405060708"
                        + "0000000000000009"
                        + "0000000000000001"
                        + "8899aabbccddeeff0011223344556677"
                        + "8f434346648f6b96df89dda901c5176b10a6d83961dd3c1ac88b59b2dc327aa4"
                        + "00000001"
                        + "00000002"
                        + "6869");
    }

    @Test
    void aSessionHasOutputInputSizesAndAnEnd() {
        greet();
        assertThat(plugin.sessionType()).isEqualTo("InteractiveCommands");
        plugin.resize(120, 40);
        plugin.type("ls");
        plugin.type("\n");
        plugin.type("\u0003");
        deliver();
        assertThat(heard).containsExactly("resized 120 x 40", "typed ls", "typed \r", "typed \u0003");
        assertThat(plugin.unacknowledged()).isZero();

        say("bin  dev");
        channel.finish("");
        assertThat(channel.over()).as("before the output has been read").isFalse();
        deliver();
        assertThat(plugin.screen()).isEqualTo("bin  dev");
        assertThat(plugin.closeReason()).isEmpty();
        assertThat(channel.over()).isTrue();
    }

    @Test
    void outputThatTheClientWasNotPreparedForIsSentAgain() {
        plugin = new Plugin(true, toAgent::add);
        greet();
        say("first ");
        say("second");
        deliver();
        assertThat(plugin.screen()).isEmpty();

        pass(150);
        assertThat(plugin.screen()).as("too early").isEmpty();
        pass(100);
        assertThat(plugin.screen()).isEqualTo("first second");
        assertThat(channel.unacknowledgedBytes()).isZero();
    }

    @Test
    void aClientThatComesBackMissesNothingAndSaysNothingTwice() {
        greet();
        say("one ");
        toClient.clear();
        channel.disconnected();
        say("two");
        plugin.type("x");
        byte[] lost = toAgent.remove();
        channel.finish("");

        channel.connected();
        deliver();
        assertThat(plugin.screen()).isEqualTo("one two");
        plugin.resend();
        toAgent.add(lost);
        deliver();
        assertThat(heard).containsExactly("typed x");
        assertThat(plugin.unacknowledged()).isZero();
        assertThat(plugin.closeReason()).isEmpty();
    }

    @Test
    void inputIsTakenInItsOrder() {
        greet();
        plugin.type("a");
        plugin.type("b");
        plugin.type("c");
        toAgent.add(toAgent.remove());
        deliver();
        assertThat(heard).containsExactly("typed a", "typed b", "typed c");
    }

    @Test
    void inputThatThereIsNoRoomForComesAgain() {
        greet();
        room = false;
        plugin.type("a");
        plugin.type("b");
        deliver();
        assertThat(plugin.unacknowledged()).isEqualTo(1);

        room = true;
        plugin.resend();
        deliver();
        assertThat(heard).containsExactly("typed a", "typed b");
        assertThat(plugin.unacknowledged()).isZero();
    }

    @Test
    void whatWasDamagedIsNotAcknowledged() {
        greet();
        plugin.type("a");
        byte[] damaged = toAgent.remove().clone();
        damaged[damaged.length - 1] ^= 1;
        channel.received(damaged);
        channel.received(new byte[50]);
        assertThat(toClient).isEmpty();
        assertThat(heard).isEmpty();
    }

    @Test
    void largeOutputIsCutBetweenCharacters() {
        greet();
        String text = "é€😀x".repeat(1_000);
        say(text);
        for (byte[] message : toClient) {
            byte[] payload = payload(message);
            assertThat(payload).hasSizeBetween(1, 1024);
            assertThat(new String(payload, StandardCharsets.UTF_8)).doesNotContain("\uFFFD");
        }
        deliver();
        assertThat(plugin.screen()).isEqualTo(text);
    }

    private static byte[] payload(byte[] message) {
        AgentMessage decoded = AgentMessage.decode(message);
        assertThat(decoded).isNotNull();
        return decoded == null ? new byte[0] : decoded.payload();
    }

    @Test
    void aSessionThatCannotBeginSaysWhy() {
        channel.finish("The container does not run.");
        channel.connected();
        deliver();
        assertThat(plugin.closeReason()).isEqualTo("The container does not run.");
        assertThat(plugin.sessionType()).isNull();
    }
}
