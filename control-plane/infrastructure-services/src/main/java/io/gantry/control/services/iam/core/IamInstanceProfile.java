package io.gantry.control.services.iam.core;

import org.jspecify.annotations.Nullable;

/**
 * An instance profile.
 *
 * @param role the row id of its role
 */
public record IamInstanceProfile(
        String name, String path, String uniqueId, @Nullable String role) implements Entity {
    @Override
    public String type() {
        return "instance-profile";
    }

    public IamInstanceProfile withRole(@Nullable String changed) {
        return new IamInstanceProfile(name, path, uniqueId, changed);
    }
}
