package io.gantry.control.services.cloudformation.core;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A resource of the template that is being applied.
 *
 * @param importedId the existing resource that it adopts, if any
 */
public record Declaration(
        String logicalId,
        String type,
        List<String> dependencies,
        Retention onDeletion,
        Retention onReplacement,
        @Nullable String importedId) {
    /** A DeletionPolicy or UpdateReplacePolicy. */
    public enum Retention {
        DELETE,
        RETAIN,
        RETAIN_EXCEPT_ON_CREATE,
        SNAPSHOT;

        public boolean retains() {
            return this == RETAIN || this == RETAIN_EXCEPT_ON_CREATE;
        }
    }
}
