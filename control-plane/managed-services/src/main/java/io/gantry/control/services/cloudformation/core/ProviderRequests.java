package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Deadline;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Stores the requests of custom resources and their responses, in the home state. */
public final class ProviderRequests {
    public static final Table<String, Row> TABLE = Table.of("cloudformation.providerRequests", Row.class, Row::id);

    /** A new leader must still find the response after a long outage. */
    private static final long RETENTION_MILLIS = Duration.ofDays(1).toMillis();

    /**
     * One request to a provider.
     *
     * @param secret the part of the ResponseURL that only the provider learns
     * @param timeoutMillis when the response is overdue
     * @param attemptMillis when the latest attempt began, or failed
     * @param outcome of that attempt: null while unknown, empty if it was accepted, else the error
     * @param response the JSON that the provider sent
     */
    public record Row(
            String id,
            String secret,
            long timeoutMillis,
            int attempts,
            long attemptMillis,
            @Nullable String outcome,
            @Nullable Content response) {}

    /** Reserves the next attempt to send a request. The first creates the row. */
    public record Attempt(String id, int number, String secret, long timeoutMillis) implements Command {}

    /** Records how the webhook answered an attempt. */
    public record Finish(String id, int number, String outcome) implements Command {}

    /** Records a provider's response. The first one counts. */
    public record Respond(String id, Content response) implements Command {}

    /** The end of a row's retention, by its id. */
    public enum Expiry implements Deadline.Kind {
        EXPIRE_PROVIDER_REQUEST
    }

    private ProviderRequests() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command(
                        "cloudformation.attemptProviderRequest",
                        FeatureLevel.V2,
                        Attempt.class,
                        ProviderRequests::attempt)
                .command(
                        "cloudformation.finishProviderRequest", FeatureLevel.V2, Finish.class, ProviderRequests::finish)
                .command(
                        "cloudformation.respondToProviderRequest",
                        FeatureLevel.V2,
                        Respond.class,
                        ProviderRequests::respond)
                .deadline(Expiry.EXPIRE_PROVIDER_REQUEST, (tx, id) -> tx.remove(TABLE, id));
    }

    private static Reply attempt(Tx tx, Attempt attempt) {
        Row row = tx.get(TABLE, attempt.id());
        if (row != null && (row.attempts() + 1 != attempt.number() || row.response() != null)) {
            return new Reply.Rejected("Conflict", "The request has been sent already.");
        }
        if (row == null) {
            tx.schedule(attempt.timeoutMillis() + RETENTION_MILLIS, Expiry.EXPIRE_PROVIDER_REQUEST, attempt.id());
        }
        tx.put(
                TABLE,
                new Row(
                        attempt.id(),
                        attempt.secret(),
                        attempt.timeoutMillis(),
                        attempt.number(),
                        tx.nowMillis(),
                        null,
                        null));
        return Reply.DONE;
    }

    private static Reply finish(Tx tx, Finish finish) {
        Row row = tx.get(TABLE, finish.id());
        if (row != null && row.attempts() == finish.number()) {
            tx.put(
                    TABLE,
                    new Row(
                            row.id(),
                            row.secret(),
                            row.timeoutMillis(),
                            row.attempts(),
                            tx.nowMillis(),
                            finish.outcome(),
                            row.response()));
        }
        return Reply.DONE;
    }

    private static Reply respond(Tx tx, Respond respond) {
        if (!respond.response().canCommit(tx)) {
            return new Reply.Rejected("Conflict", "Storing the response took too long.");
        }
        Row row = tx.get(TABLE, respond.id());
        if (row != null && row.response() == null) {
            tx.put(
                    TABLE,
                    new Row(
                            row.id(),
                            row.secret(),
                            row.timeoutMillis(),
                            row.attempts(),
                            row.attemptMillis(),
                            row.outcome(),
                            respond.response()));
        }
        return Reply.DONE;
    }
}
