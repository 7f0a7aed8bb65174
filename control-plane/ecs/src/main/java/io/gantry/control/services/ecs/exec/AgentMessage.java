package io.gantry.control.services.ecs.exec;

import io.gantry.common.wire.Hash;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A binary message of a data channel: a head of fixed length, then the payload.
 *
 * @param type what the whole message is
 * @param createdMillis since the epoch
 * @param sequence its number among those of its direction that are counted
 * @param flags 1 on the first of a sequence, 3 on what is none
 * @param payloadType what the payload is, for streamed messages; see {@link Payload}
 * @see <a href="https://github.com/aws/session-manager-plugin">Amazon's plugin, package message</a>
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record AgentMessage(
        String type, long createdMillis, long sequence, long flags, UUID id, int payloadType, byte[] payload) {

    static final String INPUT = "input_stream_data";
    static final String OUTPUT = "output_stream_data";
    static final String ACKNOWLEDGE = "acknowledge";
    static final String CHANNEL_CLOSED = "channel_closed";

    private static final int SCHEMA = 1;
    private static final int TYPE_BYTES = 32;
    private static final int DIGEST_BYTES = 32;

    /** Up to the length of the payload, which is not counted. */
    private static final int HEAD_BYTES = 116;

    byte[] encode() {
        byte[] name = new byte[TYPE_BYTES];
        Arrays.fill(name, (byte) ' ');
        byte[] letters = type.getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(letters, 0, name, 0, letters.length);
        return ByteBuffer.allocate(HEAD_BYTES + Integer.BYTES + payload.length)
                .putInt(HEAD_BYTES)
                .put(name)
                .putInt(SCHEMA)
                .putLong(createdMillis)
                .putLong(sequence)
                .putLong(flags)
                .putLong(id.getLeastSignificantBits())
                .putLong(id.getMostSignificantBits())
                .put(Hash.digest(payload))
                .putInt(payloadType)
                .putInt(payload.length)
                .put(payload)
                .array();
    }

    /** The message, or null if it is none or has been damaged. */
    static @Nullable AgentMessage decode(byte[] bytes) {
        var buffer = ByteBuffer.wrap(bytes);
        try {
            int head = buffer.getInt();
            byte[] name = new byte[TYPE_BYTES];
            buffer.get(name).getInt();
            long created = buffer.getLong();
            long sequence = buffer.getLong();
            long flags = buffer.getLong();
            long low = buffer.getLong();
            var id = new UUID(buffer.getLong(), low);
            byte[] digest = new byte[DIGEST_BYTES];
            buffer.get(digest);
            int payloadType = buffer.getInt();
            if (head < buffer.position() || head > bytes.length - Integer.BYTES) {
                return null;
            }
            int length = buffer.getInt(head);
            byte[] payload = Arrays.copyOfRange(bytes, head + Integer.BYTES, bytes.length);
            boolean whole =
                    length == payload.length && (length == 0 || MessageDigest.isEqual(Hash.digest(payload), digest));
            String type = new String(name, StandardCharsets.US_ASCII)
                    .replace('\0', ' ')
                    .strip();
            return whole ? new AgentMessage(type, created, sequence, flags, id, payloadType, payload) : null;
        } catch (BufferUnderflowException cut) {
            return null;
        }
    }
}
