package io.gantry.common.patch;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A {@link KeyedList} as a map. */
public final class KeyedMap<T> extends AbstractMap<String, T> {
    private final KeyedList<T> list;

    KeyedMap(KeyedList<T> list) {
        this.list = list;
    }

    KeyedList<T> list() {
        return list;
    }

    @Override
    public @Nullable T get(@Nullable Object key) {
        return key instanceof String text ? list.find(text) : null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public Set<Map.Entry<String, T>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Map.Entry<String, T>> iterator() {
                return list.rows().from("");
            }

            @Override
            public int size() {
                return list.size();
            }
        };
    }

    @Override
    @SuppressWarnings("unchecked") // The values are only compared.
    public boolean equals(@Nullable Object other) {
        return other instanceof KeyedMap<?> keyed
                ? KeyedList.difference((KeyedList<T>) keyed.list, list).isEmpty()
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }
}
