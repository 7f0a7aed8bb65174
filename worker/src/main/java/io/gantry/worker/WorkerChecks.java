package io.gantry.worker;

import io.gantry.common.doctor.Finding;
import io.gantry.common.doctor.HostCheck;
import io.gantry.common.time.Clock;
import io.gantry.common.time.LoopThread;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.docker.EngineChecks;
import io.gantry.worker.doctor.CheckRounds;
import io.gantry.worker.doctor.HostChecks;
import io.gantry.worker.doctor.HostChecks.EngineUse;
import io.gantry.worker.network.VpcNetworks;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
     * @param agentId labels the worker's containers; null if it uses no engine
     */
    WorkerChecks(
            WorkerConfig config,
            List<URI> nodes,
            WorkerLogic logic,
            @Nullable VpcNetworks networks,
            @Nullable String agentId) {
        HostChecks checks =
                checks(config, agentId == null ? EngineUse.NONE : EngineUse.REQUIRED, nodes);
        rounds =
                new CheckRounds(
                        new CheckRounds.Parts(
                                () ->
                                        Stream.concat(
                                                        checks.cheap().stream(),
                                                        networkFindings(networks))
                                                .toList(),
                                checks::costly,
                                checks::apiProbes,
                                () -> namespaces(logic, networks, agentId),
                                logic::report),
                        config.network(),
                        Clock.system(),
                        checkLoop,
                        probeLoop);
        logic.sendPlansTo(rounds::accept);
    }

    /** The checks for a worker with these settings, which need not run. */
    public static HostChecks of(WorkerConfig config) {
        return checks(
                config,
                switch (config.engine()) {
                    case AUTO -> EngineUse.OPTIONAL;
                    case DOCKER -> EngineUse.REQUIRED;
                    case PROCESS -> EngineUse.NONE;
                },
                WorkerAgent.knownNodes(config).endpoints());
    }

    private static HostChecks checks(WorkerConfig config, EngineUse engine, List<URI> nodes) {
        return new HostChecks(
                config.network().mode(),
                engine,
                List.of(config.dataDirectory().toAbsolutePath(), config.volumes().directory()),
                nodes);
    }

    /** Each of their sentences ends with a colon and the fix. */
    private static Stream<Finding> networkFindings(@Nullable VpcNetworks networks) {
        return (networks == null ? List.<String>of() : networks.findings())
                .stream()
                        .map(
                                sentence ->
                                        HostCheck.NETWORK.warning(
                                                sentence.replaceFirst("(?s)(.*): .*", "$1"),
                                                sentence.replaceFirst("(?s).*: ", "")));
    }

    private static Map<String, Path> namespaces(
            WorkerLogic logic, @Nullable VpcNetworks networks, @Nullable String agentId) {
        var found = new HashMap<String, Path>();
        List<LocalTask> running = logic.state().open().values().filter(WorkerChecks::runs).toList();
        if (networks != null) {
            running.stream()
                    .map(task -> networks.namespace(task.spec()))
                    .filter(Objects::nonNull)
                    .findFirst()
                    .ifPresent(namespace -> found.put("awsvpc", namespace));
        }
        if (agentId != null && !running.isEmpty()) {
            try (var engine = new EngineChecks()) {
                Path namespace = engine.bridgeNamespace(agentId);
                if (namespace != null) {
                    found.put("bridge", namespace);
                }
            }
        }
        return found;
    }

    private static boolean runs(LocalTask task) {
        return !task.stopWanted()
                && task.containers().stream().anyMatch(container -> container.facts() != null);
    }

    @Override
    public void close() {
        checkLoop.close();
        probeLoop.close();
        rounds.close();
    }
}
