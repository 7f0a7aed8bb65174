package io.gantry.control.services.engines.core;

/**
 * The encrypted passwords of a server.
 *
 * @param admin that of Gantry's own user
 */
public record Passwords(String master, String admin) {
    public static final String BINDING = "engines.password";
}
