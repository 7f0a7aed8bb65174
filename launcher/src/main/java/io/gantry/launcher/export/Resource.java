package io.gantry.launcher.export;

import java.util.List;

/**
 * A node of the graph.
 *
 * @param name unique in the graph; letters and digits
 * @param id as Terraform imports it
 * @param properties the members of its create request; Tags is a map
 * @param dependencies what must exist first although no property refers to it
 */
record Resource(Kind kind, String name, String id, Struct properties, List<Resource> dependencies) {
    /** A property that marks a task definition which only its services still use. */
    static final String DEREGISTERED = "Deregistered";

    Expression.Reference reference(Expression.Attribute attribute) {
        return new Expression.Reference(kind, name, attribute);
    }
}
