package io.gantry.control.services.fis.core;

import io.gantry.common.fault.FaultStatus;
import io.gantry.control.services.ecs.core.state.WorkerFaults;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.fis.model.ExperimentActionStatus;

/** The state of an action, and how it follows from what workers have reported of its faults. */
public record ActionProgress(ExperimentActionStatus status, String reason) {
    public static final ActionProgress RUNNING =
            new ActionProgress(ExperimentActionStatus.RUNNING, "Action is running.");
    public static final ActionProgress COMPLETED =
            new ActionProgress(ExperimentActionStatus.COMPLETED, "Action was completed.");
    public static final ActionProgress STOPPED =
            new ActionProgress(ExperimentActionStatus.STOPPED, "Action was stopped.");

    /** How long a worker has to report a fault, also after a new leader has begun. */
    public static final long MAX_SILENCE_MILLIS = 30_000;

    public static ActionProgress failed(String reason) {
        return new ActionProgress(ExperimentActionStatus.FAILED, reason);
    }

    /**
     * The progress of an action that is not being stopped.
     *
     * @param follows whether it follows tasks that come and go, so that it may miss some
     * @param endMillis when its duration ends
     * @param leaderSinceMillis no worker could report before then
     */
    public static ActionProgress of(
            List<WorkerFaults.Row> faults, boolean follows, long endMillis, long leaderSinceMillis, long nowMillis) {
        boolean injected = false;
        WorkerFaults.Row unreported = null;
        WorkerFaults.Row unended = null;
        for (WorkerFaults.Row fault : faults) {
            FaultStatus status = fault.status();
            if (status == null) {
                if (nowMillis > Math.max(fault.orderedAtMillis(), leaderSinceMillis) + MAX_SILENCE_MILLIS) {
                    return failed(about(fault, "Its worker %s did not confirm the fault.".formatted(fault.worker())));
                }
                unreported = fault;
            } else if (status.state() == FaultStatus.State.FAILED
                    || (status.state() == FaultStatus.State.MISSED && !follows)) {
                return failed(about(fault, Objects.requireNonNullElse(status.reason(), "The fault was not injected.")));
            } else {
                injected |= status.state() != FaultStatus.State.MISSED;
                unended = fault.isOver() ? unended : fault;
            }
        }
        if (unreported != null) {
            return follows
                            && injected
                            && faults.stream()
                                    .filter(fault -> fault.status() == null)
                                    .allMatch(fault -> isLater(fault, faults))
                    ? RUNNING
                    : new ActionProgress(
                            ExperimentActionStatus.INITIATING,
                            "Waiting for the worker %s to inject the fault.".formatted(unreported.worker()));
        }
        if (!injected) {
            return failed("No task was running to take the fault.");
        }
        // A worker that has fallen silent ends its fault without the control plane.
        boolean awaited = unended != null && nowMillis < Math.max(endMillis, leaderSinceMillis) + MAX_SILENCE_MILLIS;
        return nowMillis < endMillis || awaited ? RUNNING : COMPLETED;
    }

    /** Whether a fault is for a task that began after the action. */
    private static boolean isLater(WorkerFaults.Row fault, List<WorkerFaults.Row> all) {
        return all.stream().anyMatch(other -> other.orderedAtMillis() < fault.orderedAtMillis());
    }

    /** The progress of an action whose faults are cancelled. It has stopped only once none can be in effect. */
    public static ActionProgress ofCancelled(List<WorkerFaults.Row> faults, long nowMillis) {
        return faults.stream()
                .filter(fault -> !fault.isOver() && nowMillis < fault.endMillis())
                .findFirst()
                .map(fault -> new ActionProgress(
                        ExperimentActionStatus.STOPPING,
                        "Waiting for the worker %s to end the fault, which it does by %s at the latest."
                                .formatted(fault.worker(), Instant.ofEpochMilli(fault.endMillis()))))
                .orElse(STOPPED);
    }

    private static String about(WorkerFaults.Row fault, String problem) {
        return Objects.requireNonNullElse(fault.taskArn(), "Worker " + fault.worker()) + ": " + problem;
    }
}
