package io.gantry.control.services.iam.core;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A managed policy.
 *
 * @param versions oldest first
 * @param lastVersion the highest number that a version has had; numbers are not used again
 */
public record ManagedPolicy(
        String name,
        String path,
        String uniqueId,
        @Nullable String description,
        List<Version> versions,
        int defaultVersion,
        int lastVersion)
        implements Entity {
    /** One document of the policy. */
    public record Version(int number, String document, long createdAtMillis) {
        public String id() {
            return "v" + number;
        }
    }

    public ManagedPolicy {
        versions = List.copyOf(versions);
    }

    @Override
    public String type() {
        return "policy";
    }

    /** The document of the default version. */
    public String document() {
        return versions.stream()
                .filter(version -> version.number() == defaultVersion)
                .findFirst()
                .orElseThrow()
                .document();
    }

    /** Adds a version with the next number. */
    public ManagedPolicy plusVersion(String document, long nowMillis, boolean asDefault) {
        int number = lastVersion + 1;
        var all = new ArrayList<>(versions);
        all.add(new Version(number, document, nowMillis));
        return new ManagedPolicy(name, path, uniqueId, description, all, asDefault ? number : defaultVersion, number);
    }

    public ManagedPolicy minusVersion(Version removed) {
        List<Version> kept =
                versions.stream().filter(version -> !version.equals(removed)).toList();
        return new ManagedPolicy(name, path, uniqueId, description, kept, defaultVersion, lastVersion);
    }

    public ManagedPolicy withDefault(Version version) {
        return new ManagedPolicy(name, path, uniqueId, description, versions, version.number(), lastVersion);
    }
}
