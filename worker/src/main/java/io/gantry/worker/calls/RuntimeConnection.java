package io.gantry.worker.calls;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.security.GeneralSecurityException;
import org.apache.commons.io.input.CloseShieldInputStream;
import org.apache.commons.io.input.ProxyInputStream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpServerConnection;
import org.apache.hc.core5.http.impl.io.DefaultHttpRequestParser;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.impl.io.SocketHolder;
import org.apache.hc.core5.http.io.SessionInputBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A runtime's connection, with bounded memory. An error report repeats its message and stack trace in a header for
 * X-Ray, which is not used, so only the start of each line is kept.
 */
final class RuntimeConnection extends DefaultBHttpServerConnection {
    private static final int MAX_LINE_BYTES = 2 << 10;
    private static final int MAX_LINES = 64;
    private static final int MAX_HEAD_BYTES = 16 << 20;

    /** For trailers and the sizes of chunks, which the library keeps whole. */
    private static final int MAX_FRAMING_BYTES = 64 << 10;

    /** What may be received before the next byte of a body. */
    private long remainingBytes = MAX_HEAD_BYTES;

    private RuntimeConnection(Socket socket, byte[] consumed) throws IOException {
        super(
                "http",
                Http1Config.custom().setMaxHeaderCount(MAX_LINES).build(),
                null,
                null,
                null,
                null,
                _ -> RuntimeConnection::parseHead,
                null);
        bind(new SocketHolder(socket) {
            @Override
            protected InputStream getInputStream(Socket bound) throws IOException {
                return new ProxyInputStream(new SequenceInputStream(
                        new ByteArrayInputStream(consumed), CloseShieldInputStream.wrap(bound.getInputStream()))) {
                    @Override
                    protected void afterRead(int count) throws IOException {
                        remainingBytes -= count;
                        if (remainingBytes < 0) {
                            throw new IOException("The headers are too large.");
                        }
                    }
                };
            }
        });
    }

    /** Waits for the first byte, which tells whether the client uses TLS. */
    static RuntimeConnection accept(Socket socket, String keyStore) throws IOException, GeneralSecurityException {
        byte[] first = socket.getInputStream().readNBytes(1);
        return first.length > 0 && first[0] == LoopbackTls.HANDSHAKE
                ? new RuntimeConnection(LoopbackTls.accept(socket, keyStore), new byte[0])
                : new RuntimeConnection(socket, first);
    }

    @Override
    public @Nullable ClassicHttpRequest receiveRequestHeader() throws HttpException, IOException {
        remainingBytes = MAX_HEAD_BYTES;
        return super.receiveRequestHeader();
    }

    /** Null if the connection ends first. */
    private static @Nullable ClassicHttpRequest parseHead(SessionInputBuffer buffer, InputStream in)
            throws IOException, HttpException {
        var head = new ByteArrayOutputStream();
        for (int lines = 0; lines < MAX_LINES; lines++) {
            int length = 0;
            for (int next = buffer.read(in); next != '\n'; next = buffer.read(in)) {
                if (next < 0) {
                    return null;
                }
                if (next != '\r' && length++ < MAX_LINE_BYTES) {
                    head.write(next);
                }
            }
            if (length > 0) {
                head.write('\n');
            } else if (head.size() > 0) {
                return new DefaultHttpRequestParser()
                        .parse(
                                new SessionInputBufferImpl(MAX_LINE_BYTES),
                                new ByteArrayInputStream(head.toByteArray()));
            }
        }
        throw new IOException("There are too many headers.");
    }

    InputStream body(ClassicHttpRequest request) throws IOException {
        remainingBytes = MAX_FRAMING_BYTES;
        return new ProxyInputStream(
                request.getEntity() == null
                        ? InputStream.nullInputStream()
                        : request.getEntity().getContent()) {
            @Override
            protected void afterRead(int count) {
                remainingBytes = MAX_FRAMING_BYTES;
            }
        };
    }
}
