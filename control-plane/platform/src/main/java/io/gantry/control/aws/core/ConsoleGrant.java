package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A session of the console, or a one-time link that becomes one. It acts as an access key.
 *
 * @param hash of the secret that the browser presents
 * @param sessionToken that of a temporary access key
 */
public record ConsoleGrant(
        String hash,
        boolean link,
        String accessKey,
        @Nullable String sessionToken,
        long expiresAtMillis) {
    public static final Table<String, ConsoleGrant> TABLE =
            Table.of("consoleGrants", ConsoleGrant.class, ConsoleGrant::hash, Table.Scope.INSTALLATION);
    public static final int MAX_PER_KEY = 100;
    private static final int MAX_GRANTS = 10_000;

    /**
     * Stores a grant. Deletes the expired ones and, at {@link #MAX_PER_KEY}, the key's next to expire.
     *
     * @param redeemed the hash of a link that must be valid, and is deleted
     */
    public record Create(ConsoleGrant grant, @Nullable String redeemed) implements Command {}

    /** Deletes a grant, if it exists. */
    public record Delete(String hash) implements Command {}

    public static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("consoleGrant+", FeatureLevel.V2, Create.class, ConsoleGrant::create)
                .command("consoleGrant-", FeatureLevel.V2, Delete.class, ConsoleGrant::delete);
    }

    public boolean expiredAt(long nowMillis) {
        return nowMillis >= expiresAtMillis;
    }

    private static Reply create(Tx tx, Create create) {
        tx.get(TABLE)
                .values()
                .filter(old -> old.expiredAt(tx.nowMillis()))
                .toList()
                .forEach(old -> tx.remove(TABLE, old.hash()));
        String redeemed = create.redeemed();
        if (redeemed != null) {
            if (tx.get(TABLE, redeemed) == null) {
                return new Reply.Rejected("InvalidLink", "This link has expired or was used already.");
            }
            tx.remove(TABLE, redeemed);
        }
        List<ConsoleGrant> ofKey = tx.get(TABLE)
                .values()
                .filter(old -> old.accessKey().equals(create.grant().accessKey()))
                .toList();
        if (ofKey.size() >= MAX_PER_KEY) {
            tx.remove(
                    TABLE,
                    Collections.min(ofKey, Comparator.comparingLong(ConsoleGrant::expiresAtMillis))
                            .hash());
        } else if (tx.get(TABLE).size() >= MAX_GRANTS) {
            return new Reply.Rejected(
                    "LimitExceeded", "The console has %d sessions, which is the limit.".formatted(MAX_GRANTS));
        }
        tx.put(TABLE, create.grant());
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, Delete delete) {
        if (tx.get(TABLE, delete.hash()) != null) {
            tx.remove(TABLE, delete.hash());
        }
        return Reply.DONE;
    }
}
