package io.gantry.control.kernel.raft.transport;

import io.gantry.common.time.Timers;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Has a leader tell the others at once what has been committed, also when no more entries follow that would say so by
 * the way: whoever waits for a write on another node waits for this, and the next heartbeat may be 75 ms away. Ratis
 * can put every commit into the log instead, which costs each write a second round over all disks.
 */
public final class CommitNotices {
    /** Doubles before each repetition for a follower that has not confirmed a commit. */
    private static final Duration FIRST = Duration.ofNanos(500_000);

    /** Entries that follow each other within this time tell of the commits before them. */
    private static final Duration STREAMING = Duration.ofMillis(10);

    /** After which a heartbeat is due anyway. */
    private static final Duration LONGEST = Duration.ofMillis(50);

    private final Timers loop;
    private final AtomicBoolean deferred = new AtomicBoolean();
    private volatile long requestedAtNanos = System.nanoTime();
    private volatile long appliedAtNanos = System.nanoTime();
    private final Set<LogAppender> appenders = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Used on the loop only. */
    private Timers.Timer repetition = () -> {};

    public CommitNotices(Timers loop) {
        this.loop = loop;
    }

    /** Tells a follower too, for as long as this node leads. */
    LogAppender with(LogAppender appender) {
        appenders.add(appender);
        return appender;
    }

    /** The appenders of the followers; empty unless this node leads. */
    public List<LogAppender> appenders() {
        appenders.removeIf(appender -> !appender.isRunning());
        return List.copyOf(appenders);
    }

    /** This node has applied an entry; called by the thread that applies. */
    public void applied() {
        if (appenders.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        boolean streaming = now - appliedAtNanos < STREAMING.toNanos();
        appliedAtNanos = now;
        if (!streaming || now - requestedAtNanos < LONGEST.toNanos()) {
            tellSoon();
        } else if (deferred.compareAndSet(false, true)) {
            loop.after(STREAMING, this::endDeferral);
        }
    }

    /** Another node has sent a write or a read barrier, so it may wait for a commit. */
    void requested() {
        requestedAtNanos = System.nanoTime();
        if (deferred.get()) {
            tellSoon();
        }
    }

    private void endDeferral() {
        deferred.set(false);
        long left = STREAMING.toNanos() - (System.nanoTime() - appliedAtNanos);
        if (left <= 0) {
            tellSoon();
        } else if (deferred.compareAndSet(false, true)) {
            loop.after(Duration.ofNanos(left), this::endDeferral);
        }
    }

    private void tellSoon() {
        if (scheduled.compareAndSet(false, true)) {
            loop.run(() -> {
                scheduled.set(false);
                repetition.cancel();
                tell(FIRST);
            });
        }
    }

    private void tell(Duration waited) {
        boolean all = true;
        for (LogAppender appender : appenders()) {
            FollowerInfo follower = appender.getFollower();
            if (follower.getCommitIndex() < appender.getRaftLog().getLastCommittedIndex()) {
                all = false;
                if (!appender.hasAppendEntries()) {
                    appender.triggerHeartbeat();
                }
            }
        }
        // One that is still writing the entries has to hear of it later.
        Duration next = waited.multipliedBy(2);
        if (!all && next.compareTo(LONGEST) < 0) {
            repetition = loop.after(next, () -> tell(next));
        }
    }
}
