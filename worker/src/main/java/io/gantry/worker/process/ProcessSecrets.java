package io.gantry.worker.process;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsJson;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.disk.WholeFile;
import io.gantry.worker.runtime.ContainerNeeds;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the secrets of processes in memory. A process's directory has only their references, from which a restarted
 * worker fetches them again unless the process still runs.
 */
final class ProcessSecrets {
    private static final String REFERENCES = "secret-references";

    private final ContainerNeeds needs;
    private final Map<String, Map<String, String>> byRuntimeId = new ConcurrentHashMap<>();

    ProcessSecrets(ContainerNeeds needs) {
        this.needs = needs;
    }

    /** Notes the secrets of a container whose directory exists. */
    void remember(ProcessDirectory place, AcsTask task, AcsContainer container, Map<String, String> values)
            throws IOException {
        if (!values.isEmpty()) {
            AcsTask references = task.withoutSecrets().withContainers(List.of(container));
            WholeFile.write(place.path().resolve(REFERENCES), AcsJson.mapper().writeValueAsBytes(references));
            byRuntimeId.put(place.id(), values);
        }
    }

    /** Takes the secrets of a running process, so that its restart needs no control plane. */
    void adopt(ProcessDirectory place) {
        try {
            AcsTask task = references(place);
            Optional<Long> supervisor = supervisor(place);
            Map<String, String> values = supervisor.isPresent() ? read(place, supervisor.get()) : Map.of();
            if (task != null
                    && task.containers().getFirst().secrets().stream()
                            .allMatch(secret -> values.containsKey(secret.name()))) {
                byRuntimeId.put(place.id(), values);
            }
        } catch (IOException exited) {
            // They are fetched when they are needed.
        }
    }

    void forget(ProcessDirectory place) {
        byRuntimeId.remove(place.id());
    }

    /** The spec with the secrets in its environment. It must not be stored. */
    ProcessSpec inject(ProcessDirectory place, ProcessSpec spec) throws IOException, InterruptedException {
        Map<String, String> values = byRuntimeId.get(place.id());
        if (values == null) {
            AcsTask task = references(place);
            if (task == null) {
                return spec;
            }
            values = needs.secretEnvironment(task, task.containers().getFirst());
        }
        var environment = new HashMap<>(spec.environment());
        environment.putAll(values);
        return new ProcessSpec(
                spec.key(),
                spec.name(),
                spec.command(),
                environment,
                spec.workingDirectory(),
                spec.stopSignal(),
                spec.bindings(),
                spec.namespace());
    }

    /** The secrets that a running process was started with; its own if its supervisor has died. */
    static Map<String, String> ofRunning(ProcessDirectory place) throws IOException {
        ProcStat process = place.began();
        return process == null ? Map.of() : read(place, supervisor(place).orElse(process.pid()));
    }

    /**
     * The id of the shell that started the process. Its environment is the original one, whereas the process's is that
     * of its last exec, which an entry point may have changed.
     */
    private static Optional<Long> supervisor(ProcessDirectory place) {
        return Optional.ofNullable(place.began())
                .flatMap(process -> ProcessHandle.of(process.pid()))
                .flatMap(ProcessHandle::parent)
                .map(ProcessHandle::pid)
                .filter(pid -> supervises(pid, place));
    }

    private static boolean supervises(long pid, ProcessDirectory place) {
        try {
            return entries(pid, "cmdline").contains(place.path().toString());
        } catch (IOException exited) {
            return false;
        }
    }

    private static List<String> entries(long pid, String file) throws IOException {
        byte[] content = Files.readAllBytes(Path.of("/proc", Long.toString(pid), file));
        return List.of(new String(content, StandardCharsets.UTF_8).split("\0", -1));
    }

    private static Map<String, String> read(ProcessDirectory place, long pid) throws IOException {
        AcsTask task = references(place);
        if (task == null) {
            return Map.of();
        }
        var values = new HashMap<String, String>();
        for (String variable : entries(pid, "environ")) {
            for (AcsContainer.Secret secret : task.containers().getFirst().secrets()) {
                String name = String.valueOf(secret.name());
                if (variable.startsWith(name + '=')) {
                    values.put(name, variable.substring(name.length() + 1));
                }
            }
        }
        return values;
    }

    private static @Nullable AcsTask references(ProcessDirectory place) throws IOException {
        Path file = place.path().resolve(REFERENCES);
        return Files.exists(file) ? AcsJson.mapper().readValue(Files.readAllBytes(file), AcsTask.class) : null;
    }
}
