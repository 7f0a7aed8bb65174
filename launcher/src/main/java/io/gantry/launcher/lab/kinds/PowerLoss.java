package io.gantry.launcher.lab.kinds;

import io.gantry.launcher.lab.fault.Environment;
import io.gantry.launcher.local.LocalWorker;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.ShortText;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import software.amazon.awssdk.services.ecs.model.Task;

/** What the loss of a worker and of a zone share. */
final class PowerLoss {
    private static final String WORKER = "worker";

    private PowerLoss() {}

    /** The worker of this machine that is the container instance. */
    static LocalWorker local(Environment environment, String containerInstanceArn) {
        LocalWorker worker = LocalWorker.find(environment.requireLocal(), containerInstanceArn);
        if (worker == null) {
            throw new Failure("Worker %s must be on this machine for this fault, in an installation of \"gantry up\"."
                    .formatted(ShortText.shortName(containerInstanceArn)));
        }
        return worker;
    }

    /** Kills the workers in parallel; returns their names. */
    static List<String> start(
            Environment environment, List<LocalWorker> workers, Consumer<Map<String, String>> journal) {
        Set<String> ids = workers.stream().map(LocalWorker::instanceId).collect(Collectors.toSet());
        List<Task> tasks = environment.remote().reader().tasks(environment.cluster(), null).stream()
                .filter(task -> ids.contains(ShortText.shortName(task.containerInstanceArn())))
                .toList();
        List<CompletableFuture<Void>> kills;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            kills = workers.stream()
                    .map(worker -> CompletableFuture.runAsync(() -> powerOff(worker, journal), threads))
                    .toList();
            environment.noteKilled(tasks);
        }
        kills.forEach(CompletableFuture::join);
        return workers.stream().map(LocalWorker::name).toList();
    }

    private static void powerOff(LocalWorker worker, Consumer<Map<String, String>> journal) {
        worker.powerOff(() -> journal.accept(Map.of(WORKER, worker.name())));
    }

    static void heal(Environment environment, Map<String, String> entry) {
        LocalWorker.all(environment.requireLocal()).stream()
                .filter(worker -> worker.name().equals(entry.get(WORKER)))
                .forEach(LocalWorker::powerOn);
    }
}
