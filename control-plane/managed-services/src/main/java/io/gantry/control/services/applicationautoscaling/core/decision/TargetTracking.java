package io.gantry.control.services.applicationautoscaling.core.decision;

import io.gantry.control.services.applicationautoscaling.core.decision.Series.Point;
import io.gantry.control.services.autoscaling.core.Steps;
import java.util.List;

/** A target tracking policy: keeps a metric that is proportional to the load per task at a target. */
public record TargetTracking(
        String name, double target, int scaleOutCooldown, int scaleInCooldown, boolean scalesIn, Timing timing) {
    /** A scale-in leaves the metric below this share of the target. */
    private static final double LOW = 0.9;

    public Advice advise(Situation now, Series series) {
        List<Point> breach = breach(now, series);
        if (!breach.isEmpty()) {
            return scaleOut(now, series, breach);
        }
        return scalesIn ? scaleIn(now, series) : Advice.NONE;
    }

    /** The newest points if they call for more tasks; otherwise none. */
    private List<Point> breach(Situation now, Series series) {
        int needed = timing == Timing.AWS ? 3 : 2;
        List<Point> all = series.points();
        List<Point> newest = all.subList(Math.max(0, all.size() - needed), all.size());
        if (newest.isEmpty()
                || newest.getLast().value() <= target
                || !series.covers(newest.getFirst().startMillis(), now.nowMillis())) {
            return List.of();
        }
        boolean high = newest.size() == needed
                && (timing == Timing.AWS
                        ? newest.stream().allMatch(point -> point.value() > target)
                        : mean(newest) > target);
        return high ? newest : List.of();
    }

    private Advice scaleOut(Situation now, Series series, List<Point> breach) {
        double value = mean(breach);
        // Tasks that started during the measurement did not take their share of it.
        int base = now.tasks().minServing(breach.getFirst().startMillis() - series.lagMillis(), now.nowMillis());
        int count = Math.max(1, Steps.ceil(base * value / target));
        Change last = now.last();
        boolean coolingDown = last.isScaleOut()
                && last.policy().equals(name)
                && last.isWithin(scaleOutCooldown, now.nowMillis())
                && count - base <= last.to() - last.from();
        return Advice.out(
                coolingDown ? now.desired() : count,
                name,
                "policy %s: the metric is %s with %d task(s), above the target of %s"
                        .formatted(name, Advice.format(value), base, Advice.format(target)));
    }

    private Advice scaleIn(Situation now, Series series) {
        long window = timing.scaleInWindowMillis(scaleInCooldown);
        long from = now.nowMillis() - window;
        Change last = now.last();
        boolean tooSoon = last.isScaleOut() ? last.atMillis() > from : last.isWithin(scaleInCooldown, now.nowMillis());
        if (tooSoon || !series.covers(from, now.nowMillis()) || beginsWithStops(now, series, window)) {
            return Advice.KEEP;
        }
        List<Point> points = series.since(from);
        double peakLoad = 0;
        for (int i = 0; i < points.size(); i++) {
            // Smoothed as for a scale-out, which no part of the window may cause at the new count.
            List<Point> group = points.subList(timing == Timing.AWS ? i : Math.max(0, i - 1), i + 1);
            int tasks = now.tasks()
                    .maxRunning(group.getFirst().startMillis() - series.lagMillis(), series.end(group.getLast()));
            peakLoad = Math.max(peakLoad, mean(group) * Math.max(1, tasks));
        }
        int count = Steps.ceil(peakLoad / (LOW * target));
        String cause =
                "policy %s: for %d seconds the metric of all tasks together was at most %s, with a target of %s for each"
                        .formatted(name, window / 1_000, Advice.format(peakLoad), Advice.format(target));
        return count <= 1 && now.traffic() == Situation.Traffic.IDLE
                ? new Advice(Advice.Kind.TRACKED_IN, 0, name, cause + ", and no request arrived")
                : new Advice(Advice.Kind.TRACKED_IN, count, name, cause);
    }

    /**
     * Points from the time when tasks stopped overstate the load. If they are about to leave the window, waiting is
     * quicker than a step that is too small and another cooldown.
     */
    private boolean beginsWithStops(Situation now, Series series, long window) {
        long from = now.nowMillis() - window;
        return 1_000L * scaleInCooldown >= window
                && now.tasks().maxRunning(from - series.periodMillis() - series.lagMillis(), now.nowMillis())
                        > now.tasks().maxRunning(from + window / 4, now.nowMillis());
    }

    private static double mean(List<Point> points) {
        return points.stream().mapToDouble(Point::value).average().orElseThrow();
    }
}
