package io.gantry.control.kernel.budget;

import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.FairShare;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.Tombstone;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The difference between two states, in time proportional to it. */
final class Growth {
    /** A row's slot in its table. */
    private static final int ROW_BYTES = 16;

    /** An index's key; its members belong to the row. */
    private static final int INDEX_ROW_BYTES = 48;

    private long bytes;
    private long changedRows;
    private final Map<String, Long> bytesByAccount = new HashMap<>();
    private final Set<String> grownTables = new HashSet<>();

    Growth(State before, State after) {
        add(homeAccount(after), before, after);
    }

    /** Estimated heap; negative if the state shrank. */
    long bytes() {
        return bytes;
    }

    Map<String, Long> bytesByAccount() {
        return bytesByAccount;
    }

    static String homeAccount(State root) {
        InstallationIdentity realm = root.realm();
        return realm == null ? FairShare.NO_ACCOUNT : realm.account();
    }

    private void charge(String account, long added) {
        bytes += added;
        bytesByAccount.merge(account, added, Long::sum);
    }

    long changedRows() {
        return changedRows;
    }

    /** The names of the stored tables that have more rows than before, other than {@link Tombstone}s. */
    Set<String> grownTables() {
        return grownTables;
    }

    private void add(String account, State before, State after) {
        for (Table<?, ?> table : Schema.installed().tables()) {
            add(account, table, before, after);
        }
        after.regions()
                .forEachChange(
                        before.regions(),
                        (region, nested) ->
                                add(region.account(), orEmpty(before.regions().get(region)), orEmpty(nested)));
    }

    private static State orEmpty(@Nullable State state) {
        return state == null ? State.EMPTY : state;
    }

    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    private <K extends Comparable<? super K>, V> void add(
            String account, Table<K, V> table, State before, State after) {
        SortedTable<K, V> old = before.get(table);
        SortedTable<K, V> now = after.get(table);
        if (old == now) {
            return;
        }
        boolean shared = table.scope() == Table.Scope.INSTALLATION;
        long added = (long) now.size() - old.size();
        if (table.storedType() == null) {
            charge(shared ? FairShare.NO_ACCOUNT : account, added * INDEX_ROW_BYTES);
            return;
        }
        if (added > 0 && !Tombstone.areAllAdded(table, before, after)) {
            grownTables.add(table.name());
        }
        now.forEachChange(old, (key, row) -> {
            V replaced = old.get(key);
            if (shared || row == null || replaced == null) {
                charge(shared ? FairShare.ownerOf(row) : account, bytesOf(key, row));
                charge(shared ? FairShare.ownerOf(replaced) : account, -bytesOf(key, replaced));
            } else {
                charge(account, HeapEstimate.difference(replaced, row));
            }
            changedRows++;
        });
    }

    private static long bytesOf(Object key, @Nullable Object row) {
        // A table that stores only keys has a constant as its row.
        return row == null ? 0 : ROW_BYTES + HeapEstimate.of(row instanceof Enum<?> ? key : row);
    }
}
