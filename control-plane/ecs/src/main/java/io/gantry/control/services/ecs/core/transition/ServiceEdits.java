package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Cause;
import io.gantry.control.kernel.state.Reply.Refused;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CreateService;
import io.gantry.control.services.ecs.core.command.ServiceCommand.DeleteService;
import io.gantry.control.services.ecs.core.command.ServiceCommand.UpdateService;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.reconcile.SourceRevision;
import io.gantry.control.services.ecs.core.reconcile.TaskHealth;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.ExpressScaling;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Service.Goal;
import io.gantry.control.services.ecs.core.state.Service.LifeStatus;
import io.gantry.control.services.ecs.core.state.Service.Progress;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskOf;
import io.gantry.control.services.ecs.core.state.TokenUse;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ResourceManagementType;

/** Changes to services. */
final class ServiceEdits {
    private static final long INACTIVE_KEPT_MILLIS = 60L * 60 * 1000;

    private final Transaction edit;
    private final ServiceEventWriter events;
    private final TaskFailures failures;
    private final ReleaseEdits releases;
    private final PlanEdits plans;
    private final TaskSetEdits taskSets;
    private final ControllerEdits controllers;

    ServiceEdits(Transaction edit) {
        this.edit = edit;
        this.events = new ServiceEventWriter(edit);
        this.failures = new TaskFailures(edit, events);
        this.releases = new ReleaseEdits(edit, events);
        this.plans = new PlanEdits(edit, events, failures, releases);
        this.taskSets = new TaskSetEdits(edit, events);
        this.controllers = new ControllerEdits(edit, releases);
    }

    TaskSetEdits taskSets() {
        return taskSets;
    }

    ReleaseEdits releases() {
        return releases;
    }

    ServiceEventWriter events() {
        return events;
    }

    PlanEdits plans() {
        return plans;
    }

    Reply create(CreateService create) {
        if (edit.activeCluster(create.service().cluster()) == null) {
            return Transaction.noCluster();
        }
        Service known = edit.serviceRows().get(create.service());
        if (known != null && known.status() != LifeStatus.INACTIVE) {
            return repeated(create, known);
        }
        Refused wrong = inactive(create.taskDefinition());
        if (wrong == null) {
            wrong = VolumeEdits.validate(create.spec(), create.tags());
        }
        if (wrong == null) {
            wrong = edit.capacity().refusal(create.service().cluster(), create.spec());
        }
        if (wrong == null) {
            wrong = new ServiceConnectEdits(edit).validate(create.service(), create.spec(), create.taskDefinition());
        }
        if (wrong != null) {
            return wrong;
        }
        // Those of an earlier service of this name.
        releases.forgetRevisions(create.service());
        Service made = new Service(
                create.service(),
                new Goal(create.spec(), LifeStatus.ACTIVE, create.desiredCount()),
                first(create),
                create.tags(),
                edit.nowMillis,
                known == null ? 1 : known.version() + 1);
        if (made.codeDeploy()) {
            made = controllers.handedOver(made, made);
        }
        edit.serviceRows().put(create.service(), made.external() ? made : releases.begin(made));
        new DaemonEdits(edit).changed(create.service());
        remember(create);
        String cluster = create.service().cluster();
        edit.clusterRows().put(cluster, edit.cluster(cluster).withServices(1));
        edit.touch(create.service());
        return Transaction.done();
    }

    /** Task sets come later, one by one. */
    private Progress first(CreateService create) {
        TaskDefinitionKey definition = create.taskDefinition();
        return definition == null
                ? Progress.empty()
                : Progress.begin(
                        Deployment.begin(create.deployment(), definition, create.desiredCount(), edit.nowMillis));
    }

    private @Nullable Refused inactive(@Nullable TaskDefinitionKey key) {
        TaskDefinitionRow definition =
                key == null ? null : edit.taskDefinitionRows().get(key);
        return key == null || (definition != null && definition.active())
                ? null
                : Transaction.refused(Cause.TASK_DEFINITION, "TaskDefinition is inactive");
    }

