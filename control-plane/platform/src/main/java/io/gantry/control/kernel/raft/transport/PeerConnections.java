package io.gantry.control.kernel.raft.transport;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.util.PeerProxyMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one {@link PeerConnection} to each peer, opened when it is first used. */
public final class PeerConnections extends PeerProxyMap<PeerConnection> {
    private static final Logger log = LoggerFactory.getLogger(PeerConnections.class);

    private final EventLoopGroup loops;
    private final Set<RaftPeerId> preconnecting = ConcurrentHashMap.newKeySet();

    public PeerConnections(String name, ChannelTls tls) {
        this(name, tls, RpcChannels.newEventLoops(name, 1));
    }

    private PeerConnections(String name, ChannelTls tls, EventLoopGroup loops) {
        super(name, peer -> new PeerConnection(peer, loops, tls));
        this.loops = loops;
    }

    /** Blocks while it connects; replaces a connection that is no longer usable. */
    public PeerConnection to(RaftPeerId peer) throws IOException {
        PeerConnection known = getProxy(peer);
        if (known.isUsable()) {
            return known;
        }
        resetProxy(peer);
        return getProxy(peer);
    }

    /** Connects in the background, unless a usable connection is open. */
    public void preconnect(RaftPeer peer) {
        if (preconnecting.add(peer.getId())) {
            Thread.ofVirtual().start(() -> connect(peer));
        }
    }

    private void connect(RaftPeer peer) {
        try {
            addRaftPeers(List.of(peer));
            var _ = to(peer.getId());
        } catch (IOException unreachable) {
            log.atDebug().setCause(unreachable).log("peer is unreachable");
        } finally {
            preconnecting.remove(peer.getId());
        }
    }

    @Override
    public void close() {
        super.close();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
