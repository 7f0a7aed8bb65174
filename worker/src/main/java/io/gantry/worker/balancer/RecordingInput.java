package io.gantry.worker.balancer;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;

/** Reads the start of a connection within a deadline and a size limit, and keeps what it has read. */
final class RecordingInput extends InputStream {
    /** A request line and headers of the largest size. */
    private static final int MAX_BYTES = 81 * 1024;

    private final Socket socket;
    private final long deadlineMillis;
    private byte[] bytes = new byte[1024];
    private int position;
    private int length;

    RecordingInput(Socket socket, Duration timeout) {
        this.socket = socket;
        deadlineMillis = Balancer.nowMillis() + timeout.toMillis();
    }

    @Override
    public int read() throws IOException {
        return fill() ? Byte.toUnsignedInt(bytes[position++]) : -1;
    }

    @Override
    public int read(byte[] target, int offset, int max) throws IOException {
        if (max == 0 || !fill()) {
            return max == 0 ? 0 : -1;
        }
        int count = Math.min(max, length - position);
        System.arraycopy(bytes, position, target, offset, count);
        position += count;
        return count;
    }

    private boolean fill() throws IOException {
        if (position == length) {
            long left = deadlineMillis - Balancer.nowMillis();
            if (length == MAX_BYTES || left <= 0) {
                throw new IOException("the client has named no server");
            } else if (length == bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.min(MAX_BYTES, 2 * length));
            }
            socket.setSoTimeout((int) left);
            length += Math.max(0, socket.getInputStream().read(bytes, length, bytes.length - length));
        }
        return position < length;
    }

    /** All that was read from the socket, which may be more than from this stream. */
    ByteBuffer recorded() {
        return ByteBuffer.wrap(bytes, 0, length);
    }
}
