package io.gantry.control.kernel.raft;

import io.gantry.common.time.LoopThread;
import io.gantry.control.kernel.raft.transport.ChannelTls;
import io.gantry.control.kernel.raft.transport.PeerConnections;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.protocol.RaftPeer;

/** Keeps TLS connections to all members open, so that a failover waits for no handshake. */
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
        if (tls.connectsWithTls()) {
            for (RaftPeer peer : group.members().others(group.self())) {
                pools.forEach(pool -> pool.preconnect(peer));
            }
        }
        start();
    }
}
