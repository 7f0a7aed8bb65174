package io.gantry.worker.docker;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.CreateContainerResponse;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.exception.NotModifiedException;
import com.github.dockerjava.api.model.HostConfig;
import com.github.dockerjava.api.model.Info;
import com.github.dockerjava.api.model.RuntimeInfo;
import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.AgentAction;
import io.gantry.worker.core.ContainerKey;
import io.gantry.worker.docker.cgroup.TaskCgroups;
import io.gantry.worker.docker.connection.ContainerEngineKind;
import io.gantry.worker.docker.connection.DockerErrors;
import io.gantry.worker.docker.connection.EngineException;
import io.gantry.worker.efs.EfsMounts;
import io.gantry.worker.runtime.ContainerNames;
import io.gantry.worker.runtime.TaskNetworks;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates containers and their prerequisites: volumes, shared namespaces, the task's cgroup and free port ranges. */
final class ContainerCreator {
    private static final Logger log = LoggerFactory.getLogger(ContainerCreator.class);
    private static final String NVIDIA = "nvidia";
    private static final int PORT_ATTEMPTS = 10;
    private static final int LOCK_STRIPES = 256;

    private final DockerClient client;
    private final DockerSettings settings;
    private final DockerPlanner planner;
    private final DockerVolumes volumes;
    private final EfsMounts efs;
    private final PauseContainers pauses;
    private final BridgePauses bridgePauses;
    private final AccountNetworks accounts;
    private final TaskCgroups cgroups;
    private final ContainerEngineKind kind;
    private final DockerFirelens firelens;
    private final DockerCalls calls;
    private final QueueUrlRewriter queueUrls;
    private final FargatePlan fargate;
    private final boolean beforeDocker23;
    private final boolean selinux;
    private final HostPorts hostPorts = HostPorts.ephemeral();
    private final List<ReentrantLock> taskLocks =
            Stream.generate(ReentrantLock::new).limit(LOCK_STRIPES).toList();

    /** Containers that have not begun and may be made again if their ports turn out taken. */
    private final Map<ContainerKey, AgentAction.Create> recreatable = new ConcurrentHashMap<>();

    ContainerCreator(
            DockerClient client,
            DockerSettings settings,
            DockerPlanner planner,
            PauseContainers pauses,
            AccountNetworks accounts,
            TaskCgroups cgroups,
            ContainerEngineKind kind,
            DockerFirelens firelens,
            DockerCalls calls,
            QueueUrlRewriter queueUrls,
            Info engine) {
        fargate = new FargatePlan(new OpenFilesLimit(pauses), kind, engine);
        selinux = SelinuxLabels.areUsedBy(engine);
        beforeDocker23 = ContainerEngineKind.isBeforeDocker23(engine.getServerVersion());
        this.firelens = firelens;
        this.calls = calls;
        this.queueUrls = queueUrls;
        this.kind = kind;
        efs = new EfsMounts(settings.efs(), settings.agentId());
        this.client = client;
        this.settings = settings;
        this.planner = planner;
        this.pauses = pauses;
        bridgePauses = new BridgePauses(client, pauses, settings, kind);
        this.accounts = accounts;
        this.cgroups = cgroups;
        volumes = new DockerVolumes(client, settings.agentId());
    }

    /**
     * Makes a container that does not run yet.
     *
     * @return its id
     */
    String make(AgentAction.Create order) throws IOException, InterruptedException {
        AcsTask task = order.task();
        AcsContainer container = order.container();
        if (accounts.isForeign(task.arn())) {
            DockerVolumes.rejectShared(task);
        }
        requireGpuRuntime(ResourcePlan.gpus(task, container));
        TaskNetworks.Addresses vpc =
                TaskNetworks.isAwsvpc(task) ? settings.networks().await(task) : null;
        PortPlan ports = vpc == null
                ? PortPlan.of(container, hostPorts, settings.hostPorts().bindAddress())
                : PortPlan.none();
        if (ports.hasRanges() || (vpc == null && PortPlan.hasDynamicPorts(container))) {
            recreatable.put(order.key(), order);
        }
        settings.hostPorts().restrict(order.key(), ports.hostPorts("host".equals(task.networkMode())));
        DockerPlanner.TaskResources shared = prepare(task, container, vpc);
        CreateContainerCmd command = planner.plan(client, task, container, ports, shared);
        MountPlan.addEbsVolumes(container, settings.volumes().mount(task.arn()), command);
        firelens.configure(task, container, command);
        DockerStorage.label(task, command);

        HostConfig host = Objects.requireNonNull(command.getHostConfig());
        accounts.assign(task, host);
        // A terminal has no frames from which LogFrames could restore an old container engine's newlines.
        boolean losesNewlines = beforeDocker23 && Boolean.TRUE.equals(command.isTty());
        if (kind != ContainerEngineKind.PODMAN
                && !losesNewlines
                && DockerConfigMerge.of(container).shipsLogs()) {
            host.withLogConfig(DockerConfigMerge.rotatedBinaryFiles());
        }
        bridgePauses.provide(task, container, command, hostPorts);
        calls.configure(task, command);
        queueUrls.apply(command);
        command.withLabels(DockerLabels.withAssignedList(Objects.requireNonNull(command.getLabels())));
        if (task.onFargate()) {
            fargate.apply(task, host);
        }
        if (selinux) {
            SelinuxLabels.relabelMounts(host);
        }
        String pauseId = shared.pauseId();
        String id;
        if (kind != ContainerEngineKind.PODMAN || vpc == null || pauseId == null) {
            id = create(order, command);
        } else {
            PodmanAwsvpc.beforeCreate(client, command, pauseId, vpc);
            id = create(order, command);
            PodmanAwsvpc.afterCreate(client, id, vpc);
        }
        calls.created(task, id);
        return id;
    }

