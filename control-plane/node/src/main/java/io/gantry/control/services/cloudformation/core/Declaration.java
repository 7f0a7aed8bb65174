package io.gantry.control.services.cloudformation.core;

import java.util.List;

/** A resource of the template that is being applied. */
public record Declaration(
        String logicalId,
        String type,
        List<String> dependencies,
        Retention onDeletion,
        Retention onReplacement) {
    /** A DeletionPolicy or UpdateReplacePolicy. */
    public enum Retention {
        DELETE,
        RETAIN,
        RETAIN_EXCEPT_ON_CREATE
    }
}
