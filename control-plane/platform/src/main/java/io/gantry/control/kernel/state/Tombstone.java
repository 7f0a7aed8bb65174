package io.gantry.control.kernel.state;

import io.gantry.common.table.SortedTable;
import java.util.ArrayList;

/**
 * A row that can record the deletion of another, such as a delete marker of S3. Quotas and the state budget never
 * prevent a deletion, so they admit such a row. There is at most one for each row that they have counted.
 */
public interface Tombstone {
    /** Whether this row hides another that no other row hides. */
    boolean hidesRowIn(View view);

    /** Whether each row that a table has gained hides another. */
    static <K extends Comparable<? super K>, V> boolean areAllAdded(Table<K, V> table, View before, View after) {
        Class<?> rows = table.storedType();
        if (rows == null || !Tombstone.class.isAssignableFrom(rows)) {
            return false;
        }
        SortedTable<K, V> old = before.get(table);
        var others = new ArrayList<K>();
        after.get(table).forEachChange(old, (key, row) -> {
            if (row != null && old.get(key) == null && !(row instanceof Tombstone added && added.hidesRowIn(after))) {
                others.add(key);
            }
        });
        return others.isEmpty();
    }
}
