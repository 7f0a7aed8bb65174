package io.gantry.control.services.ebs.controller;

import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.SharedCopies;
import io.gantry.control.services.ebs.core.SnapshotPlan;
import io.gantry.control.services.ebs.core.VolumeHosts;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Submits the {@link SnapshotPlan} of a region, manages its repositories, and publishes its events. */
public final class SnapshotStep implements RegionLoop.Step {
    private static final String REPOSITORY_PREFIX = "vol-";

    private final VolumeHosts hosts;

    public SnapshotStep(VolumeHosts hosts) {
        this.hosts = hosts;
    }

    public static boolean isActive(State state) {
        return state.get(VOLUMES.table()).size()
                                + state.get(SNAPSHOTS.table()).size()
                                + state.get(EbsState.COPIES).size()
                        > 0
                || (state.get(ResticState.REPOSITORIES).size() > 0
                        && repositories(state).findAny().isPresent());
    }

    private static Stream<String> repositories(State state) {
        return state.get(ResticState.REPOSITORIES)
                .streamFrom(REPOSITORY_PREFIX)
                .map(Map.Entry::getKey)
                .takeWhile(name -> name.startsWith(REPOSITORY_PREFIX));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        State state = scope.state();
        var plan = new SnapshotPlan(state, hosts, scope.node().clock().nowMillis());
        List<Command> commands = new ArrayList<>(plan.commands(scope.node().random()));
        repositories(state)
                .filter(name -> !plan.usesRepository(name))
                .forEach(name -> commands.add(Command.Atomic.of(
                        Stream.concat(plan.garbageDeletions(name), Stream.of(new ResticState.DeleteRepository(name)))
                                .toList())));
        if (scope.node().replica().state().isHome(scope.region())) {
            SharedCopies.deletions(state, hosts).forEach(commands::add);
        }
        var steps = new ArrayList<CompletableFuture<?>>();
        var missing = new TreeSet<String>();
        // An encrypted volume's passphrase is derived from the secret of its repository.
        VOLUMES.list(state, "")
                .filter(row -> row.model().data().encrypted() && state.get(ResticState.REPOSITORIES, row.id()) == null)
                .forEach(row -> missing.add(row.id()));
        for (Resource<EbsSnapshot> row : SNAPSHOTS.list(state, "").toList()) {
            EbsSnapshot snapshot = row.model();
            if (snapshot.pending()
                    && state.get(ResticState.REPOSITORIES, snapshot.spec().volumeId()) == null) {
                missing.add(snapshot.spec().volumeId());
            } else if (!snapshot.pending() && !snapshot.published() && Managed.isVisible(row)) {
                steps.add(publish(scope, row));
            }
        }

        commands.forEach(command -> steps.add(scope.commands()
                .submit(command)
                .thenCompose(committed -> scope.node().replica().await(committed.index()))));
        missing.forEach(name -> steps.add(new ResticRepositories(scope.node()).create(scope.region(), name)));
        return CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new));
    }

    private static CompletableFuture<?> publish(RegionLoop.Scope scope, Resource<EbsSnapshot> row) {
        String arn = "arn:aws:ec2::" + scope.region().region() + ':';
        var event = new ServiceEvents.Event(
                scope.region(),
                "aws.ec2",
                "EBS Snapshot Notification",
                List.of(arn + "snapshot/" + row.id()),
                () -> detail(arn, row));
        return scope.node()
                .calls()
                .events()
                .publishOnce(
                        event,
                        row.id(),
                        scope.commands(),
                        new ResourceCommands.PutResource(
                                row.withModel(row.model().asPublished())))
                .thenCompose(committed -> scope.node().replica().await(committed.index()));
    }

    /** AWS's event has the region where an ARN has the account. */
    private static JsonNode detail(String arn, Resource<EbsSnapshot> row) {
        var spec = row.model().spec();
        return JsonMapper.shared()
                .createObjectNode()
                .put("event", "createSnapshot")
                .put("result", row.model().completed() ? "succeeded" : "failed")
                .put("cause", Objects.requireNonNullElse(spec.stateMessage(), ""))
                .put("request-id", "")
                .put("snapshot_id", arn + "snapshot/" + row.id())
                .put("source", arn + "volume/" + spec.volumeId())
                .put("startTime", Instant.ofEpochMilli(row.createdAtMillis()).toString())
                .put("endTime", spec.completionTime().toString());
    }
}
