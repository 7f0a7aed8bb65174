package io.gantry.control.services.ecs.exec;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Emulates the data channel protocol of Amazon's session-manager-plugin, following its source. Shares no code with the
 * code under test.
 */
public final class Plugin {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final int HEAD_BYTES = 116;

    private final Consumer<byte[]> line;
    private final boolean slow;
    private final Map<Long, byte[]> outgoing = new LinkedHashMap<>();
    private final Map<Long, Message> incoming = new TreeMap<>();
    private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
    private boolean handlerReady;
    private long expected;
    private long next;
    private @Nullable String sessionType;
    private @Nullable String closeReason;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Message(String type, long sequence, UUID id, int payloadType, byte[] payload) {}

    /**
     * Creates a plugin that has just started.
     *
     * @param slow whether the first output arrives before its handler is registered, a race that the real plugin has
     * @param line receives the messages that it sends
     */
    public Plugin(boolean slow, Consumer<byte[]> line) {
        this.slow = slow;
        this.line = line;
    }

    /** The first message that the plugin sends. */
    public static String openDataChannel(String token) {
        return JSON.createObjectNode()
                .put("MessageSchemaVersion", "1.0")
                .put("RequestId", UUID.randomUUID().toString())
                .put("TokenValue", token)
                .put("ClientId", UUID.randomUUID().toString())
                .put("ClientVersion", "1.2.707.0")
                .toString();
    }

    /** OutputMessageHandler. */
    public synchronized void receive(byte[] raw) {
        Message message = parse(raw);
        switch (message.type()) {
            case "output_stream_data" -> output(message);
            case "acknowledge" ->
                outgoing.remove(
                        json(message).path("AcknowledgedMessageSequenceNumber").asLong());
            case "channel_closed" -> closeReason = json(message).path("Output").asString();
            default -> throw new AssertionError(message.type());
        }
    }

    private static Message parse(byte[] raw) {
        var buffer = ByteBuffer.wrap(raw);
        String type = new String(raw, 4, 32, StandardCharsets.UTF_8)
                .replace('\0', ' ')
                .strip();
        int head = buffer.getInt(0);
        byte[] payload = Arrays.copyOfRange(raw, head + 4, raw.length);
        check(head != 0, "HeaderLength cannot be zero");
        check(!type.isEmpty(), "MessageType is missing");
        check(buffer.getLong(40) != 0, "CreatedDate is missing");
        check(
                buffer.getInt(116) == 0 || Arrays.equals(digest(payload), Arrays.copyOfRange(raw, 80, 112)),
                "payload Hash is not valid");
        return new Message(
                type,
                buffer.getLong(48),
                new UUID(buffer.getLong(72), buffer.getLong(64)),
                buffer.getInt(112),
                payload);
    }

    private static void check(boolean good, String error) {
        if (!good) {
            throw new AssertionError(error);
        }
    }

    private static JsonNode json(Message message) {
        return JSON.readTree(message.payload());
    }

    /** HandleOutputMessage. */
    private void output(Message message) {
        if (message.sequence() > expected) {
            acknowledge(message);
            incoming.put(message.sequence(), message);
            return;
        }
        if (message.sequence() < expected) {
            return;
        }
        switch (message.payloadType()) {
            case 5 -> {
                acknowledge(message);
                handshake(json(message));
            }
            case 7 -> {
                acknowledge(message);
                check(sessionType != null, "unable to determine SessionType");
                handlerReady = !slow;
            }
            default -> {
                if (!handlerReady) {
                    handlerReady = true;
                    return;
                }
                screen.writeBytes(message.payload());
                acknowledge(message);
            }
        }
        expected++;
        Message early = incoming.remove(expected);
        while (early != null) {
            screen.writeBytes(early.payload());
            expected++;
            early = incoming.remove(expected);
        }
    }

    private void handshake(JsonNode request) {
        ObjectNode response = JSON.createObjectNode().put("ClientVersion", "1.2.707.0");
        ArrayNode processed = response.putArray("ProcessedClientActions");
        for (JsonNode action : request.path("RequestedClientActions")) {
            check(action.path("ActionType").asString().equals("SessionType"), "unsupported");
            sessionType = action.path("ActionParameters").path("SessionType").asString();
            processed
                    .addObject()
                    .put("ActionType", "SessionType")
                    .put("ActionStatus", 1)
                    .putNull("ActionResult")
                    .put("Error", "");
        }
        response.putNull("Errors");
        input(6, JSON.writeValueAsBytes(response));
    }

    private void acknowledge(Message message) {
        byte[] payload = JSON.writeValueAsBytes(JSON.createObjectNode()
                .put("AcknowledgedMessageType", message.type())
                .put("AcknowledgedMessageId", message.id().toString())
                .put("AcknowledgedMessageSequenceNumber", message.sequence())
                .put("IsSequentialMessage", true));
        line.accept(serialize("acknowledge", 0, 3, 0, payload));
    }

    /** SendInputDataMessage. */
    private void input(int payloadType, byte[] payload) {
        boolean enter = payload.length == 1 && payload[0] == '\n';
        byte[] sent = enter ? new byte[] {'\r'} : payload;
        byte[] message = serialize("input_stream_data", next, 0, payloadType, sent);
        outgoing.put(next++, message);
        line.accept(message);
    }

    private static byte[] serialize(String type, long sequence, long flags, int payloadType, byte[] payload) {
        var id = UUID.randomUUID();
        return ByteBuffer.allocate(HEAD_BYTES + 4 + payload.length)
                .putInt(HEAD_BYTES)
                .put("%-32s".formatted(type).getBytes(StandardCharsets.UTF_8))
                .putInt(1)
                .putLong(System.currentTimeMillis())
                .putLong(sequence)
                .putLong(flags)
                .putLong(id.getLeastSignificantBits())
                .putLong(id.getMostSignificantBits())
                .put(digest(payload))
                .putInt(payloadType)
                .putInt(payload.length)
                .put(payload)
                .array();
    }

    private static byte[] digest(byte[] data) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(data);
        } catch (NoSuchAlgorithmException missing) {
            throw new AssertionError(missing);
        }
    }

    /** Sends the user's keystrokes. */
    public synchronized void type(String keys) {
        input(1, keys.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a new terminal size. */
    public synchronized void resize(int columns, int rows) {
        input(3, JSON.writeValueAsBytes(Map.of("cols", columns, "rows", rows)));
    }

    /** Runs ResendStreamDataMessageScheduler once. */
    public synchronized void resend() {
        outgoing.values().stream().findFirst().ifPresent(line);
    }

    /** How many messages have not been acknowledged. */
    public synchronized int unacknowledged() {
        return outgoing.size();
    }

    public synchronized @Nullable String sessionType() {
        return sessionType;
    }

    /** What can be read on the screen so far. */
    public synchronized String screen() {
        return screen.toString(StandardCharsets.UTF_8);
    }

    /** The reason for the end of the session, empty if there is none; null while it goes on. */
    public synchronized @Nullable String closeReason() {
        return closeReason;
    }
}
