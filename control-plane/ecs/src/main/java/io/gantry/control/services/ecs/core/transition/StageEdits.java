package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.services.ecs.core.reconcile.ServiceTasks;
import io.gantry.control.services.ecs.core.rollout.RevisionReadiness;
import io.gantry.control.services.ecs.core.rollout.Stages;
import io.gantry.control.services.ecs.core.rollout.Step;
import io.gantry.control.services.ecs.core.rollout.Traffic;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.EcsDeadline;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Status;
import io.gantry.control.services.ecs.core.state.ServiceRevision;
import io.gantry.control.services.ecs.core.state.Staging;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Applies the steps that {@link Stages} returns for staged deployments, and sets the desired count of each revision.
 */
final class StageEdits {
    private static final String REASON_PREFIX = "ECS deployment: ";

    private final Transaction edit;
    private final ServiceEventWriter events;
    private final ReleaseEdits releases;
    private final RollbackEdits rollbacks;

    StageEdits(Transaction edit, ServiceEventWriter events, ReleaseEdits releases, RollbackEdits rollbacks) {
        this.edit = edit;
        this.events = events;
        this.releases = releases;
        this.rollbacks = rollbacks;
    }

    /** Where a deployment by stages begins; null for a rolling one. */
    @Nullable Staging begin(Service service) {
        if (!Stages.isStaged(service.spec().deploymentConfiguration())) {
            return null;
        }
        List<Deployment> others = service.deployments().stream().skip(1).toList();
        long blue = edit.before.has(Feature.SERVING_REVISION_AS_BLUE)
                ? serving(service, others)
                : others.stream()
                        .map(Deployment::number)
                        .filter(number -> number == service.course().completed())
                        .findFirst()
                        .orElseGet(
                                () -> others.isEmpty() ? 0 : others.getFirst().number());
        edit.due(Stages.MAX_DEPLOYMENT_MILLIS, EcsDeadline.LOOK_AT_SERVICE, service.key());
        edit.due(Stages.MAX_STAGE_MILLIS, EcsDeadline.LOOK_AT_SERVICE, service.key());
        return Stages.begin(blue, others.size() > 1, edit.nowMillis);
    }

    /** The revision that the last deployment has left most production traffic with, unless that has no healthy task. */
    private long serving(Service service, List<Deployment> others) {
        long latest = others.stream()
                .max(Comparator.comparingLong(Deployment::createdAtMillis))
                .map(Deployment::number)
                .orElse(0L);
        ServiceDeployment row = edit.serviceDeploymentRows()
                .get(ServiceDeployment.Key.of(new ServiceRevision.Key(service.key(), latest)));
        Staging staging = row == null ? null : row.staging();
        Deployment serving = staging == null || !edit.before.has(Feature.TRAFFIC_REVISION_AS_BLUE)
                ? null
                : service.deployment(staging.production() >= 50 ? latest : staging.blue());
        return serving != null && edit.services().serviceTasks(service).healthyOf(serving) > 0
                ? serving.number()
                : healthiest(service, others);
    }

    private long healthiest(Service service, List<Deployment> others) {
        return others.stream()
                .max(edit.services().serviceTasks(service).byHealthyTasks())
                .map(Deployment::number)
                .orElse(0L);
    }

    Service advance(Service service, ServiceDeployment asked) {
        if (asked.status() == Status.STOP_REQUESTED) {
            return stopped(service);
        }
        if (asked.status() == Status.PENDING) {
            releases.put(asked.started(edit.nowMillis));
        }
        Service updated = asked.status() == Status.ROLLBACK_REQUESTED
                ? failed(service, asked, "Service deployment rolled back by the user.")
                : service;
        Service before;
        ServiceDeployment row;
        do {
            before = updated;
            row = releases.ongoing(before);
            updated = row == null ? before : step(withDesiredCounts(before, row), row);
        } while (row != null && !row.equals(releases.ongoing(updated)));
        return updated;
    }

    private Service step(Service service, ServiceDeployment row) {
        Staging staging = row.staging();
        if (staging == null) {
            return service;
        }
        DeploymentFailure failure = staging.back() ? null : DeploymentFailure.of(edit.tx, service, row);
        if (failure != null) {
            return tripped(service, row, staging, failure);
        }
        long now = edit.nowMillis;
        var traffic = new TrafficEdits(edit);
        String error = traffic.shift(row);
        if (error != null && !staging.back() && staging.stage() != Staging.Stage.CLEAN_UP) {
            return failed(service, row, error);
        }
        Step step = Stages.next(
                row, staging, readiness(service, row), traffic.shifts(row) ? Traffic.BALANCED : Traffic.HEADLESS, now);
        return switch (step) {
            case Step.Stay() -> service;
            case Step.Go(var next) -> {
                releases.put(row.staged(next, now));
                scheduleDeadlines(service, row, next);
                yield staging.phase() == Staging.Phase.WORK ? announceHooks(service, next) : service;
            }
            case Step.Fail(var reason) -> failed(service, row, reason);
            case Step.Finish() -> finished(service);
        };
    }

    private Service announceHooks(Service service, Staging staging) {
        Service announced = service;
        if (edit.before.has(Feature.HOOK_EVENTS)) {
            for (String sentence : Stages.awaitedHooks(staging)) {
                announced = events.with(announced, sentence);
            }
        }
        return announced;
    }

