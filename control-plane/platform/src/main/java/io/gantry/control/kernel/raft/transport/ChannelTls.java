package io.gantry.control.kernel.raft.transport;

import io.gantry.control.kernel.tls.NodeTls;
import io.gantry.control.kernel.tls.TlsMode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.ByteToMessageDecoder;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;

/** Applies the node's {@link TlsMode} to the connections to and from Raft ports. */
@SuppressWarnings("FutureReturnValueIgnored") // Netty reports failures to the pipeline.
public final class ChannelTls {
    /** From the start of a connection to the end of its handshake. */
    private static final Duration MAX_HANDSHAKE = Duration.ofSeconds(5);

    /**
     * The first bytes of a TLS handshake. No plain message starts with them: the second byte would be a tag of field 0,
     * which protobuf forbids.
     */
    private static final short TLS_HANDSHAKE = 0x1603;

    private final NodeTls tls;
    private final Set<Channel> plain = ConcurrentHashMap.newKeySet();

    public ChannelTls(NodeTls tls) {
        this.tls = tls;
        tls.onUpdate(this::closePlainIfRequired);
    }

    public boolean connectsWithTls() {
        return tls.mode().connectsWithTls();
    }

    /** Adds the first handler of an outgoing connection, if the mode needs one. */
    void initClient(Channel channel) {
        if (connectsWithTls()) {
            channel.pipeline().addLast(handler(true));
        } else {
            trackPlain(channel);
        }
    }

    /** Adds the first handler of an accepted connection. */
    void initServer(Channel channel) {
        Future<?> deadline =
                channel.eventLoop().schedule(() -> channel.close(), MAX_HANDSHAKE.toMillis(), TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(_ -> deadline.cancel(false));
        channel.pipeline().addLast(new ProtocolDetector(deadline));
    }

    /** Whether an outgoing connection is of the kind that the mode asks for now. */
    boolean matchesMode(Channel channel) {
        return isEncrypted(channel) == connectsWithTls();
    }

    /** Whether messages of a connection may be handled now. */
    boolean allows(Channel channel) {
        return tls.mode().acceptsPlain() || isEncrypted(channel);
    }

    private static boolean isEncrypted(Channel channel) {
        return channel.pipeline().get(SslHandler.class) != null;
    }

    private SslHandler handler(boolean client) {
        var handler = new SslHandler(tls.peerEngine(client));
        handler.setHandshakeTimeoutMillis(MAX_HANDSHAKE.toMillis());
        return handler;
    }

    private void trackPlain(Channel channel) {
        plain.add(channel);
        Runnable closed = tls.registerPlainConnection();
        channel.closeFuture().addListener(_ -> plain.remove(channel)).addListener(_ -> closed.run());
        // The mode may have changed since the caller read it.
        closePlainIfRequired();
    }

    private void closePlainIfRequired() {
        if (!tls.mode().acceptsPlain()) {
            plain.forEach(Channel::close);
        }
    }

    /** Tells TLS from plain by two bytes, and passes nothing on that the mode rejects. */
    private final class ProtocolDetector extends ByteToMessageDecoder {
        private final Future<?> deadline;

        ProtocolDetector(Future<?> deadline) {
            this.deadline = deadline;
        }

        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            if (in.readableBytes() < Short.BYTES) {
                return;
            }
            boolean encrypted = in.getShort(in.readerIndex()) == TLS_HANDSHAKE;
            TlsMode mode = tls.mode();
            if (encrypted && mode != TlsMode.OFF) {
                SslHandler handler = handler(false);
                handler.handshakeFuture().addListener(handshake -> {
                    if (handshake.isSuccess()) {
                        deadline.cancel(false);
                    }
                });
                context.pipeline().replace(this, null, handler);
            } else if (!encrypted && mode.acceptsPlain()) {
                deadline.cancel(false);
                trackPlain(context.channel());
                context.pipeline().remove(this);
            } else {
                in.skipBytes(in.readableBytes());
                context.close();
            }
        }
    }
}
