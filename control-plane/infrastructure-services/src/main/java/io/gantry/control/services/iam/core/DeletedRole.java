package io.gantry.control.services.iam.core;

import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tx;

/**
 * Records that a role was deleted, so that it is not taken for one that never existed.
 *
 * @param id as {@link IamState#idOf} gives it
 */
public record DeletedRole(String id) {
    /** Bounds the table. An account that has reached it counts every missing role as deleted. */
    static final int MAX_ROWS = 100_000;

    static final Table<String, DeletedRole> TABLE = Table.of("iam.deletedRoles", DeletedRole.class, DeletedRole::id);

    static void add(Tx tx, String id) {
        if (tx.get(TABLE).size() < MAX_ROWS) {
            tx.put(TABLE, new DeletedRole(id));
        }
    }

    /** Whether an account has ever deleted a role of the name in this name or ARN. */
    public static boolean exists(State root, String account, String role) {
        var rows = IamState.of(root, account).get(TABLE);
        return rows.size() >= MAX_ROWS || rows.get(IamState.idOf(role)) != null;
    }
}