    private Reply repeated(CreateService create, Service known) {
        Token token = create.token();
        TokenUse used = token == null ? null : edit.tokenRows().get(token);
        if (used != null && used.fingerprint().equals(create.fingerprint())) {
            return Transaction.done();
        }
        return Transaction.refused(
                Cause.INVALID_PARAMETER,
                known.active()
                        ? "Creation of service was not idempotent."
                        : "Unable to Start a service that is still Draining.");
    }

    private void remember(CreateService create) {
        Token token = create.token();
        if (token != null) {
            edit.remember(new TokenUse(token, create.fingerprint(), List.of()), Transaction.TOKEN_KEPT_MILLIS);
        }
    }

    Reply update(UpdateService update) {
        Service known = edit.serviceRows().get(update.service());
        if (known == null) {
            return Transaction.refused(Cause.SERVICE_NOT_FOUND, "Service not found.");
        }
        if (!known.active()) {
            return Transaction.refused(Cause.SERVICE_NOT_ACTIVE, "Service was not ACTIVE.");
        }
        if (known.version() != update.basedOn()) {
            return Transaction.refused(Cause.STALE, "The service has changed.");
        }
        Refused wrong = refusal(known, update);
        if (wrong != null) {
            return wrong;
        }
        edit.serviceRows().put(known.key(), updated(known, update));
        if (update.desiredCount() < known.desiredCount()) {
            releaseReservations(known.key());
        }
        new DaemonEdits(edit).changed(known.key());
        edit.touch(known.key());
        return Transaction.done();
    }

    private @Nullable Refused refusal(Service known, UpdateService update) {
        Refused wrong = controllers.refusal(known, update);
        if (wrong == null) {
            wrong = VolumeEdits.validate(update.spec(), known.tags());
        }
        TaskDefinitionKey wanted = update.taskDefinition();
        boolean kept = !known.external() && known.primary().taskDefinition().equals(wanted);
        if (wrong == null && !kept) {
            wrong = inactive(wanted);
        }
        if (wrong == null && update.deployment() != 0) {
            wrong = new ServiceConnectEdits(edit).validate(known.key(), update.spec(), wanted);
        }
        return wrong != null ? wrong : edit.capacity().refusal(known.key().cluster(), update.spec());
    }

    private Service updated(Service known, UpdateService update) {
        Service changed = controllers.changed(known, update);
        TaskDefinitionKey wanted = update.taskDefinition();
        if (changed.external()) {
            return taskSets.rescaled(changed);
        }
        if (update.deployment() != 0 && wanted != null) {
            return releases.begin(superseded(
                    changed.deploying(
                            Deployment.begin(update.deployment(), wanted, update.desiredCount(), edit.nowMillis)),
                    known));
        }
        return update.desiredCount() == known.desiredCount() ? changed : scaled(changed);
    }

    /**
     * The deployment that is superseded keeps the desired count that it had before the update if it has worked, so that
     * its tasks are replaced from it; otherwise it wants none.
     */
    private Service superseded(Service service, Service known) {
        if (!edit.before.has(Feature.ABANDON_FAILED_DEPLOYMENT)
                || service.deployments().size() < 2
                || known.external()) {
            return service;
        }
        Deployment last = known.primary();
        return SourceRevision.hasWorked(serviceTasks(service), last)
                ? service
                : service.changing(last.number(), each -> each.desiring(0, edit.nowMillis));
    }

    /** Side by side, all revisions that have tasks get as many as the service. */
    private Service scaled(Service service) {
        List<Deployment> scaled = service.deployments().stream()
                .filter(each -> each.number() == service.primary().number()
                        || (service.course().staged() && each.desired() > 0))
                .toList();
        Service changed = service;
        for (Deployment each : scaled) {
            changed = changed.changing(each.number(), it -> it.desiring(service.desiredCount(), edit.nowMillis));
        }
        return changed;
    }

