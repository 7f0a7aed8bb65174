package io.gantry.control.kernel.resource;

import io.gantry.control.kernel.state.Rewind;
import io.gantry.control.kernel.state.View;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A stored resource.
 *
 * @param id unique within its type, such as {@code vpc-0abc} or a parameter's name
 * @param version the number of the command that wrote it last; 0 if it is not stored yet
 * @param expiresAtMillis when it is deleted automatically; 0 for never
 * @param model an SDK model or a record
 * @param references resources that cannot be deleted while this one exists; see {@link ResourceType#reference}
 */
public record Resource<M>(
        String id,
        long version,
        long createdAtMillis,
        long expiresAtMillis,
        M model,
        Map<String, String> tags,
        List<String> references)
        implements Rewind.Row<Resource<M>> {
    public Resource {
        tags = tags.isEmpty() ? Collections.emptyMap() : Collections.unmodifiableMap(new TreeMap<>(tags));
        references = List.copyOf(references);
    }

    /** A resource that is not stored yet. */
    public static <M> Resource<M> of(String id, M model) {
        return new Resource<>(id, 0, 0, 0, model, Map.of(), List.of());
    }

    public Resource<M> withModel(M changed) {
        return new Resource<>(id, version, createdAtMillis, expiresAtMillis, changed, tags, references);
    }

    @Override
    @SuppressWarnings("unchecked") // A model rewinds to its own type.
    public Resource<M> rewound(Rewind rewind) {
        return model instanceof Rewind.Row<?> row ? withModel((M) row.rewound(rewind)) : this;
    }

    public Resource<M> withTags(Map<String, String> changed) {
        return new Resource<>(id, version, createdAtMillis, expiresAtMillis, model, changed, references);
    }

    /** Adds tags, replacing the values of existing keys. */
    public Resource<M> plusTags(Map<String, String> added) {
        var merged = new TreeMap<>(tags);
        merged.putAll(added);
        return withTags(merged);
    }

    public Resource<M> minusTags(Collection<String> keys) {
        var kept = new TreeMap<>(tags);
        keys.forEach(kept::remove);
        return withTags(kept);
    }

    public Resource<M> withReferences(List<String> changed) {
        return new Resource<>(id, version, createdAtMillis, expiresAtMillis, model, tags, changed);
    }

    /** Sets the time of automatic deletion; 0 cancels it. */
    public Resource<M> expiringAt(long millis) {
        return new Resource<>(id, version, createdAtMillis, millis, model, tags, references);
    }

    /** Whether it was created while the log's time was ahead, so that its date is still in the future. */
    public boolean isPostdated(View view) {
        return createdAtMillis > view.nowMillis();
    }

    Resource<M> stored(long newVersion, long createdAt) {
        return new Resource<>(id, newVersion, createdAt, expiresAtMillis, model, tags, references);
    }
}
