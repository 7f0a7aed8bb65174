package io.gantry.control.kernel.raft.transport;

import static io.gantry.control.kernel.raft.transport.Proxies.invoke;
import static io.gantry.control.kernel.raft.transport.Proxies.proxy;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Replaces a log appender that failed with an exception, and keeps its follower's progress. Ratis 3.3.1 would treat the
 * member as a new node from then on: no node could be added while the member is down, and a failed add would stop
 * replication to it for the rest of the term.
 */
final class RestartingAppender {
    /** Keeps a recurring exception from causing a busy loop. */
    private static final Duration RESTART_DELAY = Duration.ofMillis(100);

    /** Consecutive restarts without a replicated entry, after which an add is left to time out. */
    private static final int MAX_NEW_NODE_RESTARTS = 20;

    private final LeaderState leader;
    private final Function<LeaderState, LogAppender> factory;
    private volatile LogAppender current;
    private volatile boolean stopped;
    private int restarts;
    private long lastMatchIndex;

    private RestartingAppender(LeaderState original, Function<LeaderState, LogAppender> factory) {
        this.factory = factory;
        this.leader = proxy(LeaderState.class, (_, method, arguments) -> {
            if (method.getName().equals("restart")) {
                restart();
                return null;
            }
            return invoke(original, method, arguments);
        });
        this.current = factory.apply(leader);
    }

    /** An appender that delegates to the latest one from {@code factory}. */
    @SuppressWarnings("ReferenceEquality") // Ratis removes appenders by identity.
    static LogAppender create(LeaderState leader, Function<LeaderState, LogAppender> factory) {
        var appender = new RestartingAppender(leader, factory);
        return proxy(LogAppender.class, (self, method, arguments) -> switch (method.getName()) {
            case "stopAsync" -> appender.stop();
            case "equals" -> self == arguments[0];
            case "hashCode" -> appender.hashCode();
            default -> invoke(appender.current, method, arguments);
        });
    }

    /** Runs on the failed appender's thread, which a stop interrupts. Ratis has logged the cause. */
    private void restart() {
        LockSupport.parkNanos(RESTART_DELAY.toNanos());
        long matchIndex = current.getFollower().getMatchIndex();
        restarts = matchIndex == lastMatchIndex ? restarts + 1 : 1;
        lastMatchIndex = matchIndex;
        if (restarts > MAX_NEW_NODE_RESTARTS) {
            awaitEndOfAdd();
        }
        synchronized (this) {
            if (!stopped) {
                current = factory.apply(leader);
                current.start();
            }
        }
    }

    /**
     * Sends nothing more to a new node, so that Ratis times the add out; each restart's heartbeat would count as
     * progress. Polls because the quorum check sees only running appenders. Returns at once for a member.
     */
    private void awaitEndOfAdd() {
        while (!stopped && NewNodeProgress.checkIfAdding(current)) {
            LockSupport.parkNanos(RESTART_DELAY.toNanos());
        }
    }

    private synchronized CompletableFuture<?> stop() {
        stopped = true;
        return current.stopAsync();
    }
}
