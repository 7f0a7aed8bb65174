package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Info;
import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.ImagePull;
import io.gantry.common.model.HostGuarantee;
import io.gantry.common.time.Clock;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentEvent.Stage;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.core.RuntimeFacts;
import io.gantry.worker.docker.cgroup.TaskCgroups;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.docker.connection.DockerErrors;
import io.gantry.worker.docker.image.ContainerImages;
import io.gantry.worker.docker.image.DockerImages;
import io.gantry.worker.docker.image.ImagePrefetcher;
import io.gantry.worker.docker.image.PulledImages;
import io.gantry.worker.docker.output.DockerStreams;
import io.gantry.worker.docker.stats.DockerStats;
import io.gantry.worker.docker.stats.KernelUsage;
import io.gantry.worker.fence.Guard;
import io.gantry.worker.linux.DiskSpace;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.ContainerRuntime.Storage;
import io.gantry.worker.runtime.ContainerStreams;
import io.gantry.worker.runtime.ContainerUsage;
import io.gantry.worker.runtime.InjectedEnvironment;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.StageWork;
import io.gantry.worker.runtime.TaskVolumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs containers on a container engine, Docker or Podman. */
public final class DockerRuntime implements ContainerRuntime {
    private static final Logger log = LoggerFactory.getLogger(DockerRuntime.class);

    /** When hundreds of containers are adopted, waiting for each answer would take seconds. */
    private static final int MAX_CONCURRENT_INSPECTIONS = 8;

    private final DockerClient client;
    private final Consumer<AgentEvent> events;
    private final StageWork work;
    private final ContainerImages images;
    private final ImagePrefetcher prefetcher;
    private final PauseContainers pauses;
    private final AccountNetworks accounts;
    private final Info info;
    private final TaskCgroups cgroups;
    private final ContainerCreator creator;
    private final DockerCalls calls;
    private final ContainerNeeds needs;
    private final TaskVolumes volumes;
    private final DockerCleaner cleaner;
    private final TaskCleanups cleanups = new TaskCleanups();

    /** By {@link #killAll}. A busy engine lists them as running for seconds, and makes calls about them wait. */
    private final Set<String> killed = ConcurrentHashMap.newKeySet();

    private final DockerWatch watch;
    private final @Nullable PodmanHealthChecks healthChecks;
    private final EarlyHealthChecks earlyChecks;
    private final DockerStats stats;
    private final DockerStreams streams;
    private final DockerGuards guards;
    private final DockerFirelens firelens;
    private final DockerStorage storage;
    private final String bridgeGateway;
    private final String version;

    private DockerRuntime(
            DockerClient client,
            DockerSettings settings,
            InjectedEnvironment injected,
            ContainerNeeds needs,
            LogLosses losses,
            Consumer<AgentEvent> events) {
        this.client = client;
        this.needs = needs;
        volumes = settings.volumes();
        this.events = events;
        work = new StageWork(events, DockerErrors::text);
        bridgeGateway = BridgeAddress.of(client);
        accounts = new AccountNetworks(client, settings.agentId(), settings.instanceArn());
        pauses = new PauseContainers(client, settings, accounts);
        info = client.infoCmd().exec();
        cgroups = TaskCgroups.detect(info, DockerConnection.isLocal());
        ContainerEngineKind kind = ContainerEngineKind.of(client);
        calls = new DockerCalls(client, settings);
        streams = new DockerStreams(client, calls.isSupported() ? calls : null);
        firelens = new DockerFirelens(client, settings, info, needs, streams, losses);
        creator = new ContainerCreator(
                client,
                settings,
                new DockerPlanner(settings, injected, bridgeGateway),
                pauses,
                accounts,
                cgroups,
                kind,
                firelens,
                calls,
                new QueueUrlRewriter(needs::installationRegistries),
                info);
        var kernel = new KernelUsage(Path.of("/proc"), Path.of("/sys/fs/cgroup"));
        PulledImages memory = new PulledImages(settings.images().memory());
        var pulls = new DockerImages(client, settings.pullBehavior(), settings.images(), memory);
        images = new ContainerImages(pulls, needs, settings.images().mirrors());
        prefetcher = new ImagePrefetcher(pulls, needs, this::imageDisk, Clock.system());
        cleaner = new DockerCleaner(client, settings, memory, pulls, prefetcher::images);
        watch = new DockerWatch(client, settings.agentId(), events.andThen(calls::observe));
        healthChecks = kind == ContainerEngineKind.PODMAN ? new PodmanHealthChecks(client) : null;
        earlyChecks = new EarlyHealthChecks(client);
        stats = new DockerStats(client, kernel);

        guards = new DockerGuards(client, settings.agentId());
        version = String.valueOf(client.versionCmd().exec().getVersion());
        storage = new DockerStorage(client, info, events);
    }

