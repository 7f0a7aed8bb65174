package io.gantry.control.services.autoscaling.core;

import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.applicationautoscaling.model.AdjustmentType;
import software.amazon.awssdk.services.applicationautoscaling.model.MetricAggregationType;
import software.amazon.awssdk.services.applicationautoscaling.model.StepAdjustment;
import software.amazon.awssdk.services.applicationautoscaling.model.StepScalingPolicyConfiguration;

/** The adjustments of a step scaling policy, of a group or of a service. */
public record Steps(StepScalingPolicyConfiguration configuration) {
    private static final int MAX_STEPS = 20;

    /** The step for an alarm's datapoints, if there is one. Without data, the threshold counts. */
    public @Nullable StepAdjustment select(List<Double> values, double threshold) {
        return stepFor(values.isEmpty() ? 0 : aggregate(values) - threshold);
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
        Comparator<StepAdjustment> ascending = Comparator.comparingDouble(Steps::lower);
        return configuration.stepAdjustments().stream()
                .filter(step -> lower(step) <= difference && difference <= upper(step))
                .filter(step -> difference == 0 || difference != (difference > 0 ? upper(step) : lower(step)))
                .max(ascending)
                .orElse(null);
    }

    private static double lower(StepAdjustment step) {
        return Objects.requireNonNullElse(step.metricIntervalLowerBound(), Double.NEGATIVE_INFINITY);
    }

    private static double upper(StepAdjustment step) {
        return Objects.requireNonNullElse(step.metricIntervalUpperBound(), Double.POSITIVE_INFINITY);
    }

    public int adjusted(int count, StepAdjustment step) {
        long adjustment = step.scalingAdjustment();
        AdjustmentType type = configuration.adjustmentType();
        if (type == AdjustmentType.PERCENT_CHANGE_IN_CAPACITY) {
            int minimum = Math.max(1, Objects.requireNonNullElse(configuration.minAdjustmentMagnitude(), 1));
            adjustment = Long.signum(adjustment) * Math.max(minimum, Math.abs(count * adjustment / 100));
        }
        return Math.clamp(
                type == AdjustmentType.EXACT_CAPACITY ? adjustment : count + adjustment, 0, Integer.MAX_VALUE);
    }

    /** Throws an {@link IllegalArgumentException} for invalid steps. */
    public Steps validated() {

        AdjustmentType type = configuration.adjustmentType();
        require(
                type != null && type != AdjustmentType.UNKNOWN_TO_SDK_VERSION,
                "A step scaling policy needs an AdjustmentType.");
        List<StepAdjustment> steps = configuration.stepAdjustments().stream()
                .filter(Objects::nonNull)
                .sorted(Comparator.comparingDouble(Steps::lower))
                .toList();
        require(
                !steps.isEmpty()
                        && steps.size() <= MAX_STEPS
                        && steps.size() == configuration.stepAdjustments().size(),
                "A step scaling policy needs 1 to %d step adjustments.".formatted(MAX_STEPS));
        for (int i = 0; i < steps.size(); i++) {
            StepAdjustment step = steps.get(i);
            require(
                    step.metricIntervalLowerBound() != null || step.metricIntervalUpperBound() != null,
                    "Both lower and upper bounds of a step adjustment cannot be left unspecified.");
            require(
                    lower(step) < upper(step),
                    "The lower bound of a step adjustment must be less than its upper bound.");
            require(
                    i == 0 || upper(steps.get(i - 1)) == lower(step),
                    "The ranges of step adjustments cannot overlap or have a gap.");
            require(
                    type != AdjustmentType.EXACT_CAPACITY || step.scalingAdjustment() >= 0,
                    "An exact capacity cannot be negative.");
        }
        Double lowest = steps.getFirst().metricIntervalLowerBound();
        Double highest = steps.getLast().metricIntervalUpperBound();
        require(
                lowest == null || lowest >= 0,
                "With a negative lower bound, one step adjustment must have no lower bound.");
        require(
                highest == null || highest <= 0,
                "With a positive upper bound, one step adjustment must have no upper bound.");
        return this;
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Rounds a capacity up, ignoring the error of floating-point arithmetic. */
    public static int ceil(double capacity) {
        return (int) Math.ceil(capacity - 1e-9);
    }
}
