package io.gantry.control.live;

import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.DefaultNodeContext;
import com.hazelcast.instance.impl.DefaultNodeExtension;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.instance.impl.NodeExtension;
import com.hazelcast.internal.networking.Channel;
import com.hazelcast.internal.networking.ChannelInitializer;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerContext;
import io.gantry.control.kernel.tls.NodeTls;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Puts a {@link TlsLayer} between the socket and Hazelcast's own handlers on every connection. It is below protocol
 * detection, so it covers members, clients and the text protocols alike.
 */
final class MemberTransport extends DefaultNodeContext {
    private static final int MAX_HANDSHAKE_SECONDS = 30;

    private final NodeTls tls;
    private final Map<Channel, TlsLayer> layers = new ConcurrentHashMap<>();

    MemberTransport(NodeTls tls) {
        this.tls = tls;
        tls.onUpdate(this::closeForbidden);
    }

    @Override
    public NodeExtension createNodeExtension(Node member) {
        return new DefaultNodeExtension(member) {
            @Override
            public Function<EndpointQualifier, ChannelInitializer> createChannelInitializerFn(ServerContext context) {
                return super.createChannelInitializerFn(context)
                        .andThen(protocols -> channel -> initialize(channel, protocols));
            }
        };
    }

    private void initialize(Channel channel, ChannelInitializer protocols) throws Exception {
        var layer = new TlsLayer(tls, channel);
        channel.inboundPipeline().addLast(layer.decoder());
        protocols.initChannel(channel);
        channel.outboundPipeline().addLast(layer.encoder());
        layers.put(channel, layer);
        channel.addCloseListener(layers::remove);
        CompletableFuture.delayedExecutor(MAX_HANDSHAKE_SECONDS, TimeUnit.SECONDS)
                .execute(() -> closeIfSilent(channel));
    }

    private void closeIfSilent(Channel channel) {
        TlsLayer layer = layers.get(channel);
        if (!channel.socket().isConnected() && channel.socket().isClosed()) {
            // Hazelcast calls no close listener after a failed attempt to connect.
            layers.remove(channel);
        } else if (layer != null && !layer.hasReceived()) {
            close(channel, "The peer did not complete its handshake");
        }
    }

    private void closeForbidden() {
        layers.forEach((channel, layer) -> {
            if (layer.isForbidden()) {
                close(channel, "TLS is now required");
            }
        });
    }

    /** Without a cause, Hazelcast reconnects and does not count a fault against the member. */
    private static void close(Channel channel, String reason) {
        if (channel.attributeMap().get(ServerConnection.class) instanceof ServerConnection open) {
            open.close(reason, null);
        }
    }
}
