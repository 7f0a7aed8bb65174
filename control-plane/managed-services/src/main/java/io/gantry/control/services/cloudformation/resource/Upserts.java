package io.gantry.control.services.cloudformation.resource;

/**
 * Guards resources whose creating call would overwrite another of the same name. Their create step only checks the
 * name, and their configure step makes the call. A repeated step thus never takes its own resource for another's, and a
 * rollback never deletes another's.
 */
public final class Upserts {
    private Upserts() {}

    /** Returns the id, unless a resource has it already. */
    public static String requireNew(String id, boolean exists) {
        if (exists) {
            throw new ResourceException("%s already exists.".formatted(id));
        }
        return id;
    }
}
