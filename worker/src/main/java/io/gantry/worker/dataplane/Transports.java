package io.gantry.worker.dataplane;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.InternetProtocolFamily;
import io.netty.channel.socket.nio.NioChannelOption;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.datagram.DatagramSocketOptions;
import io.vertx.core.impl.transports.NioTransport;
import io.vertx.core.transport.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates Vert.x instances that differ in how they open sockets. */
@SuppressWarnings("deprecation") // Vert.x's interface has Netty's InternetProtocolFamily.
final class Transports {
    /** Creates sockets in a network namespace. */
    interface Sockets {
        <T> T call(Supplier<T> create);
    }

    static final int ALL_CORES = Runtime.getRuntime().availableProcessors();
    static final Sockets HOST = Supplier::get;

    private Transports() {}

    /** Opens a namespace for each socket, so that it may appear later or be replaced. */
    static Sockets at(Path path) {
        return new Sockets() {
            @Override
            public <T> T call(Supplier<T> create) {
                try (var namespace = new NetworkNamespace(path.toString())) {
                    return namespace.call(create);
                } catch (IOException missing) {
                    throw new UncheckedIOException(missing);
                }
            }
        };
    }

    /** Its servers share their address and port with those of another worker on the machine. */
    static Vertx inHost() {
        return vertx(ALL_CORES, new NioTransport() {
            @Override
            public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domain) {
                ChannelFactory<? extends ServerChannel> plain = super.serverChannelFactory(domain);
                return () -> reusePort(plain.newChannel());
            }

            @Override
            public void configure(DatagramChannel channel, DatagramSocketOptions options) {
                super.configure(channel, options);
                if (options.isReusePort()) {
                    reusePort(channel);
                }
            }
        });
    }

    /** Its servers have these channels. */
    static Vertx withServers(ChannelFactory<ServerChannel> channels) {
        return vertx(1, new NioTransport() {
            @Override
            public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domain) {
                return channels;
            }
        });
    }

    private static <C extends Channel> C reusePort(C channel) {
        channel.config().setOption(NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT), true);
        return channel;
    }

    /** Its sockets are in a network namespace. */
    static Vertx in(NetworkNamespace namespace) {
        return in(namespace, namespace::call, ALL_CORES);
    }

    /** It listens in one network namespace, and may connect from another. */
    static Vertx in(NetworkNamespace namespace, Sockets connections, int eventLoops) {
        return vertx(eventLoops, new NioTransport() {
            @Override
            public ChannelFactory<? extends Channel> channelFactory(boolean domain) {
                ChannelFactory<? extends Channel> plain = super.channelFactory(domain);
                return () -> connections.call(plain::newChannel);
            }

            @Override
            public ChannelFactory<? extends ServerChannel> serverChannelFactory(boolean domain) {
                ChannelFactory<? extends ServerChannel> plain = super.serverChannelFactory(domain);
                return () -> namespace.call(plain::newChannel);
            }

            @Override
            public DatagramChannel datagramChannel(InternetProtocolFamily family) {
                return namespace.call(() -> super.datagramChannel(family));
            }
        });
    }

    private static Vertx vertx(int eventLoops, NioTransport transport) {
        return Vertx.builder()
                .with(new VertxOptions()
                        .setEventLoopPoolSize(eventLoops)
                        .setWorkerPoolSize(1)
                        .setInternalBlockingPoolSize(1))
                .withTransport(new Custom(transport))
                .build();
    }

    private record Custom(NioTransport implementation) implements Transport {
        @Override
        public String name() {
            return "nio";
        }

        @Override
        public boolean available() {
            return true;
        }

        @Override
        public @Nullable Throwable unavailabilityCause() {
            return null;
        }
    }
}
