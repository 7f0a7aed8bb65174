package io.gantry.control.services.ecs.api.common;

import java.net.URI;

/** Where agents reach this installation; the addresses must outlive a single node's leadership. */
public interface Endpoints {

    /** URL below which agents open their command channel, such as {@code http://host:port/acs/}. */
    String agents();

    /** URL below which agents open their telemetry channel. */
    String telemetry();

    /** The address of the API, with a slash at its end. */
    default String api() {
        return URI.create(agents()).resolve("..").toString();
    }
}
