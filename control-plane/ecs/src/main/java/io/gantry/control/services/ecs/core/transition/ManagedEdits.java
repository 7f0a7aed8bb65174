package io.gantry.control.services.ecs.core.transition;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.command.DaemonCommand.CreateDaemon;
import io.gantry.control.services.ecs.core.command.DaemonCommand.DaemonSpec;
import io.gantry.control.services.ecs.core.command.DaemonCommand.DeleteDaemon;
import io.gantry.control.services.ecs.core.command.DaemonCommand.UpdateDaemon;
import io.gantry.control.services.ecs.core.schedule.ManagedNeed;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.DaemonInstanceState;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.HostGrants;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDaemons;
import io.gantry.control.services.ecs.core.state.ManagedDefinition;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ManagedDeployment.Status;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.ServiceLauncher;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskOf;
import io.gantry.control.services.ecs.core.state.TokenUse;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Creates, updates and deletes managed daemons, and maintains their deployments and instance states. */
final class ManagedEdits {
    private static final long KEPT_MILLIS = 90L * 24 * 60 * 60 * 1000;
    private static final int THRESHOLD_PERCENT = 50;
    private static final int MIN_THRESHOLD = 3;
    private static final int MAX_THRESHOLD = 200;

    private final Transaction edit;

    ManagedEdits(Transaction edit) {
        this.edit = edit;
    }

    Reply create(CreateDaemon create) {
        ServiceKey key = create.daemon();
        if (edit.activeCluster(key.cluster()) == null) {
            return Transaction.noCluster();
        }
        ManagedDaemon known = edit.managedDaemonRows().get(key);
        if (known != null) {
            return repeated(create, known);
        }
        Refused wrong = refusal(key.cluster(), create.spec());
        if (wrong != null) {
            return wrong;
        }
        ManagedRevision revision = revision(key, create.number(), create.spec());
        ManagedDeployment deployment = begin(revision, create.spec(), List.of());
        edit.managedDaemonRows().put(key, ManagedDaemon.created(revision, deployment, create.tags(), edit.nowMillis));
        updateThreshold(key);
        Token token = create.token();
        if (token != null) {
            edit.remember(new TokenUse(token, create.fingerprint(), List.of()), Transaction.TOKEN_KEPT_MILLIS);
        }
        edit.touch(key);
        return Transaction.done();
    }

    private Reply repeated(CreateDaemon create, ManagedDaemon known) {
        Token token = create.token();
        TokenUse used = token == null ? null : edit.tokenRows().get(token);
        if (used != null && used.fingerprint().equals(create.fingerprint())) {
            return Transaction.done();
        }
        return Transaction.refused(
                Cause.INVALID_PARAMETER,
                known.active()
                        ? "Creation of daemon was not idempotent."
                        : "Unable to create a daemon while an earlier one of the same name is being" + " deleted.");
    }

    Reply update(UpdateDaemon update) {
        ManagedDaemon known = edit.managedDaemonRows().get(update.daemon());
        if (known == null) {
            return notFound();
        }
        if (!known.active()) {
            return notActive();
        }
        Refused wrong = refusal(known.key().cluster(), update.spec());
        if (wrong != null) {
            return wrong;
        }
        supersede(known, "The deployment was superseded by another one.");
        ManagedRevision revision = revision(known.key(), update.number(), update.spec());
        ManagedDeployment deployment = begin(revision, update.spec(), running(known.key()));
        edit.managedDaemonRows().put(known.key(), known.deploying(revision.key().number(), deployment, edit.nowMillis));
        updateThreshold(known.key());
        resetFailures(known.key());
        edit.managedDefinitions().sweep();
        edit.touch(known.key());
        return Transaction.done();
    }

    /** Nothing has to leave its container instances for that, as these stay. */
    Reply delete(DeleteDaemon delete) {
        ManagedDaemon known = edit.managedDaemonRows().get(delete.daemon());
        if (known == null) {
            return notFound();
        }
        if (!known.active()) {
            return notActive();
        }
        ServiceKey key = known.key();
        supersede(known, "The daemon is being deleted.");
        ManagedDeployment deployment = ManagedDeployment.pending(
                        ManagedDeployment.Key.of(key, delete.number()),
                        0,
                        running(key),
                        latest(known).configuration(),
                        0,
                        edit.nowMillis)
                .begun(edit.nowMillis);
        edit.daemonDeploymentRows().put(deployment.key(), deployment);
        edit.managedDaemonRows().put(key, known.deleting(deployment, edit.nowMillis));
        releaseAll(key);
        for (Task task : edit.before.aliveOf(key).toList()) {
            if (task.lost()) {
                new LossEdits(edit).giveUp(task);
            } else {
                edit.tasks().stop(edit.task(task.id()), ManagedSteps.CODE, "The daemon has been deleted.");
            }
        }
        edit.touch(key);
        return Transaction.done();
    }

    private static Refused notFound() {
        return Transaction.refused(Cause.DAEMON_NOT_FOUND, "The specified daemon wasn't found.");
    }

