package io.gantry.control.kernel.raft;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.raft.election.LeaderContact;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts an election as soon as the leader's port is closed, or it has been silent for the election timeout. Ratis'
 * randomized timer takes longer, and remains as a fallback.
 *
 * <p>Raft may elect at any time. But a node that alone cannot reach the leader must not depose it, so a majority has to
 * have lost it. Of these, only the one with the longest log stands, so that votes are not split.
 */
final class FastFailover {
    private static final Logger log = LoggerFactory.getLogger(FastFailover.class);

    private static final Duration TICK = Duration.ofMillis(50);

    /** The others may find out a moment later. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private final Group group;
    private final PeerStatusPoll peers;
    private final LeaderContact contact;
    private final AtomicBoolean leaderLost;
    private final Clock clock;
    private final Duration timeout;
    private volatile boolean closed;

    /**
     * A failover that does not watch yet.
     *
     * @param leaderLost is set while this node has lost its leader; {@link PeerStatus} tells the others
     */
    FastFailover(
            Group group,
            PeerStatusPoll peers,
            LeaderContact contact,
            AtomicBoolean leaderLost,
            Clock clock,
            Duration timeout) {
        this.group = group;
        this.peers = peers;
        this.contact = contact;
        this.leaderLost = leaderLost;
        this.clock = clock;
        this.timeout = timeout;
    }

    void start() {
        Thread.ofPlatform().daemon().name("raft-failover-" + group.self()).start(this::run);
    }

    void close() {
        closed = true;
    }

    private void run() {
        while (!closed) {
            try {
                RaftPeerId id = group.leader();
                RaftPeer leader = id == null ? null : group.members().find(id);
                if (leader != null && !leader.getId().equals(group.self())) {
                    watch(leader);
                    continue;
                }
                // A node that has just started helps a follower whose leader has ended.
                leaderLost.set(id == null && contact.allowsCampaign());
            } catch (RuntimeException | Error failed) {
                log.atWarn().setCause(failed).log("cannot watch the leader");
            }
            LockSupport.parkNanos(TICK.toNanos());
        }
    }

    /** Returns when another node leads. */
    private void watch(RaftPeer leader) {
        leaderLost.set(false);
        try (var port = new PortWatch(leader.getAddress(), TICK)) {
            long silentNanos = 0;
            long tickStart = clock.nanoTime();
            while (!closed && !isReplaced(leader.getId())) {
                boolean portClosed = port.awaitClosed();
                long now = clock.nanoTime();
                // While this process stands still it hears nothing, which is not the leader's
                // fault.
                long elapsed = Math.min(now - tickStart, 2 * TICK.toNanos());
                silentNanos = contact.isLaterThan(tickStart) ? 0 : silentNanos + elapsed;
                tickStart = now;
                if (portClosed || silentNanos >= timeout.toNanos()) {
                    replace(leader.getId(), portClosed ? "port closed" : "silent");
                } else {
                    leaderLost.set(false);
                }
            }
        }
    }

    private boolean isReplaced(RaftPeerId leader) {
        RaftPeerId current = group.leader();
        return current != null && !current.equals(leader);
    }

    /** Takes one tick. */
    private void replace(RaftPeerId leader, String cause) {
        long start = clock.nanoTime();
        while (clock.nanoTime() - start < TICK.toNanos() && !isReplaced(leader)) {
            // The leader's last entries may still change whose log is the longest.
            leaderLost.set(!contact.isServing());
            long term = group.division().getInfo().getCurrentTerm();
            if (leader.equals(group.leader())
                    && group.self()
                            .equals(heir(group.members(), peers.without(leader).join()))
                    && !contact.isLaterThan(start)) {
                if (contact.choice().tryStartElection(term, () -> group.stand(leader))) {
                    log.atInfo()
                            .addKeyValue("leader", leader)
                            .addKeyValue("cause", cause)
                            .log("the leader is lost; starting an election");
                }
                LockSupport.parkNanos(TICK.toNanos());
                return;
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    /** Who shall stand for election; null if the leader may still be there for a majority. */
    static @Nullable RaftPeerId heir(RaftMembers members, Map<RaftPeerId, PeerStatus> answers) {
        var bereft = new HashMap<>(answers);
        bereft.values().removeIf(standing -> !standing.deserted());
        if (!members.isMajority(bereft.keySet())) {
            return null;
        }
        return bereft.entrySet().stream()
                .min(Map.Entry.<RaftPeerId, PeerStatus>comparingByValue(PeerStatus.MOST_OF_LOG)
                        .thenComparing(entry -> entry.getKey().toString()))
                .map(Map.Entry::getKey)
                .orElse(null);
    }
}
