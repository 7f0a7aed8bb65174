package io.gantry.control.services.sqs.postgres;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.postgres.Database.Retry;
import java.sql.ResultSet;
import java.util.List;
import java.util.UUID;

/** The store's own record of the queues of an account and region, which outlasts a restore of the control plane. */
public record QueueCatalog(Database database, AccountRegion region) {
    /**
     * A queue that has had messages.
     *
     * @param usedAtMillis the log's time when a node last began to use it
     */
    public record Entry(UUID key, String name, long usedAtMillis, long messages) {}

    public static UUID key(String engineName) {
        return StoredQueue.key(engineName);
    }

    private String owner() {
        return region.account() + '/' + region.region();
    }

    /** Takes whether it waits for a store that is not available. */
    public void register(Resource<QueueRow> row, long nowMillis, boolean waits) {
        var _ = database.query(
                region,
                waits ? Retry.ALWAYS : Retry.NEVER,
                "SELECT register_queue(?, ?, ?, ?)",
                ResultSet::getRow,
                key(row.model().engineName()),
                owner(),
                row.id(),
                nowMillis);
    }

    public List<Entry> list() {
        return database.query(
                region,
                Retry.NEVER,
                "SELECT queue, name, used_at, (SELECT sum(messages) FROM totals t WHERE t.queue = q.queue) FROM queues q WHERE owner = ?",
                row -> new Entry(row.getObject(1, UUID.class), row.getString(2), row.getLong(3), row.getLong(4)),
                owner());
    }

    /** Moves some messages to a queue; returns whether there were any. */
    public boolean merge(UUID from, QueueRow into) {
        return database.query(
                        region,
                        Retry.NEVER,
                        "SELECT merge_queue(?, ?)",
                        row -> row.getBoolean(1),
                        from,
                        key(into.engineName()))
                .getFirst();
    }

    public void remove(UUID key) {
        var _ = database.query(
                region, Retry.NEVER, "DELETE FROM queues WHERE queue = ? RETURNING queue", ResultSet::getRow, key);
    }
}
