package io.gantry.simulator.forecast;

/**
 * Tracks a service's task counts and recovery time from the first incident on. A service is <em>whole</em> when its
 * deployment is complete and its desired tasks serve.
 */
final class ServiceStatistics {
    private static final long NEVER = -1;

    private int running;
    private int lowest = Integer.MAX_VALUE;
    private int lost;
    private int started;
    private boolean whole;
    private long brokenByNanos = NEVER;
    private long wholeNanos;
    private int desired = Integer.MAX_VALUE;
    private long scaleOutNanos = NEVER;
    private long maxScaleOutNanos = NEVER;

    /** The first incident is about to happen. */
    void begin(long nowNanos) {
        lowest = running;
        lost = 0;
        started = 0;
        scaleOutNanos = NEVER;
        maxScaleOutNanos = NEVER;
        brokenByNanos = whole ? NEVER : nowNanos;
    }

    /**
     * Records the service's current status.
     *
     * @param scaledTo the desired count if autoscaling sets it, else 0
     * @param incidentNanos when the latest incident happened; negative before the first
     */
    void update(int nowRunning, boolean nowWhole, int scaledTo, long nowNanos, long incidentNanos) {
        running = nowRunning;
        lowest = Math.min(lowest, nowRunning);
        if (whole && !nowWhole && scaledTo > desired) {
            // A scale-out is timed from its own start, as it may be unrelated to any incident.
            scaleOutNanos = nowNanos;
        } else if (whole && !nowWhole && incidentNanos >= 0) {
            brokenByNanos = Math.max(brokenByNanos, incidentNanos);
        } else if (!whole && nowWhole && scaleOutNanos != NEVER) {
            maxScaleOutNanos = Math.max(maxScaleOutNanos, nowNanos - scaleOutNanos);
            scaleOutNanos = NEVER;
        } else if (!whole && nowWhole) {
            wholeNanos = nowNanos;
        }
        whole = nowWhole;
        desired = scaledTo;
    }

    void countLost() {
        lost++;
    }

    void countStarted() {
        started++;
    }

    int running() {
        return running;
    }

    int lowest() {
        return lowest;
    }

    int lost() {
        return lost;
    }

    int started() {
        return started;
    }

    boolean isWhole() {
        return whole;
    }

    /** How long after an incident it was whole again; negative if it always was, or is not. */
    long incompleteNanos() {
        long afterIncident = brokenByNanos == NEVER ? NEVER : wholeNanos - brokenByNanos;
        return whole ? Math.max(afterIncident, maxScaleOutNanos) : NEVER;
    }
}
