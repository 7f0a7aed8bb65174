package io.gantry.worker.runtime;

import org.jspecify.annotations.Nullable;

/**
 * The credentials for an image registry.
 *
 * @param server the registry it is for; null for that of the image
 */
public record RegistryLogin(
        String username, String password, @Nullable String server) {

    /** Without the password: records end up in logs. */
    @Override
    public String toString() {
        return "RegistryLogin[" + username + ']';
    }
}
