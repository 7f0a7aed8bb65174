package io.gantry.control.http;

import io.vertx.core.Context;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A request's body for a blocking reader. The socket is read only as fast as the stream is. */
final class StreamedBody extends InputStream {
    private static final int MAX_QUEUED_PARTS = 16;
    private static final int TIMEOUT_SECONDS = 60;
    private static final Buffer END = Buffer.buffer(0);

    private final Context context;
    private final HttpServerRequest request;
    private final boolean empty;
    private final BlockingQueue<Buffer> parts = new LinkedBlockingQueue<>();
    private volatile @Nullable Throwable failure;
    private Buffer part = Buffer.buffer(0);
    private int position;
    private long partsRead;
    private long bytesRead;
    private boolean ended;

    /**
     * Pauses a request and defers its 100 Continue until the first read, so that a client need not send an upload that
     * is rejected. Call it on the request's event loop.
     */
    StreamedBody(Context context, HttpServerRequest request) {
        this.context = context;
        this.request = request;
        request.pause()
                .handler(received -> {
                    StreamLimiter.frameRead(request);
                    parts.add(received);
                })
                .endHandler(_ -> parts.add(END))
                .exceptionHandler(cause -> {
                    failure = cause;
                    parts.add(END);
                });
        empty = isConsumed();
        if (empty) {
            // The connection stays open, and without this botocore misreads its next response.
            Responses.requestBody(request);
        }
    }

    /** Whether the client has nothing left to send, so that the connection can be used again. */
    boolean isConsumed() {
        return ended
                || (request.version() != HttpVersion.HTTP_2
                        && !request.headers().contains("transfer-encoding")
                        && bytesRead >= Requests.declaredLength(request));
    }

    @Override
    public int read() throws IOException {
        if (!fill()) {
            return -1;
        }
        bytesRead++;
        return Byte.toUnsignedInt(part.getByte(position++));
    }

    @Override
    public int read(byte[] bytes, int from, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, part.length() - position);
        part.getBytes(position, position + count, bytes, from);
        position += count;
        bytesRead += count;
        return count;
    }

    @SuppressWarnings("ReferenceEquality") // END differs from an empty part by identity only.
    private boolean fill() throws IOException {
        while (!ended && position == part.length()) {
            if (partsRead % (MAX_QUEUED_PARTS / 2) == 0) {
                demand(partsRead == 0);
            }
            part = take();
            position = 0;
            partsRead++;
            ended = part == END;
        }
        if (failure != null) {
            throw new IOException("The connection ended before the request's body did.", failure);
        }
        return !ended;
    }

    private void demand(boolean first) {
        context.runOnContext(_ -> {
            if (request.isEnded()) {
                return;
            }
            if (first) {
                ConnectionLimiter.exemptBody(request);
                if (!empty) {
                    Responses.requestBody(request);
                }
            }
            request.fetch(first ? MAX_QUEUED_PARTS : MAX_QUEUED_PARTS / 2);
        });
    }

    private Buffer take() throws IOException {
        try {
            Buffer next = parts.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            if (next == null) {
                throw new SocketTimeoutException("The request's body paused for " + TIMEOUT_SECONDS + " seconds.");
            }
            return next;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("The node is shutting down.");
        }
    }
}
