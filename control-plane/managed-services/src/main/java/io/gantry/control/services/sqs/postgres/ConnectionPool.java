package io.gantry.control.services.sqs.postgres;

import io.gantry.control.services.engines.client.DatabaseUrl;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.postgresql.Driver;

/** Holds this node's connections to one server. It has no thread, and connects when a call needs that. */
final class ConnectionPool {
    static final int MAX_CONNECTIONS = 16;

    private static final int MAX_CONNECT_SECONDS = 5;
    private static final int MAX_REPLY_SECONDS = 20;
    private static final int MAX_VALIDATION_SECONDS = 2;
    private static final long MAX_UNVALIDATED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Each statement has one good plan, whatever the statistics say. An operator's defaults must not weaken a commit.
     */
    private static final String SETTINGS = """
    SET search_path = gantry_sqs; SET default_transaction_isolation = 'read committed'; SET statement_timeout = 0;
    SET plan_cache_mode = force_generic_plan; SET jit = off; SET enable_seqscan = off; SET enable_bitmapscan = off;
    SET enable_sort = off; SET max_parallel_workers_per_gather = 0;
    SELECT set_config('synchronous_commit', 'on', false) WHERE current_setting('synchronous_commit') <> 'remote_apply'""";

    /** Opens a connection. */
    interface Source {
        Connection open() throws SQLException, IOException;
    }

    private record Idle(Connection connection, long sinceNanos) {}

    private final Source source;
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS, true);
    private final Deque<Idle> idle = new ConcurrentLinkedDeque<>();

    ConnectionPool(Source source) {
        this.source = source;
    }

    static Connection connect(DatabaseUrl url) throws SQLException {
        var properties = new Properties();
        properties.putAll(Map.of(
                "ApplicationName", "gantry",
                "connectTimeout", Integer.toString(MAX_CONNECT_SECONDS),
                "socketTimeout", Integer.toString(MAX_CONNECT_SECONDS),
                "tcpKeepAlive", "true",
                "prepareThreshold", "1",
                "logServerErrorDetail", "false"));
        properties.putAll(url.properties());
        if (url.address().contains(",")) {
            properties.putAll(Map.of("targetServerType", "primary", "hostRecheckSeconds", "1"));
        }
        Connection connection = new Driver().connect("jdbc:postgresql://" + url.address(), properties);
        if (connection == null) {
            throw new SQLException("The driver does not accept " + url);
        }
        return connection;
    }

    /** A connection that does not count against the limit. The first one creates or migrates the schema. */
    Connection open() throws SQLException, IOException {
        Connection connection = source.open();
        try (Statement statement = connection.createStatement()) {
            connection.setNetworkTimeout(Runnable::run, 1_000 * MAX_REPLY_SECONDS);
            statement.execute(SETTINGS);
            SchemaMigrations.migrate(statement);
            return connection;
        } catch (SQLException | IOException failure) {
            close(connection);
            throw failure;
        }
    }

    /** The caller must release it. */
    Connection acquire(Duration maxWait) throws SQLException, IOException, InterruptedException {
        if (!permits.tryAcquire(maxWait.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IOException("All connections to it are busy.");
        }
        try {
            Idle last = idle.poll();
            if (last == null) {
                return open();
            }
            if (System.nanoTime() - last.sinceNanos() < MAX_UNVALIDATED_NANOS
                    || last.connection().isValid(MAX_VALIDATION_SECONDS)) {
                return last.connection();
            }
            close(last.connection());
            closeIdle();
            return open();
        } catch (SQLException | IOException | RuntimeException failure) {
            permits.release();
            throw failure;
        }
    }

    /** The other connections have probably ended with a broken one. */
    void release(Connection connection, boolean broken) {
        if (broken) {
            close(connection);
            closeIdle();
        } else {
            idle.push(new Idle(connection, System.nanoTime()));
        }
        permits.release();
    }

    void closeIdle() {
        for (Idle each = idle.poll(); each != null; each = idle.poll()) {
            close(each.connection());
        }
    }

    private static void close(Connection connection) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException ignored) {
            // It has ended already.
        }
    }
}
