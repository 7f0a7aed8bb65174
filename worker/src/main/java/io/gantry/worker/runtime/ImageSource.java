package io.gantry.worker.runtime;

import org.jspecify.annotations.Nullable;

/**
 * A registry location from which a container's image can be pulled.
 *
 * @param image its reference there
 * @param login null for the container engine's own logins
 */
public record ImageSource(String image, @Nullable RegistryLogin login) {}
