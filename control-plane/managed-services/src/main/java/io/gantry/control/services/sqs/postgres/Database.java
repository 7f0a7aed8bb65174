package io.gantry.control.services.sqs.postgres;

import io.gantry.common.model.TaskId;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.client.DatabaseUrl;
import io.gantry.control.services.engines.core.Passwords;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.SqsState;
import io.gantry.control.services.sqs.core.StoreLifecycle;
import java.io.IOException;
import java.net.Socket;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.services.sqs.model.Message;

/** Runs statements on the message store of an account and region: the operator's server, or the primary of Gantry's. */
public final class Database {
    /** How long a call of the API waits for a store that is starting or failing over. */
    public static final Duration MAX_WAIT = Duration.ofSeconds(25);

    private static final Logger log = LoggerFactory.getLogger(Database.class);
    private static final Duration RETRY = Duration.ofMillis(200);
    private static final Duration MAX_POOL_WAIT = Duration.ofSeconds(2);
    private static final Duration MAX_SESSION_TIME_AGE = Duration.ofSeconds(2);
    private static final Duration MAX_MERGE_WAIT = Duration.ofMillis(100);
    private static final String DEADLOCK = "40P01";

    /** The states of a lost connection, a lack of resources, a shutdown and a server that has become a standby. */
    private static final Pattern TRANSIENT = Pattern.compile("08...|53...|57...|25006");

    /** When a statement is tried again. */
    enum Retry {
        NEVER,
        /** While it has certainly not taken effect. */
        UNLESS_SENT,
        /** It is safe to repeat. */
        ALWAYS
    }

    /** Reads one row. */
    interface Reader<T> {
        T read(ResultSet row) throws SQLException;
    }

    /** A function's argument of an array type, which the driver cannot derive from its elements. */
    record ArrayOf(String type, List<?> elements) {}

    private record TaskPool(TaskId task, ConnectionPool pool) {}

    final MergedCalls<StoredQueue.Outgoing, StoredQueue.Stored> sends = new MergedCalls<>(MAX_MERGE_WAIT);

    /** An entry is the place for one message. */
    final MergedCalls<Integer, Message> receives = new MergedCalls<>(MAX_MERGE_WAIT);

    /** A result says whether the receipt was rejected. */
    final MergedCalls<Receipt, Boolean> deletes = new MergedCalls<>(MAX_MERGE_WAIT);

    private final NodeContext node;
    private final TaskCommands tasks;
    private final @Nullable ConnectionPool external;
    private final Map<AccountRegion, TaskPool> pools = new ConcurrentHashMap<>();
    private final Map<Connection, Long> sessionTimes = Collections.synchronizedMap(new WeakHashMap<>());

    public Database(NodeContext node, TaskCommands tasks, @Nullable DatabaseUrl url) {
        this.node = node;
        this.tasks = tasks;
        external = url == null ? null : new ConnectionPool(() -> ConnectionPool.connect(url));
    }

    State state(AccountRegion region) {
        return node.replica().state().in(region);
    }

