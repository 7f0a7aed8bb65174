package io.gantry.control.services.applicationautoscaling.api;

import static io.gantry.control.services.applicationautoscaling.api.ScalingRequests.require;

import io.gantry.control.services.applicationautoscaling.controller.ForecastMetrics;
import io.gantry.control.services.applicationautoscaling.controller.MetricReader;
import io.gantry.control.services.applicationautoscaling.controller.PolicyMetrics;
import io.gantry.control.services.autoscaling.core.Steps;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.applicationautoscaling.model.PolicyType;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;

/** Validates the configuration of a policy. */
final class PolicyValidator {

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
            validateCooldown(step.cooldown());
            ScalingRequests.validated(() -> new Steps(step).validated());
        }
        if (tracking != null) {
            validateTarget(tracking.targetValue());
            validateCooldown(tracking.scaleInCooldown());
            validateCooldown(tracking.scaleOutCooldown());
            ScalingRequests.await(
                    reader.validate(ScalingRequests.validated(() -> PolicyMetrics.of(tracking, reader.service()))));
        }
        if (predictive != null) {
            var specifications = predictive.metricSpecifications();
            require(
                    specifications.size() == 1 && specifications.getFirst() != null,
                    "Specify exactly one metric specification.");
            validateTarget(specifications.getFirst().targetValue());
            ScalingRequests.validated(() -> ForecastMetrics.of(specifications.getFirst(), reader.service()))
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
}
