package io.gantry.launcher.lab.inject;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.local.Installation;
import io.gantry.launcher.local.LocalWorker;
import io.gantry.launcher.local.ProcessId;
import io.gantry.launcher.local.Session;
import io.gantry.launcher.local.Tool;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.Container;
import software.amazon.awssdk.services.ecs.model.Task;

/** Finds the processes of containers on this machine. Not thread-safe. */
final class LocalContainers {
    private final Session session;
    private final Map<String, ProcessId> processes = new HashMap<>();

    LocalContainers(Environment environment) {
        session = environment.requireLocal();
        if (!Tool.isRoot()) {
            throw new Failure("This fault needs root, to enter the tasks.");
        }
        if (session.installation().engine() != Installation.ContainerEngineKind.DOCKER) {
            throw new Failure("This fault needs tasks in containers; these workers run plain processes.");
        }
    }

    static String name(Task task) {
        return ShortText.shortName(task.taskArn());
    }

    /** The main process of a container; null unless it runs. */
    @Nullable ProcessId process(Task task, Container container) {
        String id = container.runtimeId();
        if (id == null || !"RUNNING".equals(container.lastStatus())) {
            return null;
        }
        ProcessId known = processes.get(id);
        return known != null && known.runs() ? known : processes.compute(id, (_, _) -> find(task, id));
    }

    private @Nullable ProcessId find(Task task, String id) {
        if (LocalWorker.find(session, task.containerInstanceArn()) == null) {
            throw new Failure(
                    "Task %s runs on another machine. This fault needs all tasks on this one.".formatted(name(task)));
        }
        ProcessId process;
        try (ContainerEngine engine = ContainerEngine.open()) {
            if (engine == null) {
                throw new Failure("Neither Docker nor Podman answers.");
            }
            process = engine.process(id);
        }
        // The number means another process if the engine has its own PID namespace or machine.
        return process != null && Cgroups.membership(process).contains(id) ? process : null;
    }

    /** The failure for a running task in which no process was found. */
    static Failure invisible(Task task) {
        return new Failure("No container of task %s is visible among this machine's processes.".formatted(name(task)));
    }
}
