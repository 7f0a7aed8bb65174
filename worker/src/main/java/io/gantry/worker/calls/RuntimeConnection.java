package io.gantry.worker.calls;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import org.apache.commons.io.input.ProxyInputStream;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.io.DefaultBHttpServerConnection;
import org.apache.hc.core5.http.impl.io.SocketHolder;

/**
 * A runtime's connection. A header can be long, as it may hold a stack trace, so their sum is limited, and that of
 * trailers.
 */
final class RuntimeConnection extends DefaultBHttpServerConnection {
    private static final int MAX_HEAD_BYTES = 64 << 10;

    /** What was received since the last byte of a body. */
    private long overheadBytes;

    RuntimeConnection(Socket socket) throws IOException {
        super("http", Http1Config.custom().setMaxHeaderCount(64).build());
        bind(new SocketHolder(socket) {
            @Override
            protected InputStream getInputStream(Socket bound) throws IOException {
                return new ProxyInputStream(bound.getInputStream()) {
                    @Override
                    protected void afterRead(int count) throws IOException {
                        overheadBytes += count;
                        if (overheadBytes > MAX_HEAD_BYTES) {
                            throw new IOException("The headers are too large.");
                        }
                    }
                };
            }
        });
    }

    InputStream body(ClassicHttpRequest request) throws IOException {
        overheadBytes = 0;
        return new ProxyInputStream(
                request.getEntity() == null
                        ? InputStream.nullInputStream()
                        : request.getEntity().getContent()) {
            @Override
            protected void afterRead(int count) {
                overheadBytes = 0;
            }
        };
    }
}
