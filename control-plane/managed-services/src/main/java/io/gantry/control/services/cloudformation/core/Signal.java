package io.gantry.control.services.cloudformation.core;

import io.gantry.control.kernel.resource.ResourceType;

/** A signal that was sent to a wait condition handle. */
public record Signal(String uniqueId, boolean success, String reason, String data) {
    /** By the handle's token, a slash and the unique id. */
    public static final ResourceType<Signal> TYPE = ResourceType.of(
                    "cloudformation.signals", Signal.class, "Signal", "AlreadyExistsException")
            .build();
}
