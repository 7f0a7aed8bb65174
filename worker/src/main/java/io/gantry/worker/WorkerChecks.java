package io.gantry.worker;

import io.gantry.common.doctor.Finding;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.dataplane.DataPlaneProcess;
import io.gantry.worker.docker.ContainerEngineChecks;
import io.gantry.worker.doctor.CheckRounds;
import io.gantry.worker.doctor.HostChecks;
import io.gantry.worker.doctor.HostChecks.ContainerEngineUse;
import io.gantry.worker.doctor.ListenerChecks;
import io.gantry.worker.network.HostPortFilter;
import io.gantry.worker.network.VpcNetworks;
import io.gantry.worker.session.KnownNodes;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Wires the host checks of a worker, and owns their threads. */
public final class WorkerChecks implements AutoCloseable {
    private final LoopThread checkLoop = new LoopThread("checks");
    private final LoopThread probeLoop = new LoopThread("probes");
    private final CheckRounds rounds;

    /**
     * Starts the rounds.
     *
     * @param agentId labels the worker's containers; null if it uses no container engine
     */
    WorkerChecks(
            WorkerConfig config,
            KnownNodes nodes,
            WorkerLogic logic,
            @Nullable VpcNetworks networks,
            HostPortFilter hostPorts,
            @Nullable String agentId) {
        ContainerEngineUse engine = agentId == null ? ContainerEngineUse.NONE : ContainerEngineUse.REQUIRED;
        Supplier<HostChecks> checks = () -> checks(config, engine, nodes.current());
        var parts = new CheckRounds.Parts(
                () -> cheapFindings(checks.get(), listeners(config), networks, hostPorts),
                () -> checks.get().costly(),
                () -> checks.get().apiProbes(),
                () -> namespaces(logic, networks, agentId),
                logic::report);
        rounds = new CheckRounds(parts, config.network(), Clock.system(), checkLoop, probeLoop);
        logic.sendPlansTo(rounds::accept);
    }

    private static List<Finding> cheapFindings(
            HostChecks checks, ListenerChecks listeners, @Nullable VpcNetworks networks, HostPortFilter hostPorts) {
        return Stream.of(
                        checks.cheap(),
                        listeners.run(),
                        hostPorts.findings(),
                        networks == null ? List.<Finding>of() : networks.findings())
                .flatMap(List::stream)
                .toList();
    }

    /** The checks for a worker with these settings, which need not run. */
    public static HostChecks of(WorkerConfig config) {
        return checks(
                config,
                switch (config.engine()) {
                    case AUTO -> ContainerEngineUse.OPTIONAL;
                    case DOCKER -> ContainerEngineUse.REQUIRED;
                    case PROCESS -> ContainerEngineUse.NONE;
                },
                WorkerParts.knownNodes(config).current());
    }

    /** The checks of the addresses on which a worker with these settings serves clients. */
    public static ListenerChecks listeners(WorkerConfig config) {
        return new ListenerChecks(config.network(), new DataPlaneProcess(config.dataDirectory()));
    }

    private static HostChecks checks(WorkerConfig config, ContainerEngineUse engine, List<URI> nodes) {
        return new HostChecks(
                config.network().mode(),
                engine,
                List.of(
                        config.dataDirectory().toAbsolutePath(),
                        config.volumes().directory()),
                nodes,
                config.volumes().ceph());
    }

    private static Map<String, Path> namespaces(
            WorkerLogic logic, @Nullable VpcNetworks networks, @Nullable String agentId) {
        var found = new HashMap<String, Path>();
        List<LocalTask> running =
                logic.state().open().values().filter(WorkerChecks::runs).toList();
        if (networks != null) {
            running.stream()
                    .map(task -> networks.tasks().namespace(task.spec()))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(namespace -> found.put("awsvpc", namespace));
        }
        if (agentId != null && !running.isEmpty()) {
            try (var engine = new ContainerEngineChecks()) {
                // A null value adds nothing.
                found.computeIfAbsent("bridge", _ -> engine.bridgeNamespace(agentId));
                running.stream()
                        .map(LocalTask::spec)
                        .filter(task -> !task.elasticNetworkInterfaces().isEmpty())
                        .findFirst()
                        .ifPresent(task -> found.computeIfAbsent("awsvpc", _ -> engine.awsvpcNamespace(task.arn())));
            }
        }
        return found;
    }

    private static boolean runs(LocalTask task) {
        return !task.stopWanted() && task.containers().stream().anyMatch(container -> container.facts() != null);
    }

    @Override
    public void close() {
        checkLoop.close();
        probeLoop.close();
        rounds.close();
    }
}