    private String create(AgentAction.Create order, CreateContainerCmd command) {
        try {
            CreateContainerResponse made = command.exec();
            warn(order.key(), made.getWarnings());
            return made.getId();
        } catch (DockerException failure) {
            if (!DockerErrors.isNameConflict(failure)) {
                throw failure;
            }
            return ownContainerNamed(
                    ContainerNames.container(order.task(), order.container().name()), failure);
        }
    }

    /** Creates what the containers of a task share, for one of them at a time. */
    private DockerPlanner.TaskResources prepare(
            AcsTask task, AcsContainer container, TaskNetworks.@Nullable Addresses vpc)
            throws IOException, InterruptedException {
        Lock lock = taskLocks.get(Math.floorMod(task.arn().hashCode(), taskLocks.size()));
        lock.lockInterruptibly();
        try {
            Map<String, Path> efsSources = efs.mount(task, container, () -> userOfImage(container));
            volumes.create(task);
            String cgroupParent = cgroups.provide(task);
            String pauseId = pauses.provide(task, cgroupParent, vpc);
            return new DockerPlanner.TaskResources(pauseId, cgroupParent, vpc != null && vpc.enforced(), efsSources);
        } finally {
            lock.unlock();
        }
    }

    private String userOfImage(AcsContainer container) {
        var config =
                client.inspectImageCmd(String.valueOf(container.image())).exec().getConfig();
        return config == null ? "" : Objects.requireNonNullElse(config.getUser(), "");
    }

    /** What the container engine left out, such as a limit of swap on a kernel that does not count it. */
    private static void warn(ContainerKey key, String[] warnings) {
        for (String warning : warnings == null ? new String[0] : warnings) {
            log.atWarn()
                    .addKeyValue("task", key.taskArn())
                    .addKeyValue("container", key.containerName())
                    .addKeyValue("warning", warning)
                    .log("engine warns");
        }
    }

    private void requireGpuRuntime(List<String> gpus) {
        if (gpus.isEmpty()) {
            return;
        }
        Map<String, RuntimeInfo> runtimes = client.infoCmd().exec().getRuntimes();
        if (runtimes == null || !runtimes.containsKey(NVIDIA)) {
            throw new EngineException(
                    "CannotCreateContainerError",
                    "the container needs the GPUs "
                            + String.join(", ", gpus)
                            + ", but the engine has no runtime nvidia; install the NVIDIA Container"
                            + " Toolkit and configure the engine for it");
        }
    }

    /** The same order was carried out before, and its answer was lost. */
    private String ownContainerNamed(String name, DockerException conflict) {
        InspectContainerResponse seen = client.inspectContainerCmd(name).exec();
        Map<String, String> labels = seen.getConfig().getLabels();
        if (labels == null || !settings.agentId().equals(labels.get(DockerLabels.AGENT))) {
            throw conflict;
        }
        return seen.getId();
    }

    /**
     * Lets a container run. One whose range of ports was taken in the meantime is made again with other ports; so its
     * id may change.
     *
     * @return the id of the container that runs
     */
    String start(ContainerKey key, String runtimeId) throws IOException, InterruptedException {
        String id = runtimeId;
        for (int attempt = 1; ; attempt++) {
            try {
                client.startContainerCmd(id).exec();
                recreatable.remove(key);
                return id;
            } catch (NotModifiedException runsAlready) {
                log.atDebug().addKeyValue("id", id).log("already runs");
                recreatable.remove(key);
                return id;
            } catch (DockerException failure) {
                AgentAction.Create order = recreatable.get(key);
                if (order == null || attempt == PORT_ATTEMPTS || !DockerErrors.isPortConflict(failure)) {
                    recreatable.remove(key);
                    throw failure;
                }
                log.atInfo()
                        .addKeyValue("task", key.taskArn())
                        .addKeyValue("container", key.containerName())
                        .log("a port of the chosen range was taken, choosing others");
                remove(id);
                id = make(order);
            }
        }
    }

    /** Removes a container, whether it runs or not; harmless if it is gone. */
    void remove(String id) {
        try {
            client.removeContainerCmd(id)
                    .withForce(true)
                    .withRemoveVolumes(true)
                    .exec();
        } catch (NotFoundException removed) {
            log.atDebug().addKeyValue("id", id).log("already removed");
        }
    }

    /** Lets go of what only running containers need; they have all ended. */
    void release(AcsTask task) throws InterruptedException {
        if (NamespacePlan.isShared(task) || BridgePauses.areUsedBy(task)) {
            pauses.remove(task.arn());
        }
        task.containers().forEach(one -> recreatable.remove(new ContainerKey(task.arn(), one.name())));
        firelens.release(task.arn());
        efs.unmount(task);
        cgroups.remove(task.arn());
    }

    /** Removes everything that lived as long as the task. */
    void removeAll(AcsTask task, List<String> runtimeIds) throws InterruptedException {
        runtimeIds.forEach(this::remove);
        // Also what was made after we had given up waiting for it.
        task.containers().forEach(one -> remove(ContainerNames.container(task, one.name())));
        release(task);
        volumes.remove(task);
        firelens.remove(task.arn());
    }

    /** Removes a container of which only the name is known, and what it leaves unused. */
    void removeStray(ContainerKey key, String runtimeId) throws InterruptedException {
        remove(runtimeId);
        if (pauses.hasNoOther(key.taskArn())) {
            pauses.remove(key.taskArn());
            cgroups.remove(key.taskArn());
            firelens.remove(key.taskArn());
        }
    }
}
