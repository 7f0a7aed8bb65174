package io.gantry.control.services.applicationautoscaling.core.decision;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.applicationautoscaling.core.decision.Situation.Traffic;
import java.util.HashMap;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.applicationautoscaling.model.StepAdjustment;
import software.amazon.awssdk.services.applicationautoscaling.model.StepScalingPolicyConfiguration;

final class DecisionTest {
    private static final long NOW = 100_000_000;
    private static final Series NO_DATA = new Series(List.of(), 0, 0, 0);

    private int min = 1;
    private int tasks = 10;
    private boolean mayScaleIn = true;
    private Traffic traffic = Traffic.UNKNOWN;
    private Change last = Change.NONE;
    private TaskHistory history;

    private Situation now() {
        return new Situation(
                NOW,
                min,
                30,
                tasks,
                true,
                mayScaleIn,
                traffic,
                history == null ? new TaskHistory(List.of(new TaskHistory.Entry(0, tasks, tasks))) : history,
                last);
    }

    private static Series constant(double value, int points, long period) {
        return new Series(
                IntStream.range(0, points)
                        .mapToObj(i -> new Series.Point(NOW - (points - i) * period, value))
                        .toList(),
                period,
                0,
                period);
    }

    private Advice track(Timing timing, Series series) {
        return new TargetTracking("p", 50, 300, 300, true, timing).advise(now(), series);
    }

    private Advice track(double value) {
        return track(Timing.FAST, constant(value, 70, 5_000));
    }

    private Advice step(String type, int adjustment, Double... values) {
        var configuration = StepScalingPolicyConfiguration.builder()
                .adjustmentType(type)
                .stepAdjustments(StepAdjustment.builder()
                        .metricIntervalLowerBound(0.0)
                        .scalingAdjustment(adjustment)
                        .build())
                .build();
        return new StepScaling("s", configuration)
                .advise(now(), new StepScaling.Trigger("a", "ALARM", 1, List.of(values), NOW - 1_000));
    }

    private int count(Advice... advice) {
        Advice decided = Decision.of(now(), List.of(advice));
        return decided == null ? tasks : decided.count();
    }

    private int countAfterTenOfTwentyStopped(int secondsAgo) {
        history = new TaskHistory(
                List.of(new TaskHistory.Entry(0, 20, 20), new TaskHistory.Entry(NOW - 1_000L * secondsAgo, 10, 10)));
        return count(track(17));
    }

    @Test
    void aScaleInWaitsForStoppedTasksThatAreAboutToLeaveItsWindow() {
        assertThat(countAfterTenOfTwentyStopped(100)).isEqualTo(8);
        assertThat(countAfterTenOfTwentyStopped(270)).isEqualTo(10);
        assertThat(countAfterTenOfTwentyStopped(310)).isEqualTo(4);
    }

    @Test
    void aNewLeaderKnowsWhenTheTasksOfAScaleInStopped() {
        history = TaskHistory.begin(
                new TaskHistory.Entry(NOW, 10, 10), List.of(), NOW - 70_000, new Change(NOW - 100_000, 20, 10, "p"));
        assertThat(history.maxRunning(NOW - 80_000, NOW)).isEqualTo(20);
        assertThat(history.maxRunning(NOW - 60_000, NOW)).isEqualTo(10);
    }

    @Test
    void theLargestScaleOutWinsAndAScaleInNeedsAllPolicies() {
        assertThat(count(track(60), track(75), track(5))).isEqualTo(15);
        assertThat(count(track(500))).isEqualTo(30);
        assertThat(count(track(9), track(18))).isEqualTo(4);
        assertThat(count(track(9), track(47))).isEqualTo(10);
        assertThat(count(track(9), track(Timing.FAST, NO_DATA))).isEqualTo(10);
        assertThat(count(track(9), new Advice(Advice.Kind.FLOOR, 7, "", ""))).isEqualTo(7);
        mayScaleIn = false;
        assertThat(count(track(9), step("ChangeInCapacity", -1, 2.0))).isEqualTo(10);
        assertThat(count(track(60))).isEqualTo(12);
    }

    @Test
    void awsTimingNeedsThreeAndFifteenMinutes() {
        assertThat(count(track(Timing.AWS, constant(100, 2, 60_000)))).isEqualTo(10);
        assertThat(count(track(Timing.AWS, constant(100, 3, 60_000)))).isEqualTo(20);
        assertThat(count(track(Timing.AWS, constant(9, 14, 60_000)))).isEqualTo(10);
        assertThat(count(track(Timing.AWS, constant(9, 15, 60_000)))).isEqualTo(2);
    }

    @Test
    void cooldownsAdmitOnlyALargerScaleOut() {
        last = new Change(NOW - 100_000, 7, 10, "p");
        assertThat(count(track(60))).isEqualTo(10);
        assertThat(count(track(70))).isEqualTo(14);
        assertThat(count(track(9))).isEqualTo(10);
        last = new Change(NOW - 100_000, 12, 10, "p");
        assertThat(count(track(9))).isEqualTo(10);
        assertThat(count(track(55))).isEqualTo(11);
        last = new Change(NOW - 100_000, 8, 10, "s");
        assertThat(count(step("ChangeInCapacity", 2, 5.0))).isEqualTo(10);
        assertThat(count(step("ChangeInCapacity", 3, 5.0))).isEqualTo(11);
    }

    @Test
    void stepsRoundTowardsZeroButChangeAtLeastOneTask() {
        assertThat(count(step("PercentChangeInCapacity", 127, 1.0))).isEqualTo(22);
        assertThat(count(step("PercentChangeInCapacity", 6, 1.0))).isEqualTo(11);
        assertThat(count(step("PercentChangeInCapacity", -5, 1.0))).isEqualTo(9);
        assertThat(count(step("PercentChangeInCapacity", -66, 1.0))).isEqualTo(4);
        assertThat(count(step("ExactCapacity", 3, 1.0))).isEqualTo(3);
        assertThat(count(step("ExactCapacity", 3, 0.5))).isEqualTo(10);
        assertThat(count(step("ExactCapacity", 3))).isEqualTo(10);
    }

    @Test
    void onlyAServiceWithoutRequestsScalesToZero() {
        min = 0;
        tasks = 1;
        traffic = Traffic.ACTIVE;
        assertThat(count(track(0))).isEqualTo(1);
        traffic = Traffic.IDLE;
        assertThat(count(track(0.3))).isZero();
        tasks = 0;
        assertThat(count(track(0.3))).isZero();
        traffic = Traffic.HELD;
        assertThat(count()).isEqualTo(1);
    }

    @Test
    void aForecastPrefersTheSameWeekday() {
        var history = new HashMap<Long, Double>();
        LongStream.range(312, 335).forEach(hour -> history.put(hour, 4.0));
        assertThat(new SeasonalForecast(history).at(336)).isEmpty();
        history.put(288L, 1.0);
        assertThat(new SeasonalForecast(history).tasksAt(336)).hasValue(3);
        history.put(168L, 9.0);
        assertThat(new SeasonalForecast(history).tasksAt(336)).hasValue(9);
    }
}
