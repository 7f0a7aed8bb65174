package io.gantry.control.services.applicationautoscaling.api;

import static io.gantry.control.services.applicationautoscaling.api.ScalingRequests.require;

import io.gantry.control.services.applicationautoscaling.controller.ForecastMetrics;
import io.gantry.control.services.applicationautoscaling.controller.MetricReader;
import io.gantry.control.services.applicationautoscaling.controller.PolicyMetrics;
import io.gantry.control.services.applicationautoscaling.core.decision.StepScaling;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.applicationautoscaling.model.AdjustmentType;
import software.amazon.awssdk.services.applicationautoscaling.model.PolicyType;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;
import software.amazon.awssdk.services.applicationautoscaling.model.StepAdjustment;
import software.amazon.awssdk.services.applicationautoscaling.model.StepScalingPolicyConfiguration;

/** Validates the configuration of a policy. */
final class PolicyValidator {
    private static final int MAX_STEPS = 20;

    private PolicyValidator() {}

    static void validate(ScalingPolicy policy, MetricReader reader) {
        var step = policy.stepScalingPolicyConfiguration();
        var tracking = policy.targetTrackingScalingPolicyConfiguration();
        var predictive = policy.predictiveScalingPolicyConfiguration();
        PolicyType type = policy.policyType();
        require(
                type != PolicyType.UNKNOWN_TO_SDK_VERSION
                        && (step != null) == (type == PolicyType.STEP_SCALING)
                        && (tracking != null) == (type == PolicyType.TARGET_TRACKING_SCALING)
                        && (predictive != null) == (type == PolicyType.PREDICTIVE_SCALING),
                "A policy of type %s needs the configuration of that type, and no other."
                        .formatted(policy.policyTypeAsString()));
        if (step != null) {
            validateSteps(step);
        }
        if (tracking != null) {
            validateTarget(tracking.targetValue());
            validateCooldown(tracking.scaleInCooldown());
            validateCooldown(tracking.scaleOutCooldown());
            ScalingRequests.await(
                    reader.validate(
                            ScalingRequests.validated(
                                    () -> PolicyMetrics.of(tracking, reader.service()))));
        }
        if (predictive != null) {
            var specifications = predictive.metricSpecifications();
            require(
                    specifications.size() == 1 && specifications.getFirst() != null,
                    "Specify exactly one metric specification.");
            validateTarget(specifications.getFirst().targetValue());
            ScalingRequests.validated(
                            () -> ForecastMetrics.of(specifications.getFirst(), reader.service()))
                    .all()
                    .forEach(queries -> ScalingRequests.await(reader.validate(queries)));
        }
    }

    private static void validateTarget(double value) {
        require(value > 0 && Double.isFinite(value), "TargetValue must be greater than 0.");
    }

    private static void validateCooldown(@Nullable Integer seconds) {
        require(seconds == null || seconds >= 0, "A cooldown cannot be negative.");
    }

    private static void validateSteps(StepScalingPolicyConfiguration configuration) {
        validateCooldown(configuration.cooldown());
        AdjustmentType type = configuration.adjustmentType();
        require(
                type != null && type != AdjustmentType.UNKNOWN_TO_SDK_VERSION,
                "A step scaling policy needs an AdjustmentType.");
        List<StepAdjustment> steps =
                configuration.stepAdjustments().stream()
                        .filter(Objects::nonNull)
                        .sorted(Comparator.comparingDouble(StepScaling::lower))
                        .toList();
        require(
                !steps.isEmpty()
                        && steps.size() <= MAX_STEPS
                        && steps.size() == configuration.stepAdjustments().size(),
                "A step scaling policy needs 1 to %d step adjustments.".formatted(MAX_STEPS));
        for (int i = 0; i < steps.size(); i++) {
            StepAdjustment step = steps.get(i);
            require(
                    step.metricIntervalLowerBound() != null
                            || step.metricIntervalUpperBound() != null,
                    "Both lower and upper bounds of a step adjustment cannot be left unspecified.");
            require(
                    StepScaling.lower(step) < StepScaling.upper(step),
                    "The lower bound of a step adjustment must be less than its upper bound.");
            require(
                    i == 0 || StepScaling.upper(steps.get(i - 1)) == StepScaling.lower(step),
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
    }
}