    private static Refused notActive() {
        return Transaction.refused(Cause.DAEMON_NOT_ACTIVE, "The specified daemon isn't active.");
    }

    /** What is wrong with a configuration; null for nothing. */
    private @Nullable Refused refusal(String cluster, DaemonSpec spec) {
        ManagedDefinition definition = edit.daemonDefinitionRows().get(spec.definition());
        if (definition == null || !definition.active()) {
            return Transaction.refused(Cause.TASK_DEFINITION, "DaemonTaskDefinition is inactive");
        }
        Cluster row = edit.cluster(cluster);
        for (String provider : spec.providers()) {
            if (!row.spec().capacityProviders().contains(provider)) {
                return Transaction.refused(
                        Cause.INVALID_PARAMETER,
                        "The specified capacity provider '"
                                + provider
                                + "' is not associated with the cluster. Associate the capacity"
                                + " provider with the cluster and try again.");
            }
        }
        return null;
    }

    private ManagedRevision revision(ServiceKey key, long number, DaemonSpec spec) {
        var revision = new ManagedRevision(
                new ManagedRevision.Key(key, number),
                spec.definition(),
                spec.providers(),
                spec.propagatesTags(),
                spec.managedTags(),
                spec.executeCommand(),
                Map.of(),
                edit.nowMillis);
        edit.daemonRevisionRows().put(revision.key(), revision);
        return revision;
    }

    private ManagedDeployment begin(ManagedRevision revision, DaemonSpec spec, List<Long> sources) {
        var key =
                ManagedDeployment.Key.of(revision.key().daemon(), revision.key().number());
        var deployment = ManagedDeployment.pending(
                key, revision.key().number(), sources, spec.configuration(), MIN_THRESHOLD, edit.nowMillis);
        edit.daemonDeploymentRows().put(key, deployment);
        return deployment;
    }

    /**
     * The failures that a deployment may have follow from its container instances, as those of services from their
     * desired count; ECS does not say how.
     */
    private void updateThreshold(ServiceKey key) {
        ManagedDaemon daemon = daemon(key);
        ManagedRevision revision = edit.daemonRevisionRows().get(new ManagedRevision.Key(key, daemon.target()));
        TaskDefinitionRow definition =
                revision == null ? null : edit.taskDefinitionRows().get(revision.definition());
        if (revision == null || definition == null) {
            return;
        }
        var need = new ManagedNeed(daemon, revision, definition);
        long instances = edit.before
                .workersOf(key.cluster())
                .filter(worker -> need.wants(edit.before, worker))
                .count();
        int threshold = Math.clamp(Math.ceilDiv(instances * THRESHOLD_PERCENT, 100L), MIN_THRESHOLD, MAX_THRESHOLD);
        ManagedDeployment deployment = latest(daemon);
        edit.daemonDeploymentRows().put(deployment.key(), deployment.withThreshold(threshold));
    }

    /** The revisions that have tasks. */
    private List<Long> running(ServiceKey key) {
        return edit.before
                .aliveOf(key)
                .map(Task::deployment)
                .distinct()
                .sorted()
                .toList();
    }

    ManagedDaemon daemon(ServiceKey key) {
        return Check.present(edit.managedDaemonRows().get(key), key);
    }

    ManagedDeployment latest(ManagedDaemon daemon) {
        return Check.present(
                edit.daemonDeploymentRows().get(new ManagedDeployment.Key(daemon.key(), daemon.latest())), daemon);
    }

    private void supersede(ManagedDaemon daemon, String why) {
        if (daemon.ongoing() != null) {
            end(latest(daemon), Status.STOPPED, why);
        }
    }

    /** Ends a deployment, which is kept for a while. */
    void end(ManagedDeployment deployment, Status how, @Nullable String why) {
        edit.daemonDeploymentRows().put(deployment.key(), deployment.ended(how, why, edit.nowMillis));
        edit.due(KEPT_MILLIS, EcsDeadline.FORGET_DAEMON_DEPLOYMENT, deployment.key());
    }

    /** Removes an old deployment, and its revision if nothing else is left of it. */
    void forget(ManagedDeployment.Key key) {
        ManagedDeployment deployment = edit.daemonDeploymentRows().get(key);
        ManagedDaemon daemon = edit.managedDaemonRows().get(key.daemon());
        if (deployment == null) {
            return;
        }
        if (daemon != null && daemon.latest().equals(key.id())) {
            edit.due(KEPT_MILLIS, EcsDeadline.FORGET_DAEMON_DEPLOYMENT, key);
            return;
        }
        edit.daemonDeploymentRows().remove(key);
        long number = deployment.target();
        boolean used = (daemon != null && (daemon.target() == number || daemon.completed() == number))
                || edit.before.aliveOf(key.daemon()).anyMatch(task -> task.deployment() == number);
        if (!used) {
            edit.daemonRevisionRows().remove(new ManagedRevision.Key(key.daemon(), number));
        }
    }