    Reply delete(DeleteService delete) {
        Service known = edit.serviceRows().get(delete.service());
        if (known == null) {
            return Transaction.refused(Cause.SERVICE_NOT_FOUND, "Service not found.");
        }
        if (known.status() == LifeStatus.INACTIVE) {
            return Transaction.refused(Cause.SERVICE_NOT_ACTIVE, "Service was not ACTIVE.");
        }
        if (!known.active()) {
            return Transaction.done();
        }
        if (known.desiredCount() > 0 && !delete.force() && !known.daemon()) {
            return Transaction.refused(
                    Cause.INVALID_PARAMETER, "The service cannot be stopped while it is scaled above 0.");
        }
        if (known.external() && !known.codeDeploy() && !known.deployments().isEmpty() && !delete.force()) {
            return Transaction.refused(
                    Cause.INVALID_PARAMETER, "The service cannot be stopped while deployments are active.");
        }
        edit.serviceRows().put(known.key(), drained(known).becoming(LifeStatus.DRAINING));
        releaseReservations(known.key());
        new DaemonEdits(edit).ended(known.key());
        edit.before.aliveOf(known.key()).forEach(task -> plans.stop(edit.task(task.id())));
        String cluster = known.key().cluster();
        edit.clusterRows().put(cluster, edit.cluster(cluster).withServices(-1));
        edit.touch(known.key());
        return Transaction.done();
    }

    private void releaseReservations(ServiceKey key) {
        new ReservationEdits(edit)
                .release(
                        edit.service(key),
                        edit.before.aliveOf(key).filter(Task::wanted).count());
    }

    private Service drained(Service known) {
        Service unwanted = known.with(known.spec(), 0);
        if (known.external()) {
            return taskSets.drained(unwanted);
        }
        return releases.end(unwanted, ServiceDeployment.Status.STOPPED, "The service has been deleted.")
                .changing(known.primary().number(), primary -> primary.desiring(0, edit.nowMillis));
    }

    /** A task of a service has reached another status. */
    void taskMoved(Task after, LaunchFailureEdits.Verdict verdict) {
        ServiceKey key = after.service();
        Service service = key == null ? null : edit.serviceRows().get(key);
        if (service == null || !service.active()) {
            return;
        }
        if (after.last() == Status.RUNNING) {
            failures.running(service, after);
            reconcileLater(service.key(), ServiceTasks.UNCHECKED_HEALTHY_MILLIS);
            if (TaskHealth.isChecked(after) && service.graceMillis() > 0) {
                reconcileLater(service.key(), service.graceMillis());
            }
        } else if (after.last() == Status.STOPPED
                && after.times().startedAt() == 0
                && StopCause.isOwn(after.stopCode())) {
            Deployment deployment = service.deployment(after.deployment());
            if (deployment != null) {
                reconcileLater(service.key(), failures.notStarted(service, deployment, after, verdict));
            }
        }
    }

    /** An essential container of a task that should run has exited. */
    void taskExited(Task before, Task after) {
        ServiceKey key = after.service();
        Service service = key == null ? null : edit.serviceRows().get(key);
        if (service != null && service.active()) {
            failures.exited(service, before, after);
        }
    }

    /** A task of a service has passed its health checks. */
    void taskBecameHealthy(Task task) {
        ServiceKey key = task.service();
        Service service = key == null ? null : edit.serviceRows().get(key);
        if (service != null && service.active()) {
            failures.becameHealthy(service, task);
        }
    }

    /** Rounds up to whole seconds, so that tasks that start together cause one reconciliation. */
    void reconcileLater(ServiceKey key, long inMillis) {
        long at = (edit.nowMillis + inMillis + 999) / 1000 * 1000;
        edit.due(at - edit.nowMillis, EcsDeadline.LOOK_AT_SERVICE, key);
    }

    void reconcile(ServiceKey key) {
        Service service = edit.serviceRows().get(key);
        if (service != null && service.active()) {
            failures.resetByAge(service, () -> tasks(service));
        }
        if (key.isDaemon() || service != null) {
            edit.touch(key);
        }
    }

