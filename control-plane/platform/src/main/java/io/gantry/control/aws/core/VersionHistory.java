package io.gantry.control.aws.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Adds a version to a resource without putting its other versions into the log or the reply. A patch would keep them
 * out of the log only, and the state stores each reply for retries.
 *
 * @param <M> the model itself
 * @param <V> the attributes of one version
 */
public interface VersionHistory<M, V> extends EncryptedValues.Owner {

    /** Oldest first. */
    List<V> versions();

    M withVersions(List<V> versions);

    /** The id of a version's encrypted value. */
    String valueIdOf(V version);

    @Override
    default List<String> versionIds() {
        return versions().stream().map(this::valueIdOf).toList();
    }

    /**
     * Replaces a resource, and keeps its stored versions before the new one. The reply has only the new version too.
     *
     * @param dropped the position of a stored version to remove with its value; null for none
     */
    record Append(Resource<?> resource, @Nullable Integer dropped, List<EncryptedValues.Value> added)
            implements Command {

        /** The command for a change that adds one version and drops at most one; else null. */
        public static @Nullable Append between(Resource<?> old, Resource<?> next, List<EncryptedValues.Value> added) {
            if (!(old.model() instanceof VersionHistory<?, ?>)) {
                return null;
            }
            List<Object> before = historyOf(old).versions();
            List<Object> after = historyOf(next).versions();
            int kept = after.size() - 1;
            if (kept < 0 || kept > before.size() || kept < before.size() - 1 || added.size() != 1) {
                return null;
            }
            int same = 0;
            while (same < kept && Objects.equals(before.get(same), after.get(same))) {
                same++;
            }
            if (!after.subList(same, kept).equals(before.subList(same + before.size() - kept, before.size()))) {
                return null;
            }
            return new Append(withVersions(next, List.of(after.getLast())), kept == before.size() ? null : same, added);
        }

        static Reply apply(Tx tx, Append append) {
            Resource<?> proposed = append.resource();
            ResourceType<?> type = ResourceType.ofRow(proposed);
            Resource<?> old = type.find(tx, proposed.id());
            if (old == null || old.version() != proposed.version()) {
                return ResourceType.conflict(proposed.id());
            }
            VersionHistory<Object, Object> history = historyOf(old);
            var versions = new ArrayList<>(history.versions());
            var removed = new ArrayList<EncryptedValues.Value>();
            if (append.dropped() != null) {
                String version =
                        history.valueIdOf(versions.remove(append.dropped().intValue()));
                var value = tx.get(EncryptedValues.TABLE, EncryptedValues.id(type.reference(old.id()), version));
                if (value != null) {
                    removed.add(value);
                }
            }
            List<Object> appended = historyOf(proposed).versions();
            versions.addAll(appended);
            Reply reply = EncryptedValues.replace(tx, removed, append.added());
            if (!(reply instanceof Reply.Rejection)) {
                reply = type.putUntyped(tx, withVersions(proposed, versions));
            }
            return reply instanceof ResourceCommands.Stored(Resource<?> row)
                    ? new ResourceCommands.Stored(withVersions(row, appended))
                    : reply;
        }

        @SuppressWarnings("unchecked") // Only its own versions are passed back to it.
        private static VersionHistory<Object, Object> historyOf(Resource<?> row) {
            return (VersionHistory<Object, Object>) row.model();
        }

        @SuppressWarnings("unchecked") // The model keeps its class.
        private static Resource<?> withVersions(Resource<?> row, List<Object> versions) {
            return ((Resource<Object>) row).withModel(historyOf(row).withVersions(versions));
        }
    }
}
