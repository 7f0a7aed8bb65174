package io.gantry.control.kernel.raft.transport;

import java.io.IOException;
import java.util.List;
import java.util.Map;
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

    private final ChannelTls tls;
    private final EventLoopGroup loops;
    private final Map<RaftPeerId, PeerConnection> replacements;
    private final Set<RaftPeerId> preconnecting = ConcurrentHashMap.newKeySet();

    public PeerConnections(String name, ChannelTls tls) {
        this(name, tls, RpcChannels.newEventLoops(name, 1), new ConcurrentHashMap<>());
    }

    private PeerConnections(
            String name, ChannelTls tls, EventLoopGroup loops, Map<RaftPeerId, PeerConnection> replacements) {
        super(name, peer -> {
            PeerConnection ready = replacements.remove(peer.getId());
            return ready != null && ready.isUsable() ? ready : new PeerConnection(peer, loops, tls);
        });
        this.tls = tls;
        this.loops = loops;
        this.replacements = replacements;
    }

    /**
     * Blocks while it connects; replaces a connection that is no longer usable. One of an earlier TLS mode serves until
     * its replacement is ready, because on a busy machine a handshake can outlast the election timeout.
     */
    public PeerConnection to(RaftPeerId peer) throws IOException {
        PeerConnection known = getProxy(peer);
        if (known.isUsable() && (known.matchesMode() || !replacements.containsKey(peer))) {
            return known;
        }
        // Of concurrent callers only the first resets, so that none closes the new connection.
        synchronized (known) {
            if (getProxy(peer).equals(known)) {
                resetProxy(peer);
            }
        }
        return getProxy(peer);
    }

    /** Connects in the background, unless a connection of the current TLS mode is open. */
    public void preconnect(RaftPeer peer) {
        if (preconnecting.add(peer.getId())) {
            Thread.ofVirtual().start(() -> connect(peer));
        }
    }

    private void connect(RaftPeer peer) {
        try {
            addRaftPeers(List.of(peer));
            if (!to(peer.getId()).matchesMode()) {
                prepareReplacement(peer);
            }
        } catch (IOException unreachable) {
            log.atDebug().setCause(unreachable).log("peer is unreachable");
        } finally {
            preconnecting.remove(peer.getId());
        }
    }

    private void prepareReplacement(RaftPeer peer) throws IOException {
        var replacement = new PeerConnection(peer, loops, tls);
        if (!replacement.awaitHandshake()) {
            log.atWarn()
                    .addKeyValue("peer", peer.getId())
                    .log("TLS handshake failed; the plain connection stays in use");
        } else if (getProxy(peer.getId()).matchesMode()) {
            replacement.close();
        } else {
            replacements.put(peer.getId(), replacement);
        }
    }

    @Override
    public void close() {
        super.close();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
}
