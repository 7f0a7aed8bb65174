package io.gantry.control.services.secretsmanager.core;

import io.gantry.control.aws.core.VersionHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A secret without its values.
 *
 * @param versions oldest first
 * @param stages the version id of each staging label
 * @param deletion null unless the secret is in its recovery window
 * @param policy the text of its resource policy, if it has one
 */
public record StoredSecret(
        String arn,
        @Nullable String description,
        @Nullable String kmsKeyId,
        List<Version> versions,
        Map<String, String> stages,
        long changedAtMillis,
        @Nullable Deletion deletion,
        @Nullable String policy)
        implements VersionHistory<StoredSecret, StoredSecret.Version> {
    public static final String CURRENT = "AWSCURRENT";
    public static final String PREVIOUS = "AWSPREVIOUS";
    public static final String PENDING = "AWSPENDING";

    /** The tag of a secret whose values only a service may change. */
    public static final String OWNER_TAG = "aws:secretsmanager:owningService";

    private static final int MAX_VERSIONS = 100;

    /**
     * The attributes of one version.
     *
     * @param customerKey the id of the KMS key that its value is encrypted under, if any
     */
    public record Version(
            String id,
            boolean binary,
            long createdAtMillis,
            @Nullable String customerKey) {
        /** A stored value never changes, so the same version under another key is another value. */
        public String valueId() {
            return customerKey == null ? id : id + ' ' + customerKey;
        }

        public Version under(@Nullable String key) {
            return new Version(id, binary, createdAtMillis, key);
        }
    }

    /** A recovery window. */
    public record Deletion(long requestedAtMillis, long dueAtMillis) {}

    public StoredSecret {
        versions = List.copyOf(versions);
        stages = Collections.unmodifiableMap(new TreeMap<>(stages));
    }

    /** A secret without versions. */
    public static StoredSecret of(String arn) {
        return new StoredSecret(arn, null, null, List.of(), Map.of(), 0, null, null);
    }

    @Override
    public String valueIdOf(Version version) {
        return version.valueId();
    }

    public @Nullable Version version(@Nullable String id) {
        return versions.stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    public List<String> stagesOf(String versionId) {
        return stages.entrySet().stream()
                .filter(stage -> stage.getValue().equals(versionId))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Adds a version, and drops the oldest without a stage if there are too many. */
    public StoredSecret plus(Version version) {
        var all = new ArrayList<>(versions);
        if (all.size() >= MAX_VERSIONS) {
            versions.stream()
                    .filter(each -> !stages.containsValue(each.id()))
                    .findFirst()
                    .ifPresent(all::remove);
        }
        all.add(version);
        return withVersions(all);
    }

    @Override
    public StoredSecret withVersions(List<Version> all) {
        return new StoredSecret(arn, description, kmsKeyId, all, stages, changedAtMillis, deletion, policy);
    }

    /**
     * Moves a stage. The version that loses AWSCURRENT becomes AWSPREVIOUS.
     *
     * @param versionId null removes the stage
     */
    public StoredSecret staged(String stage, @Nullable String versionId) {
        var moved = new TreeMap<>(stages);
        String from = versionId == null ? moved.remove(stage) : moved.put(stage, versionId);
        if (stage.equals(CURRENT) && from != null && !from.equals(versionId)) {
            moved.put(PREVIOUS, from);
        }
        return new StoredSecret(arn, description, kmsKeyId, versions, moved, changedAtMillis, deletion, policy);
    }

    /** Records a change. A null attribute keeps its value, and an empty one is removed. */
    public StoredSecret changed(long nowMillis, @Nullable String newDescription, @Nullable String newKmsKeyId) {
        return new StoredSecret(
                arn,
                updated(description, newDescription),
                updated(kmsKeyId, newKmsKeyId),
                versions,
                stages,
                nowMillis,
                deletion,
                policy);
    }

    private static @Nullable String updated(@Nullable String old, @Nullable String given) {
        return given == null ? old : given.isEmpty() ? null : given;
    }

    public StoredSecret withDeletion(@Nullable Deletion changed) {
        return new StoredSecret(arn, description, kmsKeyId, versions, stages, changedAtMillis, changed, policy);
    }

    public StoredSecret withPolicy(@Nullable String changed) {
        return new StoredSecret(arn, description, kmsKeyId, versions, stages, changedAtMillis, deletion, changed);
    }
}
