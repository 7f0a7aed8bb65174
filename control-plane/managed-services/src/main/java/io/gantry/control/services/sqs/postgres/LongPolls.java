package io.gantry.control.services.sqs.postgres;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.postgres.Database.ArrayOf;
import io.gantry.control.services.sqs.postgres.Database.Retry;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes this node's long polls of one account and region, which hold no connection while they wait. A sender wakes one
 * of its own node, and notifies the other nodes. A periodic check finds what became visible in any other way.
 */
public final class LongPolls {
    private static final Logger log = LoggerFactory.getLogger(LongPolls.class);
    private static final int CHECK_MILLIS = 500;
    private static final Duration MIN_NOTIFY_INTERVAL = Duration.ofMillis(20);
    private static final Duration MAX_IDLE = Duration.ofSeconds(30);

    /** The polls of one queue. A permit lets one of them try again. */
    private static final class Waiters {
        final Semaphore permit = new Semaphore(0, true);
        int count;
    }

    private final Database database;
    private final AccountRegion region;
    private final String channel;
    private final String origin = UUID.randomUUID() + " ";
    private final Map<String, Waiters> waiting = new HashMap<>();
    private final Set<String> unannounced = new HashSet<>();
    private boolean listening;
    private boolean notifying;
    private long polledAtNanos;

    public LongPolls(Database database, AccountRegion region) {
        this.database = database;
        this.region = region;
        channel = "gantry_sqs_"
                + StoredQueue.key(region.account() + '/' + region.region())
                        .toString()
                        .replace("-", "");
    }

    /**
     * Repeats a receive of at most {@code max} messages until it has some, or until a time of {@link System#nanoTime}.
     */
    public <T> List<T> poll(String queue, int max, long endNanos, Supplier<List<T>> receive) {
        Waiters waiters = enter(queue);
        try {
            List<T> received;
            do {
                received = receive.get();
            } while (received.isEmpty()
                    && endNanos - System.nanoTime() > 0
                    && waiters.permit.tryAcquire(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            if (received.size() == max) {
                wake(queue);
            }
            return received;
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            leave(queue, waiters);
        }
    }

    private synchronized Waiters enter(String queue) {
        Waiters waiters = waiting.computeIfAbsent(queue, _ -> new Waiters());
        waiters.count++;
        if (!listening) {
            listening = true;
            Thread.startVirtualThread(this::listen);
        }
        return waiters;
    }

    private synchronized void leave(String queue, Waiters waiters) {
        polledAtNanos = System.nanoTime();
        if (--waiters.count == 0) {
            waiting.remove(queue);
        }
    }

    private synchronized void wake(String queue) {
        Waiters waiters = waiting.get(queue);
        if (waiters != null && waiters.permit.availablePermits() == 0) {
            waiters.permit.release();
        }
    }

    /** Says that a queue may have a visible message. A NOTIFY within each send would make all commits wait in turn. */
    public synchronized void announce(String queue) {
        wake(queue);
        unannounced.add(origin + queue);
        if (!notifying) {
            notifying = true;
            Thread.startVirtualThread(this::notifyOthers);
        }
    }

    private synchronized List<String> takeUnannounced() {
        List<String> taken = List.copyOf(unannounced);
        unannounced.clear();
        notifying = !taken.isEmpty();
        return taken;
    }

    private void notifyOthers() {
        for (var payloads = takeUnannounced(); !payloads.isEmpty(); payloads = takeUnannounced()) {
            try {
                var _ = database.query(
                        region,
                        Retry.NEVER,
                        "SELECT pg_notify(?, unnest(?))",
                        ResultSet::getRow,
                        channel,
                        new ArrayOf("text", payloads));
            } catch (RuntimeException unavailable) {
                log.atDebug().setCause(unavailable).log("other nodes were not notified");
            }
            LockSupport.parkNanos(MIN_NOTIFY_INTERVAL.toNanos());
        }
    }

    private synchronized boolean isIdle() {
        return waiting.isEmpty() && System.nanoTime() - polledAtNanos > MAX_IDLE.toNanos();
    }

    private synchronized boolean stopIfIdle() {
        listening = !isIdle();
        return !listening;
    }

    private void listen() {
        while (!stopIfIdle()) {
            try (Connection connection = database.pool(region, false).open();
                    Statement statement = connection.createStatement()) {
                statement.execute("LISTEN " + channel);
                while (!isIdle()) {
                    wakeThoseWithMessages(connection);
                    awaitNotifications(connection.unwrap(PGConnection.class));
                }
            } catch (SQLException | IOException | RuntimeException unavailable) {
                log.atDebug().setCause(unavailable).log("long polls get no notifications");
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS));
            }
        }
    }

    private void awaitNotifications(PGConnection connection) throws SQLException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS);
        for (int left = CHECK_MILLIS; left > 0; left = (int) TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime())) {
            for (PGNotification each : connection.getNotifications(left)) {
                if (!each.getParameter().startsWith(origin)) {
                    wake(each.getParameter().substring(each.getParameter().indexOf(' ') + 1));
                }
            }
        }
    }

    private synchronized List<String> waitingQueues() {
        return List.copyOf(waiting.keySet());
    }

    private void wakeThoseWithMessages(Connection connection) throws SQLException {
        State state = database.state(region);
        List<Resource<QueueRow>> queues = waitingQueues().stream()
                .flatMap(name -> Stream.ofNullable(SqsState.QUEUES.find(state, name)))
                .toList();
        database.execute(
                        connection,
                        "SELECT n FROM unnest(?) WITH ORDINALITY each (q, n) WHERE has_visible(q)",
                        row -> queues.get(row.getInt(1) - 1).id(),
                        StoreContents.keys(queues.stream()
                                .map(each -> each.model().engineName())
                                .toList()))
                .forEach(this::wake);
    }
}
