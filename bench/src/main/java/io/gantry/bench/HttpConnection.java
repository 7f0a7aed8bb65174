package io.gantry.bench;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;

/**
 * A connection to a server of this machine that does no more than a benchmark needs: the client should be the least of
 * what the processors are busy with.
 */
final class HttpConnection implements AutoCloseable {
    /** Each takes some seconds; together they outlast the start of a million tasks. */
    private static final int MAX_ATTEMPTS = 50;

    private static final String LENGTH = "\r\ncontent-length: ";
    private static final String END = "\r\n\r\n";

    /** The server says that one may ask again. */
    static final class BusyException extends IOException {
        private static final long serialVersionUID = 1;

        BusyException(String message) {
            super(message);
        }
    }

    private final Socket socket;
    private final InputStream in;
    private final OutputStream out;
    private byte[] buffer = new byte[16 << 10];

    HttpConnection(int port) throws IOException {
        socket = new Socket(InetAddress.ofLiteral("127.0.0.1"), port);
        socket.setTcpNoDelay(true);
        in = socket.getInputStream();
        out = socket.getOutputStream();
    }

    int port() {
        return socket.getPort();
    }

    /** Retries after a 503, as SDKs do, so a call counts once and with its whole latency. */
    byte[] askWithRetries(byte[] request) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return ask(request);
            } catch (BusyException busy) {
                if (attempt == MAX_ATTEMPTS) {
                    throw busy;
                }
            }
        }
    }

    /**
     * Sends a request and reads the answer's body.
     *
     * @throws IOException if it is an error
     */
    byte[] ask(byte[] request) throws IOException {
        out.write(request);
        int filled = 0;
        int end = -1;
        while (end < 0) {
            filled += read(filled);
            end = endOfHead(filled);
        }
        String head = new String(buffer, 0, end, StandardCharsets.ISO_8859_1);
        int from = head.toLowerCase(Locale.ROOT).indexOf(LENGTH) + LENGTH.length();
        int to = head.indexOf("\r\n", from);
        int whole = end + Integer.parseInt(head.substring(from, to < 0 ? end : to));
        if (whole > buffer.length) {
            buffer = Arrays.copyOf(buffer, whole);
        }
        while (filled < whole) {
            filled += read(filled);
        }
        if (!head.startsWith("HTTP/1.1 200 ")) {
            String body = new String(buffer, end, whole - end, StandardCharsets.UTF_8);
            String status = head.lines().findFirst().orElse("");
            throw status.startsWith("HTTP/1.1 503 ") ? new BusyException(body) : new IOException(status + ": " + body);
        }
        return Arrays.copyOfRange(buffer, end, whole);
    }

    private int read(int filled) throws IOException {
        int count = in.read(buffer, filled, buffer.length - filled);
        if (count < 0) {
            throw new EOFException("the server has closed the connection");
        }
        return count;
    }

    /** Where the body begins; -1 if that has not arrived. */
    private int endOfHead(int filled) {
        for (int i = 0; i + END.length() <= filled; i++) {
            if (buffer[i] == '\r' && buffer[i + 1] == '\n' && buffer[i + 2] == '\r') {
                return i + END.length();
            }
        }
        return -1;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
