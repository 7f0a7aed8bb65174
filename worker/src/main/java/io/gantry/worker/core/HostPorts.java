package io.gantry.worker.core;

import io.gantry.worker.core.LocalContainer.Phase;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Holds a task back while another one has its host port. The control plane assigns a port again once it has given up a
 * lost task, which may still run until this worker has stopped it.
 */
final class HostPorts {
    private HostPorts() {}

    static boolean mayWait(LocalTask task) {
        return !task.stopWanted() && !hasBegun(task);
    }

    /** A task that waits is examined again after each exit, and at each tick. */
    static boolean mustWait(LocalTask task, AgentState state) {
        if (!mayWait(task)) {
            return false;
        }
        Set<String> wanted = fixedPorts(task).collect(Collectors.toSet());
        return !wanted.isEmpty()
                && state.open()
                        .values()
                        .filter(other -> hasBegun(other) && !other.allStopped())
                        .flatMap(HostPorts::fixedPorts)
                        .anyMatch(wanted::contains);
    }

    private static boolean hasBegun(LocalTask task) {
        return task.containers().stream().anyMatch(container -> !container.is(Phase.NEW));
    }

    private static Stream<String> fixedPorts(LocalTask task) {
        String mode = task.spec().networkMode();
        if ("awsvpc".equals(mode)) {
            return Stream.empty();
        }
        return task.containers().stream()
                .flatMap(container -> container.spec().portMappings().stream())
                .flatMap(mapping -> {
                    Integer port = "host".equals(mode) ? mapping.containerPort() : mapping.hostPort();
                    return port == null || port == 0
                            ? Stream.empty()
                            : Stream.of(port + "/" + Objects.requireNonNullElse(mapping.protocol(), "tcp"));
                });
    }
}
