package io.gantry.control.kernel.raft;

import io.gantry.common.time.Timers;
import io.gantry.control.kernel.raft.election.LeaderContact;
import io.gantry.control.kernel.raft.transport.NewNodeProgress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a leader step down when it has lost its majority, or when its own disk hangs. A follower that is late with its
 * acknowledgements but answers a status request has a slow disk, and counts as present. Ratis' own checks run only
 * while no entries are appended. Runs on the loop.
 */
final class QuorumCheck {
    private static final Logger log = LoggerFactory.getLogger(QuorumCheck.class);

    private static final int CHECKS_PER_TIMEOUT = 4;

    /** Longer than the leader may lag if all disks are equally slow. */
    private static final int MAX_STUCK_CHECKS = 3 * CHECKS_PER_TIMEOUT;

    private final Group group;
    private final PeerStatusPoll peers;
    private final Supplier<List<LogAppender>> appenders;
    private final LeaderContact contact;
    private final Timers loop;
    private final Duration timeout;
    private volatile boolean closed;
    private long flushedIndex;
    private int stuckChecks;

    QuorumCheck(
            Group group,
            PeerStatusPoll peers,
            Supplier<List<LogAppender>> appenders,
            LeaderContact contact,
            Timers loop,
            Duration timeout) {
        this.group = group;
        this.peers = peers;
        this.appenders = appenders;
        this.contact = contact;
        this.loop = loop;
        this.timeout = timeout;
    }

    void start() {
        loop.after(timeout.dividedBy(CHECKS_PER_TIMEOUT), this::check);
    }

    void close() {
        closed = true;
    }

    private void check() {
        if (closed) {
            return;
        }
        appenders.get().forEach(NewNodeProgress::checkIfAdding);
        if (isDiskStuck()) {
            stuckChecks = 0;
            contact.abstain();
            stepDown("this node's disk hangs");
        }
        if (lacksMajority(Set.of())) {
            long term = group.division().getInfo().getCurrentTerm();
            var _ = peers.answers().thenAccept(up -> loop.run(() -> decide(term, up.keySet())));
        } else {
            start();
        }
    }

    private void decide(long term, Set<RaftPeerId> up) {
        if (!closed && term == group.division().getInfo().getCurrentTerm() && lacksMajority(up)) {
            stepDown("no majority answers");
        }
        start();
    }

    private void stepDown(String cause) {
        // First, because the log file may be on the disk that hangs.
        var _ = group.transfer(null, timeout.toMillis());
        log.atWarn().addKeyValue("cause", cause).log("stepping down");
    }

    /** Ratis commits no entry that the leader has not flushed, although a majority has it. */
    private boolean isDiskStuck() {
        long flushed = group.division().getRaftLog().getFlushIndex();
        Set<RaftPeerId> ahead = appenders.get().stream()
                .map(LogAppender::getFollower)
                .filter(follower -> follower.getMatchIndex() > flushed)
                .map(FollowerInfo::getId)
                .collect(Collectors.toSet());
        boolean stuck =
                flushed == flushedIndex && !ahead.isEmpty() && group.members().isMajority(ahead);
        flushedIndex = flushed;
        stuckChecks = stuck ? stuckChecks + 1 : 0;
        return stuckChecks >= MAX_STUCK_CHECKS;
    }

    private boolean lacksMajority(Set<RaftPeerId> up) {
        var present = new HashSet<>(up);
        present.add(group.self());
        for (LogAppender appender : appenders.get()) {
            FollowerInfo follower = appender.getFollower();
            if (follower.getLastRpcResponseTime().elapsedTimeMs() < timeout.toMillis()) {
                present.add(follower.getId());
            }
        }
        return group.division().getInfo().isLeader() && !group.members().isMajority(present);
    }
}
