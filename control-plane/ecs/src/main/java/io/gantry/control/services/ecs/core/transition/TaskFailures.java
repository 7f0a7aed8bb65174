package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ecs.core.command.ResumeStarts;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.rollout.Breaker;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Updates a deployment's circuit-breaker count and launch backoff. */
final class TaskFailures {
    private final Transaction edit;
    private final ServiceEventWriter events;

    TaskFailures(Transaction edit, ServiceEventWriter events) {
        this.edit = edit;
        this.events = events;
    }

    private static Breaker breaker(Service service) {
        return Breaker.of(service.spec().deploymentConfiguration(), service.desiredCount());
    }

    /** A task has reached RUNNING. */
    void running(Service service, Task task) {
        if (countsCrashes()) {
            // Reaching RUNNING cancels failures to start, but not crashes: the task may be the
            // next.
            boolean resets = !TaskHealth.isChecked(task) && breaker(service).resets();
            change(service, task, each -> (resets ? each.withoutStartFailures() : each).withBackoffReset());
            return;
        }
        change(service, task, Deployment::withBackoffReset);
        if (!TaskHealth.isChecked(task)) {
            becameHealthy(edit.service(service.key()), task);
        }
    }

    private boolean countsCrashes() {
        return edit.before.has(Feature.CRASH_COUNTING);
    }

    /** A task that exits before it is healthy counts as failed. */
    void exited(Service service, Task before, Task after) {
        if (countsCrashes() && !TaskHealth.isHealthy(before, edit.nowMillis)) {
            unhealthy(service, after);
            events.crashed(service.key(), after);
            return;
        }
        new RollbackWindows(edit).failed(service, after, true);
        if (edit.before.has(Feature.DEPLOYMENT_EXIT_EVENTS) && isDeploying(service, after)) {
            events.exitedDuringDeployment(service.key(), after);
        }
    }

    private static boolean isDeploying(Service service, Task task) {
        Deployment deployment = service.deployment(task.deployment());
        return deployment != null && deployment.rollout() == Deployment.Rollout.IN_PROGRESS;
    }

    /** Resets the count if a task without health checks has become healthy since the last failure. */
    void resetByAge(Service service, Supplier<Stream<Task>> tasks) {
        if (!countsCrashes()) {
            return;
        }
        for (Deployment each : service.deployments()) {
            if (each.failed() > 0 && !each.stalled()) {
                tasks.get()
                        .filter(task -> task.deployment() == each.number() && task.wanted())
                        .filter(task -> TaskHealth.isHealthy(task, edit.nowMillis)
                                && !TaskHealth.isHealthy(task, each.updatedAtMillis()))
                        .findFirst()
                        .ifPresent(task -> becameHealthy(edit.service(service.key()), task));
            }
        }
    }

    /** A task has passed its health checks. */
    void becameHealthy(Service service, Task task) {
        if (breaker(service).resets()) {
            change(service, task, Deployment::withBreakerReset);
        }
    }

    /**
     * A task has ended before it reached RUNNING.
     *
     * @return how long to wait with the next one, in milliseconds
     */
    long notStarted(Service service, Deployment deployment, Task task, LaunchFailureEdits.Verdict verdict) {

        if (verdict.counted() == 0) {
            long pause = StartThrottle.uncountedDelayMillis(verdict.repeated());
            change(service, task, each -> each.pausedUntil(edit.nowMillis + pause));
            events.notStarted(service.key(), task);
            return pause;
        }
        int failures = deployment.failedToStart() + verdict.counted();
        long delay = StartThrottle.delayMillis(failures);
        boolean counted = countsCrashes() && StopCause.EXITED.equals(task.stopCode());
        boolean counts =
                !counted && (deployment.running() == 0 || !breaker(service).resets());
        long now = edit.nowMillis;
        change(service, task, each -> each.failing(verdict.counted(), now + delay, counts, now));
        events.notStarted(service.key(), task);
        if (StartThrottle.isImpaired(failures)) {
            events.impaired(service.key());
        }
        return delay;
    }

    /** A task is replaced because of its health checks, or has crashed. */
    void unhealthy(Service service, Task task) {
        if (edit.worker(task.worker()).impaired()) {
            return;
        }
        change(service, task, each -> each.unhealthy(edit.nowMillis));
        new RollbackWindows(edit).failed(service, task, false);
    }

    static Reply resume(Tx tx, ResumeStarts resume) {
        Transaction edit = Transaction.of(tx);
        Service service = edit.serviceRows().get(resume.service());
        if (service != null) {
            for (Deployment each : service.deployments()) {
                edit.serviceRows()
                        .put(service.key(), edit.service(service.key()).changing(each.number(), Deployment::resumed));
            }
        }
        return Transaction.done();
    }

    private void change(Service service, Task task, UnaryOperator<Deployment> change) {
        edit.serviceRows().put(service.key(), service.changing(task.deployment(), change));
    }

    /** Whether a report has made a task pass its health checks. */
    static boolean hasBecomeHealthy(Task before, Task after) {
        return TaskHealth.isChecked(after) && TaskHealth.isPassing(after) && !TaskHealth.isPassing(before);
    }
}
