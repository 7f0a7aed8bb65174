package io.gantry.control.services.ecs.core.state;

import io.gantry.control.kernel.state.Table;

/**
 * The time in which a service deployment could still have failed on AWS, whose timers keep it in progress for longer.
 * Until then, the circuit breaker and the alarms can roll it back, even if it has completed.
 *
 * @param previous the revision to return to
 * @param millis how long the window stays open after the completion, and after each failure
 * @param openedAtMillis when the deployment completed
 * @param untilMillis 0 while the deployment is in progress
 * @param failures of its tasks; one that becomes healthy resets nothing
 */
public record RollbackWindow(
        ServiceDeployment.Key deployment,
        long previous,
        long millis,
        long openedAtMillis,
        long untilMillis,
        int failures) {
    /** Failures keep a window open for at most so many times its length. */
    private static final int MAX_LENGTHS = 3;

    public static final Table<ServiceKey, RollbackWindow> TABLE = Table.of(
            "ecs.rollbackWindows",
            RollbackWindow.class,
            window -> window.deployment().service());

    /** Whether the deployment has completed, and can still be rolled back. */
    public boolean isOpen(long nowMillis) {
        return nowMillis < untilMillis;
    }

    public RollbackWindow openedAt(long nowMillis) {
        return new RollbackWindow(deployment, previous, millis, nowMillis, nowMillis + millis, failures);
    }

    public RollbackWindow withFailure(long nowMillis) {
        long until = untilMillis == 0 ? 0 : Math.min(nowMillis + millis, openedAtMillis + MAX_LENGTHS * millis);
        return new RollbackWindow(deployment, previous, millis, openedAtMillis, until, failures + 1);
    }
}
