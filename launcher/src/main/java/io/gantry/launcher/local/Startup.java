package io.gantry.launcher.local;

import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.worker.linux.Syscalls;
import io.gantry.worker.network.HostNetwork;
import java.nio.file.Files;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.CreateClusterRequest;
import software.amazon.awssdk.services.ecs.model.CreateClusterResponse;

/** Brings an installation up, from wherever it is. */
public final class Startup {

    private final Session session;
    private final Progress progress;
    private final Installation installation;
    private final Supervisor supervisor;

    public Startup(Session session, Progress progress) {
        this.session = session;
        this.progress = progress;
        installation = session.installation();
        supervisor = session.supervisor();
    }

    /** Returns once all nodes serve and all workers are connected. */
    public void run() {
        List<LocalProcess> running = supervisor.running(installation.members());
        List<LocalProcess> stopped = installation.members().stream()
                .filter(m -> !running.contains(m))
                .toList();
        if (!running.isEmpty()) {
            String which = stopped.isEmpty() ? "all processes run" : names(running) + " run";
            progress.done(which + " already");
        }
        Supervisor.checkPorts(stopped);
        start(stopped.stream().filter(LocalProcess::isNode).toList());
        List<LocalProcess> nodes = installation.controlPlane();
        await(nodes, "to be ready", () -> nodes.stream().allMatch(session.pages()::isReady));
        await(nodes, "to write the credentials", () -> session.credentials() != null);
        progress.done(leadership(nodes));
        // Workers join it; it does no harm to ask for one that is there.
        var cluster =
                CreateClusterRequest.builder().clusterName(Installation.CLUSTER).build();
        session.api().call(cluster, CreateClusterResponse.class);
        List<LocalProcess> workers = new WorkerIdentities(session, progress).provide();
        start(workers.stream().filter(worker -> supervisor.find(worker) == null).toList());
        int expected = workers.size();
        await(
                Stream.concat(nodes.stream(), workers.stream()).toList(),
                "to connect",
                () -> connectedWorkers() >= expected);
        progress.done("%d workers connected, engine: %s".formatted(expected, installation.engineName()));
        new LocalMachines(installation, supervisor).startAll();
        String obstacle = expected == 0 ? null : HostNetwork.unsupportedReason();
        if (obstacle != null) {
            progress.done(
                    Syscalls.isRoot()
                            ? "the workers take no awsvpc task and no load balancer: " + obstacle
                            : "awsvpc is emulated, %s: %s".formatted(obstacle, HostNetwork.EMULATION_LIMITS));
        }
    }

    private void start(List<LocalProcess> members) {
        if (!members.isEmpty()) {
            members.forEach(supervisor::start);
            progress.done(names(members) + " started");
        }
    }

    private String leadership(List<LocalProcess> nodes) {
        for (LocalProcess node : nodes) {
            NodeStatus status = session.pages().status(node);
            if (status != null && status.leader() != null) {
                return "%d nodes ready, %s leads (term %d)".formatted(nodes.size(), status.leader(), status.term());
            }
        }
        return "%d nodes ready".formatted(nodes.size());
    }

    private int connectedWorkers() {
        NodeStatus status = session.pages().status(installation.controlPlane().getFirst());
        return status == null ? 0 : status.workers();
    }

    private void await(List<LocalProcess> members, String what, BooleanSupplier condition) {
        BooleanSupplier validated = () -> {
            failIfStopped(members);
            return condition.getAsBoolean();
        };
        if (!supervisor.awaitStart(members, validated)) {
            throw new Failure("No progress for %d s while waiting for %s %s; see \"gantry logs\"."
                    .formatted(StartWait.MAX_STALL.toSeconds(), names(members), what));
        }
    }

    private void failIfStopped(List<LocalProcess> members) {
        for (LocalProcess member : members) {
            // Workers are not started before the nodes are ready.
            boolean wasStarted = Files.exists(installation.layout().pid(member));
            if (wasStarted && supervisor.find(member) == null) {
                throw new Failure(supervisor.lastWords(member));
            }
        }
    }

    public static String names(List<LocalProcess> members) {
        return members.stream().map(LocalProcess::name).collect(Collectors.joining(", "));
    }
}
