package io.gantry.common.patch;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a record's long keyed lists, split by the hashes of their keys. A patch that creates a record can name a
 * bucket by its {@link Digest}, and leave out its rows, if the receiver has that bucket from an earlier version.
 */
public final class Buckets {
    public static final Buckets NONE = new Buckets();

    /** In the patch of a list, the member with the digests of the buckets that it includes. */
    static final String MEMBER = "\0buckets";

    static final int MIN_ROWS = 500;
    private static final int PER_LIST = 256;

    /** Keeps the list of their digests below 1 MiB. */
    private static final int MAX_BUCKETS = 40_000;

    /**
     * The rows of one list whose keys have the same hash.
     *
     * @param digest unlike that of its rows, it also counts the keys of empty rows
     */
    record Bucket(long digest, KeyedList<Object> rows, long rowsDigest) {
        static Bucket of(Map<String, Object> rows) {
            long rowsDigest = Digest.of(rows);
            return new Bucket(
                    rowsDigest
                            + rows.keySet().stream().mapToLong(Digest::weight).sum(),
                    KeyedList.of(rows),
                    rowsDigest);
        }
    }

    private final Map<Long, KeyedList<Object>> byDigest = new HashMap<>();

    private Buckets() {}

    public static Buckets of(Record whole) {
        var buckets = new Buckets();
        buckets.collect(whole);
        return buckets;
    }

    private void collect(@Nullable Object value) {
        KeyedList<Object> rows = PatchWriter.keyed(value);
        if (rows == null && value instanceof Record) {
            RecordType.of(value.getClass()).members().forEach(member -> collect(member.in(value)));
        } else if (rows != null && rows.size() < MIN_ROWS) {
            rows.forEach(this::collect);
        } else if (rows != null && byDigest.size() < MAX_BUCKETS) {
            split(rows).forEach(bucket -> byDigest.put(bucket.digest(), bucket.rows()));
        }
    }

    static List<Bucket> split(KeyedList<Object> list) {
        var parts = new TreeMap<Integer, Map<String, Object>>();
        list.asMap()
                .forEach((key, row) -> parts.computeIfAbsent(
                                Math.floorMod(key.hashCode(), PER_LIST), _ -> new HashMap<>())
                        .put(key, row));
        return parts.values().stream().map(Bucket::of).toList();
    }

    public List<Long> digests() {
        return List.copyOf(byDigest.keySet());
    }

    Map<String, Object> rows(long digest) {
        KeyedList<Object> rows = byDigest.get(digest);
        if (rows == null) {
            throw new IllegalArgumentException("a patch names an unknown bucket");
        }
        return rows.asMap();
    }
}
