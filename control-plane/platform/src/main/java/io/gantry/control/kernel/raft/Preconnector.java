package io.gantry.control.kernel.raft;

import io.gantry.common.time.LoopThread;
import io.gantry.control.kernel.raft.transport.ChannelTls;
import io.gantry.control.kernel.raft.transport.PeerAddresses;
import io.gantry.control.kernel.raft.transport.PeerConnections;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Keeps all members' names resolved and TLS connections to them open, so that a failover waits for no lookup or
 * handshake.
 */
final class Preconnector {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Group group;
    private final ChannelTls tls;
    private final List<PeerConnections> pools;
    private final LoopThread loop;

    Preconnector(Group group, ChannelTls tls, List<PeerConnections> pools, LoopThread loop) {
        this.group = group;
        this.tls = tls;
        this.pools = List.copyOf(pools);
        this.loop = loop;
    }

    /** Runs until the loop is closed. */
    void start() {
        var _ = loop.after(INTERVAL, this::reconcile);
    }

    private void reconcile() {
        for (RaftPeer peer : group.members().others(group.self())) {
            PeerAddresses.SYSTEM.refresh(peer.getAddress());
            if (tls.connectsWithTls()) {
                pools.forEach(pool -> pool.preconnect(peer));
            }
        }
        start();
    }
}
