package io.gantry.worker;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.acs.AcsMessage.GantryLeaseMessage;
import io.gantry.common.acs.AcsMessage.GantryStreamMessage;
import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.acs.AwsEndpoints;
import io.gantry.common.disk.DirectoryCheck;
import io.gantry.common.disk.DiskException;
import io.gantry.common.http.CaBundle;
import io.gantry.common.http.SystemResolver;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.common.traffic.ServiceConnectNamespace;
import io.gantry.worker.core.AgentEvent;
import io.gantry.worker.core.AgentSettings;
import io.gantry.worker.core.AgentState;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.core.FoundContainer;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.dataplane.BalancerHost;
import io.gantry.worker.dataplane.DataPlaneProcess;
import io.gantry.worker.docker.DockerRuntime;
import io.gantry.worker.docker.DockerSettings;
import io.gantry.worker.docker.connection.ContainerEngineDetector;
import io.gantry.worker.docker.connection.DockerConnection;
import io.gantry.worker.efs.SharedDirectoryMonitor;
import io.gantry.worker.endpoints.CredentialStore;
import io.gantry.worker.endpoints.EndpointParts;
import io.gantry.worker.endpoints.EndpointServer;
import io.gantry.worker.endpoints.StoredCredentials;
import io.gantry.worker.endpoints.document.HostFacts;
import io.gantry.worker.endpoints.http.ApiRelay;
import io.gantry.worker.endpoints.metrics.MetricsServer;
import io.gantry.worker.endpoints.metrics.MetricsSettings;
import io.gantry.worker.endpoints.metrics.MetricsText;
import io.gantry.worker.faults.FaultInjector;
import io.gantry.worker.faults.TaskAccess;
import io.gantry.worker.fence.BootTime;
import io.gantry.worker.fence.Fence;
import io.gantry.worker.fence.FileFence;
import io.gantry.worker.fence.Guard;
import io.gantry.worker.journal.Journal;
import io.gantry.worker.journal.JournalException;
import io.gantry.worker.linux.ClockAccuracy;
import io.gantry.worker.linux.Syscalls;
import io.gantry.worker.logs.AwsLogsRuntime;
import io.gantry.worker.logs.LogCredentials;
import io.gantry.worker.logs.LogsClient;
import io.gantry.worker.logs.SpoolShipper;
import io.gantry.worker.lookup.Lookups;
import io.gantry.worker.lookup.OwnInstallation;
import io.gantry.worker.network.HostNetwork;
import io.gantry.worker.network.HostPortFilter;
import io.gantry.worker.network.HostPortSettings;
import io.gantry.worker.network.NetworkSettings;
import io.gantry.worker.network.VpcNetworks;
import io.gantry.worker.process.ProcessRuntime;
import io.gantry.worker.runtime.ContainerNeeds;
import io.gantry.worker.runtime.ContainerRuntime;
import io.gantry.worker.runtime.InjectedEnvironment;
import io.gantry.worker.runtime.LogLosses;
import io.gantry.worker.runtime.TaskNetworks;
import io.gantry.worker.session.AccessKey;
import io.gantry.worker.session.EcsCalls;
import io.gantry.worker.session.KeySigner;
import io.gantry.worker.session.KnownNodes;
import io.gantry.worker.session.RequestSigner;
import io.gantry.worker.session.SessionSettings;
import io.gantry.worker.session.VertxTransport;
import io.gantry.worker.session.VertxTrust;
import io.gantry.worker.streams.StreamService;
import io.gantry.worker.volume.Volumes;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.http.HttpClientOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires and starts the parts of a worker process. */
final class WorkerParts implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(WorkerParts.class);
    private static final String FARGATE_POOL = "gantry.fargate-pool";
    private static final String VERSION = "0.5.0";
    private static final long STOP_LIMIT_SECONDS = 1;
    private static final long MAX_ANNOUNCE_SECONDS = 15;

    private final LoopThread loop = new LoopThread("worker");
    private final Vertx vertx = newVertx();
    private final VertxTransport transport;

    /** Has its own connections, so that logs never delay state reports. */
    private final VertxTransport logsTransport;

    private final CaBundle authorities;

    private final WorkerConfig config;
    private final Runnable lost;
    private final Journal journal;
    private final KnownNodes nodes;
    private final StoredCredentials storedCredentials;
    private final CredentialStore credentials;
    private final AtomicReference<@Nullable WorkerLogic> logic = new AtomicReference<>();
    private final @Nullable EndpointServer endpoints;
    private final Volumes volumes;
    private final LogLosses logLosses = new LogLosses();
    private final boolean usesContainerEngine;
    private final List<Path> watchedDirectories = new ArrayList<>();
    private volatile @Nullable ContainerRuntime runtime;
    private @Nullable StreamService streams;
    private volatile @Nullable VpcNetworks networks;
    private @Nullable BalancerHost balancers;
    private final HostPortFilter hostPorts;
    private volatile Function<Set<ContainerKey>, LongPredicate> processes = _ -> _ -> false;
    private @Nullable SharedDirectoryMonitor efs;
    private @Nullable WorkerChecks checks;
    private @Nullable FaultInjector faults;
    private volatile boolean poweredOff;

    private WorkerParts(WorkerConfig config, CaBundle authorities, Runnable lost) {
        this.lost = lost;
        this.authorities = authorities;
        transport = new VertxTransport(vertx, authorities);
        logsTransport = new VertxTransport(vertx, authorities);
        this.config = config;
        try {
            DirectoryCheck.check(config.dataDirectory(), 0, "");
        } catch (DiskException unusable) {
            throw new JournalException(String.valueOf(unusable.getMessage()), unusable);
        }
        journal = openJournal(config);
        nodes = knownNodes(config);
        usesContainerEngine = switch (config.engine()) {
            case DOCKER -> true;
            case PROCESS -> false;
            case AUTO -> ContainerEngineDetector.isLikely() && DockerConnection.available();
        };
        hostPorts = hostPortFilter();
        storedCredentials = new StoredCredentials(config.dataDirectory().resolve("roles"), this::state);
        credentials = storedCredentials.store();
        endpoints = config.local().port() == 0 ? null : endpoints(journal);
        volumes = new Volumes(
                config.volumes(), config.efs(), nodes.endpoints(), config.caFile(), this::state, this::report);
    }

    static Vertx newVertx() {
        return SystemResolver.install(Vertx.vertx(new VertxOptions()
                .setEventLoopPoolSize(1)
                .setWorkerPoolSize(1)
                // A stack trace each second would slow an overloaded host
                // further.
                .setBlockedThreadCheckInterval(10_000)
                .setInternalBlockingPoolSize(1)));
    }

    static Journal openJournal(WorkerConfig config) {
        return Journal.open(config.dataDirectory().resolve("journal"), config.cluster(), new SecureRandom());
    }

    static KnownNodes knownNodes(WorkerConfig config) {
        return new KnownNodes(config.endpoints(), config.dataDirectory().resolve("nodes.json"));
    }

    private AgentState state() {
        WorkerLogic current = logic.get();
        return current == null ? journal.state() : current.state();
    }

    private void report(GantryVolumeStatusMessage status) {
        WorkerLogic current = logic.get();
        if (current != null) {
            current.report(status);
        }
    }

    /** Calls {@code lost} when an experiment has powered the worker off; the parts are then to be closed. */
    static WorkerParts start(WorkerConfig config, CaBundle authorities, Runnable lost) {
        WorkerParts worker = new WorkerParts(config, authorities, lost);
        try {
            worker.begin();
            return worker;
        } catch (RuntimeException failure) {
            worker.close();
            throw failure;
        }
    }

    private EndpointServer endpoints(Journal opened) {
        return new EndpointServer(
                config.local(),
                new EndpointParts(
                        config.cluster(),
                        config.region(),
                        config.attributes().getOrDefault("ecs.availability-zone", ""),
                        opened.identity().agentId(),
                        this::state,
                        () -> opened.identity().containerInstanceArn(),
                        credentials,
                        this::statistics,
                        task -> networks == null ? null : networks.tasks().namespace(task),
                        this::hostFacts,
                        logLosses,
                        new EcsCalls(transport, Clock.system(), nodes.endpoints()),
                        new KeySigner(accessKey(config), config.region()),
                        Clock.system()));
    }

    private HostFacts hostFacts(AcsTask task) {
        ContainerRuntime current = runtime;
        return new HostFacts(
                networks == null ? null : networks.tasks().vpc(task),
                current == null ? ContainerRuntime.Storage.NONE : current.storage(task.arn()),
                ClockAccuracy.read());
    }

    private @Nullable String statistics(ContainerKey key) {
        ContainerRuntime current = runtime;
        return current == null ? null : current.statistics(key);
    }

    private HostPortFilter hostPortFilter() {
        String lacks = usesContainerEngine && !DockerConnection.isLocal()
                ? "a container engine on the same machine"
                : HostNetwork.lacksForFilter();
        boolean trial = !Syscalls.isRoot()
                && config.endpoints().stream().allMatch(node -> node.getHost().matches("localhost|127\\.[0-9.]+"));
        return new HostPortFilter(
                HostPortSettings.of(config.hostPortRanges(), lacks, trial),
                journal.identity().agentId(),
                config.dataDirectory().resolve("host-ports.json"),
                nodes::current,
                new HostPortFilter.Containers(this::state, usesContainerEngine, keys -> processes.apply(keys)));
    }

    private @Nullable VpcNetworks vpcNetworks() {
        return config.network().mode() == NetworkSettings.Mode.DISABLED
                ? null
                : new VpcNetworks(
                        config.network(),
                        config.dataDirectory().resolve("network"),
                        () -> endpoints == null ? 0 : endpoints.port());
    }

    private void begin() {
        watchedDirectories.add(config.dataDirectory().toAbsolutePath());
        networks = vpcNetworks();
        InjectedEnvironment injected = endpoints == null ? InjectedEnvironment.NONE : endpoints::environment;
        ContainerRuntime containers = new AwsLogsRuntime(
                events -> watched(runtime(injected, events)),
                this::post,
                journal::state,
                new LogsClient(logsTransport, nodes.endpoints()),
                new LogCredentials(credentials::get, accessKey(config), this::containerInstanceArn),
                config.dataDirectory().resolve("awslogs"),
                logLosses);
        runtime = containers;
        Path fenced = config.dataDirectory().toAbsolutePath().resolve("fence");
        Guard guard = containers.guard(fenced);
        Fence fence = guard == null ? null : new FileFence(fenced, BootTime.ofMachine(), guard);
        RequestSigner signer = new KeySigner(accessKey(config), config.region());
        WorkerLogic tasks = new WorkerLogic(
                new WorkerLogic.Collaborators(
                        journal,
                        containers,
                        transport,
                        signer,
                        Clock.system(),
                        loop,
                        new SecureRandom(),
                        Thread::startVirtualThread,
                        fence),
                AgentSettings.defaults()
                        .with(config.stopTimeout(), config.cleanupWait())
                        .forbidding(config.forbidden()),
                sessionSettings(containers, fence != null),
                credentials);
        attachServices(tasks, containers, signer);
        logic.set(tasks);
        MetricsSettings metrics = config.metrics();
        if (metrics != null) {
            MetricsServer.listen(vertx, metrics, () -> MetricsText.of(logLosses, tasks.state(), containers.usage()));
        }
        List<FoundContainer> found = adopt(containers);
        if (balancers != null) {
            balancers.restore(journal.state().runningInVpcs());
        }
        checks = new WorkerChecks(
                config,
                nodes,
                tasks,
                networks,
                hostPorts,
                usesContainerEngine ? journal.identity().agentId() : null);
        faults = new FaultInjector(
                config.dataDirectory(),
                new TaskAccess(containers, networks, usesContainerEngine),
                new FaultHost(tasks));
        tasks.sendFaultsTo(faults::update);
        faults.start();
        tasks.begin(found);
        loop.run(hostPorts::start);
        new PeriodicCleanup(tasks::state, containers, config.images().cleanup().interval(), loop).begin();
        log.atInfo()
                .addKeyValue("engine", containers.version())
                .addKeyValue("cluster", config.cluster())
                .addKeyValue("cpu", config.resources().cpuUnits())
                .addKeyValue("memory_mib", config.resources().memoryMib())
                .log("worker started");
    }

    /** Connects the session to streams, volumes, networks and shared file systems. */
    private void attachServices(WorkerLogic tasks, ContainerRuntime containers, RequestSigner signer) {
        StreamService carrier = new StreamService(
                vertx,
                authorities,
                signer,
                Clock.system(),
                containers.streams(),
                task -> tasks.state().tasks().get(task));
        streams = carrier;
        tasks.watchDisks(watchedDirectories, config.volumes().directory());
        tasks.sendNodesTo(new NodeUpdates(nodes, config.caFile()));
        tasks.sendImagesTo(containers::keepImages);
        tasks.enablePrefetches();
        tasks.streamTo(carrier::begin);
        tasks.sendVolumesTo(volumes::update);
        if (networks != null) {
            balancers = new BalancerHost(
                    config.dataDirectory(),
                    networks,
                    tasks::report,
                    tasks::report,
                    tasks::report,
                    tasks::isConnected,
                    new SpoolShipper(new LogsClient(logsTransport, nodes.endpoints()), accessKey(config)));
        }
        BalancerHost host = balancers;
        tasks.sendNetworksTo(message -> {
            hostPorts.update(message.hostPorts());
            if (host != null) {
                host.update(message);
            }
        });
        efs = new SharedDirectoryMonitor(config.efs(), tasks::setCapability, tasks::report);
        tasks.sendDeletionsTo(efs::delete);
        efs.start();
    }

    /** Containers are told where the endpoints are, so both are there before anything begins. */
    private List<FoundContainer> adopt(ContainerRuntime containers) {
        EndpointServer server = endpoints;
        if (server == null) {
            return containers.adopt();
        }
        var listening = CompletableFuture.runAsync(
                () -> server.listen(
                        vertx,
                        containers.workerAddresses(),
                        new ApiRelay(
                                vertx, VertxTrust.configure(new HttpClientOptions(), authorities), nodes.endpoints())),
                Thread::startVirtualThread);
        List<FoundContainer> found = containers.adopt();
        listening.join();
        return found;
    }

    private void post(AgentEvent event) {
        WorkerLogic current = logic.get();
        if (current != null) {
            current.post(event);
        }
    }

    /** Adds the container engine's directory to those whose disks must not fill. */
    private ContainerRuntime watched(ContainerRuntime engine) {
        Path root = engine instanceof DockerRuntime docker ? docker.rootDirectory() : null;
        if (root != null) {
            watchedDirectories.add(root);
        }
        return engine;
    }

    private ContainerRuntime runtime(InjectedEnvironment injected, Consumer<AgentEvent> events) {
        ContainerNeeds needs = new Lookups(
                config.lookups(),
                new OwnInstallation(nodes.endpoints(), accessKey(config), this::containerInstanceArn),
                credentials::get,
                authorities);
        TaskNetworks vpcs = networks == null ? TaskNetworks.DISABLED : networks.tasks();
        if (!usesContainerEngine && !config.forbidden().isEmpty()) {
            throw new IllegalStateException(
                    "this worker %s, which needs Docker or Podman: the process engine does not isolate tasks"
                            .formatted(Collections.min(config.forbidden()).prohibition()));
        }

        if (!usesContainerEngine) {
            var plain = new ProcessRuntime(
                    config.dataDirectory().resolve("processes"), injected, needs, vpcs, hostPorts, events);
            processes = plain::processesOf;
            return plain;
        }
        var settings = new DockerSettings(
                journal.identity().agentId(),
                config.cluster(),
                config.pullBehavior(),
                config.images(),
                vpcs,
                hostPorts,
                volumes,
                config.attributes().get(FARGATE_POOL + ".runtime"),
                config.efs(),
                config.dataDirectory().toAbsolutePath().resolve("firelens"),
                this::containerInstanceArn);
        DockerRuntime docker = DockerRuntime.connect(settings, injected, needs, logLosses, events);
        processes = docker::processesOf;
        return docker;
    }

    static Supplier<AccessKey> accessKey(WorkerConfig config) {
        AccessKey fixed = config.accessKey();
        return fixed == null ? new CredentialsFile(config.credentialsFile()) : () -> fixed;
    }

    private SessionSettings sessionSettings(ContainerRuntime containers, boolean leased) {
        Map<String, String> attributes = new TreeMap<>(Machine.attributes());
        attributes.put(FARGATE_POOL, usesContainerEngine ? "containers" : "processes");
        attributes.put(
                AcsMessage.GantryVolumeMessage.CAPACITY,
                Long.toString(config.volumes().capacityGib()));
        String pool = volumes.cephPool();
        if (pool != null) {
            attributes.put(AcsMessage.GantryVolumeMessage.CEPH_POOL, pool);
        }
        attributes.putAll(config.attributes());
        attributes.putAll(hostPorts.settings().attributes(config.endpoints().getFirst()));
        config.forbidden().forEach(access -> attributes.put(access.attribute(), "false"));
        List<String> capabilities = new ArrayList<>(Machine.capabilities());
        capabilities.addAll(containers.capabilities());
        capabilities.addAll(Lookups.capabilities());
        capabilities.addAll(Volumes.capabilities(usesContainerEngine));
        capabilities.add(GantryStreamMessage.CAPABILITY);
        capabilities.add(AwsEndpoints.CAPABILITY);
        capabilities.add(AcsMessage.GantryFaultMessage.CAPABILITY);
        if (config.allowsWorkerFaults()) {
            capabilities.add(AcsMessage.GantryFaultMessage.WORKER_CAPABILITY);
        }
        if (containers.streams().calls() != null) {
            capabilities.add(GantryStreamMessage.CALLS_CAPABILITY);
            capabilities.add(GantryStreamMessage.PORT_CAPABILITY);
        }
        if (containers.streams().terminals()) {
            capabilities.add(GantryStreamMessage.TTY_CAPABILITY);
        }
        if (leased) {
            capabilities.add(GantryLeaseMessage.CAPABILITY);
        }
        if (endpoints != null) {
            capabilities.add("com.amazonaws.ecs.capability.task-iam-role");
            capabilities.add("com.amazonaws.ecs.capability.task-iam-role-network-host");
        }
        if (networks != null) {
            attributes.putAll(networks.attributes());
            capabilities.add("ecs.capability.task-eni");
            if (usesContainerEngine && networks.isEnforced()) {
                capabilities.add(ServiceConnectNamespace.BRIDGE_CAPABILITY);
            }
        }
        return new SessionSettings(
                nodes.endpoints(),
                config.cluster(),
                config.resources(),
                config.reservedPorts(),
                capabilities,
                attributes,
                VERSION,
                containers.version(),
                containers.supportsGpus() ? config.gpus() : List.of());
    }

    /** The name the control plane gave this worker; null until it did. */
    @Nullable String containerInstanceArn() {
        return journal.identity().containerInstanceArn();
    }

    /** Tells the nodes that another process will take over, and waits for their answer. */
    void announceRestart() {
        // Leases expire whatever the nodes know, so the new process must not be delayed.
        long seconds = state().hasLeasedTasks() ? 1 : MAX_ANNOUNCE_SECONDS;
        var announced = new CompletableFuture<Boolean>();
        Objects.requireNonNull(logic.get()).announceRestart(announced::complete);
        if (announced.completeOnTimeout(false, seconds, TimeUnit.SECONDS).join()) {
            log.info("the nodes know of the restart");
        } else {
            log.warn("no node has confirmed the restart");
        }
    }

    /** Waits for the journal write in progress; no event is applied after that. */
    private void finishWork() {
        CountDownLatch done = new CountDownLatch(1);
        loop.run(() -> {
            WorkerLogic tasks = logic.get();
            if (tasks != null) {
                tasks.stop();
            }
            done.countDown();
        });
        try {
            if (!done.await(STOP_LIMIT_SECONDS, TimeUnit.SECONDS)) {
                log.atWarn().log("worker is busy, stopped all the same");
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Kills what a power cut would. */
    private void killAll() throws IOException, InterruptedException {
        new DataPlaneProcess(config.dataDirectory()).kill();
        Objects.requireNonNull(runtime).killAll();
    }

    /** Kills what was still starting when the worker was powered off. */
    private void killStragglers() {
        try {
            killAll();
        } catch (IOException | RuntimeException failure) {
            log.atWarn().addKeyValue("error", failure.toString()).log("containers may have survived the loss");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private final class FaultHost implements FaultInjector.Host {
        private final WorkerLogic tasks;

        FaultHost(WorkerLogic tasks) {
            this.tasks = tasks;
        }

        @Override
        public @Nullable LocalTask task(String arn) {
            return tasks.state().tasks().get(arn);
        }

        @Override
        public void report(AcsMessage.GantryFaultStatusMessage status) {
            tasks.report(status);
        }

        @Override
        public boolean allowsWorkerFaults() {
            return config.allowsWorkerFaults();
        }

        @Override
        public void powerOff() throws IOException, InterruptedException {
            poweredOff = true;
            finishWork();
            if (balancers != null) {
                // It would start the data plane again.
                balancers.close();
            }
            killAll();
        }

        @Override
        public void poweredOff() {
            lost.run();
        }
    }

    /** Leaves the cluster for now. The containers run on. */
    @Override
    public void close() {
        if (faults != null) {
            faults.close();
        }
        finishWork();
        if (checks != null) {
            checks.close();
        }
        volumes.close();
        if (efs != null) {
            efs.close();
        }
        loop.close();
        hostPorts.close();
        if (balancers != null) {
            balancers.close();
        }
        if (networks != null) {
            networks.close();
        }
        if (streams != null) {
            streams.close();
        }
        if (poweredOff) {
            killStragglers();
        }
        ContainerRuntime current = runtime;
        if (current != null) {
            current.close();
        }
        if (endpoints != null) {
            endpoints.close();
        }
        transport.close();
        logsTransport.close();
        try {
            vertx.close().toCompletionStage().toCompletableFuture().get(STOP_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException failure) {
            log.atDebug().setCause(failure).log("network not closed in time");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        storedCredentials.close();
        journal.close();
        log.atInfo().log("worker stopped");
    }
}
