package io.gantry.launcher.local;

import com.github.dockerjava.api.model.Container;
import io.gantry.launcher.local.Installation.ContainerEngineKind;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Patience;
import io.gantry.worker.WorkerConfig;
import io.gantry.worker.dataplane.DataPlaneProcess;
import io.gantry.worker.docker.AccountNetworks;
import io.gantry.worker.docker.connection.ContainerEngineDetector;
import io.gantry.worker.efs.EfsMounts;
import io.gantry.worker.fence.FileFence;
import io.gantry.worker.network.DataPlane;
import io.gantry.worker.network.HostPortFilter;
import io.gantry.worker.volume.VolumeSettings;
import io.gantry.worker.volume.VolumeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The tasks that workers leave running when they stop, as they should when they are updated. */
public final class Leftovers {
    private static final Duration LIMIT = Duration.ofSeconds(5);

    /** As many as an engine removes side by side; more would only wait until they time out. */
    private static final int AT_A_TIME = 16;

    private static final Pattern AGENT_ID = Pattern.compile("\"agentId\"\\s*:\\s*\"([^\"]+)\"");

    private final ContainerEngineKind engineKind;
    private final List<Worker> workers;

    private record Worker(String name, Path data, Path volumes, int tunnelPort) {}

    public Leftovers(Installation installation) {
        this(installation, installation.workerMembers());
    }

    Leftovers(Installation installation, List<LocalProcess> workers) {
        this(
                installation.engine(),
                workers.stream().map(each -> worker(installation, each)).toList());
    }

    private static Worker worker(Installation installation, LocalProcess member) {
        return new Worker(
                member.name(),
                installation.layout().data(member),
                VolumeSettings.defaultDirectory(installation.layout().data(member)),
                Installation.tunnelPort(member));
    }

    private Leftovers(ContainerEngineKind engineKind, List<Worker> workers) {
        this.engineKind = engineKind;
        this.workers = workers;
    }

    /** Those of a worker that "gantry join" has set up. */
    public static Leftovers of(WorkerConfig config) {
        boolean containers = config.engine() != WorkerConfig.ContainerEngine.PROCESS && ContainerEngine.answers();
        return new Leftovers(
                containers ? ContainerEngineKind.DOCKER : ContainerEngineKind.PROCESS,
                List.of(new Worker(
                        "the worker",
                        config.dataDirectory(),
                        config.volumes().directory(),
                        config.network().tunnelPort())));
    }

    /** Whether a worker can have used an engine. */
    public static boolean mayHaveContainers(WorkerConfig config) {
        return switch (config.engine()) {
            case DOCKER -> true;
            case PROCESS -> false;
            case AUTO -> ContainerEngineDetector.isLikely() || Tool.exists("docker") || Tool.exists("podman");
        };
    }

    /** The number of containers and processes that run; "engine: auto" can have used both. */
    public int running() {
        int processes = runningProcesses();
        if (engineKind != ContainerEngineKind.DOCKER) {
            return processes;
        }
        try (ContainerEngine engine = ContainerEngine.open()) {
            return processes + (engine == null ? 0 : runningIn(engine).size());
        }
    }

    public int runningProcesses() {
        return writing(1).size();
    }

    private List<String> runningIn(ContainerEngine engine) {
        return agents().stream()
                .flatMap(agent -> engine.ofAgent(agent).stream())
                .filter(container -> "running".equals(container.getState()))
                .map(Container::getId)
                .toList();
    }

    /** Removes everything that stopped workers have left. */
    public void removeAll() {
        stopDataPlanes();
        stop();
        stopGuards();
        removeNetworks();
    }

    /** Ends them; tells how many there were. */
    public int stop() {
        int tasks = endProcesses() + (engineKind == ContainerEngineKind.DOCKER ? removeContainers() : 0);
        workers.forEach(this::unmountVolumes);
        agents().forEach(EfsMounts::unmountAll);
        return tasks;
    }

    private void unmountVolumes(Worker worker) {
        try {
            VolumeStore.unmountAll(worker.volumes());
        } catch (IOException | InterruptedException failure) {
            throw new Failure(
                    "Cannot unmount the volumes of %s: %s".formatted(worker.name(), failure.getMessage()), failure);
        }
    }

    /** Stops the processes that serve the workers' load balancers. */
    public void stopDataPlanes() {
        for (Worker worker : workers) {
            try {
                new DataPlaneProcess(worker.data()).stop();
            } catch (IOException | InterruptedException failure) {
                throw new Failure("Cannot stop the data plane of %s: %s".formatted(worker.name(), failure), failure);
            }
        }
    }

    /** Stops the workers' guard processes, once their tasks are gone. */
    public void stopGuards() {
        for (Worker worker : workers) {
            try {
                FileFence.release(worker.data().resolve("fence"));
            } catch (IOException failure) {
                throw new Failure("Cannot stop the guard of %s: %s".formatted(worker.name(), failure), failure);
            }
        }
    }

