package io.gantry.control.kernel.state;

import io.gantry.common.check.Check;
import io.gantry.common.table.SortedTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Declares a table of the state. The declaration is a constant; the rows are in a {@link View}.
 *
 * @param <K> the key, which each row determines
 * @param <V> the row
 */
public final class Table<K extends Comparable<? super K>, V> {
    /** Which states share the rows of a table. */
    public enum Scope {
        /** Each account and region has its own rows. */
        REGION,
        /** All accounts and regions read and write the same rows. */
        INSTALLATION
    }

    /** An index with the function that derives its key from a row; null leaves the row out. */
    record Index<I extends Comparable<? super I>, V>(Table<I, Present> table, Function<V, @Nullable I> key) {
        /** Sorts the keys first, which is several times faster than inserting them at random. */
        SortedTable<I, Present> build(SortedTable<?, V> rows) {
            var keys = new ArrayList<I>(rows.size());
            rows.forEach((_, row) -> {
                I derived = key.apply(row);
                if (derived != null) {
                    keys.add(derived);
                }
            });
            Collections.sort(keys);
            var index = SortedTable.<I, Present>empty().edit();
            keys.forEach(each -> index.put(each, Present.YES));
            return index.done();
        }
    }

    private final String name;
    private final Scope scope;
    private final @Nullable Class<?> storedType;
    private final @Nullable Function<V, K> key;
    private final List<Index<?, V>> indexes = new ArrayList<>();

    /** Caches the position in the schema; racing threads compute the same value. */
    private int slot = -1;

    private Table(String name, Scope scope, @Nullable Class<?> storedType, @Nullable Function<V, K> key) {
        this.name = name;
        this.scope = scope;
        this.storedType = storedType;
        this.key = key;
    }

    /**
     * Declares a table with separate rows for each account and region.
     *
     * @param name stored in snapshots, so it never changes; new tables start with their service
     */
    public static <K extends Comparable<? super K>, V> Table<K, V> of(String name, Class<V> row, Function<V, K> key) {
        return of(name, row, key, Scope.REGION);
    }

    /** Declares a table of any scope. */
    public static <K extends Comparable<? super K>, V> Table<K, V> of(
            String name, Class<V> row, Function<V, K> key, Scope scope) {
        return new Table<>(name, scope, row, key);
    }

    /** Declares a table that stores only keys. */
    public static <K extends Comparable<? super K>> Table<K, Present> ofKeys(String name, Class<K> key) {
        return new Table<>(name, Scope.REGION, key, null);
    }

    /**
     * Declares an index, which {@link Tx#put} maintains and snapshots rebuild. Call it where the table is declared.
     *
     * @param indexKey must differ between rows; null leaves a row out of the index
     */
    public <I extends Comparable<? super I>> Table<I, Present> index(
            String indexName, Function<V, @Nullable I> indexKey) {
        var index = new Table<I, Present>(indexName, scope, null, null);
        indexes.add(new Index<>(index, indexKey));
        return index;
    }

    public String name() {
        return name;
    }

    /** The class that snapshots store for each row; null for an index. */
    public @Nullable Class<?> storedType() {
        return storedType;
    }

    public Scope scope() {
        return scope;
    }

    List<Index<?, V>> indexes() {
        return indexes;
    }

    K keyOf(V row) {
        return Check.present(key, name).apply(row);
    }

    int slot() {
        int known = slot;
        if (known < 0) {
            known = Schema.installed().tables().indexOf(this);
            Check.that(known >= 0, name);
            slot = known;
        }
        return known;
    }

    /** Visits what a snapshot stores of this table. */
    public void forEachStored(View view, Consumer<Object> action) {
        if (storedType != null) {
            view.get(this).forEach((rowKey, row) -> action.accept(key == null ? rowKey : row));
        }
    }

    /** Adds a value that {@link #forEachStored} produced, without indexing it. */
    @SuppressWarnings("unchecked") // The snapshot decoded it as storedType.
    void load(Tx tx, Object stored) {
        if (key == null) {
            tx.editor(this).put((K) stored, (V) Present.YES);
        } else {
            tx.editor(this).put(key.apply((V) stored), (V) stored);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
