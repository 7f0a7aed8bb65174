package io.gantry.control.services.ecs.core.state;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from names to positive counts. It is stored in arrays, because each task change copies it and
 * planners query it for every container instance.
 */
final class NameCounts extends AbstractMap<String, Integer> {
    private static final NameCounts NONE = new NameCounts(new int[0], new String[0], new int[0]);

    /** The names' hash codes in ascending order, so that a search need not read other names. */
    private final int[] hashes;

    /** In the order of themselves where their hashes are equal. */
    private final String[] names;

    private final int[] counts;

    private NameCounts(int[] hashes, String[] names, int[] counts) {
        this.hashes = hashes;
        this.names = names;
        this.counts = counts;
    }

    static NameCounts of(Map<String, Integer> counts) {
        if (counts instanceof NameCounts known) {
            return known;
        }
        NameCounts all = NONE;
        for (Map.Entry<String, Integer> each : counts.entrySet()) {
            all = all.plus(each.getKey(), each.getValue());
        }
        return all;
    }

    int count(String name) {
        int at = find(name);
        return at < 0 ? 0 : counts[at];
    }

    /** With so many more, or fewer, of a name; one of which none is left is not there any more. */
    NameCounts plus(String name, int more) {
        if (more == 0) {
            return this;
        }
        int at = find(name);
        if (at < 0) {
            return with(name, -at - 1, more);
        }
        if (counts[at] + more == 0) {
            return without(at);
        }
        int[] next = counts.clone();
        next[at] += more;
        return new NameCounts(hashes, names, next);
    }

    private NameCounts with(String name, int at, int count) {
        int length = names.length + 1;
        var next = new NameCounts(
                Arrays.copyOf(hashes, length), Arrays.copyOf(names, length), Arrays.copyOf(counts, length));
        next.take(this, at, at + 1, names.length - at);
        next.hashes[at] = name.hashCode();
        next.names[at] = name;
        next.counts[at] = count;
        return next;
    }

    private NameCounts without(int at) {
        int length = names.length - 1;
        var next = new NameCounts(
                Arrays.copyOf(hashes, length), Arrays.copyOf(names, length), Arrays.copyOf(counts, length));
        next.take(this, at + 1, at, length - at);
        return next;
    }

    /** Copies a range of another map's arrays; only during construction. */
    private void take(NameCounts other, int from, int to, int length) {
        System.arraycopy(other.hashes, from, hashes, to, length);
        System.arraycopy(other.names, from, names, to, length);
        System.arraycopy(other.counts, from, counts, to, length);
    }

    /** Where a name is, or where it would be as {@link Arrays#binarySearch} says it. */
    private int find(String name) {
        int hash = name.hashCode();
        int low = 0;
        int high = names.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Integer.compare(hashes[middle], hash);
            if (order == 0) {
                order = names[middle].compareTo(name);
            }
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    @Override
    public @Nullable Integer get(Object name) {
        return containsKey(name) ? (Integer) count((String) name) : null;
    }

    @Override
    public boolean containsKey(Object name) {
        return name instanceof String string && find(string) >= 0;
    }

    @Override
    public Set<Entry<String, Integer>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, Integer>> iterator() {
                return IntStream.range(0, names.length)
                        .<Entry<String, Integer>>mapToObj(i -> Map.entry(names[i], counts[i]))
                        .iterator();
            }

            @Override
            public int size() {
                return names.length;
            }
        };
    }
}
