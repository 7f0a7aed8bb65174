package io.gantry.worker.process;

import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.PortBinding;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The command, environment and ports of a container that runs as a process.
 *
 * @param workingDirectory null for one of its own
 * @param stopSignal without SIG
 * @param namespace the prefix that runs a command in the task's network namespace; empty for none
 */
record ProcessSpec(
        ContainerKey key,
        String name,
        List<String> command,
        Map<String, String> environment,
        @Nullable String workingDirectory,
        String stopSignal,
        List<PortBinding> bindings,
        List<String> namespace) {
    ProcessSpec {
        command = List.copyOf(command);
        environment = Map.copyOf(environment);
        bindings = List.copyOf(bindings);
        namespace = List.copyOf(namespace);
    }

    /** The command line that runs {@code program} in the task's network. */
    Stream<String> inNamespace(List<String> program) {
        return Stream.concat(namespace.stream(), program.stream());
    }
}
