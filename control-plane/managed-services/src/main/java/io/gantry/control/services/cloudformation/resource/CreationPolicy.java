package io.gantry.control.services.cloudformation.resource;

import java.util.Objects;

/** Reads the CreationPolicy of a resource, which its type gets as a property. */
public final class CreationPolicy {
    public static final String PROPERTY = "CreationPolicy";

    private CreationPolicy() {}

    /** Rejects one that waits for SignalResource, which Gantry lacks. */
    public static ResourceHandler.Builder withoutSignals(ResourceHandler.Builder type) {
        return type.properties(PROPERTY).unsupportedIf(PROPERTY, properties -> signalCount(properties) > 0);
    }

    /** How many signals a resource waits for. */
    public static int signalCount(Properties resource) {
        Properties policy = resource.object(PROPERTY);
        return policy.has("ResourceSignal")
                ? Objects.requireNonNullElse(policy.object("ResourceSignal").integer("Count"), 1)
                : 0;
    }
}
