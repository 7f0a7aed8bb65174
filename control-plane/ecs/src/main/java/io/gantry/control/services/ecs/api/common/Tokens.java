package io.gantry.control.services.ecs.api.common;

import io.gantry.control.kernel.state.Token;
import org.jspecify.annotations.Nullable;

/** Client tokens, by which a request that is sent twice acts once. */
public final class Tokens {

    private Tokens() {}

    /** The token of a request, unique in its operation and cluster; null if it has none. */
    public static @Nullable Token of(String operation, String cluster, @Nullable String given, int maxLength) {
        if (given == null || given.isEmpty()) {
            return null;
        }
        if (given.length() > maxLength || given.chars().anyMatch(c -> c < 33 || c > 126)) {
            throw ApiErrors.invalid(
                    "clientToken can have up to " + maxLength + " characters with ASCII codes from 33 to 126.");
        }
        return new Token(operation + '/' + cluster, given);
    }
}
