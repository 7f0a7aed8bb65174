package io.gantry.control.services.cloudformation.core;

import io.gantry.control.aws.core.Content;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One instance of a logical resource.
 *
 * @param token of the change that created it
 * @param id empty until the creating call has returned
 * @param properties the last that a change has begun to apply
 * @param applied the last that a change has applied completely; null if its creation has not
 */
public record PhysicalResource(
        String token,
        String type,
        String id,
        @Nullable Content attributes,
        Content properties,
        @Nullable Content applied,
        List<String> dependencies,
        Declaration.Retention retention) {
    /** Whether its last change has completed. */
    public boolean hasConverged() {
        return properties.equals(applied);
    }

    PhysicalResource withId(String newId, @Nullable Content newAttributes) {
        return new PhysicalResource(token, type, newId, newAttributes, properties, applied, dependencies, retention);
    }

    PhysicalResource withProperties(Content attempted, @Nullable Content completed) {
        return new PhysicalResource(token, type, id, attributes, attempted, completed, dependencies, retention);
    }

    PhysicalResource withSettings(List<String> newDependencies, Declaration.Retention newRetention) {
        return new PhysicalResource(token, type, id, attributes, properties, applied, newDependencies, newRetention);
    }

    PhysicalResource withRetention(Declaration.Retention changed) {
        return withSettings(dependencies, changed);
    }

    Stream<Content> contents() {
        return Stream.of(attributes, properties, applied).filter(Objects::nonNull);
    }
}
