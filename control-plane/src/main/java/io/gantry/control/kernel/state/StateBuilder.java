package io.gantry.control.kernel.state;

import io.gantry.common.table.SortedTable;
import java.util.Map;
import java.util.TreeMap;

/** Rebuilds a state and its indexes from stored rows. */
public final class StateBuilder {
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
        regions.forEach((region, builder) -> nested.put(region, builder.build(header).bare()));
        return new State(header, rows.tables(), nested.done());
    }
}