    /** Updates the deployments, steady state and status of a service; called for each one that was touched. */
    void updateStatus(ServiceKey key) {
        Service service = edit.serviceRows().get(key);
        if (service == null || service.status() == LifeStatus.INACTIVE) {
            return;
        }
        Service updated = service.external() ? service : withoutFinished(service);
        if (updated.active()) {
            updated = service.external()
                    ? taskSets.updateStability(service)
                    : progressed(withoutFinished(releases.advance(updated)));
            if (!updated.byLanes()) {
                new TrafficEdits(edit).followTasks(updated);
            }
        } else if (isIdle(updated)) {
            updated = updated.becoming(LifeStatus.INACTIVE).withDeployments(List.of());
            edit.due(INACTIVE_KEPT_MILLIS, EcsDeadline.FORGET_SERVICE, key);
            if (service.spec().resourceManagementType() == ResourceManagementType.ECS) {
                ExpressIngressEdits.delete(edit.tx, key);
                ExpressScaling.TARGETS.delete(edit.tx, key.toString());
            }
        }
        edit.serviceRows().put(key, updated);
        new ServiceConnectEdits(edit).reconcile(updated, this::tasks);
    }

    private static boolean isIdle(Service service) {
        return service.deployments().stream().allMatch(each -> each.tasks().alive() == 0);
    }

    /** The earlier deployment that lacks tasks, which stays although it may have none; 0 for none. */
    private long awaitingReplacements(Service service) {
        boolean anyEmpty = service.deployments().stream()
                .skip(1)
                .anyMatch(each -> each.tasks().alive() == 0);
        SourceRevision source =
                anyEmpty && service.active() && !service.byLanes() ? SourceRevision.of(serviceTasks(service)) : null;
        return source == null || source.missing() == 0 ? 0 : source.deployment().number();
    }

    /** Earlier deployments go once their last task has stopped. */
    private Service withoutFinished(Service service) {
        long awaiting = awaitingReplacements(service);
        List<Deployment> left = service.deployments().stream()
                .filter(each -> each.number() == service.primary().number()
                        || each.number() == awaiting
                        || each.tasks().alive() > 0
                        || (service.course().staged() && each.desired() > 0))
                .toList();
        return left.size() == service.deployments().size() ? service : service.withDeployments(left);
    }

    private Service progressed(Service asked) {
        if (asked.primary().stalled() || asked.course().staged()) {
            return asked.steady(false);
        }
        boolean early = new EarlySuccessCheck(releases).hasSucceeded(asked, () -> serviceTasks(asked));
        Service service = early ? completed(asked) : asked;
        Deployment primary = service.primary();
        boolean complete = service.deployments().size() == 1
                && primary.pending() == 0
                && primary.running() == service.desiredCount();
        if (!complete) {
            return service.steady(false);
        }
        boolean known = service.steady() && primary.rollout() == Rollout.COMPLETED;
        if (known || !allHealthy(service)) {
            return service;
        }
        Service updated = service;
        if (primary.rollout() == Rollout.IN_PROGRESS) {
            if (releases.bakes(service)) {
                return service.steady(false);
            }
            updated = completed(updated);
        }
        return updated.steady() ? updated : events.steady(updated.steady(true));
    }

    private Service completed(Service service) {
        return releases.completed(
                events.completed(service.changing(service.primary().number(), each -> each.completed(edit.nowMillis))));
    }

    /** Whether it has as many healthy tasks as it should have. */
    boolean allHealthy(Service service) {
        return serviceTasks(service).healthy() == service.desiredCount();
    }

    ServiceTasks serviceTasks(Service service) {
        return plans.serviceTasks(service, tasks(service));
    }

    private Stream<Task> tasks(Service service) {
        return edit.tasksByService()
                .done()
                .streamFrom(TaskOf.Service.first(service.key()))
                .map(Map.Entry::getKey)
                .takeWhile(key -> key.service().equals(service.key()) && !key.stopped())
                .map(key -> edit.task(key.task()));
    }
}
