package io.gantry.simulator.log;

import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import java.util.ArrayList;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Compares states deeply. */
public final class States {
    private States() {}

    /** Where two states differ, such as {@code tasks/0001…}; null if they do not. */
    public static @Nullable String difference(State one, State other) {
        return difference("", one, other);
    }

    @SuppressWarnings({
        "ReferenceEquality", // Most of a state is the same as before.
        "unchecked" // Tables of the same name have the same types.
    })
    private static @Nullable String difference(String name, @Nullable Object one, @Nullable Object other) {
        if (one == other) {
            return null;
        }
        if (one instanceof SortedTable<?, ?> table && other instanceof SortedTable<?, ?> second) {
            return ofTables(name, (SortedTable<String, Object>) table, (SortedTable<String, Object>) second);
        }
        if (one instanceof State state && other instanceof State second) {
            String found = difference(name + "/header", state.header(), second.header());
            for (Table<?, ?> table : Schema.installed().tables()) {
                found = found != null ? found : difference(name + '/' + table, state.get(table), second.get(table));
            }
            return found != null ? found : difference(name, state.regions(), second.regions());
        }
        return Objects.equals(one, other) ? null : "%s: %s, not %s".formatted(name, one, other);
    }

    private static <K extends Comparable<K>> @Nullable String ofTables(
            String name, SortedTable<K, Object> one, SortedTable<K, Object> other) {
        var found = new ArrayList<String>();
        other.forEachChange(one, (key, theirs) -> {
            if (found.isEmpty()) {
                String row = difference(name + '/' + key, one.get(key), theirs);
                if (row != null) {
                    found.add(row);
                }
            }
        });
        return found.isEmpty() ? null : found.getFirst();
    }
}
