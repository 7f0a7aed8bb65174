package io.gantry.worker.runtime;

import io.gantry.common.model.HostPort;
import io.gantry.worker.core.ContainerKey;
import java.io.IOException;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** Keeps other machines from the ports that containers get on this one. */
public interface HostPortGuard {

    /** Leaves all ports open. */
    HostPortGuard NONE = new HostPortGuard() {
        @Override
        public @Nullable String bindAddress() {
            return null;
        }

        @Override
        public void restrict(ContainerKey container, Collection<HostPort> ports) {}
    };

    /** The address on which ports are published; null for all. */
    @Nullable String bindAddress();

    /** Blocks until the ports of a container that has not started are restricted, or throws. */
    void restrict(ContainerKey container, Collection<HostPort> ports) throws IOException;
}
