package io.gantry.control.services.iam.core;

import java.util.List;

/**
 * A user, group or role.
 *
 * @param <M> the implementing type
 */
public interface PolicyHolder<M> extends Entity {
    HeldPolicies policies();

    M withPolicies(HeldPolicies changed);

    /** The rows that cannot be deleted while this one exists. */
    default List<String> references() {
        return policies().references();
    }
}
