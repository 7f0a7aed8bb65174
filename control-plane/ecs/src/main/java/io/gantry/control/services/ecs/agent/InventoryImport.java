package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.AcsMessage.GantryInventoryMessage;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage.KnownTask;
import io.gantry.common.acs.AcsMessage.GantryInventoryMessage.ServiceTask;
import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.model.Arn;
import io.gantry.common.model.TaskId;
import io.gantry.common.volume.VolumeKey;
import io.gantry.control.kernel.log.CommandLog.Committed;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ecs.core.command.InventoryCommand;
import io.gantry.control.services.ecs.core.reconcile.TaskAdoption;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.UnverifiedWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * After a restore or a recovery, adds to the state the tasks and volumes that a worker has. Until then the worker gets
 * no task and no network, which would stop or cut off what the state does not know. Called on the session's timers.
 */
final class InventoryImport {
    /** After so long, it goes on without the reports that the worker still owes. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    private final WorkerSession owner;
    private final SessionContext context;
    private final VolumeUpdates volumes;
    private @Nullable GantryInventoryMessage inventory;
    private Set<TaskId> ended = Set.of();
    private boolean overdue;
    private boolean started;

    InventoryImport(WorkerSession owner, SessionContext context, VolumeUpdates volumes) {
        this.owner = owner;
        this.context = context;
        this.volumes = volumes;
    }

    /** Whether a worker has yet to be imported. A restored state marks its workers with its first command. */
    static boolean isPending(State state, Worker worker) {
        return worker.leased() && (state.restored() || UnverifiedWorker.is(state, worker.id()));
    }

    /** Takes the inventory, and the tasks that it shows to have ended although the state has them alive. */
    void received(GantryInventoryMessage report, Set<TaskId> endedTasks) {
        inventory = report;
        ended = endedTasks;
        context.timers().after(MAX_WAIT, () -> {
            overdue = true;
            owner.reconcile();
        });
        owner.reconcile();
    }

    /** Begins once the volumes are reported, and the tasks that have ended have freed their resources. */
    void advance(Worker row, WorkerStates states) {
        GantryInventoryMessage report = inventory;
        boolean complete = (volumes.hasStoredReport()
                        || !row.attributes().containsKey(GantryVolumeMessage.CAPABILITY)
                        || OutdatedWorkers.includes(row))
                && states.alive().noneMatch(task -> ended.contains(task.id()));
        if (started || report == null || !(complete || overdue)) {
            return;
        }
        started = true;
        var _ = submit(states, _ -> Stream.of(new InventoryCommand.AdoptVolumes(row.id())))
                .thenCompose(_ -> context.replica().catchUp())
                .thenComposeAsync(_ -> submit(owner.states(), state -> adoptions(state, report)), context.timers()::run)
                .thenCompose(_ -> context.commands().submit(new InventoryCommand.VerifyWorker(row.id())))
                .thenCompose(committed -> context.replica().await(committed.index()))
                .whenComplete((_, failure) -> context.timers().run(() -> {
                    if (failure == null) {
                        owner.reconcileAll();
                    } else {
                        owner.close("the log did not take the agent's inventory");
                    }
                }));
    }

    private CompletableFuture<Void> submit(WorkerStates states, Function<ClusterState, Stream<Command>> plan) {
        List<CompletableFuture<Committed>> submitted = states.all().stream()
                .flatMap(state -> plan.apply(state).map(states.log(context.commands(), state)::submit))
                .toList();
        return CompletableFuture.allOf(submitted.toArray(CompletableFuture<?>[]::new));
    }

    private Stream<Command> adoptions(ClusterState state, GantryInventoryMessage report) {
        return report.tasks().stream().flatMap(task -> Stream.ofNullable(adoption(state, task)));
    }

    private @Nullable Command adoption(ClusterState state, KnownTask task) {
        Arn arn = Arn.parse(task.taskArn());
        TaskId id = WorkerSession.taskId(task.taskArn());
        InstallationIdentity realm = state.realm();
        Worker worker = state.workers().get(owner.worker());
        ServiceTask found = task.ofService();
        if (arn == null || id == null || realm == null || worker == null || found == null) {
            return null;
        }
        String[] path = arn.resource().split("/", -1);
        VolumeKey volume = found.volume();
        var existing = new InventoryCommand.Existing(
                found.address(),
                volume == null ? null : new VolumeCopy.Key(worker.id(), volume.id(), volume.generation()));
        return path.length == 3
                        && arn.account().equals(realm.account())
                        && arn.region().equals(realm.region())
                        && state.tasks().get(id) == null
                ? TaskAdoption.plan(
                        state, worker, new ServiceKey(path[1], found.service()), id, found.definition(), existing)
                : null;
    }
}
