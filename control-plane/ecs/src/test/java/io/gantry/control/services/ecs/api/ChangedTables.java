package io.gantry.control.services.ecs.api;

import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Compares two states, ignoring the number of commands and the time. */
final class ChangedTables {

    private ChangedTables() {}

    /** The names of the tables that differ between two states. */
    static List<String> changed(ClusterState before, ClusterState after) {
        var changed = new ArrayList<String>();
        State first = before.state();
        State second = after.state();
        for (Table<?, ?> table : Schema.installed().tables()) {
            if (!content(first.get(table)).equals(content(second.get(table)))) {
                changed.add(table.name());
            }
        }
        if (!content(first.regions()).equals(content(second.regions()))) {
            changed.add("regions");
        }
        if (first.level() != second.level()
                || !first.policy().equals(second.policy())
                || !Objects.equals(first.realm(), second.realm())) {
            changed.add("header");
        }
        return changed;
    }

    private static List<Object> content(SortedTable<?, ?> table) {
        var content = new ArrayList<Object>();
        table.forEach((key, value) -> content.addAll(List.of(key, value)));
        return content;
    }
}