    /** Removes the workers' network namespaces, devices and packet filter rules. */
    public void removeNetworks() {
        for (Worker worker : workers) {
            try {
                DataPlane.remove(worker.tunnelPort());
                String agent = agentId(worker);
                if (agent != null) {
                    HostPortFilter.remove(agent);
                }
            } catch (IOException failure) {
                throw new Failure(
                        "Cannot remove the VPC networks of %s: %s".formatted(worker.name(), failure.getMessage()),
                        failure);
            }
        }
    }

    /** The ids by which the workers mark their containers. */
    public List<String> agents() {
        return workers.stream().map(this::agentId).flatMap(Stream::ofNullable).toList();
    }

    private int removeContainers() {
        List<String> agents = agents();
        if (agents.isEmpty()) {
            return 0;
        }
        try (ContainerEngine engine = ContainerEngine.open()) {
            if (engine == null) {
                throw new Failure("The workers' containers cannot be removed: no engine answers any more.");
            }
            return removeContainers(engine, agents);
        }
    }

    private static int removeContainers(ContainerEngine engine, List<String> agents) {
        try {
            List<Container> containers = agents.stream()
                    .flatMap(agent -> engine.ofAgent(agent).stream())
                    .toList();
            removeAll(engine, containers);
            agents.forEach(AccountNetworks::removeAll);
            return containers.size();
        } catch (RuntimeException silent) {
            // The library throws whatever its transport does when the engine is too slow.
            throw new Failure(
                    "Not all of the workers' containers could be removed, as the engine said: "
                            + silent.getMessage()
                            + "\nTry again.",
                    silent);
        }
    }

    /** Podman refuses to remove a pause container while others still use its namespaces. */
    private static void removeAll(ContainerEngine engine, List<Container> containers) {
        removeInParallel(
                engine, containers.stream().filter(each -> !isPause(each)).toList());
        removeInParallel(engine, containers.stream().filter(Leftovers::isPause).toList());
    }

    private static boolean isPause(Container container) {
        return container
                .getLabels()
                .getOrDefault("com.amazonaws.ecs.container-name", "")
                .startsWith("~internal");
    }

    private static void removeInParallel(ContainerEngine engine, List<Container> containers) {
        try (ExecutorService some = Executors.newFixedThreadPool(AT_A_TIME)) {
            List<CompletableFuture<Void>> removals = containers.stream()
                    .map(c -> CompletableFuture.runAsync(() -> remove(engine, c), some))
                    .toList();
            removals.forEach(Leftovers::finish);
        }
    }

    private static void remove(ContainerEngine engine, Container container) {
        if ("running".equals(container.getState())) {
            engine.stop(container, LIMIT);
        }
        engine.remove(container);
    }

    private static void finish(CompletableFuture<Void> removal) {
        try {
            removal.join();
        } catch (CompletionException failed) {
            if (failed.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw failed;
        }
    }

    /** By which a worker marks its containers; null if it never ran. */
    private @Nullable String agentId(Worker worker) {
        Path identity = worker.data().resolve("journal/identity");
        try {
            if (!Files.exists(identity)) {
                return null;
            }
            Matcher matcher = AGENT_ID.matcher(Files.readString(identity));
            return matcher.find() ? matcher.group(1) : null;
        } catch (IOException unreadable) {
            throw new Failure("Cannot read %s: %s".formatted(identity, unreadable), unreadable);
        }
    }

    private int endProcesses() {
        // Their supervising shells hold only the error stream, and note the exit code at last.
        List<ProcessId> tasks = writing(1);
        tasks.forEach(ProcessId::terminate);
        Patience.await(LIMIT, () -> writing(1, 2).isEmpty() ? "ended" : null);
        writing(1, 2).forEach(ProcessId::kill);
        return tasks.size();
    }

    /** Processes with one of these streams in the files of a worker's tasks. */
    private List<ProcessId> writing(int... streams) {
        List<Path> directories = workers.stream()
                .map(each -> realPath(each.data().resolve("processes")))
                .toList();
        var found = new ArrayList<ProcessId>();
        for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
            for (int stream : streams) {
                Path target = target(process.pid(), stream);
                ProcessId id = ProcessId.of(process.pid());
                boolean isOurs = target != null && directories.stream().anyMatch(target::startsWith);
                if (isOurs && id != null && !found.contains(id)) {
                    found.add(id);
                }
            }
        }
        return found;
    }

    /** As the kernel names open files. */
    private static Path realPath(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException absent) {
            return path;
        }
    }

    private static @Nullable Path target(long pid, int stream) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/%d/fd/%d".formatted(pid, stream)));
        } catch (IOException goneOrForeign) {
            return null;
        }
    }
}
