package io.gantry.control.services.sqs.postgres;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.sqs.core.Depth;
import io.gantry.control.services.sqs.postgres.Database.ArrayOf;
import io.gantry.control.services.sqs.postgres.Database.Retry;
import java.sql.ResultSet;
import java.util.List;

/** Measures the queues of a store by their engine names, and deletes what is outdated. */
public record StoreContents(Database database, AccountRegion region) {
    /**
     * What a queue holds.
     *
     * @param ageMillis since the arrival of its oldest message
     * @param retainedMillis since the earliest send, which for a dead letter was to another queue
     */
    public record Measurement(Depth depth, long bytes, long ageMillis, long retainedMillis) {}

    static ArrayOf keys(List<String> engineNames) {
        return new ArrayOf("uuid", engineNames.stream().map(StoredQueue::key).toList());
    }

    /** In the order of the names. Takes whether it waits for a store that is not available. */
    public List<Measurement> measure(List<String> engineNames, boolean waits) {
        return database.query(
                region,
                waits ? Retry.ALWAYS : Retry.NEVER,
                "SELECT m.* FROM unnest(?) WITH ORDINALITY each (q, n), measure(q, (SELECT now_ms())) m ORDER BY n",
                row -> new Measurement(
                        new Depth(row.getLong("visible"), row.getLong("in_flight"), row.getLong("delayed")),
                        row.getLong("bytes"),
                        row.getLong("age_ms"),
                        row.getLong("retained_ms")),
                keys(engineNames));
    }

    /** Deletes some of a queue's older messages; returns whether it had any. */
    public boolean expire(String engineName, int retentionSeconds) {
        return database.query(
                        region,
                        Retry.NEVER,
                        "SELECT expire(?, ?)",
                        row -> row.getBoolean(1),
                        StoredQueue.key(engineName),
                        retentionSeconds)
                .getFirst();
    }

    public void cleanUp() {
        var _ = database.query(region, Retry.NEVER, "SELECT clean_up()", ResultSet::getRow);
    }
}
