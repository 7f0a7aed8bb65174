package io.gantry.control.services.ecs.api.common;

import java.net.URI;

/** The URLs at which agents reach this installation; they must stay valid across leader changes. */
public interface Endpoints {

    /** URL below which agents open their command channel, such as {@code http://host:port/acs/}. */
    String agents();

    /** URL below which agents open their telemetry channel. */
    String telemetry();

    /** The address of the API, with a slash at its end. */
    default String api() {
        return URI.create(agents()).resolve("..").toString();
    }

    /** False only for an IP address that is known not to be one of a node's machine. May block. */
    default boolean mayHaveNode(String address) {
        return true;
    }
}
