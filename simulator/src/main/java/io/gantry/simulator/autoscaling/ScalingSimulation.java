package io.gantry.simulator.autoscaling;

import io.gantry.control.services.applicationautoscaling.core.decision.Advice;
import io.gantry.control.services.applicationautoscaling.core.decision.Change;
import io.gantry.control.services.applicationautoscaling.core.decision.Decision;
import io.gantry.control.services.applicationautoscaling.core.decision.Series;
import io.gantry.control.services.applicationautoscaling.core.decision.Situation;
import io.gantry.control.services.applicationautoscaling.core.decision.TargetTracking;
import io.gantry.control.services.applicationautoscaling.core.decision.TaskHistory;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.simulator.rule.InvariantViolation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Two hours of one service with a target tracking policy. The load changes in steps and is noisy, tasks take time to
 * start, metrics arrive late or not at all, and the leader changes.
 */
public final class ScalingSimulation {
    public static final Duration LENGTH = Duration.ofHours(2);
    private static final int PHASE_SECONDS = 900;
    private static final int OUTAGE_SECONDS = 400;
    private static final int SAMPLE_SECONDS = 5;
    private static final long ORIGIN_MILLIS = 1_000_000_000;
    private static final double TARGET = 50;
    private static final double NOISE = 0.08;

    private final SplittableRandom random;
    private final int min;
    private final int max;
    private final int startSeconds;
    private final TargetTracking policy;
    private final List<Series.Point> points = new ArrayList<>();

    /** For each task, the second from which it serves. */
    private final List<Integer> tasks = new ArrayList<>();

    private TaskHistory history;
    private Change last = Change.NONE;
    private double load;
    private double earlierLoad;
    private boolean outage;
    private int countAtStep;
    private int scaledInAt = Integer.MIN_VALUE;
    private double sum;
    private long lastStopMillis;

    public ScalingSimulation(long seed) {
        random = new SplittableRandom(seed);
        min = random.nextInt(1, 4);
        max = random.nextInt(8, 40);
        startSeconds = random.nextInt(2, 90);
        policy = new TargetTracking("load", TARGET, random.nextInt(120), random.nextInt(30, 300), true, Timing.FAST);
        tasks.addAll(Collections.nCopies(min, 0));
        history = TaskHistory.begin(new TaskHistory.Entry(0, min, min), List.of(), 0, last);
    }

    /** Throws {@link InvariantViolation} if an invariant does not hold. */
    public void run() {
        for (int second = 0; second < LENGTH.toSeconds(); second++) {
            int inPhase = second % PHASE_SECONDS;
            if (inPhase == 0) {
                earlierLoad = load;
                load = TARGET * random.nextDouble(0.2, 30);
                outage = random.nextInt(4) == 0;
                countAtStep = tasks.size();
                scaledInAt = Integer.MIN_VALUE;
            }
            boolean noMetrics = outage && inPhase < OUTAGE_SECONDS;
            int before = tasks.size();
            step(second, noMetrics);
            verify(inPhase, before, noMetrics);
        }
    }

    private void step(int second, boolean noMetrics) {
        long now = ORIGIN_MILLIS + 1_000L * second;
        int serving = (int) tasks.stream().filter(since -> since <= second).count();
        sum += load / serving;
        if (second % SAMPLE_SECONDS == SAMPLE_SECONDS - 1) {
            if (!noMetrics) {
                points.add(
                        new Series.Point(now - 4_000, sum / SAMPLE_SECONDS * random.nextDouble(1 - NOISE, 1 + NOISE)));
            }
            sum = 0;
            points.removeIf(point -> point.startMillis() < now - 340_000);
        }
        var counts = new TaskHistory.Entry(now, serving, tasks.size());
        boolean newLeader = second % PHASE_SECONDS > 20 && random.nextInt(600) == 0;
        history = newLeader
                ? TaskHistory.begin(counts, servingSinceMillis(second), lastStopMillis, last)
                : history.plus(counts);
        var situation =
                new Situation(now, min, max, tasks.size(), true, true, Situation.Traffic.UNKNOWN, history, last);
        var visible = new Series(
                points.stream()
                        .filter(point -> point.startMillis() + 7_000 <= now)
                        .toList(),
                5_000,
                10_000,
                20_000);
        Advice decided = Decision.of(situation, List.of(policy.advise(situation, visible)));
        if (decided != null) {
            last = new Change(now, tasks.size(), decided.count(), decided.policy());
            if (decided.count() < tasks.size()) {
                lastStopMillis = now;
            }
            while (tasks.size() < decided.count()) {
                tasks.add(second + startSeconds);
            }
            tasks.subList(decided.count(), tasks.size()).clear();
        }
    }

    private List<Long> servingSinceMillis(int second) {
        return tasks.stream()
                .filter(since -> since <= second)
                .map(since -> ORIGIN_MILLIS + 1_000L * since)
                .toList();
    }

    /** Validates against the true load, which the decision never sees. */
    private void verify(int inPhase, int before, boolean noMetrics) {
        int count = tasks.size();
        double needed = load / TARGET;
        InvariantViolation.unless(
                count >= min && count <= max, "WithinBounds: %d tasks, not %d to %d", count, min, max);
        if (count < before) {
            InvariantViolation.unless(!noMetrics || inPhase < 30, "NoScaleInWithoutData: to %d tasks", count);
            scaledInAt = inPhase;
        }
        if (count > before) {
            // A scale-in just after a step was decided on the earlier load.
            InvariantViolation.unless(
                    scaledInAt < 30, "NoFlapping: out to %d after a scale-in at the same load", count);
            double peak = inPhase < 30 ? Math.max(load, earlierLoad) : load;
            InvariantViolation.unless(
                    count <= Math.ceil(peak / TARGET * (1 + NOISE)),
                    "NoOvershoot: %d tasks where %.1f are needed",
                    count,
                    needed);
        }
        if (inPhase == 15 && !noMetrics && countAtStep < max && needed > 1.3 * countAtStep) {
            InvariantViolation.unless(
                    count > countAtStep, "ScalesOutInTime: still %d tasks where %.1f are needed", count, needed);
        }
        if (inPhase == PHASE_SECONDS - 1 && !outage) {
            InvariantViolation.unless(
                    count >= Math.min(max, needed * (1 - NOISE)) && count <= Math.max(min, Math.ceil(needed * 1.25)),
                    "Converges: %d tasks where %.1f are needed",
                    count,
                    needed);
        }
    }
}
