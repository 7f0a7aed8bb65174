package io.gantry.worker.dataplane;

import io.gantry.common.acs.AcsMessage.GantryIdleTaskMessage;
import io.gantry.common.time.Timers;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.common.traffic.ServiceConnectNamespace.Client;
import io.gantry.worker.linux.SocketTable;
import io.gantry.worker.network.WiredClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the tasks that Service Connect drains, once they have no connection left. A proxy closes its connections to
 * such a task after their requests. Called on one platform thread.
 */
final class DrainingTasks {
    private static final Logger log = LoggerFactory.getLogger(DrainingTasks.class);

    /** How long the proxies get to learn that a task is leaving. */
    private static final Duration PROPAGATION = Duration.ofSeconds(2);

    private static final Duration POLL = Duration.ofMillis(500);

    private final Path directory;
    private final Timers timers;
    private final Consumer<GantryIdleTaskMessage> reports;
    private final Set<Client> polled = new HashSet<>();
    private Set<Client> draining = Set.of();

    /** The directory has a {@link WiredClient} for each task. */
    DrainingTasks(Path directory, Timers timers, Consumer<GantryIdleTaskMessage> reports) {
        this.directory = directory;
        this.timers = timers;
        this.reports = reports;
    }

    void update(List<ServiceConnectNamespace> namespaces) {
        draining = Set.copyOf(namespaces.stream()
                .flatMap(namespace -> namespace.clients().stream())
                .filter(task -> !task.drainingPorts().isEmpty())
                .toList());
        for (Client task : draining) {
            if (polled.add(task)) {
                timers.after(PROPAGATION, () -> poll(task));
            }
        }
    }

    private void poll(Client task) {
        if (!draining.contains(task)) {
            polled.remove(task);
            return;
        }
        timers.after(POLL, () -> poll(task));
        try {
            if (isIdle(task)) {
                reports.accept(new GantryIdleTaskMessage(task.task()));
            }
        } catch (IOException | UncheckedIOException failure) {
            log.atDebug().addKeyValue("task", task.task()).setCause(failure).log("connections not counted");
        }
    }

    private boolean isIdle(Client task) throws IOException {
        var wired = WiredClient.of(directory, task.task());
        List<WiredClient> all = task.onBridge() ? wired.containers() : List.of(wired);
        for (WiredClient each : all) {
            try (var namespace = new NetworkNamespace(each.namespace().toString())) {
                if (namespace.call(() -> SocketTable.hasConnection(task.drainingPorts()))) {
                    return false;
                }
            }
        }
        return !all.isEmpty();
    }
}
