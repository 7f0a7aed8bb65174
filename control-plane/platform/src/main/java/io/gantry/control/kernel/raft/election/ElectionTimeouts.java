package io.gantry.control.kernel.raft.election;

import io.gantry.common.check.Check;
import java.lang.reflect.Field;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Ratis' one fixed range of timeouts by a range for each role. Ratis takes the heartbeat interval, a
 * follower's timer, a candidate's wait for votes and a leader's wait for its followers from the same two values, so no
 * election would end on a disk that is slower than the upper one.
 */
public final class ElectionTimeouts implements DivisionProperties {
    private record Range(long minMillis, long maxMillis) {}

    private final long timeoutMillis;
    private final long heartbeatMillis;
    private final Backoff backoff = new Backoff();

    /** Ratis reads both bounds separately, and its timer dies if a change of role swaps them. */
    private final ThreadLocal<Long> lastMinMillis = ThreadLocal.withInitial(() -> 0L);

    private volatile @Nullable DivisionInfo node;

    /**
     * Timeouts that are not installed yet.
     *
     * @param timeout silence after which a leader is replaced
     * @param heartbeat time between a leader's messages to an idle follower
     */
    public ElectionTimeouts(Duration timeout, Duration heartbeat) {
        this.timeoutMillis = timeout.toMillis();
        this.heartbeatMillis = heartbeat.toMillis();
    }

    /** Makes a division that has not started use these timeouts. Ratis has no API for that. */
    public void install(RaftServer.Division division) {
        node = division.getInfo();
        try {
            field(division, "divisionProperties").set(division, this);
            // The first election has a fixed range of its own.
            ((AtomicBoolean) field(division, "firstElectionSinceStartup").get(division)).set(false);
            // How long a leader that lost its majority abstains; Ratis takes it from the setting
            // that turns off the step-down after a pause.
            field(division, "leaderStepDownWaitTime").set(division, millis(timeoutMillis));
        } catch (ReflectiveOperationException changed) {
            throw new LinkageError("this version of Ratis is not supported", changed);
        }
    }

    private static Field field(RaftServer.Division division, String name) throws NoSuchFieldException {
        Field field = division.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    public Duration configured() {
        return Duration.ofMillis(timeoutMillis);
    }

    /** The election timeout with the current back-off. */
    Duration current() {
        return configured().multipliedBy(factor());
    }

    /** The longest time for which a candidate waits for votes. */
    public Duration voteTimeout() {
        return current().multipliedBy(3);
    }

    /** Tells the back-off that this term has a leader, which may end before Ratis asks again. */
    void leaderSeen(long term) {
        var _ = backoff.observe(term, true);
    }

    long term() {
        return node().getCurrentTerm();
    }

    private DivisionInfo node() {
        return Check.present(node, "the division");
    }

    private int factor() {
        return backoff.observe(term(), node().getLeaderId() != null);
    }

    private Range range() {
        int factor = factor();
        if (node().isLeader()) {
            // Heartbeats are due after half the lower bound. The upper one is a fallback: the
            // quorum check notices a lost majority sooner, and tells it from slow disks.
            return new Range(2 * heartbeatMillis, 10 * timeoutMillis * factor);
        }
        if (node().isCandidate()) {
            return new Range(2 * timeoutMillis * factor, voteTimeout().toMillis());
        }
        if (node().getLeaderId() != null) {
            // A fallback too: followers that agree on a successor do so after one timeout.
            return new Range(3 * timeoutMillis / 2, 2 * timeoutMillis);
        }
        // There is no leader to depose, and LeaderContact protects a candidate that has our vote.
        return new Range(timeoutMillis * factor / 8, timeoutMillis * factor / 4);
    }

    @Override
    public TimeDuration minRpcTimeout() {
        long min = range().minMillis();
        lastMinMillis.set(min);
        return millis(min);
    }

    @Override
    public TimeDuration maxRpcTimeout() {
        return millis(Math.max(range().maxMillis(), lastMinMillis.get()));
    }

    @Override
    public TimeDuration rpcSleepTime() {
        return RaftServerConfigKeys.Rpc.SLEEP_TIME_DEFAULT;
    }

    @Override
    public TimeDuration rpcSlownessTimeout() {
        return RaftServerConfigKeys.Rpc.SLOWNESS_TIMEOUT_DEFAULT;
    }

    private static TimeDuration millis(long millis) {
        return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
    }
}
