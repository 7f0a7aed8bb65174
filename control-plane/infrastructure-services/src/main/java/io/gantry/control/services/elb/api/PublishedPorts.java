package io.gantry.control.services.elb.api;

import io.gantry.control.kernel.state.State;
import org.jspecify.annotations.Nullable;

/** Finds the ports that tasks publish on container instances. */
public interface PublishedPorts {
    /** The address of an instance; null unless a running task of the account publishes the port there. */
    @Nullable String address(State state, String instanceId, int port);
}
