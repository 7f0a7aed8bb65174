package io.gantry.control.services.logs.insights;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Sorts, deduplicates and limits the result. It holds no more rows than the limit. */
final class TopRows {
    private static final int ROW_BYTES = 200;
    private static final int CELL_BYTES = 32;

    /**
     * Rows that sort alike are in the order of their arrival in the stream, which is reversed for a descending sort.
     */
    private static final class Entry {
        final List<@Nullable Object> keys = new ArrayList<>();
        long sequence;
        long number;

        @Nullable String identity;

        List<Map.Entry<String, String>> cells = List.of();
        long bytes;
    }

    private final Query query;
    private final int limit;
    private final QueryBudget budget;
    private final TreeSet<Entry> kept = new TreeSet<>(this::compare);
    private final Map<String, Entry> byIdentity = new HashMap<>();
    private long offered;

    TopRows(Query query, int limit, QueryBudget budget) {
        this.query = query;
        this.limit = limit;
        this.budget = budget;
    }

    void add(Row row) {
        var entry = new Entry();
        query.sort.forEach(key -> entry.keys.add(key.expression().evaluate(row)));
        entry.sequence = row.record == null ? 0 : row.record.sequence();
        entry.number = offered++;
        if (kept.size() == limit && compare(entry, kept.last()) > 0) {
            return;
        }
        entry.identity = identity(row);
        Entry duplicate = entry.identity == null ? null : byIdentity.get(entry.identity);
        if (duplicate != null && compare(entry, duplicate) > 0) {
            return;
        }
        if (duplicate != null || kept.size() == limit) {
            remove(duplicate != null ? duplicate : kept.last());
        }
        entry.cells = cells(row);
        entry.bytes = ROW_BYTES
                + Values.bytes(entry.identity)
                + entry.keys.stream().mapToLong(Values::bytes).sum()
                + entry.cells.stream()
                        .mapToLong(cell -> CELL_BYTES + cell.getKey().length() + Values.bytes(cell.getValue()))
                        .sum();
        budget.charge(entry.bytes);
        kept.add(entry);
        if (entry.identity != null) {
            byIdentity.put(entry.identity, entry);
        }
    }

    List<List<Map.Entry<String, String>>> rows() {
        return kept.stream().map(entry -> entry.cells).toList();
    }

    private void remove(Entry entry) {
        kept.remove(entry);
        byIdentity.remove(entry.identity);
        budget.charge(-entry.bytes);
    }

    /** Null without {@code dedup}, and for a row that lacks one of its fields: such a row is never a duplicate. */
    private @Nullable String identity(Row row) {
        var identity = new StringBuilder();
        for (Expression field : query.dedup) {
            Object value = field.evaluate(row);
            if (value == null) {
                return null;
            }
            String text = Values.text(value);
            row.reserve(identity.append(text.length()).append(':').append(text).length());
        }
        return identity.isEmpty() ? null : identity.toString();
    }

    private List<Map.Entry<String, String>> cells(Row row) {
        var cells = new ArrayList<Map.Entry<String, String>>();
        for (String column : query.columns) {
            Object value = row.get(column);
            if (value != null) {
                cells.add(Map.entry(column, Values.text(value)));
            }
        }
        if (row.record != null && !query.columns.contains("@ptr")) {
            cells.add(Map.entry("@ptr", row.record.pointer().text()));
        }
        return cells;
    }

    /** Missing values come last in either direction. */
    private int compare(Entry left, Entry right) {
        for (int i = 0; i < left.keys.size(); i++) {
            Object a = left.keys.get(i);
            Object b = right.keys.get(i);
            int order = a == null || b == null
                    ? Boolean.compare(a == null, b == null)
                    : direction(i) * Values.compare(a, b);
            if (order != 0) {
                return order;
            }
        }
        int order = direction(0) < 0
                ? Long.compare(right.sequence, left.sequence)
                : Long.compare(left.sequence, right.sequence);
        return order != 0 ? order : Long.compare(left.number, right.number);
    }

    private int direction(int key) {
        return query.sort.get(key).descending() ? -1 : 1;
    }
}
