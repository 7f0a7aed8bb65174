package io.gantry.control.kernel.raft;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.PeerProxyMap;

/** Keeps one {@link PeerConnection} to each peer, opened when it is first used. */
final class PeerConnections extends PeerProxyMap<PeerConnection> {
    private final EventLoopGroup loops;

    PeerConnections(String name, ChannelTls tls) {
        this(name, tls, RpcChannels.newEventLoops(name));
    }

    private PeerConnections(String name, ChannelTls tls, EventLoopGroup loops) {
        super(name, peer -> new PeerConnection(peer, loops, tls));
        this.loops = loops;
    }

    /** Blocks while it connects; replaces a connection that is no longer usable. */
    PeerConnection to(RaftPeerId peer) throws IOException {
        PeerConnection known = getProxy(peer);
        if (known.isUsable()) {
            return known;
        }
        resetProxy(peer);
        return getProxy(peer);
    }

    @Override
    public void close() {
        super.close();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
