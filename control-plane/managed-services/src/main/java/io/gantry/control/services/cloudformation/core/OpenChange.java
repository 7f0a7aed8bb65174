package io.gantry.control.services.cloudformation.core;

import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.cloudformation.core.ResourceRow.Change;
import org.jspecify.annotations.Nullable;

/**
 * The token of a change that has not ended. The results of its calls are kept, so that a leader can repeat them after
 * an outage of any length. IAM keeps its results in another region than a stack's.
 */
record OpenChange(String token) {
    static final Table<String, OpenChange> TABLE =
            Table.of("cloudformation.openChanges", OpenChange.class, OpenChange::token, Table.Scope.INSTALLATION);

    static void update(Tx tx, @Nullable Change before, @Nullable Change after) {
        if (before != null) {
            tx.remove(TABLE, before.token());
        }
        if (after != null) {
            tx.put(TABLE, new OpenChange(after.token()));
        }
    }

    /** The token of a stack's call is the stack's UUID, the change's token and more, with slashes. */
    static boolean mayRepeat(View view, Token call) {
        String[] parts = call.value().split("/", 3);
        return parts.length == 3 && view.get(TABLE, parts[1]) != null;
    }
}
