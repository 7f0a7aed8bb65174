package io.gantry.control.kernel.state;

import java.util.List;

/** A step back of the log's time, by {@link Command.RewindTime}. What waits for a time keeps its remaining time. */
public record Rewind(long fromMillis, long toMillis) {
    /**
     * A row with times of the log from which something is counted, or until which something waits. Dates by which data
     * expires are left as they are, because the new time may be the wrong one.
     */
    public interface Row<V> {
        V rewound(Rewind rewind);
    }

    /** What becomes of a time. One that is not after the new time stays. */
    public long shift(long millis) {
        return millis > toMillis ? millis - (fromMillis - toMillis) : millis;
    }

    /** The transaction has the new time already. */
    static Reply apply(Tx tx) {
        var rewind = new Rewind(tx.before().nowMillis(), tx.nowMillis());
        if (rewind.toMillis < rewind.fromMillis) {
            rewind.applyTo(tx, List.of(Table.Scope.values()));
            tx.regions()
                    .forEach((region, _) ->
                            tx.updateRegion(region, own -> rewind.applyTo(own, List.of(Table.Scope.REGION))));
        }
        return Reply.DONE;
    }

    private void applyTo(Tx tx, List<Table.Scope> scopes) {
        // The original stays, for a handler that finds the time in its row unchanged.
        tx.get(Deadline.TABLE).forEach((each, _) -> tx.schedule(shift(each.atMillis()), each.kind(), each.subject()));
        for (Table<?, ?> table : Schema.installed().tables()) {
            Class<?> rows = table.storedType();
            if (rows != null && Row.class.isAssignableFrom(rows) && scopes.contains(table.scope())) {
                applyTo(tx, table);
            }
        }
    }

    @SuppressWarnings("unchecked") // A row rewinds to its own type.
    private <K extends Comparable<? super K>, V> void applyTo(Tx tx, Table<K, V> table) {
        tx.get(table).forEach((key, row) -> {
            V changed = ((Row<V>) row).rewound(this);
            if (!changed.equals(row)) {
                tx.remove(table, key);
                tx.put(table, changed);
            }
        });
    }
}
