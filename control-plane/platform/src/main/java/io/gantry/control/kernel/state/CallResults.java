package io.gantry.control.kernel.state;

import org.jspecify.annotations.Nullable;

/** Stores the replies of calls, so that a retry gets the first reply and changes nothing. */
public final class CallResults {
    /** Longer than SDKs retry one call: three attempts of a minute, with pauses of 20 s. */
    private static final long RETENTION_MILLIS = 5L * 60 * 1000;

    private static final long MINUTE_MILLIS = 60_000;

    /** The reply to a call. */
    record CallResult(Token call, Reply reply) {}

    private enum Expiry implements Deadline.Kind {
        FORGET_CALL
    }

    private static final Table<Token, CallResult> TABLE = Table.of("calls", CallResult.class, CallResult::call);

    private CallResults() {}

    static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("once", FeatureLevel.V1, Command.Idempotent.class, CallResults::apply)
                .deadline(Expiry.FORGET_CALL, CallResults::expire);
    }

    /** The reply that a call got; null if it was not applied, or too long ago. */
    public static @Nullable Reply replyTo(View view, Token call) {
        CallResult result = view.get(TABLE, call);
        return result == null ? null : result.reply();
    }

    private static void expire(Tx tx, String call) {
        Token token = Token.parse(call);
        if (Schema.installed().retainsCall(tx, token)) {
            tx.schedule(tx.nowMillis() + RETENTION_MILLIS, Expiry.FORGET_CALL, call);
        } else {
            tx.remove(TABLE, token);
        }
    }

    private static Reply apply(Tx tx, Command.Idempotent once) {
        var deduplicator = Schema.installed().deduplicatorOf(once.command());
        if (deduplicator != null) {
            return deduplicator.apply(tx, once);
        }
        Reply known = replyTo(tx, once.call());
        if (known != null) {
            return known;
        }
        Reply reply = tx.apply(once.command());
        if (!(reply instanceof Reply.Rejection)) {
            // Rounded to a minute, so that one tick expires many rows.
            long end = Math.ceilDiv(tx.nowMillis() + RETENTION_MILLIS, MINUTE_MILLIS);
            tx.schedule(end * MINUTE_MILLIS, Expiry.FORGET_CALL, once.call().toString());
            tx.put(TABLE, new CallResult(once.call(), reply));
        }
        return reply;
    }
}