    /** Runs one statement as a transaction, and throws the API's error if that fails. */
    <T> List<T> query(AccountRegion region, Retry retry, String sql, Reader<T> reader, @Nullable Object... arguments) {
        long deadline = System.nanoTime()
                + (retry == Retry.NEVER || (external == null && !tasks.isBound()) ? 0 : MAX_WAIT.toNanos());
        while (true) {
            boolean sent = false;
            try {
                ConnectionPool pool = pool(region, retry == Retry.NEVER);
                Connection connection = pool.acquire(MAX_POOL_WAIT);
                sent = true;
                return run(pool, connection, sql, reader, arguments);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
                throw AwsErrors.unavailable("The node is stopping.");
            } catch (SQLException | IOException failure) {
                String state =
                        failure instanceof SQLException ofServer ? String.valueOf(ofServer.getSQLState()) : "08000";
                boolean mayHaveCommitted = sent && !state.equals(DEADLOCK);
                if (mayHaveCommitted && !TRANSIENT.matcher(state).matches()) {
                    log.atWarn().setCause(failure).log("a statement of the queues failed");
                    throw AwsErrors.of(500, "InternalError", "The queue engine failed. " + cause(failure));
                }
                if ((mayHaveCommitted && retry != Retry.ALWAYS) || System.nanoTime() - deadline >= 0) {
                    throw AwsErrors.unavailable("The queue engine is not available. " + cause(failure));
                }
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
    }

    private static String cause(Exception failure) {
        return String.valueOf((failure.getCause() instanceof IOException below ? below : failure).getMessage());
    }

    private <T> List<T> run(
            ConnectionPool pool, Connection connection, String sql, Reader<T> reader, @Nullable Object... arguments)
            throws SQLException {
        boolean broken = true;
        try {
            List<T> rows = execute(connection, sql, reader, arguments);
            broken = false;
            return rows;
        } catch (SQLException failure) {
            broken = !DEADLOCK.equals(failure.getSQLState());
            throw failure;
        } finally {
            pool.release(connection, broken);
        }
    }

    /**
     * The function {@code now_ms} bounds the server's clock by the time that this sets. It is set for the session,
     * since the driver may run the parts of one statement in separate transactions.
     */
    private void setTime(Connection connection) throws SQLException {
        long now = node.clock().nowMillis();
        Long set = sessionTimes.get(connection);
        if (set != null && Math.abs(now - set) < MAX_SESSION_TIME_AGE.toMillis()) {
            return;
        }
        try (PreparedStatement statement =
                connection.prepareStatement("SELECT set_config('gantry.now_ms', ?, false)")) {
            statement.setString(1, Long.toString(now));
            statement.execute();
        }
        sessionTimes.put(connection, now);
    }

    <T> List<T> execute(Connection connection, String sql, Reader<T> reader, @Nullable Object... arguments)
            throws SQLException {
        setTime(connection);
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < arguments.length; i++) {
                statement.setObject(
                        i + 1,
                        arguments[i] instanceof ArrayOf(String type, List<?> elements)
                                ? connection.createArrayOf(
                                        type,
                                        type.equals("bytea") ? elements.toArray(byte[][]::new) : elements.toArray())
                                : arguments[i]);
            }
            var all = new ArrayList<T>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    all.add(reader.read(rows));
                }
            }
            return all;
        }
    }

    /** Takes whether a store that does not serve calls will do. */
    ConnectionPool pool(AccountRegion region, boolean inAnyPhase) throws IOException {
        State state = state(region);
        Resource<MessageStore> store = SqsState.store(state);
        if (store == null) {
            throw new IOException("It is starting.");
        }
        if (!inAnyPhase && store.model().phase() != MessageStore.Phase.SERVING) {
            throw starting(state, store);
        }
        Passwords passwords = store.model().passwords();
        if (passwords == null) {
            if (external == null) {
                throw new IOException(
                        "These queues are in a database of the operator, but the node %s lacks the setting sqs-database."
                                .formatted(node.node()));
            }
            return external;
        }
        ServerCopy primary = StoreLifecycle.serving(state, store.id());
        Task task = primary == null ? null : primary.task();
        Worker worker = primary == null ? null : primary.worker();
        if (worker != null && !worker.connected() && worker.status() != Worker.Status.INACTIVE) {
            throw new IOException(
                    "Its worker %s is not connected. Unless a standby takes over, bring that back, or deregister it to give up its messages."
                            .formatted(worker.id()));
        }
        if (primary == null || task == null || worker == null || task.last() != Task.Status.RUNNING) {
            throw starting(state, store);
        }
        return pools.compute(region, (_, known) -> {
                    if (known != null && known.task().equals(task.id())) {
                        return known;
                    }
                    if (known != null) {
                        known.pool().closeIdle();
                    }
                    String id = store.id();
                    int member = primary.number();
                    return new TaskPool(
                            task.id(), new ConnectionPool(() -> connect(region, id, member, task, passwords)));
                })
                .pool();
    }

    private static IOException starting(State state, Resource<MessageStore> store) {
        return new IOException(
                Objects.requireNonNullElse(StoreLifecycle.obstacle(state, store.id()), "It is starting."));
    }

    /** A call that waits for a primary fails once that is replaced. */
    private Connection connect(AccountRegion region, String storeId, int member, Task task, Passwords passwords)
            throws SQLException, IOException {
        String password = new FieldCipher(node, region)
                .decrypt(passwords.master(), Passwords.BINDING, "The password of the queue engine");
        Socket socket = tasks.connect(region, task, StoreLifecycle.PORT, () -> {
            ServerCopy primary = StoreLifecycle.primary(state(region), storeId);
            return primary != null && primary.number() == member;
        });
        try {
            return TunnelFactory.connect(
                    socket,
                    new DatabaseUrl(
                            "localhost/" + StoreLifecycle.USER,
                            Map.of("user", StoreLifecycle.USER, "password", password)));
        } catch (SQLException failure) {
            socket.close();
            throw failure;
        }
    }
}
