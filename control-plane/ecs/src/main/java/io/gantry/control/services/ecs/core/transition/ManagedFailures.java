package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.reconcile.ManagedPlan;
import io.gantry.control.services.ecs.core.state.DaemonInstanceState;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.ManagedDaemon;
import io.gantry.control.services.ecs.core.state.ManagedDeployment;
import io.gantry.control.services.ecs.core.state.ManagedDeployment.Status;
import io.gantry.control.services.ecs.core.state.ManagedRevision;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.Set;

/**
 * Handles managed daemon tasks that start or stop unexpectedly: backoff, draining and the circuit breaker.
 *
 * <p>If a task stops after it was stable, its container instance drains, as in ECS. If it never became stable, the
 * instance does not drain: it takes no new tasks while the daemon does not run, and a bad revision must not disturb its
 * existing tasks.
 */
final class ManagedFailures {
    /** Codes of tasks that stop for reasons which are not the daemon's. */
    private static final Set<String> EXTERNAL_STOP_CODES =
            Set.of(ManagedSteps.CODE, LossEdits.CODE, "SpotInterruption");

    private final Transaction edit;
    private final ManagedEdits managed;

    ManagedFailures(Transaction edit) {
        this.edit = edit;
        this.managed = edit.managed();
    }

    /** A task of a daemon has changed. */
    void moved(ServiceKey key, Task before, Task after) {
        if (before.last() != Task.Status.RUNNING && after.last() == Task.Status.RUNNING) {
            reconcileLater(key, ManagedPlan.MIN_UPTIME_MILLIS);
        }
        ManagedDaemon daemon = edit.managedDaemonRows().get(key);
        if (daemon != null && daemon.active() && before.alive() && !after.alive()) {
            ended(daemon, after);
        }
    }

    /** Rounds up to whole seconds, so that tasks that start together cause one reconciliation. */
    private void reconcileLater(ServiceKey key, long inMillis) {
        long at = Math.ceilDiv(edit.nowMillis + inMillis, 1_000L) * 1_000;
        edit.due(at - edit.nowMillis, EcsDeadline.LOOK_AT_SERVICE, key);
    }

    private void ended(ManagedDaemon daemon, Task task) {
        boolean unhealthy = ManagedSteps.UNHEALTHY.equals(task.stoppedReason());
        if (!unhealthy && EXTERNAL_STOP_CODES.contains(String.valueOf(task.stopCode()))) {
            return;
        }
        boolean own = unhealthy || StopCause.isOwn(task.stopCode());
        boolean proved = wasStable(task);
        DaemonInstanceState instanceState = managed.instanceState(daemon.key(), task.worker());
        if (own) {
            int inARow = proved ? 1 : instanceState.failures() + 1;
            long delay = StartThrottle.delayMillis(inARow);
            instanceState = instanceState.failing(inARow, edit.nowMillis + delay);
            managed.put(instanceState);
            reconcileLater(daemon.key(), delay);
        }
        if (proved && !daemon.stalled() && mayHold(task)) {
            managed.hold(instanceState);
        }
        Worker worker = edit.worker(task.worker());
        boolean counts = own && !worker.impaired() && !worker.failing();
        if (counts && task.deployment() == daemon.target() && daemon.ongoing() != null) {
            failed(daemon);
        }
    }

    /** Container instances that drain for another reason are not held, nor are impaired ones. */
    private boolean mayHold(Task task) {
        Worker worker = edit.worker(task.worker());
        return (worker.status() == Worker.Status.ACTIVE && !worker.impaired()) || managed.isHeld(worker);
    }

    private static boolean wasStable(Task task) {
        long started = task.times().startedAt();
        long ended = task.times().stoppedAt();
        return started != 0
                && (task.checked()
                        ? task.passing() || ended - started >= ManagedPlan.DRAIN_TIMEOUT_MILLIS
                        : ended - started >= ManagedPlan.MIN_UPTIME_MILLIS);
    }

    private void failed(ManagedDaemon daemon) {
        ManagedDeployment deployment = managed.latest(daemon).failing();
        edit.daemonDeploymentRows().put(deployment.key(), deployment);
        if (!deployment.hasFailed()) {
            return;
        }
        ManagedRevision last = edit.daemonRevisionRows().get(new ManagedRevision.Key(daemon.key(), daemon.completed()));
        if (deployment.rollback() != null) {
            managed.end(
                    deployment,
                    Status.ROLLBACK_FAILED,
                    "Tasks of the revision that the deployment went back to failed to run, too.");
            edit.managedDaemonRows().put(daemon.key(), daemon.failed(false));
        } else if (last != null && daemon.completed() != daemon.target()) {
            goBack(daemon, deployment, last);
        } else {
            managed.end(
                    deployment.tripped(),
                    Status.STOPPED,
                    "Daemon deployment circuit breaker was triggered: tasks failed to run.");
            edit.managedDaemonRows().put(daemon.key(), daemon.failed(true));
            managed.releaseAll(daemon.key());
        }
        edit.managedDefinitions().sweep();
    }

    private void goBack(ManagedDaemon daemon, ManagedDeployment deployment, ManagedRevision last) {
        edit.daemonDeploymentRows()
                .put(
                        deployment.key(),
                        deployment.goingBack(
                                "Daemon deployment circuit breaker was triggered: tasks failed to run.",
                                last,
                                edit.nowMillis));
        edit.managedDaemonRows().put(daemon.key(), daemon.goingBack());
        managed.resetFailures(daemon.key());
    }
}
