package io.gantry.control.services.ecs.core.transition;

/**
 * Computes a service's backoff after tasks fail to reach RUNNING. ECS publishes no table, only that the delay grows to
 * 15 minutes; here it doubles from 10 seconds once three in a row have failed.
 *
 * @see <a href="https://docs.aws.amazon.com/AmazonECS/latest/developerguide/service-throttle-logic.html">Service
 *     throttle logic</a>
 */
final class StartThrottle {
    private static final int BACKOFF_THRESHOLD = 3;
    private static final long EARLY_MILLIS = 1_000;
    private static final long FIRST_MILLIS = 10_000;
    private static final long MAX_DELAY_MILLIS = 15 * 60 * 1_000;

    private StartThrottle() {}

    /** The wait after the {@code failures}-th failure in a row. */
    static long delayMillis(int failures) {
        if (failures < BACKOFF_THRESHOLD) {
            return EARLY_MILLIS;
        }
        int doublings = Math.min(failures - BACKOFF_THRESHOLD, 10);
        return Math.min(MAX_DELAY_MILLIS, FIRST_MILLIS << doublings);
    }

    /** The wait after a failure that may be the worker's fault; it does not grow. */
    static long uncountedDelayMillis(boolean repeated) {
        return repeated ? FIRST_MILLIS : EARLY_MILLIS;
    }

    static boolean isImpaired(int failures) {
        return failures >= BACKOFF_THRESHOLD;
    }
}
