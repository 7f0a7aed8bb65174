package io.gantry.control.services.ecs.agent;

import io.gantry.common.acs.ImagePull.Phase;
import io.gantry.common.acs.ImagePull.Status;
import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.ecs.core.reconcile.Prefetches;
import io.gantry.control.services.ecs.core.reconcile.PullWait;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.PrefetchId;
import io.gantry.control.services.ecs.core.state.Service;
import java.time.Duration;

/** Decides from the workers' reports whether a deployment still waits for pulls. */
final class PullWaits {
    /** How long after a deployment's start a worker that has reported nothing is waited for. */
    private static final long ANSWER_MILLIS = 5_000;

    /** A shorter wait gets no event. */
    private static final long EVENT_MILLIS = 2_000;

    /** Each poll visits all workers, so only the first second of a wait has fast ones. */
    private static final Duration POLL = Duration.ofSeconds(1);

    private static final Duration FIRST_POLLS = Duration.ofMillis(100);

    private PullWaits() {}

    static PullWait of(ClusterState state, Service service, long nowMillis, PrefetchReports reports) {
        Deployment deployment = Prefetches.waiting(state, service, nowMillis);
        Prefetches.Prefetch prefetch = deployment == null ? null : Prefetches.of(state, service, deployment, true);
        if (deployment == null || prefetch == null) {
            return PullWait.NONE;
        }
        InstallationIdentity realm = Check.present(state.realm(), "realm");
        long waitedMillis = nowMillis - deployment.createdAtMillis();
        boolean waits = false;
        String failure = null;
        for (WorkerId worker : prefetch.workers()) {
            Status status = reports.find(worker, new PrefetchId(service.key(), deployment.number(), worker).arn(realm));
            waits |= status == null ? waitedMillis < ANSWER_MILLIS : status.phase() == Phase.PULLING;
            if (failure == null && status != null && status.phase() == Phase.FAILED) {
                failure =
                        "no longer waits for the images of deployment %s, although (container-instance %s) could not pull them: %s"
                                .formatted(deployment.id(), worker, status.error());
            }
        }
        if (!waits) {
            return new PullWait(null, failure);
        }
        return new PullWait(
                waitedMillis < POLL.toMillis() ? FIRST_POLLS : POLL,
                waitedMillis < EVENT_MILLIS
                        ? null
                        : "is waiting up to %d minutes for container instances to pull the images of deployment %s before it stops tasks."
                                .formatted(Prefetches.MAX_WAIT.toMinutes(), deployment.id()));
    }
}