    /** Without a rollback, the revisions stay side by side, so that the earlier one is maintained. */
    private Service tripped(Service service, ServiceDeployment row, Staging staging, DeploymentFailure failure) {
        releases.put(row.tried(failure.trial()));
        Service failed = events.failed(rollbacks.failed(service, failure.reason()), target(row), failure.cause());
        if (failure.rollsBack() && staging.blue() != 0) {
            return back(failed, staging, "Service deployment rolled back" + failure.because(), failure.prefix());
        }
        Service ended = releases.end(failed, Status.STOPPED, "Service deployment stopped" + failure.because());
        return ended.with(ended.course().sideBySide());
    }

    private void scheduleDeadlines(Service service, ServiceDeployment row, Staging staging) {
        staging.hooks().stream().map(Staging.Hook::expiresAtMillis).forEach(at -> reconcileAt(service, at));
        reconcileAt(service, Stages.wakesAt(row, staging));
        if (staging.phase() == Staging.Phase.WORK && new TrafficEdits(edit).shifts(row)) {
            reconcileAt(service, staging.sinceMillis() + Traffic.SETTLE_MILLIS);
        }
    }

    private void reconcileAt(Service service, long atMillis) {
        if (atMillis > edit.nowMillis) {
            edit.due(atMillis - edit.nowMillis, EcsDeadline.LOOK_AT_SERVICE, service.key());
        }
    }

    /** Gives each revision as many tasks as it should have now. */
    private Service withDesiredCounts(Service service, ServiceDeployment row) {
        Staging staging = row.staging();
        Service scaled = service;
        if (staging != null) {
            for (Deployment each : service.deployments()) {
                int desired = Stages.desired(staging, each.number(), row.target(), service.desiredCount());
                if (desired != each.desired()) {
                    scaled = scaled.changing(each.number(), it -> it.desiring(desired, edit.nowMillis));
                }
            }
        }
        return scaled;
    }

    private RevisionReadiness readiness(Service service, ServiceDeployment row) {
        Staging staging = row.staging();
        long blue = staging == null ? 0 : staging.blue();
        // Counting healthy tasks is slow, and only this stage needs it.
        boolean scales = staging != null && staging.stage() == Staging.Stage.SCALE_UP;
        boolean reconciles = staging != null && staging.stage() == Staging.Stage.RECONCILE_SERVICE;
        return new RevisionReadiness(
                scales && isReady(service, row.target()),
                scales && isReady(service, blue),
                isGone(service, row.target()),
                isGone(service, blue),
                service.deployments().stream()
                        .map(Deployment::number)
                        .filter(number -> number != row.target() && number != blue)
                        .allMatch(number -> isGone(service, number) || (reconciles && isNeeded(service, number))));
    }

    /** Whether a revision has only tasks left that the minimum keeps until the new ones are healthy. */
    private boolean isNeeded(Service service, long number) {
        Deployment deployment = service.deployment(number);
        ServiceTasks tasks = edit.services().serviceTasks(service);
        return tasks.has(Feature.STAGES_KEEP_NEEDED_TASKS)
                && deployment != null
                && tasks.healthyOf(deployment) == deployment.tasks().alive()
                && tasks.healthy() <= tasks.minimumHealthy();
    }

    private boolean isReady(Service service, long number) {
        Deployment deployment = service.deployment(number);
        return deployment != null
                && deployment.desired() == service.desiredCount()
                && deployment.pending() == 0
                && deployment.running() == deployment.desired()
                && edit.services().allHealthy(service.lane(deployment));
    }

    private static boolean isGone(Service service, long number) {
        Deployment deployment = service.deployment(number);
        return deployment == null || deployment.tasks().alive() == 0;
    }

    private Service failed(Service service, ServiceDeployment row, String reason) {
        Staging staging = row.staging();
        if (staging == null || staging.back()) {
            return releases.end(service, Status.ROLLBACK_FAILED, reason);
        }
        Service failed = events.failed(rollbacks.failed(service, REASON_PREFIX + reason), target(row), reason);
        if (staging.blue() == 0) {
            return releases.end(failed, Status.STOPPED, reason);
        }
        return back(failed, staging, reason, REASON_PREFIX);
    }

    private Service back(Service failed, Staging staging, String reason, String prefix) {
        Service back = rollbacks.back(failed, reason, prefix, staging.blue());
        ServiceDeployment turned = releases.ongoing(back);
        if (turned != null) {
            Staging next = Stages.back(staging, edit.nowMillis);
            releases.put(turned.staged(next, edit.nowMillis));
            scheduleDeadlines(back, turned, next);
        }
        return back;
    }

    private static String target(ServiceDeployment row) {
        return "ecs-svc/" + row.target();
    }

    /** The revisions stay side by side as they are, until the next deployment. */
    private Service stopped(Service service) {
        String id = service.primary().id();
        Service ended = releases.end(
                rollbacks.failed(service, "ECS deployment " + id + " stopped."),
                Status.STOPPED,
                "Service deployment stopped by the user.");
        return ended.with(ended.course().sideBySide());
    }

    private Service finished(Service service) {
        return releases.completed(
                events.completed(service.changing(service.primary().number(), each -> each.completed(edit.nowMillis))));
    }
}
