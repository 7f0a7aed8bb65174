package io.gantry.common.patch;

import io.gantry.common.acs.AcsJson;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        if (rows != null) {
            var versions = new Versions(keyed(before), rows);
            MergePatch patch = known.get(versions);
            if (patch == null) {
                patch = diffRows(versions.before(), rows);
                if (nested) {
                    known.put(versions, patch);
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
