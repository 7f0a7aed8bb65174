package io.gantry.control.services.applicationautoscaling.core.decision;

import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.applicationautoscaling.model.AdjustmentType;
import software.amazon.awssdk.services.applicationautoscaling.model.MetricAggregationType;
import software.amazon.awssdk.services.applicationautoscaling.model.StepAdjustment;
import software.amazon.awssdk.services.applicationautoscaling.model.StepScalingPolicyConfiguration;

/** A step scaling policy. */
public record StepScaling(String name, StepScalingPolicyConfiguration configuration) {
    /** The cooldown of all policies of ECS services, unless one is configured. */
    public static final int DEFAULT_COOLDOWN_SECONDS = 300;

    /** An alarm invokes its policy when it enters its state, and again each minute. */
    private static final long REPEAT_MILLIS = 60_000;

    /**
     * An alarm whose state has the policy as an action.
     *
     * @param values its datapoints; empty without data
     */
    public record Trigger(
            String alarm, String state, double threshold, List<Double> values, long sinceMillis) {}

    public Advice advise(Situation now, Trigger trigger) {
        double value =
                trigger.values().isEmpty() ? trigger.threshold() : aggregate(trigger.values());
        StepAdjustment step = stepFor(value - trigger.threshold());
        if (step == null) {
            return Advice.NONE;
        }
        Change last = now.last();
        long invoked =
                now.nowMillis()
                        - Math.floorMod(now.nowMillis() - trigger.sinceMillis(), REPEAT_MILLIS);
        boolean answered = last.atMillis() >= Math.max(invoked, trigger.sinceMillis());
        boolean coolingDown =
                last.isWithin(
                        Objects.requireNonNullElse(
                                configuration.cooldown(), DEFAULT_COOLDOWN_SECONDS),
                        now.nowMillis());
        String cause =
                "monitor alarm %s in state %s triggered policy %s"
                        .formatted(trigger.alarm(), trigger.state(), name);
        int count = adjusted(now.desired(), step);
        if (count > now.desired()) {
            // During the cooldown, the tasks that the last step added count towards this one.
            if (last.isScaleOut() && last.policy().equals(name) && (coolingDown || answered)) {
                return Advice.out(adjusted(last.from(), step), name, cause);
            }
            return Advice.out(answered ? now.desired() : count, name, cause);
        }
        return count == now.desired() || answered || coolingDown || trigger.values().isEmpty()
                ? Advice.NONE
                : new Advice(Advice.Kind.STEP_IN, count, name, cause);
    }

    private double aggregate(List<Double> values) {
        DoubleSummaryStatistics all =
                values.stream().mapToDouble(Double::doubleValue).summaryStatistics();
        MetricAggregationType type = configuration.metricAggregationType();
        return type == MetricAggregationType.MAXIMUM
                ? all.getMax()
                : type == MetricAggregationType.MINIMUM ? all.getMin() : all.getAverage();
    }

    /** Of two steps that share a bound, the one farther from the threshold applies. */
    private @Nullable StepAdjustment stepFor(double difference) {
        Comparator<StepAdjustment> ascending = Comparator.comparingDouble(StepScaling::lower);
        return configuration.stepAdjustments().stream()
                .filter(step -> lower(step) <= difference && difference <= upper(step))
                .filter(
                        step ->
                                difference == 0
                                        || difference
                                                != (difference > 0 ? upper(step) : lower(step)))
                .max(ascending)
                .orElse(null);
    }

    public static double lower(StepAdjustment step) {
        return Objects.requireNonNullElse(
                step.metricIntervalLowerBound(), Double.NEGATIVE_INFINITY);
    }

    public static double upper(StepAdjustment step) {
        return Objects.requireNonNullElse(
                step.metricIntervalUpperBound(), Double.POSITIVE_INFINITY);
    }

    private int adjusted(int count, StepAdjustment step) {
        long adjustment = step.scalingAdjustment();
        AdjustmentType type = configuration.adjustmentType();
        if (type == AdjustmentType.PERCENT_CHANGE_IN_CAPACITY) {
            int minimum =
                    Math.max(
                            1,
                            Objects.requireNonNullElse(configuration.minAdjustmentMagnitude(), 1));
            adjustment =
                    Long.signum(adjustment) * Math.max(minimum, Math.abs(count * adjustment / 100));
        }
        return Math.clamp(
                type == AdjustmentType.EXACT_CAPACITY ? adjustment : count + adjustment,
                0,
                Integer.MAX_VALUE);
    }
}
