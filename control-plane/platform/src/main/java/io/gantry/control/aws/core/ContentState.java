package io.gantry.control.aws.core;

import io.gantry.control.aws.core.EncryptedValues.Value;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The key of all {@link Content}, and the leases that keep long uploads from being swept. */
public final class ContentState {
    public static final long LEASE_MILLIS = Duration.ofMinutes(3).toMillis();
    private static final String KEY_OWNER = "content";
    private static final String KEY_VERSION = "1";

    /** The id of the key among the encrypted values of the home region. */
    public static final String KEY_ID = EncryptedValues.id(KEY_OWNER, KEY_VERSION);

    /** Stores the key, unless there is one. */
    public record CreateKey(Value key) implements Command {}

    /** Extends the time in which content can be committed, unless that has passed. */
    public record RenewLease(String content) implements Command {}

    record Lease(String content, long expiresAtMillis) {}

    private static final Table<String, Lease> LEASES =
            Table.of("content.leases", Lease.class, Lease::content, Table.Scope.INSTALLATION);

    private ContentState() {}

    public static void declare(Schema.Builder schema) {
        schema.tables(LEASES)
                .command("content.createKey", FeatureLevel.V2, CreateKey.class, ContentState::createKey)
                .command("content.renewLease", FeatureLevel.V2, RenewLease.class, ContentState::renew);
    }

    /** The encrypted key; null until content is first written. */
    public static @Nullable Value key(View root) {
        return root.get(EncryptedValues.TABLE, KEY_ID);
    }

    /** Whether a new row may still use a blob: it is recent, or its upload holds a lease. */
    public static boolean canCommit(View state, BlobIds ids, String blob, long nowMillis) {
        Lease lease = state.get(LEASES, ids.withoutIndex(blob));
        return ids.canCommit(blob, nowMillis) || (lease != null && nowMillis <= lease.expiresAtMillis());
    }

    private static Reply createKey(Tx tx, CreateKey create) {
        return key(tx) != null
                ? Reply.DONE
                : tx.apply(new EncryptedValues.UpdateValues(KEY_OWNER, List.of(create.key()), List.of(KEY_VERSION)));
    }

    private static Reply renew(Tx tx, RenewLease renew) {
        if (!canCommit(tx, Content.IDS, renew.content(), tx.nowMillis())) {
            return new Reply.Rejected("RequestTimeout", "The upload paused for too long.");
        }
        tx.get(LEASES)
                .values()
                .filter(lease -> lease.expiresAtMillis() < tx.nowMillis())
                .toList()
                .forEach(lease -> tx.remove(LEASES, lease.content()));
        tx.put(LEASES, new Lease(renew.content(), tx.nowMillis() + LEASE_MILLIS));
        return Reply.DONE;
    }
}