    /**
     * Connects to the engine.
     *
     * @param events called from any thread
     * @throws IllegalStateException if no engine answers
     */
    public static DockerRuntime connect(
            DockerSettings settings, InjectedEnvironment injected, Consumer<AgentEvent> events) {
        return connect(settings, injected, ContainerNeeds.NONE, new LogLosses(), events);
    }

    /**
     * Connects to the engine.
     *
     * @param needs asked before a container is made and before its image is pulled
     * @param events called from any thread
     * @throws IllegalStateException if no engine answers
     */
    public static DockerRuntime connect(
            DockerSettings settings,
            InjectedEnvironment injected,
            ContainerNeeds needs,
            LogLosses losses,
            Consumer<AgentEvent> events) {
        return connect(DockerConnection.open(), settings, injected, needs, losses, events);
    }

    static DockerRuntime connect(
            DockerClient client,
            DockerSettings settings,
            InjectedEnvironment injected,
            ContainerNeeds needs,
            LogLosses losses,
            Consumer<AgentEvent> events) {
        try {
            client.pingCmd().exec();
            return new DockerRuntime(client, settings, injected, needs, losses, events);
        } catch (RuntimeException noAnswer) {
            DockerConnection.closeQuietly(client);
            throw new IllegalStateException(
                    "no container engine answers; is Docker or Podman running, and may this user"
                            + " use its socket? (DOCKER_HOST names another one) " + DockerErrors.message(noAnswer),
                    noAnswer);
        }
    }

    @Override
    public String version() {
        return version;
    }

    @Override
    public List<String> capabilities() {
        List<String> names = new ArrayList<>(DockerCapabilities.of(info));
        names.addAll(firelens.capabilities());
        if (storage.isEnforced()) {
            names.add(HostGuarantee.EPHEMERAL_STORAGE.capability());
        }
        if (imageDisk() != null) {
            names.add(AcsMessage.GantryPrefetchMessage.CAPABILITY);
        }
        if (cgroups.areSupported()) {
            names.add("ecs.capability.task-cpu-mem-limit");
        }
        return names;
    }

    @Override
    public List<String> workerAddresses() {
        return bridgeGateway.isEmpty() ? List.of("127.0.0.1") : List.of("127.0.0.1", bridgeGateway);
    }

