package io.gantry.worker.logs;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.model.AwsLogsOptions;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentEvent.Stage;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.core.LocalContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.fence.Guard;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.ContainerRuntime.Storage;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.ContainerUsage;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.NamedFailureException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the awslogs driver to a container runtime. A container counts as created once its log stream exists, and its
 * exit and removal wait for its last lines.
 */
public final class AwsLogsRuntime implements ContainerRuntime {
    private static final Duration MAX_EXIT_DELAY = Duration.ofSeconds(5);
    private static final Duration MAX_REMOVAL_DELAY = Duration.ofMinutes(10);

    private final Map<ContainerKey, ContainerLog> logs = new ConcurrentHashMap<>();
    private final Consumer<AgentEvent> events;
    private final Supplier<AgentState> journaled;
    private final ContainerRuntime engine;
    private final ContainerLog.Context context;

    /**
     * Wraps a runtime.
     *
     * @param engine creates the wrapped runtime, given the receiver of its events
     * @param journaled the tasks that a previous worker process left
     * @param directory for checkpoints
     */
    public AwsLogsRuntime(
            Function<Consumer<AgentEvent>, ContainerRuntime> engine,
            Consumer<AgentEvent> events,
            Supplier<AgentState> journaled,
            LogsClient client,
            LogCredentials credentials,
            Path directory,
            LogLosses losses) {
        this.events = events;
        this.journaled = journaled;
        this.engine = engine.apply(this::onEvent);
        context = new ContainerLog.Context(
                client, credentials, this.engine.streams(), directory, new BatchBudget(), losses);
    }

    private void onEvent(AgentEvent event) {
        ContainerLog log = switch (event) {
            case AgentEvent.Created created -> logs.get(created.key());
            case AgentEvent.Started started -> logs.get(started.key());
            case AgentEvent.Exited exited -> logs.get(exited.key());
            default -> null;
        };
        if (log == null) {
            events.accept(event);
        } else if (event instanceof AgentEvent.Created created) {
            inBackground(() -> events.accept(createStream(log, created)));
        } else if (event instanceof AgentEvent.Started started) {
            log.runtimeId(started.facts().runtimeId());
            log.ship();
            events.accept(event);
        } else {
            log.ship();
            inBackground(() -> {
                log.awaitShipped(MAX_EXIT_DELAY);
                events.accept(event);
            });
        }
    }

    private static AgentEvent createStream(ContainerLog log, AgentEvent.Created created) throws InterruptedException {
        try {
            log.createStream(created.runtimeId());
            return created;
        } catch (NamedFailureException failure) {
            return new AgentEvent.Failed(created.key(), Stage.CREATE, String.valueOf(failure.getMessage()));
        }
    }

    /** A step that may block. */
    private interface Step {
        void run() throws InterruptedException;
    }

    private static void inBackground(Step step) {
        Thread.startVirtualThread(() -> {
            try {
                step.run();
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void register(ContainerKey key, AcsTask task, AcsContainer container) {
        logs.computeIfAbsent(key, _ -> ContainerLog.of(task, container, context));
    }

    @Override
    public List<FoundContainer> adopt() {
        for (LocalTask task : journaled.get().tasks().values().toList()) {
            for (LocalContainer container : task.containers()) {
                register(task.key(container), task.spec(), container.spec());
            }
        }
        deleteOrphanedCheckpoints();
        List<FoundContainer> found = engine.adopt();
        for (FoundContainer container : found) {
            ContainerLog log = logs.get(container.key());
            if (log != null) {
                log.runtimeId(container.runtimeId());
                if (container.facts() != null || container.exit() != null) {
                    log.ship();
                }
            }
        }
        return found;
    }

    private void deleteOrphanedCheckpoints() {
        Set<Path> used = logs.values().stream().map(ContainerLog::checkpoint).collect(Collectors.toSet());
        try {
            Files.createDirectories(
                    context.directory(),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            try (Stream<Path> files = Files.list(context.directory())) {
                for (Path file : files.filter(each -> !used.contains(each)).toList()) {
                    Files.delete(file);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void create(AgentAction.Create order) {
        register(order.key(), order.task(), order.container());
        engine.create(order);
    }

    @Override
    public void remove(AgentAction.RemoveTask order) {
        List<ContainerLog> ofTask = order.task().containers().stream()
                .map(container -> logs.remove(new ContainerKey(order.task().arn(), container.name())))
                .filter(Objects::nonNull)
                .toList();
        if (ofTask.isEmpty()) {
            engine.remove(order);
            return;
        }
        // The agent does not know the id of a container whose stream could not be created.
        List<String> ids = Stream.concat(
                        order.runtimeIds().stream(),
                        ofTask.stream().map(ContainerLog::runtimeId).filter(Objects::nonNull))
                .distinct()
                .toList();
        inBackground(() -> {
            for (ContainerLog log : ofTask) {
                log.delete(MAX_REMOVAL_DELAY);
            }
            engine.remove(new AgentAction.RemoveTask(order.task(), ids));
        });
    }

    @Override
    public List<String> capabilities() {
        List<String> names = new ArrayList<>(engine.capabilities());
        names.add("com.amazonaws.ecs.capability.logging-driver.awslogs");
        names.add("ecs.capability.execution-role-awslogs");
        names.add(AwsLogsOptions.CAPABILITY);
        return names;
    }

    @Override
    public void close() {
        logs.values().forEach(ContainerLog::stop);
        try {
            for (ContainerLog log : logs.values()) {
                log.awaitStopped();
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        engine.close();
    }

    @Override
    public String version() {
        return engine.version();
    }

    @Override
    public List<String> workerAddresses() {
        return engine.workerAddresses();
    }

    @Override
    public void pull(AgentAction.Pull order) {
        engine.pull(order);
    }

    @Override
    public void start(AgentAction.Start order) {
        engine.start(order);
    }

    @Override
    public void cancel(AgentAction.Cancel order) {
        engine.cancel(order);
    }

    @Override
    public void stop(AgentAction.Stop order) {
        engine.stop(order);
    }

    @Override
    public void release(AgentAction.Release order) {
        engine.release(order);
    }

    @Override
    public void removeStray(AgentAction.RemoveStray order) {
        engine.removeStray(order);
    }

    @Override
    public void cleanUp(Supplier<? extends Collection<AcsTask>> known) {
        engine.cleanUp(known);
    }

    @Override
    public void keepImages(List<String> images) {
        engine.keepImages(images);
    }

    @Override
    public void prefetch(List<ImagePull> pulls, Consumer<List<ImagePull.Status>> reports) {
        engine.prefetch(pulls, reports);
    }

    @Override
    public Map<ContainerKey, ContainerUsage> usage() {
        return engine.usage();
    }

    @Override
    public boolean supportsGpus() {
        return engine.supportsGpus();
    }

    @Override
    public @Nullable String statistics(ContainerKey key) {
        return engine.statistics(key);
    }

    @Override
    public Storage storage(String taskArn) {
        return engine.storage(taskArn);
    }

    @Override
    public boolean healthy() {
        return engine.healthy();
    }

    @Override
    public @Nullable Guard guard(Path directory) {
        return engine.guard(directory);
    }

    @Override
    public void kill(List<String> runtimeIds) throws IOException, InterruptedException {
        engine.kill(runtimeIds);
    }

    @Override
    public void killAll() throws IOException, InterruptedException {
        engine.killAll();
    }

    @Override
    public String guardTarget(String runtimeId) {
        return engine.guardTarget(runtimeId);
    }

    @Override
    public ContainerStreams streams() {
        return engine.streams();
    }
}
