package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.services.ecs.core.rollout.Breaker;
import io.gantry.control.services.ecs.core.rollout.Revisions;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Rollback;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Status;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Trial;
import io.gantry.control.services.ecs.core.state.ServiceRevision;

/**
 * Fails, stops and rolls back rolling deployments.
 *
 * <p>A service without a completed deployment has nothing to roll back to: its deployment stays FAILED and starts no
 * more tasks, and its service deployment is STOPPED, as ECS has no status for one that has failed. A rollback that
 * fails starts no more tasks either.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/deployment-circuit-breaker.html">Circuit
 *     breaker</a>
 */
final class RollbackEdits {

    private final Transaction edit;
    private final ServiceEventWriter events;
    private final ReleaseEdits releases;

    RollbackEdits(Transaction edit, ServiceEventWriter events, ReleaseEdits releases) {
        this.edit = edit;
        this.events = events;
        this.releases = releases;
    }

    /** What a service deployment remembers of its circuit breaker once it is over. */
    ServiceDeployment counted(Service service, ServiceDeployment row) {
        Breaker breaker = breaker(service);
        Deployment target = service.deployment(row.target());
        return row.trial().tripped() || !breaker.on() || target == null
                ? row
                : row.tried(new Trial(target.failed(), breaker.threshold(), false));
    }

    static Breaker breaker(Service service) {
        return Breaker.of(service.spec().deploymentConfiguration(), service.desiredCount());
    }

    Service advance(Service service, ServiceDeployment row) {
        return switch (row.status()) {
            case STOP_REQUESTED -> stopped(service);
            case ROLLBACK_REQUESTED -> stoppedAndBack(service);
            default -> {
                DeploymentFailure failure = DeploymentFailure.of(edit.tx, service, row);
                yield failure == null ? service : tripped(service, row, failure);
            }
        };
    }

    private Service tripped(Service service, ServiceDeployment row, DeploymentFailure failure) {
        Deployment primary = service.primary();
        Service failed = events.failed(failed(service, failure.reason()), primary.id(), failure.cause());
        if (row.rollingBack()) {
            return releases.end(
                    failed, Status.ROLLBACK_FAILED, "Service deployment rollback failed" + failure.because());
        }
        releases.put(row.tried(failure.trial()));
        return failure.rollsBack()
                ? back(
                        failed,
                        "Service deployment rolled back" + failure.because(),
                        failure.prefix(),
                        service.course().completed())
                : releases.end(failed, Status.STOPPED, "Service deployment stopped" + failure.because());
    }

    /** The primary deployment has failed, and starts no more tasks. */
    Service failed(Service service, String reason) {
        return service.changing(service.primary().number(), each -> each.failed(reason, edit.nowMillis));
    }

    private Service stopped(Service service) {
        String reason = "ECS deployment " + service.primary().id() + " stopped.";
        return releases.end(failed(service, reason), Status.STOPPED, "Service deployment stopped by the user.");
    }

    private Service stoppedAndBack(Service service) {
        String reason = "ECS deployment " + service.primary().id() + " stopped.";
        return back(
                failed(service, reason),
                "Service deployment rolled back by the user.",
                "ECS deployment: ",
                service.course().completed());
    }

    /**
     * Makes an earlier revision the one to be rolled out.
     *
     * @param number of the revision, 0 for none
     */
    Service back(Service service, String reason, String prefix, long number) {
        ServiceDeployment row = releases.ongoing(service);
        ServiceRevision target = edit.revisionRows().get(new ServiceRevision.Key(service.key(), number));
        if (row == null || target == null || number == service.primary().number()) {
            return releases.end(
                    service,
                    Status.STOPPED,
                    "Service deployment stopped, as there is no completed deployment to roll back" + " to.");
        }
        String why = prefix + "rolling back to deploymentId ecs-svc/" + number + ".";
        Deployment known = service.deployment(number);
        long now = edit.nowMillis;
        int desired = service.desiredCount();
        Deployment again = known == null ? Deployment.again(target, desired, why, now) : known.again(desired, why, now);
        releases.put(row.rollingBack(new Rollback(number, reason, now), now));
        return events.rollingBack(service.with(Revisions.restored(service.spec(), target.spec()), desired)
                .leading(again));
    }
}
