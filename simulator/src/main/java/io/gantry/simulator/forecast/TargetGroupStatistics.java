package io.gantry.simulator.forecast;

/** Counts a target group's healthy targets for each second in which a listener forwards to it. */
final class TargetGroupStatistics {
    private final int initial;
    private int lowest;
    private int last;
    private long secondsWithoutHealthy;
    private long secondsWithDeadTargets;

    TargetGroupStatistics(int healthy) {
        initial = healthy;
        lowest = healthy;
    }

    /**
     * Adds one second.
     *
     * @param dead whether the balancer considers a target healthy that does not answer
     */
    void add(int healthy, boolean dead) {
        last = healthy;
        lowest = Math.min(lowest, healthy);
        secondsWithoutHealthy += healthy == 0 ? 1 : 0;
        secondsWithDeadTargets += dead ? 1 : 0;
    }

    Report.TargetGroupReport report(String arn) {
        return new Report.TargetGroupReport(
                arn.split("/", -1)[1], arn, initial, lowest, last, secondsWithoutHealthy, secondsWithDeadTargets);
    }
}
