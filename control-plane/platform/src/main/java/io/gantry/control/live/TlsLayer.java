package io.gantry.control.live;

import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.HandlerStatus;
import com.hazelcast.internal.networking.InboundHandler;
import com.hazelcast.internal.networking.OutboundHandler;
import io.gantry.control.kernel.tls.NodeTls;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts one Hazelcast connection with mutual TLS, or copies its bytes where the mode allows that. The connecting
 * side decides by its mode, the accepting side by the first byte. Hazelcast reads and writes on two threads, which
 * share this object's monitor and never block in it.
 */
final class TlsLayer {
    /** The first byte of a TLS connection; Hazelcast's protocols begin with a letter. */
    private static final byte HANDSHAKE_RECORD = 22;

    /** Holds the largest TLS record. */
    private static final int BUFFER_BYTES = 32 * 1024;

    private final NodeTls tls;
    private final Channel channel;

    /** Decrypted bytes that the next handler had no room for; ready for reading. */
    private final ByteBuffer decrypted = ByteBuffer.allocate(BUFFER_BYTES).flip();

    private @Nullable SSLEngine engine;
    private volatile boolean plain;
    private volatile boolean received;

    TlsLayer(NodeTls tls, Channel channel) {
        this.tls = tls;
        this.channel = channel;
        if (channel.isClientMode()) {
            plain = !tls.mode().connectsWithTls();
            engine = plain ? null : tls.peerEngine(true);
        }
    }

    /** Whether the connection has no TLS although the mode requires it. */
    boolean isForbidden() {
        return plain && !tls.mode().acceptsPlain();
    }

    /** Whether any byte from the peer has reached Hazelcast. */
    boolean hasReceived() {
        return received;
    }

    /** The first inbound handler. Between calls, both of its buffers are ready for writing. */
    InboundHandler<ByteBuffer, ByteBuffer> decoder() {
        return new InboundHandler<>() {
            @Override
            public void handlerAdded() {
                initSrcBuffer(BUFFER_BYTES);
            }

            @Override
            public HandlerStatus onRead() throws IOException {
                src.flip();
                try {
                    return read(src, dst) ? HandlerStatus.DIRTY : HandlerStatus.CLEAN;
                } finally {
                    src.compact();
                }
            }
        };
    }

    /** The last outbound handler. Between calls, both of its buffers are ready for reading. */
    OutboundHandler<ByteBuffer, ByteBuffer> encoder() {
        return new OutboundHandler<>() {
            @Override
            public void handlerAdded() {
                initDstBuffer(BUFFER_BYTES);
            }

            @Override
            public HandlerStatus onWrite() throws IOException {
                dst.compact();
                try {
                    return write(src, dst);
                } finally {
                    dst.flip();
                }
            }
        };
    }

    /** Returns whether it made progress, so that another call may make more. */
    private synchronized boolean read(ByteBuffer socket, ByteBuffer next) throws IOException {
        if (engine == null && !plain) {
            if (!socket.hasRemaining()) {
                return false;
            }
            plain = socket.get(socket.position()) != HANDSHAKE_RECORD || tls.authority() == null;
            engine = plain ? null : tls.peerEngine(false);
        }
        rejectIfForbidden();
        if (engine != null && !decrypted.hasRemaining()) {
            return unwrap(engine, socket);
        }
        boolean copied = copy(plain ? socket : decrypted, next);
        received |= copied;
        return copied;
    }

    private boolean unwrap(SSLEngine session, ByteBuffer socket) throws IOException {
        boolean wasHandshaking = isHandshaking(session);
        SSLEngineResult result = session.unwrap(socket, decrypted.clear());
        decrypted.flip();
        boolean progress = complete(session, result);
        if (progress && (wasHandshaking || isHandshaking(session))) {
            channel.outboundPipeline().wakeup();
        }
        return progress;
    }

    private synchronized HandlerStatus write(ByteBuffer previous, ByteBuffer socket) throws IOException {
        rejectIfForbidden();
        if (plain) {
            copy(previous, socket);
            return previous.hasRemaining() ? HandlerStatus.DIRTY : HandlerStatus.CLEAN;
        }
        SSLEngine session = engine;
        if (session == null) {
            return HandlerStatus.CLEAN;
        }
        while (previous.hasRemaining() || session.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
            boolean wasHandshaking = isHandshaking(session);
            SSLEngineResult result = session.wrap(previous, socket);
            if (!complete(session, result)) {
                // Either the socket is full, or the handshake waits for the peer.
                return result.getStatus() == Status.BUFFER_OVERFLOW ? HandlerStatus.DIRTY : HandlerStatus.BLOCKED;
            }
            if (wasHandshaking) {
                channel.inboundPipeline().wakeup();
            }
        }
        return HandlerStatus.CLEAN;
    }

    /** Runs the engine's pending tasks, and returns whether the step made progress. */
    private static boolean complete(SSLEngine session, SSLEngineResult result) throws EOFException {
        if (result.getStatus() == Status.CLOSED) {
            throw new EOFException("The TLS session is closed");
        }
        boolean progress = result.bytesConsumed() > 0 || result.bytesProduced() > 0;
        for (Runnable task = session.getDelegatedTask(); task != null; task = session.getDelegatedTask()) {
            task.run();
            progress = true;
        }
        return progress;
    }

    private static boolean isHandshaking(SSLEngine session) {
        return session.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
    }

    private void rejectIfForbidden() throws SSLException {
        if (isForbidden()) {
            throw new SSLException("The live store accepts only TLS connections from nodes");
        }
    }

    private static boolean copy(ByteBuffer from, ByteBuffer to) {
        int count = Math.min(from.remaining(), to.remaining());
        to.put(from.slice(from.position(), count));
        from.position(from.position() + count);
        return count > 0;
    }
}
