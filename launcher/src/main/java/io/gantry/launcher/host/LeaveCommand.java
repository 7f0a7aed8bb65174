package io.gantry.launcher.host;

import io.gantry.control.config.ControlPlaneConfig;
import io.gantry.control.kernel.tls.JoinToken;
import io.gantry.launcher.client.ApiClient;
import io.gantry.launcher.client.Credentials;
import io.gantry.launcher.client.Membership;
import io.gantry.launcher.client.NodeClients;
import io.gantry.launcher.client.PinnedTrust;
import io.gantry.launcher.client.Remote;
import io.gantry.launcher.local.ContainerEngine;
import io.gantry.launcher.local.HostFiles;
import io.gantry.launcher.local.Leftovers;
import io.gantry.launcher.local.LocalProcess.Kind;
import io.gantry.launcher.local.NodeSettings;
import io.gantry.launcher.text.Failure;
import io.gantry.launcher.text.Progress;
import io.gantry.worker.WorkerConfig;
import io.gantry.worker.endpoints.EndpointServer;
import io.gantry.worker.volume.VolumeStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.MissingNode;

/** Undoes {@code init} and {@code join} on this machine, and deletes no data. */
@Command(
        name = "leave",
        description = {
            "Take this machine out of its installation.",
            "Stops its worker and node, undoes the changes to the host, and moves their settings and data aside. Drain the worker first, and revoke it afterwards."
        })
public final class LeaveCommand implements Callable<Integer> {
    @Option(
            names = "--force",
            description = "leave in spite of tasks, volumes, or a node that cannot be removed from the control plane")
    private boolean force;

    @Option(names = "--root", paramLabel = "DIR", description = "as given to init or join")
    private Path root = Path.of("/");

    @Override
    public Integer call() {
        var files = new HostFiles(root.toAbsolutePath().normalize());
        files.locked(() -> leave(files, new Progress(System.out)));
        return 0;
    }

    private void leave(HostFiles files, Progress progress) throws IOException {
        List<Kind> kinds = List.of(Kind.WORKER, Kind.CONTROL_PLANE).stream()
                .filter(kind -> Files.exists(files.config(kind)))
                .toList();
        if (kinds.isEmpty()) {
            throw new Failure("This machine is neither a node nor a worker.");
        }
        Leftovers tasks = kinds.contains(Kind.WORKER) ? leftovers(files) : null;
        if (kinds.contains(Kind.CONTROL_PLANE)) {
            removeMember(HostService.of(files, Kind.CONTROL_PLANE, progress));
        }
        var changes = new HostChanges(files, progress);
        for (Kind kind : kinds) {
            HostService.of(files, kind, progress).remove();
            if (kind == Kind.WORKER && tasks != null) {
                tasks.removeAll();
                EndpointServer.removeAddress();
                progress.done("the worker is cleaned up");
            }
            changes.removeRules(kind);
        }
        changes.removeTrust();
        changes.removeEngine();
        for (Path kept : files.moveAside(Instant.now())) {
            progress.done("kept the old files in %s".formatted(kept));
        }
        if (tasks != null) {
            System.out.println("Now revoke this worker's key: gantry workers revoke NAME");
        }
    }

    /** Missing if no node tells, as for a revoked key. */
    private static JsonNode drainStatus(WorkerConfig config) throws IOException {
        try {
            return NodeClients.of(config).operate("own-drain-status", JsonNodeFactory.instance.objectNode());
        } catch (Failure | ApiClient.RefusedException unknown) {
            return MissingNode.getInstance();
        }
    }

    /** Without --force, fails if the worker has something that a drain would wait for. */
    private Leftovers leftovers(HostFiles files) throws IOException {
        WorkerConfig config = NodeSettings.readWorker(files.config(Kind.WORKER));
        Leftovers tasks = Leftovers.of(config);
        boolean silent = Leftovers.mayHaveContainers(config) && !ContainerEngine.answers();
        if (force) {
            if (silent) {
                System.out.println("The container engine does not answer, so its containers stay.");
            }
            return tasks;
        }
        if (silent) {
            throw new Failure(
                    "The container engine does not answer. Start it, or leave its containers behind with --force.");
        }
        int running = tasks.running();
        if (running > 0) {
            throw new Failure(
                    "The worker runs %d containers. Move its tasks with \"gantry drain\", or stop them with --force."
                            .formatted(running));
        }
        JsonNode drain = drainStatus(config);
        if (drain.path("leftCount").asInt(0) > 0) {
            throw new Failure(
                    "The worker still has tasks, load balancers or volumes that are in no snapshot. Move them with \"gantry drain --wait\", or use --force.");
        }
        List<String> volumes = VolumeStore.volumeIds(config.volumes().directory());
        if (!volumes.isEmpty() && !drain.path("status").asString("").equals("DRAINING")) {
            throw new Failure(
                    "The worker holds the volumes %s. Move them with \"gantry drain --wait\", or snapshot and delete them, or use --force."
                            .formatted(String.join(", ", volumes)));
        }
        return tasks;
    }

    private void removeMember(HostService service) throws IOException {
        HostFiles files = service.files();
        try {
            String pin = JoinToken.pinOf(files.readAuthority());
            var node = new NodeSetup(files, service, new PinnedTrust(pin).client());
            ControlPlaneConfig config = node.config();
            Credentials key = Credentials.read(config.rootCredentials());
            if (key == null) {
                throw new Failure("%s is missing.".formatted(config.rootCredentials()));
            }
            var own = List.of(NodeSetup.url(NodeSetup.address(config)));
            new Membership(new Remote(node.http(), own, key, config.region()), service.progress())
                    .remove(config.node(), force);
        } catch (RuntimeException failure) {
            if (!force) {
                throw new Failure(
                        "Removing the node from the control plane failed: %s%nIf it is the last one, or was removed already, use --force."
                                .formatted(failure.getMessage()),
                        failure);
            }
            service.progress().done("removing the node from the control plane failed: " + failure.getMessage());
        }
    }
}
