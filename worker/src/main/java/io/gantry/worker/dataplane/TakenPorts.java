package io.gantry.worker.dataplane;

import io.gantry.worker.dataplane.PortHolders.Holder;
import io.gantry.worker.dataplane.PortHolders.Port;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the ports that the data plane must not bind, although the kernel might allow it. It binds with
 * {@code SO_REUSEPORT}, for its successor, and would so take connections from a program of the same user that does the
 * same, such as HAProxy. A port that was found free is not examined again.
 */
final class TakenPorts {
    private static final Logger log = LoggerFactory.getLogger(TakenPorts.class);
    private static final Duration RETRY = Duration.ofSeconds(5);

    private Set<Port> known = Set.of();
    private Set<Port> taken = Set.of();
    private long retryAtNanos;

    void update(Set<Port> wanted) {
        if (wanted.equals(known) && (taken.isEmpty() || System.nanoTime() - retryAtNanos < 0)) {
            return;
        }
        List<Port> examined = wanted.stream()
                .filter(port -> !known.contains(port) || taken.contains(port))
                .toList();
        var found = new HashSet<Port>();
        try {
            PortHolders.find(examined).forEach((port, holder) -> {
                // The kernel itself protects the ports of other users.
                if (!holder.equals(Holder.HIDDEN)
                        && holder.pid() != ProcessHandle.current().pid()) {
                    found.add(port);
                }
            });
        } catch (IOException unreadable) {
            log.atWarn().setCause(unreadable).log("the ports of other programs are unknown");
        }
        known = wanted;
        taken = found;
        retryAtNanos = System.nanoTime() + RETRY.toNanos();
    }

    boolean contains(Port port) {
        return taken.contains(port);
    }
}
