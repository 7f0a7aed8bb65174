package io.gantry.control.services.s3.core;

import io.gantry.control.kernel.state.Tombstone;
import io.gantry.control.kernel.state.View;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A version of an object.
 *
 * @param data null for a delete marker
 */
public record ObjectRow(
        ObjectKey position,
        String versionId,
        long modifiedMillis,
        @Nullable ObjectData data,
        ObjectAttributes attributes)
        implements Tombstone {
    /** The id of a version that was written while versioning was not enabled. */
    public static final String NULL_ID = "null";

    /** The key of the index by version id. */
    public record Id(String versionId, ObjectKey position) implements Comparable<Id> {
        @Override
        public int compareTo(Id other) {
            int order = versionId.compareTo(other.versionId);
            return order != 0 ? order : position.compareTo(other.position);
        }
    }

    public String key() {
        return position.key();
    }

    public Instant modified() {
        return Instant.ofEpochSecond(modifiedMillis / 1000);
    }

    /** Whether this is a delete marker whose next older version is an object. */
    @Override
    public boolean hidesRowIn(View view) {
        return data == null
                && view.get(S3State.OBJECTS)
                        .streamFrom(position)
                        .skip(1)
                        .limit(1)
                        .map(Map.Entry::getValue)
                        .anyMatch(older -> older.position.hasSameKey(position) && older.data != null);
    }

    /** A version by its id, or the latest if the id is null. */
    public static @Nullable ObjectRow find(View view, String bucket, String key, @Nullable String versionId) {
        ObjectKey first = ObjectKey.first(bucket, key);
        if (versionId == null) {
            var rows = view.get(S3State.OBJECTS).from(first);
            ObjectRow next = rows.hasNext() ? rows.next().getValue() : null;
            return next != null && next.position.hasSameKey(first) ? next : null;
        }
        List<Id> ids = view.get(S3State.VERSION_IDS)
                .keys(new Id(versionId, first), id -> id.versionId.equals(versionId) && id.position.hasSameKey(first));
        return ids.isEmpty() ? null : view.get(S3State.OBJECTS).get(ids.getFirst().position);
    }
}
