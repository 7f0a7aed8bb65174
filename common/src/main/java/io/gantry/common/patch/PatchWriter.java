package io.gantry.common.patch;

import io.gantry.common.acs.AcsJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Computes {@link MergePatch}es. It remembers those of keyed lists inside other keyed lists, so that records which
 * share such a list also share the work. Discard it to free them. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // What did not change is the same object.
public final class PatchWriter {
    /** The rows of one list that go into one piece. */
    static final int MAX_ROWS_CHARS = 64 << 10;

    private record Versions(@Nullable KeyedList<Object> before, KeyedList<Object> after) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Versions that && before == that.before && after == that.after;
        }

        @Override
        public int hashCode() {
            return 31 * System.identityHashCode(before) + System.identityHashCode(after);
        }
    }

    private final Map<Versions, MergePatch> known = new HashMap<>();

    private final IdentityHashMap<KeyedList<Object>, List<Buckets.Bucket>> buckets = new IdentityHashMap<>();

    /** The same for receivers with buckets; only of lists that contain no long one. */
    private final Map<Versions, MergePatch> knownShort = new HashMap<>();

    /** The buckets that the receiver of the current patch has. */
    private Set<Long> held = Set.of();

    /** Counts the lists that were written for one receiver alone. */
    private long resumedLists;

    /** The patch that creates a record for a receiver with these {@link Buckets}. */
    public MergePatch resuming(Set<Long> digests, Record whole) {
        held = digests;
        try {
            return diff(null, whole, false);
        } finally {
            held = Set.of();
        }
    }

    /** With null as {@code before}, the patch creates the record. */
    public <T extends Record> MergePatch between(@Nullable T before, T after) {
        return diff(before, after, false);
    }

    /** Null for a value that is not keyed. */
    @SuppressWarnings("unchecked") // Its rows are only read.
    static @Nullable KeyedList<Object> keyed(@Nullable Object value) {
        Object list = value instanceof KeyedMap<?> map ? map.list() : value;
        return list instanceof KeyedList<?> ? (KeyedList<Object>) list : null;
    }

    private MergePatch diff(@Nullable Object before, @Nullable Object after, boolean nested) {
        if (before == after) {
            return MergePatch.NONE;
        }
        KeyedList<Object> rows = keyed(after);
        if (rows != null && rows.size() >= Buckets.MIN_ROWS && !held.isEmpty()) {
            return resume(rows);
        } else if (rows != null) {
            var versions = new Versions(keyed(before), rows);
            Map<Versions, MergePatch> cache = held.isEmpty() ? known : knownShort;
            MergePatch patch = cache.get(versions);
            if (patch == null) {
                long resumedBefore = resumedLists;
                patch = diffRows(versions.before(), rows);
                if (nested && resumedLists == resumedBefore) {
                    cache.put(versions, patch);
                }
            }
            return versions.before() == null
                    ? new MergePatch(patch.pieces(), patch.digestChange() - Digest.of(before))
                    : patch;
        } else if (after instanceof Record) {
            return diffMembers(before, after, nested);
        } else if (keyed(before) == null && Objects.equals(before, after)) {
            return MergePatch.NONE;
        }
        return new MergePatch(
                List.of(json(after instanceof Map ? List.of(after) : after)), Digest.of(after) - Digest.of(before));
    }

    private MergePatch resume(KeyedList<Object> rows) {
        resumedLists++;
        var included = new ArrayList<Long>();
        var pieces = new ArrayList<String>();
        long digest = 0;
        for (Buckets.Bucket bucket : buckets.computeIfAbsent(rows, Buckets::split)) {
            digest += bucket.rowsDigest();
            if (held.contains(bucket.digest())) {
                included.add(bucket.digest());
            } else {
                pieces.addAll(whole(bucket.rows()).pieces());
            }
        }
        pieces.addFirst("{" + json(Buckets.MEMBER) + ':' + json(included) + '}');
        return new MergePatch(pieces, digest);
    }

    /** The receiver has no buckets of lists within a long list. */
    private MergePatch whole(KeyedList<Object> rows) {
        Set<Long> digests = held;
        held = Set.of();
        try {
            return diff(null, rows, true);
        } finally {
            held = digests;
        }
    }

    private MergePatch diffRows(@Nullable KeyedList<Object> before, KeyedList<Object> after) {
        KeyedList<Object> old = before == null ? KeyedList.empty() : before;
        var patch = new Pieces(before == null);
        after.forEachChange(old, (key, row) -> patch.addRow(key, diff(old.find(key), row, true)));
        return patch.done();
    }

    private MergePatch diffMembers(@Nullable Object before, Object after, boolean nested) {
        var patch = new Pieces(before == null);
        for (RecordType.Member member : RecordType.of(after.getClass()).members()) {
            patch.add(0, member.name(), diff(member.in(before), member.in(after), nested));
        }
        return patch.done();
    }

    private static String json(@Nullable Object value) {
        if (value instanceof String text && isPlain(text)) {
            return '"' + text + '"';
        }
        return value instanceof Number || value instanceof Boolean
                ? value.toString()
                : AcsJson.mapper().writeValueAsString(value);
    }

    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c > '~' || c == '"' || c == '\\') {
                return false;
            }
        }
        return true;
    }

    /** The JSON objects of one patch, without their braces. */
    private static final class Pieces {
        private final List<StringBuilder> pieces = new ArrayList<>(1);
        private long digestChange;

        /** What is new needs a piece even if it is empty. */
        Pieces(boolean isNew) {
            if (isNew) {
                pieces.add(new StringBuilder());
            }
        }

        void addRow(String key, MergePatch patch) {
            boolean full = pieces.isEmpty() || pieces.getLast().length() >= MAX_ROWS_CHARS;
            add(full ? pieces.size() : pieces.size() - 1, key, patch);
        }

        /** Members all start in the first piece, so that it creates a valid record. */
        void add(int first, String key, MergePatch patch) {
            int index = first;
            for (String piece : patch.pieces()) {
                if (index == pieces.size()) {
                    pieces.add(new StringBuilder());
                }
                StringBuilder text = pieces.get(index++);
                text.append(text.isEmpty() ? "" : ",")
                        .append(json(key))
                        .append(':')
                        .append(piece);
            }
            digestChange += patch.digestChange() == 0 ? 0 : Digest.weight(key) * patch.digestChange();
        }

        MergePatch done() {
            return pieces.isEmpty()
                    ? MergePatch.NONE
                    : new MergePatch(
                            pieces.stream().map(text -> "{" + text + '}').toList(), digestChange);
        }
    }
}
