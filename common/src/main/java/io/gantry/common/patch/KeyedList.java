package io.gantry.common.patch;

import io.gantry.common.table.SortedTable;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable list, sorted by keys, that shares its structure with the versions that it was derived from. Comparing
 * two versions therefore takes time for what differs. {@link #hashCode} and {@link #get} read the whole list.
 */
@SuppressWarnings("ReferenceEquality") // What did not change is the same object.
public final class KeyedList<T> extends AbstractList<T> {
    private static final KeyedList<?> EMPTY = new KeyedList<>(SortedTable.empty());

    /** What leads from one list to another. An element that has changed is in both. */
    public record Difference<T>(List<T> removed, List<T> added) {
        public boolean isEmpty() {
            return removed.isEmpty() && added.isEmpty();
        }
    }

    private final SortedTable<String, T> rows;
    private volatile @Nullable List<T> indexed;

    KeyedList(SortedTable<String, T> rows) {
        this.rows = rows;
    }

    @SuppressWarnings("unchecked") // It has no elements.
    public static <T> KeyedList<T> empty() {
        return (KeyedList<T>) EMPTY;
    }

    /** Of elements with equal keys, the last one stays. */
    public static <T> KeyedList<T> of(Iterable<T> elements, Function<T, String> key) {
        SortedTable.Editor<String, T> editor = SortedTable.<String, T>empty().edit();
        elements.forEach(each -> editor.put(key.apply(each), each));
        return new KeyedList<>(editor.done());
    }

    /** The values of a map; for one from {@link #asMap}, its list. */
    public static <T> KeyedList<T> of(Map<String, T> elements) {
        if (elements instanceof KeyedMap<T> keyed) {
            return keyed.list();
        }
        SortedTable.Editor<String, T> editor = SortedTable.<String, T>empty().edit();
        elements.forEach(editor::put);
        return new KeyedList<>(editor.done());
    }

    /** A list that is known to be keyed, or else empty. */
    public static <T> KeyedList<T> from(List<T> list) {
        return list.isEmpty() ? empty() : (KeyedList<T>) list;
    }

    /** As {@link List#copyOf}, but a keyed list stays one. */
    public static <T> List<T> immutable(List<T> list) {
        return list instanceof KeyedList<T> ? list : List.copyOf(list);
    }

    /** Takes time for the change if both are versions of one keyed list, and otherwise for their size. */
    public static <T> Difference<T> difference(List<T> before, List<T> after) {
        var difference = new Difference<T>(new ArrayList<>(), new ArrayList<>());
        if (before instanceof KeyedList<T> old && after instanceof KeyedList<T> now) {
            now.forEachChange(old, (key, value) -> {
                T was = old.find(key);
                if (was != null && !was.equals(value)) {
                    difference.removed.add(was);
                }
                if (value != null && !value.equals(was)) {
                    difference.added.add(value);
                }
            });
        } else if (before != after) {
            difference.removed.addAll(except(before, after));
            difference.added.addAll(except(after, before));
        }
        return difference;
    }

    private static <T> List<T> except(List<T> list, List<T> others) {
        if (list.isEmpty() || others.isEmpty()) {
            return list;
        }
        var counts = new HashMap<T, Integer>();
        others.forEach(each -> counts.merge(each, 1, Integer::sum));
        return list.stream()
                .filter(each -> counts.merge(each, -1, Integer::sum) < 0)
                .toList();
    }

    public @Nullable T find(String key) {
        return rows.get(key);
    }

    /** Adds or replaces an element; null removes it. */
    public KeyedList<T> with(String key, @Nullable T value) {
        if (rows.get(key) == value) {
            return this;
        }
        return new KeyedList<>(value == null ? rows.remove(key) : rows.put(key, value));
    }

    public KeyedList<T> without(String key) {
        return with(key, null);
    }

    /** Visits the keys whose element is not the same object as before, with null for one that was removed. */
    public void forEachChange(KeyedList<T> before, BiConsumer<String, @Nullable T> action) {
        if (before != this) {
            rows.forEachChange(before.rows, action);
        }
    }

    /** A view by key, which shares this list's structure. */
    public Map<String, T> asMap() {
        return new KeyedMap<>(this);
    }

    SortedTable<String, T> rows() {
        return rows;
    }

    @Override
    public int size() {
        return rows.size();
    }

    @Override
    public T get(int index) {
        List<T> all = indexed;
        if (all == null) {
            all = rows.values().toList();
            indexed = all;
        }
        return all.get(index);
    }

    @Override
    public Iterator<T> iterator() {
        Iterator<Map.Entry<String, T>> entries = rows.from("");
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                return entries.hasNext();
            }

            @Override
            public T next() {
                return entries.next().getValue();
            }
        };
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (!(other instanceof List<?> list) || list.size() != size()) {
            return false;
        }
        if (other instanceof KeyedList<?> keyed) {
            @SuppressWarnings("unchecked") // The elements are only compared.
            var before = (KeyedList<T>) keyed;
            var changed = new ArrayList<String>();
            forEachChange(before, (key, _) -> changed.add(key));
            if (changed.stream().allMatch(key -> find(key) != null && before.find(key) != null)) {
                return changed.stream().allMatch(key -> Objects.equals(find(key), before.find(key)));
            }
        }
        Iterator<?> theirs = list.iterator();
        return stream().allMatch(each -> each.equals(theirs.next()));
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
