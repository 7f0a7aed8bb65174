package io.gantry.control.kernel.raft;

import io.gantry.common.time.Clock;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.util.NetUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Has a successor elected as soon as the leader's process has ended: its connections close, and
 * nobody is left at its port. The silence after which Ratis looks for a successor must be longer,
 * as it may also mean that the leader is only slow; it remains for machines that vanish.
 *
 * <p>Raft may elect at any time. But a node that alone cannot reach the leader must not depose it,
 * so a majority has to have found its port deserted. Of these, the one with most of the log stands,
 * and no other, so that votes are not split.
 */
final class FastFailover {
    private static final Logger log = LoggerFactory.getLogger(FastFailover.class);

    private static final int BETWEEN_LOOKS_MILLIS = 1_000;

    /** For whoever takes connections and closes them at once, as a proxy may do. */
    private static final Duration BETWEEN_CONNECTIONS = Duration.ofMillis(100);

    /** The others may find out a moment later. */
    private static final Duration BETWEEN_CALLS = Duration.ofMillis(5);

    private final Group group;
    private final PeerStatusPoll rollCall;
    private final AtomicBoolean deserted;
    private final Clock clock;
    private final Duration patience;
    private volatile @Nullable RaftPeerId watched;

    /**
     * Watches nobody yet.
     *
     * @param deserted is set while nobody is at the leader's port; {@link PeerStatus} tells the
     *     others
     * @param patience after which Ratis will look for a successor by itself
     */
    FastFailover(
            Group group,
            PeerStatusPoll rollCall,
            AtomicBoolean deserted,
            Clock clock,
            Duration patience) {
        this.group = group;
        this.rollCall = rollCall;
        this.deserted = deserted;
        this.clock = clock;
        this.patience = patience;
    }

    /** Watches that node from now on, unless it is this one. One call at a time. */
    void leaderIs(RaftPeerId leader) {
        if (leader.equals(watched) && !deserted.get()) {
            return;
        }
        close();
        RaftPeer peer = group.members().find(leader);
        if (peer != null && !leader.equals(group.self())) {
            watched = leader;
            Thread.ofVirtual().name("raft-succession").start(() -> watch(peer));
        }
    }

    /** Watches nobody any more. */
    void close() {
        watched = null;
        deserted.set(false);
    }

    private void watch(RaftPeer leader) {
        while (leader.getId().equals(watched)) {
            long began = clock.nanoTime();
            try {
                holdConnection(leader);
            } catch (ConnectException refused) {
                succeed(leader.getId());
                return;
            } catch (IOException broken) {
                log.atDebug().setCause(broken).log("the leader does not answer");
            }
            LockSupport.parkNanos(BETWEEN_CONNECTIONS.toNanos() - (clock.nanoTime() - began));
        }
    }

    /** Returns when the connection has ended, or another node leads. */
    private void holdConnection(RaftPeer leader) throws IOException {
        try (var socket = new Socket()) {
            socket.setSoTimeout(BETWEEN_LOOKS_MILLIS);
            socket.connect(NetUtils.createSocketAddr(leader.getAddress()), BETWEEN_LOOKS_MILLIS);
            // The leader sends nothing, and closes a silent connection after a few seconds.
            boolean open = true;
            while (open && leader.getId().equals(watched)) {
                try {
                    open = socket.getInputStream().read() >= 0;
                } catch (SocketTimeoutException silent) {
                    open = true;
                }
            }
        }
    }

    private void succeed(RaftPeerId leader) {
        deserted.set(true);
        long began = clock.nanoTime();
        while (leader.equals(group.leader()) && clock.nanoTime() - began < patience.toNanos()) {
            RaftPeerId heir = heir(group.members(), rollCall.answers().join());
            if (heir != null) {
                if (heir.equals(group.self())) {
                    log.atInfo().addKeyValue("leader", leader).log("the leader has ended");
                    group.stand(leader);
                }
                return;
            }
            LockSupport.parkNanos(BETWEEN_CALLS.toNanos());
        }
    }

    /** Who shall stand for election; null if the leader may still be there for a majority. */
    static @Nullable RaftPeerId heir(Members members, Map<RaftPeerId, PeerStatus> answers) {
        var bereft = new HashMap<>(answers);
        bereft.values().removeIf(standing -> !standing.deserted());
        if (!members.isMajority(bereft.keySet())) {
            return null;
        }
        return bereft.entrySet().stream()
                .min(
                        Map.Entry.<RaftPeerId, PeerStatus>comparingByValue(PeerStatus.MOST_OF_LOG)
                                .thenComparing(entry -> entry.getKey().toString()))
                .map(Map.Entry::getKey)
                .orElse(null);
    }
}
