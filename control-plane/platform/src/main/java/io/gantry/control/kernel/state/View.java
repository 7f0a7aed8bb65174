package io.gantry.control.kernel.state;

import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import org.jspecify.annotations.Nullable;

/** Reads the tables of one account and region, in a {@link State} or a {@link Tx}. */
public interface View {
    /** All rows of a table. */
    <K extends Comparable<? super K>, V> SortedTable<K, V> get(Table<K, V> table);

    /** One row, or null. */
    default <K extends Comparable<? super K>, V> @Nullable V get(Table<K, V> table, K key) {
        return get(table).get(key);
    }

    /** The latest time that the log has carried; it never decreases. */
    long nowMillis();

    /** The number of the installation's {@link FeatureLevel}. */
    int level();

    /** Whether apply follows a rule at the installation's feature level. */
    default boolean has(Feature feature) {
        return feature.isIn(level());
    }

    /** The settings that all nodes apply alike. */
    Policy policy();

    /** Whether deployments may act before AWS's timers have run out. */
    default boolean actsEarly() {
        return has(Feature.EARLY_COMPLETION) && !policy().waitsForTimers();
    }

    /** The account and region; null until the installation has been founded. */
    @Nullable InstallationIdentity realm();

    /** Whether a table was written since an earlier state; takes constant time. */
    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    default boolean differsFrom(View before, Table<?, ?> table) {
        return before.get(table) != get(table);
    }
}
