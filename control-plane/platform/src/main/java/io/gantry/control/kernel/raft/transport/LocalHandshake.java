package io.gantry.control.kernel.raft.transport;

import io.gantry.control.kernel.tls.NodeTls;
import javax.net.ssl.SSLException;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.apache.ratis.thirdparty.io.netty.handler.codec.DecoderException;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;

/** A TLS handshake of a node with itself, in memory. */
public final class LocalHandshake {
    private LocalHandshake() {}

    /**
     * Validates the node's certificate and loads the code of TLS. On a busy machine, a process's first handshake
     * outlasts Raft's timeouts.
     */
    public static void run(NodeTls tls) throws SSLException {
        SslHandler accepting = handler(tls, false);
        var server = new EmbeddedChannel(accepting);
        var client = new EmbeddedChannel(handler(tls, true));
        try {
            while (!client.outboundMessages().isEmpty()) {
                forward(client, server);
                forward(server, client);
            }
            if (!accepting.handshakeFuture().isSuccess()) {
                throw new SSLException("the node's TLS handshake with itself did not finish");
            }
        } catch (DecoderException rejected) {
            throw new SSLException("the node's TLS handshake with itself failed: " + rejected.getMessage(), rejected);
        } finally {
            client.finishAndReleaseAll();
            server.finishAndReleaseAll();
        }
    }

    private static SslHandler handler(NodeTls tls, boolean client) {
        var handler = new SslHandler(tls.peerEngine(client));
        handler.setHandshakeTimeoutMillis(0);
        return handler;
    }

    private static void forward(EmbeddedChannel from, EmbeddedChannel to) {
        while (!from.outboundMessages().isEmpty()) {
            to.writeInbound(from.outboundMessages().remove());
        }
    }
}
