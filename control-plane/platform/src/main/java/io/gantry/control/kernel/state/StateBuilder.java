package io.gantry.control.kernel.state;

import io.gantry.common.table.SortedTable;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.StreamSupport;

/** Rebuilds a state and its indexes from stored rows. */
public final class StateBuilder {
    /** Smaller tables are indexed on the calling thread. */
    private static final int MIN_PARALLEL_ROWS = 10_000;

    private final Tx rows = new Tx(State.EMPTY, 0, 0);
    private final Map<AccountRegion, StateBuilder> regions = new TreeMap<>();

    /** Adds a value of the table's stored type. */
    public void add(Table<?, ?> table, Object stored) {
        table.load(rows, stored);
    }

    /** The builder of an account and region other than home. */
    public StateBuilder in(AccountRegion region) {
        return regions.computeIfAbsent(region, _ -> new StateBuilder());
    }

    public State build(State.Header header) {
        var nested = SortedTable.<AccountRegion, State>empty().edit();
        regions.forEach(
                (region, builder) -> nested.put(region, builder.build(header).bare()));
        SortedTable<?, ?>[] tables = rows.tables();
        Schema.installed().tables().forEach(table -> index(table, tables));
        return new State(header, tables, nested.done());
    }

    private <K extends Comparable<? super K>, V> void index(Table<K, V> table, SortedTable<?, ?>[] tables) {
        SortedTable<K, V> stored = rows.get(table);
        if (stored.size() > 0) {
            StreamSupport.stream(table.indexes().spliterator(), stored.size() >= MIN_PARALLEL_ROWS)
                    .forEach(index -> tables[index.table().slot()] = index.build(stored));
        }
    }
}
