package io.gantry.worker.balancer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * A server's channel that binds no socket, and gets connections that were accepted elsewhere. Its port is only its key
 * in a registry.
 */
final class HandoverChannel extends NioServerSocketChannel {
    private final Map<Integer, HandoverChannel> registry;
    private volatile int key;

    /** The registry must be thread-safe. */
    HandoverChannel(Map<Integer, HandoverChannel> registry) {
        this.registry = registry;
    }

    @Override
    protected void doBind(SocketAddress ignored) {
        // Random, so that a key is hardly ever reused while a connection for its last channel is under way.
        do {
            key = ThreadLocalRandom.current().nextInt(1, 1 << 16);
        } while (registry.putIfAbsent(key, this) != null);
    }

    @Override
    protected SocketAddress localAddress0() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), key);
    }

    @Override
    public boolean isActive() {
        return isOpen() && key != 0;
    }

    @Override
    protected void doBeginRead() {}

    @Override
    protected void doClose() throws Exception {
        registry.remove(key, this);
        super.doClose();
    }

    /** Passes a connection to the server, with the bytes that were read from it; any thread may call it. */
    void accept(SocketChannel socket, ByteBuffer alreadyRead) {
        eventLoop().execute(() -> {
            if (isOpen()) {
                pipeline().fireChannelRead(new Replaying(this, socket, alreadyRead));
            } else {
                SharedPortServer.close(socket);
            }
        });
    }

    private static final class Replaying extends NioSocketChannel {
        private @Nullable ByteBuffer alreadyRead;

        Replaying(HandoverChannel parent, SocketChannel socket, ByteBuffer alreadyRead) {
            super(parent, socket);
            this.alreadyRead = alreadyRead.hasRemaining() ? alreadyRead : null;
        }

        @Override
        protected void doBeginRead() throws Exception {
            super.doBeginRead();
            if (alreadyRead != null) {
                // The selector does not know of these bytes.
                eventLoop().execute(() -> {
                    if (alreadyRead != null && isOpen()) {
                        unsafe().read();
                    }
                });
            }
        }

        @Override
        protected int doReadBytes(ByteBuf buffer) throws Exception {
            ByteBuffer rest = alreadyRead;
            if (rest == null) {
                return super.doReadBytes(buffer);
            }
            int length = Math.min(rest.remaining(), buffer.writableBytes());
            buffer.writeBytes(rest.slice(rest.position(), length));
            rest.position(rest.position() + length);
            alreadyRead = rest.hasRemaining() ? rest : null;
            return length;
        }
    }
}
