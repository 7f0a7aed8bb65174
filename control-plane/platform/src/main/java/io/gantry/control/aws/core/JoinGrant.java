package io.gantry.control.aws.core;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Rewind;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;

/**
 * What one join token permits, and until when.
 *
 * @param hash of the token's secret
 * @param node whether it joins nodes; otherwise it joins workers to the cluster in the region
 */
public record JoinGrant(String hash, boolean node, AccountRegion region, String cluster, long expiresAtMillis)
        implements Rewind.Row<JoinGrant> {
    public static final Table<String, JoinGrant> TABLE =
            Table.of("joinGrants", JoinGrant.class, JoinGrant::hash, Table.Scope.INSTALLATION);

    private static final int MAX_VALID = 1_000;
    private static final int ID_LENGTH = 16;

    /** Stores a grant, and deletes the expired ones. */
    public record Create(JoinGrant grant) implements Command {}

    /** Deletes a grant, if it exists. */
    public record Revoke(String hash) implements Command {}

    public static void declare(Schema.Builder schema) {
        schema.tables(TABLE)
                .command("joinGrant+", FeatureLevel.V2, Create.class, JoinGrant::create)
                .command("joinGrant-", FeatureLevel.V3, Revoke.class, JoinGrant::revoke);
    }

    /** Names the token without revealing its secret. */
    public String id() {
        return hash.substring(0, ID_LENGTH);
    }

    public boolean expiredAt(long nowMillis) {
        return nowMillis >= expiresAtMillis;
    }

    @Override
    public JoinGrant rewound(Rewind rewind) {
        return new JoinGrant(hash, node, region, cluster, rewind.shift(expiresAtMillis));
    }

    private static Reply create(Tx tx, Create create) {
        for (JoinGrant old : tx.get(TABLE).values().toList()) {
            if (old.expiredAt(tx.nowMillis())) {
                tx.remove(TABLE, old.hash());
            }
        }
        if (tx.get(TABLE).size() >= MAX_VALID) {
            return new Reply.Refused(
                    Reply.Cause.CONFLICT,
                    "There are %d valid join tokens, which is the limit. One token can join any number of machines."
                            .formatted(MAX_VALID));
        }
        tx.put(TABLE, create.grant());
        return Reply.DONE;
    }

    private static Reply revoke(Tx tx, Revoke revoke) {
        if (tx.get(TABLE, revoke.hash()) != null) {
            tx.remove(TABLE, revoke.hash());
        }
        return Reply.DONE;
    }
}
