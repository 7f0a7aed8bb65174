package io.gantry.control.services.ecs.exec;

import io.gantry.common.time.Clock;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The agent's end of a data channel, from the handshake to the closing message. It outlives its connection: messages
 * that a client has not acknowledged are resent when it reconnects.
 *
 * <p>Belongs to one thread, which calls {@link #tick} every {@link #TICK_MILLIS}.
 */
public final class DataChannel {
    /** How often to check for lost messages. */
    public static final long TICK_MILLIS = 100;

    private static final JsonMapper JSON = JsonMapper.shared();
    private static final long HANDSHAKE_NANOS = 15_000_000_000L;
    private static final long NO_STREAM = 3;
    private static final int TERMINATE = 2;
    private static final int SUCCESS = 1;

    /** Of output in one message, as Amazon's agent sends it. */
    private static final int PART_BYTES = 1024;

    /** The limit of buffered out-of-order messages; the client resends others. */
    private static final int MAX_OUT_OF_ORDER = 1_000;

    private final String session;
    private final String command;
    private final Clock clock;
    private final Ends ends;
    private final Outbox outbox;
    private final Map<Long, AgentMessage> early = new TreeMap<>();
    private boolean handshakeSent;
    private long handshakeSentNanos;
    private boolean ready;
    private boolean over;
    private @Nullable String ending;
    private long nextOut;
    private long nextIn;

    /** Callbacks to the client's socket and to the command. */
    public interface Ends {

        /** Sends a binary message to the client. */
        void send(byte[] message);

        /** The client is prepared to take output. */
        void ready();

        /** Passes on what was typed; false if there is no room for it, then it comes again. */
        boolean typed(byte[] bytes);

        void resized(int columns, int rows);

        /** The client wants the session to end, or cannot have it. */
        void ended(String reason);
    }

    /**
     * A channel without a client yet.
     *
     * @param session its id
     * @param command what is executed, for the client to know
     */
    public DataChannel(String session, String command, Clock clock, Ends ends) {
        this.session = session;
        this.command = command;
        this.clock = clock;
        this.ends = ends;
        this.outbox = new Outbox(clock, ends::send);
    }

    /** A client is there, for the first time or again. */
    public void connected() {
        outbox.connected();
        if (!handshakeSent && ending == null) {
            handshakeSent = true;
            handshakeSentNanos = clock.nanoTime();
            stream(Payload.HANDSHAKE_REQUEST, Handshake.request(command));
        } else {
            close();
        }
    }

    public void disconnected() {
        outbox.disconnected();
    }

    /** Output of the command. */
    public void output(byte[] bytes, int offset, int length) {
        int from = offset;
        int end = offset + length;
        while (from < end) {
            int to = cut(bytes, from, Math.min(from + PART_BYTES, end), end);
            byte[] part = new byte[to - from];
            System.arraycopy(bytes, from, part, 0, part.length);
            stream(Payload.DATA, part);
            from = to;
        }
    }

    /** Before {@code to}, unless that is in the middle of a character of UTF-8. */
    private static int cut(byte[] bytes, int from, int to, int end) {
        int cut = to;
        while (cut < end && cut > from && to - cut < 4 && (bytes[cut] & 0xC0) == 0x80) {
            cut--;
        }
        return cut == from ? to : cut;
    }

    /** The bytes that are on their way to the client. */
    public long unacknowledgedBytes() {
        return outbox.bytes();
    }

    /**
     * Nothing more will come. The client is told once it has got everything before.
     *
     * @param reason to show, or empty if the command has simply ended
     */
    public void finish(String reason) {
        if (ending == null) {
            ending = reason;
            close();
        }
    }

    /** Whether a client has been told that the session is over. */
    public boolean over() {
        return over;
    }

    private void close() {
        String reason = ending;
        // A client that has not been greeted, or fails to be, has nothing to wait for.
        if (reason != null && outbox.isConnected() && (!ready || outbox.isEmpty())) {
            over = true;
            ends.send(closeMessage(session, reason, clock));
        }
    }

    /**
     * Encodes the message that closes a session, including one that never existed.
     *
     * @param reason to show, or empty
     */
    public static byte[] closeMessage(String session, String reason, Clock clock) {
        UUID id = UUID.randomUUID();
        long now = clock.nowMillis();
        byte[] payload = JSON.writeValueAsBytes(JSON.createObjectNode()
                .put("MessageType", AgentMessage.CHANNEL_CLOSED)
                .put("MessageId", id.toString())
                .put("DestinationId", session)
                .put("SessionId", session)
                .put("SchemaVersion", 1)
                .put("CreatedDate", Long.toString(now))
                .put("Output", reason));
        return new AgentMessage(AgentMessage.CHANNEL_CLOSED, now, 0, NO_STREAM, id, 0, payload).encode();
    }

    private void stream(int payloadType, byte[] payload) {
        var message = new AgentMessage(
                AgentMessage.OUTPUT,
                clock.nowMillis(),
                nextOut,
                nextOut == 0 ? 1 : 0,
                UUID.randomUUID(),
                payloadType,
                payload);
        outbox.add(nextOut++, message.encode());
    }

    /** Processes buffered input, times out the handshake and resends lost messages. */
    public void tick() {
        takeEarly();
        boolean greeting = handshakeSent && !ready && ending == null;
        if (greeting && clock.nanoTime() - handshakeSentNanos > HANDSHAKE_NANOS) {
            ends.ended("Handshake timed out. Please ensure that you have the latest version of the"
                    + " session manager plugin.");
        }
        outbox.repeat();
    }

    /** A binary message of the client. What cannot be understood is left to be repeated. */
    public void received(byte[] bytes) {
        AgentMessage message = AgentMessage.decode(bytes);
        if (message == null) {
            return;
        }
        switch (message.type()) {
            case AgentMessage.ACKNOWLEDGE -> acknowledged(message);
            case AgentMessage.INPUT -> input(message);
            default -> {}
        }
    }

    private void acknowledged(AgentMessage message) {
        JsonNode number = json(message).path("AcknowledgedMessageSequenceNumber");
        if (number.isNumber()) {
            outbox.acknowledged(number.asLong());
            close();
        }
    }

    private void input(AgentMessage message) {
        if (message.sequence() > nextIn) {
            if (early.size() < MAX_OUT_OF_ORDER) {
                early.put(message.sequence(), message);
                acknowledge(message);
            }
            return;
        }
        if (message.sequence() == nextIn) {
            if (!taken(message)) {
                return;
            }
            nextIn++;
        }
        // Duplicates too: the client resends a message until it is acknowledged.
        acknowledge(message);
        takeEarly();
    }

    private void takeEarly() {
        AgentMessage next = early.get(nextIn);
        while (next != null && taken(next)) {
            early.remove(nextIn);
            nextIn++;
            next = early.get(nextIn);
        }
    }

    private void acknowledge(AgentMessage message) {
        byte[] payload = JSON.writeValueAsBytes(JSON.createObjectNode()
                .put("AcknowledgedMessageType", message.type())
                .put("AcknowledgedMessageId", message.id().toString())
                .put("AcknowledgedMessageSequenceNumber", message.sequence())
                .put("IsSequentialMessage", true));
        ends.send(new AgentMessage(
                        AgentMessage.ACKNOWLEDGE, clock.nowMillis(), 0, NO_STREAM, UUID.randomUUID(), 0, payload)
                .encode());
    }

    /** Processes the next message; false if the client has to resend it. */
    private boolean taken(AgentMessage message) {
        switch (message.payloadType()) {
            case Payload.DATA -> {
                return ends.typed(message.payload());
            }
            case Payload.SIZE -> {
                JsonNode size = json(message);
                ends.resized(size.path("cols").asInt(0), size.path("rows").asInt(0));
            }
            case Payload.HANDSHAKE_RESPONSE -> handshakeAnswered(json(message));
            case Payload.FLAG -> {
                boolean whole = message.payload().length == Integer.BYTES;
                if (whole && ByteBuffer.wrap(message.payload()).getInt() == TERMINATE) {
                    ends.ended("");
                }
            }
            default -> {}
        }
        return true;
    }

    private void handshakeAnswered(JsonNode response) {
        for (JsonNode action : response.path("ProcessedClientActions")) {
            if (action.path("ActionStatus").asInt(0) != SUCCESS) {
                ends.ended("%s failed on client with status %d error: %s"
                        .formatted(
                                action.path("ActionType").asString(""),
                                action.path("ActionStatus").asInt(0),
                                action.path("Error").asString("")));
                return;
            }
        }
        if (!ready) {
            stream(Payload.HANDSHAKE_COMPLETE, Handshake.complete(clock.nanoTime() - handshakeSentNanos));
            ready = true;
            ends.ready();
        }
    }

    private static JsonNode json(AgentMessage message) {
        try {
            return JSON.readTree(message.payload());
        } catch (JacksonException malformed) {
            return JSON.createObjectNode();
        }
    }
}
