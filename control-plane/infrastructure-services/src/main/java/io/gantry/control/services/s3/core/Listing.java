package io.gantry.control.services.s3.core;

import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.Table;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One page of a bucket's rows, with keys rolled up into common prefixes.
 *
 * @param nextKey the last key or common prefix, if more follow
 * @param nextRow the last row, if more follow and the page ends with a row
 */
public record Listing<V>(
        List<V> rows,
        List<String> prefixes,
        @Nullable String nextKey,
        @Nullable V nextRow) {
    /**
     * What to list.
     *
     * @param after the page begins after this position
     * @param delimiter empty for none
     */
    public record Query(ObjectKey after, String prefix, String delimiter, int max) {}

    /** The latest version of each key, unless it is a delete marker. */
    public static Listing<ObjectRow> objects(View view, Query query) {
        return page(view.get(S3State.OBJECTS), query, true, version -> version.data() != null);
    }

    /** Every row of a table. */
    public static <V> Listing<V> all(View view, Table<ObjectKey, V> table, Query query) {
        return page(view.get(table), query, false, _ -> true);
    }

    private static <V> Listing<V> page(
            SortedTable<ObjectKey, V> table, Query query, boolean latestOnly, Predicate<V> visible) {
        String bucket = query.after.bucket();
        var rows = new ArrayList<V>();
        var prefixes = new ArrayList<String>();
        String lastKey = null;
        V lastRow = null;
        ObjectKey cursor = Collections.max(List.of(query.after, ObjectKey.first(bucket, query.prefix)));
        while (cursor != null && query.max > 0) {
            Map.Entry<ObjectKey, V> row = next(table, cursor);
            if (row == null
                    || !row.getKey().bucket().equals(bucket)
                    || !row.getKey().key().startsWith(query.prefix)) {
                break;
            }
            String key = row.getKey().key();
            cursor = latestOnly ? ObjectKey.last(bucket, key) : row.getKey();
            if (!visible.test(row.getValue())) {
                continue;
            }
            int end = query.delimiter.isEmpty() ? -1 : key.indexOf(query.delimiter, query.prefix.length());
            String common = end < 0 ? null : key.substring(0, end + query.delimiter.length());
            if (common != null) {
                cursor = afterPrefix(bucket, common);
                if (ObjectKey.compare(common, query.after.key()) <= 0) {
                    continue;
                }
            }
            if (rows.size() + prefixes.size() == query.max) {
                return new Listing<>(rows, prefixes, lastKey, lastRow);
            }
            if (common == null) {
                rows.add(row.getValue());
            } else {
                prefixes.add(common);
            }
            lastKey = common == null ? key : common;
            lastRow = common == null ? row.getValue() : null;
        }
        return new Listing<>(rows, prefixes, null, null);
    }

    private static <V> Map.@Nullable Entry<ObjectKey, V> next(SortedTable<ObjectKey, V> table, ObjectKey after) {
        for (var rows = table.from(after); rows.hasNext(); ) {
            Map.Entry<ObjectKey, V> row = rows.next();
            if (!row.getKey().equals(after)) {
                return row;
            }
        }
        return null;
    }

    /** The position after all keys with a prefix; null if no key can follow. */
    private static @Nullable ObjectKey afterPrefix(String bucket, String prefix) {
        int[] points = prefix.codePoints().toArray();
        for (int i = points.length - 1; i >= 0; i--) {
            if (points[i] < Character.MAX_CODE_POINT) {
                points[i]++;
                return ObjectKey.first(bucket, new String(points, 0, i + 1));
            }
        }
        return null;
    }
}
