package io.gantry.control.services.ssm.core;

import io.gantry.control.aws.core.VersionHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A parameter without its values.
 *
 * @param name as it was created, with or without a leading slash
 * @param versions oldest first; never empty
 * @param labels the version number of each label
 */
public record StoredParameter(String name, List<Version> versions, Map<String, Long> labels)
        implements VersionHistory<StoredParameter, StoredParameter.Version> {
    public static final int MAX_VERSIONS = 100;

    /**
     * The attributes of one version.
     *
     * @param customerKey the id of the KMS key that its value is encrypted under, if any
     */
    public record Version(
            long number,
            String type,
            String tier,
            String dataType,
            @Nullable String keyId,
            @Nullable String description,
            @Nullable String allowedPattern,
            long modifiedAtMillis,
            String modifiedBy,
            @Nullable String customerKey) {
        public String id() {
            return Long.toString(number);
        }
    }

    public StoredParameter {
        versions = List.copyOf(versions);
        labels = labels.isEmpty() ? Collections.emptyMap() : Collections.unmodifiableMap(new TreeMap<>(labels));
    }

    /** {@code name} and {@code /name} have the same ARN, so they are the same parameter. */
    public static String idOf(String name) {
        return name.startsWith("/") ? name : '/' + name;
    }

    @Override
    public String valueIdOf(Version version) {
        return version.id();
    }

    @Override
    public StoredParameter withVersions(List<Version> all) {
        return new StoredParameter(name, all, labels);
    }

    public Version latest() {
        return versions.getLast();
    }

    /** The version of a number or a label; null if there is none. */
    public @Nullable Version select(String selector) {
        Long labelled = labels.get(selector);
        String id = labelled == null ? selector : labelled.toString();
        return versions.stream()
                .filter(each -> each.id().equals(id))
                .findFirst()
                .orElse(null);
    }

    public List<String> labelsOf(long version) {
        return labels.entrySet().stream()
                .filter(label -> label.getValue() == version)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Adds a version, and drops the oldest beyond {@link #MAX_VERSIONS}. */
    public StoredParameter plus(Version version) {
        var all = new ArrayList<>(versions);
        all.add(version);
        return withVersions(all.subList(Math.max(0, all.size() - MAX_VERSIONS), all.size()));
    }

    public StoredParameter withLabels(Map<String, Long> changed) {
        return new StoredParameter(name, versions, changed);
    }
}
