package io.gantry.control.services.ecs.core.state;

import io.gantry.common.model.VpcNetwork;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the address at which clients reach a container instance's host ports. */
public final class HostAddress {
    public static final String ATTRIBUTE = "gantry.private-ip";

    private HostAddress() {}

    /** The attribute's value, or else the instance's {@code tunnel-address}. */
    public static @Nullable String of(Worker worker) {
        return of(worker.attributes());
    }

    /** The same by its attributes. */
    public static @Nullable String of(Map<String, String> attributes) {
        String tunnel = attributes.get(VpcNetwork.TUNNEL_ATTRIBUTE);
        return attributes.getOrDefault(
                ATTRIBUTE,
                tunnel == null ? attributes.get(VpcNetwork.ADDRESS_ATTRIBUTE) : tunnel.replaceFirst(":[0-9]+$", ""));
    }
}