    /** Resets the failures on all container instances, as another revision is tried. */
    void resetFailures(ServiceKey key) {
        instanceStates(key).forEach(instanceState -> put(instanceState.withoutFailures()));
    }

    /** Releases all container instances that drain for the daemon, and removes its instance states. */
    void releaseAll(ServiceKey key) {
        for (DaemonInstanceState instanceState : instanceStates(key)) {
            release(instanceState);
            edit.daemonInstanceRows().remove(instanceState.key());
        }
    }

    private List<DaemonInstanceState> instanceStates(ServiceKey key) {
        return ManagedDaemons.of(edit.tx).instanceStatesOf(key).toList();
    }

    DaemonInstanceState instanceState(ServiceKey key, WorkerId worker) {
        var at = new DaemonInstanceState.Key(key, worker);
        DaemonInstanceState known = edit.daemonInstanceRows().get(at);
        return known == null ? DaemonInstanceState.empty(at) : known;
    }

    void put(DaemonInstanceState instanceState) {
        if (instanceState.idle()) {
            edit.daemonInstanceRows().remove(instanceState.key());
        } else {
            edit.daemonInstanceRows().put(instanceState.key(), instanceState);
        }
    }

    /** The container instance drains until the daemon is in order there. */
    void hold(DaemonInstanceState instanceState) {
        Worker worker = edit.workerRows().get(instanceState.key().worker());
        if (worker == null || worker.status() == Worker.Status.INACTIVE) {
            return;
        }
        put(instanceState.holding(edit.nowMillis));
        if (worker.status() == Worker.Status.ACTIVE) {
            edit.putWorker(worker.becoming(Worker.Status.DRAINING));
            edit.workers().moved(worker);
        }
    }

    /** The container instance is active again, unless another daemon still wants it to drain. */
    void release(DaemonInstanceState instanceState) {
        put(instanceState.released());
        Worker worker = edit.workerRows().get(instanceState.key().worker());
        if (instanceState.held() && worker != null && worker.status() == Worker.Status.DRAINING && !isHeld(worker)) {
            edit.putWorker(worker.becoming(Worker.Status.ACTIVE));
            edit.workers().moved(worker);
        }
    }

    /** Whether a container instance drains for the sake of a daemon. */
    boolean isHeld(Worker worker) {
        return edit.before
                .managed()
                .daemonsOf(worker.cluster())
                .anyMatch(daemon -> instanceState(daemon.key(), worker.id()).held());
    }

    /** Removes the daemons' states on a container instance whose status a user or an interruption now decides. */
    void clearInstanceStates(Worker worker) {
        edit.before
                .managed()
                .daemonsOf(worker.cluster())
                .forEach(daemon ->
                        edit.daemonInstanceRows().remove(new DaemonInstanceState.Key(daemon.key(), worker.id())));
    }

    /** Whether a daemon is to run on container instances of one of these providers, or may be again. */
    boolean uses(String cluster, List<String> providers) {
        return edit.before
                .managed()
                .daemonsOf(cluster)
                .filter(ManagedDaemon::active)
                .flatMap(daemon -> Stream.of(daemon.target(), daemon.completed())
                        .map(number -> new ManagedRevision.Key(daemon.key(), number)))
                .flatMap(key -> Stream.ofNullable(edit.daemonRevisionRows().get(key)))
                .flatMap(revision -> revision.providers().stream())
                .anyMatch(providers::contains);
    }

    /** Reconciles all managed daemons of a cluster. */
    void reconcileAll(String cluster) {
        edit.before.managed().daemonsOf(cluster).map(ManagedDaemon::key).forEach(edit::touch);
    }

    /** A task has reported what its images are; the first says it for all of its revision. */
    void pin(Task task, Map<String, String> found) {
        ServiceKey key = task.service();
        ManagedRevision revision =
                key == null ? null : edit.daemonRevisionRows().get(new ManagedRevision.Key(key, task.deployment()));
        if (revision != null && !revision.imageDigests().keySet().containsAll(found.keySet())) {
            edit.daemonRevisionRows().put(revision.key(), revision.pinning(found));
        }
    }

    /** Removes a deleted daemon once its last task has stopped. */
    void finishDeletion(ServiceKey key) {
        ManagedDaemon daemon = edit.managedDaemonRows().get(key);
        if (daemon == null || daemon.active() || hasTasks(key)) {
            return;
        }
        end(latest(daemon), Status.SUCCESSFUL, null);
        edit.managedDaemonRows().remove(key);
        edit.tx.remove(ServiceLauncher.TABLE, key);
        edit.tx.remove(HostGrants.TABLE, key);
        edit.managedDefinitions().sweep();
    }

    private boolean hasTasks(ServiceKey key) {
        return edit.tasksByService()
                .done()
                .streamFrom(TaskOf.Service.first(key))
                .map(Map.Entry::getKey)
                .findFirst()
                .filter(first -> first.service().equals(key) && !first.stopped())
                .isPresent();
    }
}
