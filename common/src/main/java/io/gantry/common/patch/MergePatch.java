package io.gantry.common.patch;

import io.gantry.common.acs.AcsJson;
import io.gantry.common.table.SortedTable;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;

/**
 * What leads from one version of a record to another, as JSON merge patches (RFC 7386). In them a {@link KeyedList} is
 * an object by key. Any other list is replaced as a whole, and so is any other map, inside an array.
 *
 * @param pieces patches of a limited size, to be applied in order; none if nothing has changed
 * @param digestChange what it adds to the {@link Digest}
 */
public record MergePatch(List<String> pieces, long digestChange) {
    static final MergePatch NONE = new MergePatch(List.of(), 0);

    /** With null as {@code before}, the patch creates the record. */
    public static <T extends Record> MergePatch between(@Nullable T before, T after) {
        return new PatchWriter().between(before, after);
    }

    /**
     * Applies one piece. The result shares with {@code before} all that has not changed. Unknown members are ignored.
     *
     * @throws IllegalArgumentException if it is no patch of that type
     */
    public static <T extends Record> T apply(@Nullable T before, String piece, Class<T> type) {
        return apply(before, piece, type, Buckets.NONE);
    }

    /** The same for a patch that may name these buckets. */
    public static <T extends Record> T apply(@Nullable T before, String piece, Class<T> type, Buckets held) {
        try {
            return type.cast(mergeRecord(before, AcsJson.mapper().readTree(piece), type, held));
        } catch (JacksonException malformed) {
            throw new IllegalArgumentException("malformed patch of a " + type.getSimpleName(), malformed);
        }
    }

    private static @Nullable Object merge(@Nullable Object before, JsonNode patch, JavaType type, Buckets held) {
        if (patch.isNull()) {
            return null;
        } else if (patch.isString() && type.hasRawClass(String.class)) {
            // Many rows have the same subnet, tunnel or name.
            return patch.asString().intern();
        } else if (!patch.isObject()) {
            return AcsJson.mapper().treeToValue(type.isMapLikeType() ? patch.path(0) : patch, type);
        } else if (type.isContainerType()) {
            KeyedList<Object> merged = mergeRows(PatchWriter.keyed(before), patch, type.getContentType(), held);
            return type.isMapLikeType() ? merged.asMap() : merged;
        }
        return mergeRecord(before, patch, type.getRawClass(), held);
    }

    private static KeyedList<Object> mergeRows(
            @Nullable KeyedList<Object> before, JsonNode patch, JavaType type, Buckets held) {
        KeyedList<Object> old = before == null ? KeyedList.empty() : before;
        SortedTable.Editor<String, Object> rows = old.rows().edit();
        for (Map.Entry<String, JsonNode> row : patch.properties()) {
            if (row.getKey().equals(Buckets.MEMBER)) {
                row.getValue().forEach(digest -> held.rows(digest.asLong()).forEach(rows::put));
                continue;
            }
            Object value = merge(old.find(row.getKey()), row.getValue(), type, held);
            if (value == null) {
                rows.remove(row.getKey());
            } else {
                rows.put(row.getKey().intern(), value);
            }
        }
        return new KeyedList<>(rows.done());
    }

    private static Object mergeRecord(@Nullable Object before, JsonNode patch, Class<?> type, Buckets held) {
        if (!type.isRecord() || !patch.isObject()) {
            throw new IllegalArgumentException("not a patch of a " + type.getSimpleName());
        }
        RecordType record = RecordType.of(type);
        @Nullable Object[] values = new Object[record.members().size()];
        for (int i = 0; i < values.length; i++) {
            RecordType.Member member = record.members().get(i);
            JsonNode change = patch.get(member.name());
            values[i] = change == null ? member.in(before) : merge(member.in(before), change, member.type(), held);
        }
        return record.create(values);
    }
}
