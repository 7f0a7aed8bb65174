package io.gantry.control.kernel.raft;

import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.State;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A state in a form that can be compared: two with the same content are equal. */
final class Tables {

    private Tables() {}

    static Map<String, Object> of(State state) {
        var tables = new LinkedHashMap<String, Object>();
        tables.put("header", state.asRestored().header());
        Schema.installed().tables().forEach(table -> tables.put(table.name(), rows(state.get(table))));
        state.regions().forEach((region, there) -> tables.put(region.toString(), of(there)));
        return tables;
    }

    private static <K extends Comparable<? super K>, V> List<Map.Entry<K, V>> rows(SortedTable<K, V> table) {
        var rows = new ArrayList<Map.Entry<K, V>>();
        table.forEach((key, value) -> rows.add(Map.entry(key, value)));
        return rows;
    }
}
