package io.gantry.control.services.applicationautoscaling.controller;

import io.gantry.control.aws.RegionLoop;
import io.gantry.control.services.applicationautoscaling.core.ScalingCommands;
import io.gantry.control.services.applicationautoscaling.core.decision.Advice;
import io.gantry.control.services.applicationautoscaling.core.decision.SeasonalForecast;
import io.gantry.control.services.applicationautoscaling.core.decision.Series;
import io.gantry.control.services.applicationautoscaling.core.decision.Situation;
import io.gantry.control.services.applicationautoscaling.core.decision.StepScaling;
import io.gantry.control.services.applicationautoscaling.core.decision.TargetTracking;
import io.gantry.control.services.applicationautoscaling.core.decision.Timing;
import io.gantry.control.services.cloudwatch.alarm.controller.AlarmSignals;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.applicationautoscaling.model.PredictiveScalingMaxCapacityBreachBehavior;
import software.amazon.awssdk.services.applicationautoscaling.model.PredictiveScalingMode;
import software.amazon.awssdk.services.applicationautoscaling.model.PredictiveScalingPolicyConfiguration;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;

/** Keeps the data of one version of a policy current, and asks the policy for its advice. */
final class PolicyAdvisor {
    private static final int DEFAULT_BUFFER_SECONDS = 300;

    private final MetricReader reader;
    private final ScalingPolicy policy;
    private final Timing timing;
    private final Reading<Series> series;
    private final Reading<List<AlarmSignals.Signal>> alarms;
    private final Reading<SeasonalForecast> forecast;

    PolicyAdvisor(MetricReader reader, ScalingPolicy policy, Timing timing) {
        this.reader = reader;
        this.policy = policy;
        this.timing = timing;
        series = new Reading<>(reader.node(), policy.policyARN(), 500);
        alarms = new Reading<>(reader.node(), policy.policyARN(), 0);
        forecast = new Reading<>(reader.node(), policy.policyARN(), 10 * 60_000);
    }

    List<Advice> advise(RegionLoop.Scope scope, Situation now) {
        return switch (policy.policyType()) {
            case TARGET_TRACKING_SCALING -> List.of(track(now));
            case STEP_SCALING -> step(scope, now);
            default -> List.of(predict(now.nowMillis()));
        };
    }

    /** For how long the policy's metric must be low before a scale-in. */
    long windowMillis() {
        var tracking = policy.targetTrackingScalingPolicyConfiguration();
        return timing.scaleInWindowMillis(tracking == null ? 0 : cooldown(tracking.scaleInCooldown()));
    }

    /** The maximum that the forecast asks for; 0 if the policy honors the target's maximum. */
    int raisedMax(long nowMillis) {
        PredictiveScalingPolicyConfiguration predictive = policy.predictiveScalingPolicyConfiguration();
        if (predictive == null
                || predictive.maxCapacityBreachBehavior()
                        != PredictiveScalingMaxCapacityBreachBehavior.INCREASE_MAX_CAPACITY) {
            return 0;
        }
        long percent = 100L + Objects.requireNonNullElse(predictive.maxCapacityBuffer(), 0);
        return Math.clamp(predict(nowMillis).count() * percent / 100, 0, ScalingCommands.MAX_CAPACITY);
    }

    private Advice track(Situation now) {
        var configuration = policy.targetTrackingScalingPolicyConfiguration();
        Series read = series.get(() -> reader.series(configuration, timing, windowMillis()));
        return new TargetTracking(
                        policy.policyName(),
                        configuration.targetValue(),
                        cooldown(configuration.scaleOutCooldown()),
                        cooldown(configuration.scaleInCooldown()),
                        !Boolean.TRUE.equals(configuration.disableScaleIn()),
                        timing)
                .advise(now, read == null ? new Series(List.of(), 0, 0, 0) : read);
    }

    private List<Advice> step(RegionLoop.Scope scope, Situation now) {
        var steps = new StepScaling(policy.policyName(), policy.stepScalingPolicyConfiguration());
        List<AlarmSignals.Signal> signals = alarms.get(() -> AlarmSignals.of(scope, policy.policyARN()));
        if (signals == null) {
            return List.of();
        }
        return signals.stream()
                .map(signal -> new StepScaling.Trigger(
                        signal.alarmName(),
                        signal.state().name(),
                        signal.threshold(),
                        signal.values(),
                        signal.sinceMillis()))
                .map(trigger -> steps.advise(now, trigger))
                .toList();
    }

    private Advice predict(long nowMillis) {
        PredictiveScalingPolicyConfiguration configuration = policy.predictiveScalingPolicyConfiguration();
        if (configuration.mode() != PredictiveScalingMode.FORECAST_AND_SCALE) {
            return Advice.NONE;
        }
        SeasonalForecast tasks = forecast.get(
                () -> reader.capacity(configuration.metricSpecifications().getFirst()));
        if (tasks == null) {
            return Advice.KEEP;
        }
        long ahead = nowMillis
                + 1_000L * Objects.requireNonNullElse(configuration.schedulingBufferTime(), DEFAULT_BUFFER_SECONDS);
        int count = Math.max(
                tasks.tasksAt(nowMillis / MetricReader.HOUR_MILLIS).orElse(0),
                tasks.tasksAt(ahead / MetricReader.HOUR_MILLIS).orElse(0));
        return new Advice(
                Advice.Kind.FLOOR,
                count,
                policy.policyName(),
                "policy %s: the forecast needs %d task(s)".formatted(policy.policyName(), count));
    }

    private static int cooldown(@Nullable Integer seconds) {
        return Objects.requireNonNullElse(seconds, StepScaling.DEFAULT_COOLDOWN_SECONDS);
    }
}