    @Override
    public List<FoundContainer> adopt() {
        pauses.removeOrphaned();
        List<FoundContainer> found = watch.list().stream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_INSPECTIONS, one -> inspect(one.getId())))
                .filter(Objects::nonNull)
                .toList();
        for (FoundContainer one : found) {
            if (one.facts() != null && one.exit() == null) {
                watch.runs(one.key(), one.runtimeId());
                calls.runs(one.key(), one.runtimeId());
            }
        }
        accounts.adopt(found);
        watch.start();
        return found;
    }

    private @Nullable FoundContainer inspect(String id) {
        try {
            InspectContainerResponse now = client.inspectContainerCmd(id).exec();
            register(now);
            return DockerFacts.found(now);
        } catch (NotFoundException removed) {
            return null;
        }
    }

    private void register(InspectContainerResponse now) {
        watch.recordStopSignal(now);
        stats.recordPid(now);
        firelens.observe(now);
        storage.observe(now);
        FoundContainer found = DockerFacts.found(now);
        if (found == null || found.facts() == null || found.exit() != null) {
            return;
        }
        earlyChecks.schedule(
                now,
                () -> events.accept(new AgentEvent.HealthChanged(found.key(), AgentEvent.Health.HEALTHY, null, 0)));
        if (healthChecks != null) {
            healthChecks.schedule(now, () -> watch.reportHealth(found.key(), found.runtimeId()));
        }
    }

    @Override
    public void pull(AgentAction.Pull order) {
        work.begin(order.key(), Stage.PULL, () -> {
            AgentEvent.Pulled pulled = images.pull(order);
            // Waits for them here, as only a few containers are created at a time.
            volumes.mount(order.key().taskArn());
            calls.awaitSetup(order.task());
            events.accept(pulled);
        });
    }

    @Override
    public void create(AgentAction.Create order) {
        work.begin(order.key(), Stage.CREATE, () -> events.accept(new AgentEvent.Created(order.key(), make(order))));
    }

    private String make(AgentAction.Create order) throws IOException, InterruptedException {
        AcsTask task = order.task();
        try {
            return creator.make(new AgentAction.Create(
                    order.key(),
                    task,
                    firelens.prepare(task, needs.complete(task, order.container()))
                            .withImage(images.nameFor(order))));
        } catch (DockerException failure) {
            throw SecretLogOptions.createFailure(order.container(), failure);
        }
    }

    @Override
    public void start(AgentAction.Start order) {
        work.begin(order.key(), Stage.START, () -> {
            // The machine may have rebooted since the container was created.
            volumes.mount(order.key().taskArn());
            watch.runs(order.key(), order.runtimeId());
            String id;
            try {
                id = creator.start(order.key(), order.runtimeId());
            } catch (RuntimeException failure) {
                requireRunning(order, failure);
                id = order.runtimeId();
            }
            watch.runs(order.key(), id);
            calls.runs(order.key(), id);
            InspectContainerResponse now = client.inspectContainerCmd(id).exec();
            register(now);
            RuntimeFacts facts = DockerFacts.facts(now);
            events.accept(new AgentEvent.Started(order.key(), facts));
        });
    }

    /** Inspects the container, as a request whose response was lost may have succeeded. */
    private void requireRunning(AgentAction.Start order, RuntimeException failure) {
        try {
            FoundContainer now = failure instanceof DockerException ? null : inspect(order.runtimeId());
            if (now != null && now.facts() != null && now.exit() == null) {
                return;
            }
        } catch (RuntimeException noAnswer) {
            failure.addSuppressed(noAnswer);
        }
        watch.abandon(order.key(), order.runtimeId());
        throw SecretLogOptions.startFailure(client, order.runtimeId(), failure);
    }

    @Override
    public void cancel(AgentAction.Cancel order) {
        work.cancel(order.key(), order.stage());
    }

    @Override
    public void stop(AgentAction.Stop order) {
        work.begin(order.key(), Stage.STOP, () -> {
            firelens.beforeStop(order.key(), () -> exitedOf(order.key().taskArn()));
            watch.stop(order.key(), order.runtimeId(), order.timeoutMillis());
        });
    }

    @Override
    public void kill(List<String> runtimeIds) {
        var _ = runtimeIds.stream()
                .gather(Gatherers.mapConcurrent(MAX_CONCURRENT_INSPECTIONS, calls::kill))
                .toList();
    }

    @Override
    public void killAll() {
        kill(watch.list().stream()
                .filter(container -> "running".equals(container.getState()))
                .map(Container::getId)
                .filter(killed::add)
                .toList());
    }

    /** Inspects each, since a quick exit can be reported before the container's start returns. */
    private Set<ContainerKey> exitedOf(String taskArn) {
        var exited = new HashSet<ContainerKey>();
        for (Container container : watch.list()) {
            ContainerKey key = DockerLabels.key(Objects.requireNonNullElse(container.getLabels(), Map.of()));
            FoundContainer found =
                    key != null && key.taskArn().equals(taskArn) && !"running".equals(container.getState())
                            ? inspect(container.getId())
                            : null;
            if (found != null && found.exit() != null) {
                exited.add(found.key());
            }
        }
        return exited;
    }

    @Override
    public void release(AgentAction.Release order) {
        calls.ended(order.task().arn());
        volumes.release();
        cleanups.submit(order.task().arn(), () -> {
            storage.release(order.task().arn());
            creator.release(order.task());
        });
    }

    @Override
    public void remove(AgentAction.RemoveTask order) {
        images.forget(order.task());
        cleanups.submit(order.task().arn(), () -> {
            storage.release(order.task().arn());
            creator.removeAll(order.task(), order.runtimeIds());
        });
    }

    @Override
    public void cleanUp(Supplier<? extends Collection<AcsTask>> known) {
        cleaner.cleanUp(known);
        try {
            accounts.removeUnused(known);
        } catch (RuntimeException failure) {
            log.atWarn().setCause(failure).log("unused networks not removed");
        }
    }

    @Override
    public void keepImages(List<String> needed) {
        images.keep(needed);
    }

    @Override
    public void prefetch(List<ImagePull> pulls, Consumer<List<ImagePull.Status>> reports) {
        prefetcher.update(pulls, reports);
    }

    @Override
    public void removeStray(AgentAction.RemoveStray order) {
        work.begin(order.key(), Stage.STOP, () -> creator.removeStray(order.key(), order.runtimeId()));
    }

    @Override
    public Map<ContainerKey, ContainerUsage> usage() {
        return stats.of(watch.running());
    }

    @Override
    public boolean supportsGpus() {
        return true;
    }

    @Override
    public @Nullable String statistics(ContainerKey key) {
        String id = watch.running().get(key);
        return id == null ? null : stats.json(id);
    }

    @Override
    public Storage storage(String taskArn) {
        // Docker's two names for the same file system.
        String driver = String.valueOf(info.getDriver()).replaceFirst("^overlay2?$", "overlayfs");
        return new Storage(driver, storage.usedBytes(taskArn));
    }

    @Override
    public @Nullable Guard guard(Path directory) {
        return DockerConnection.isLocal() ? guards.of(directory) : null;
    }

    /** Every process of a container is in a cgroup that is named by its id. */
    @Override
    public String guardTarget(String runtimeId) {
        return "cgroup " + runtimeId;
    }

    /** Tells whether a process belongs to one of some running containers. */
    public LongPredicate processesOf(Set<ContainerKey> keys) {
        List<String> ids = keys.stream()
                .flatMap(key -> Stream.ofNullable(watch.running().get(key)))
                .toList();
        return pid -> {
            try {
                return ids.stream().anyMatch(Files.readString(Path.of("/proc/" + pid + "/cgroup"))::contains);
            } catch (IOException exited) {
                return false;
            }
        };
    }

    /** Where the engine keeps images and containers; null if that is on another machine. */
    public @Nullable Path rootDirectory() {
        String root = info.getDockerRootDir();
        return root == null || !DockerConnection.isLocal() ? null : Path.of(root);
    }

    private @Nullable DiskSpace imageDisk() {
        Path root = rootDirectory();
        return root == null ? null : DiskSpace.of(root);
    }

    @Override
    public boolean healthy() {
        return DockerConnection.answers(client);
    }

    @Override
    public ContainerStreams streams() {
        return streams;
    }

    @Override
    public void close() {
        prefetcher.close();
        earlyChecks.close();
        if (healthChecks != null) {
            healthChecks.close();
        }
        accounts.stopRepairs();
        storage.close();
        firelens.close();
        watch.close();
        DockerConnection.closeQuietly(client);
    }
}
