package io.gantry.control.services.autoscaling.controller;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.autoscaling.core.Steps;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import java.util.Collections;
import java.util.List;
import software.amazon.awssdk.services.applicationautoscaling.model.StepAdjustment;
import software.amazon.awssdk.services.applicationautoscaling.model.StepScalingPolicyConfiguration;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.ScalingPolicy;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.Metric;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;

/** Computes the capacity that a scaling policy asks for. Invalid settings throw {@link IllegalArgumentException}. */
public record GroupPolicy(ScalingPolicy policy) {
    /** As in AWS, a group shrinks after this many minutes below its target, and grows after three above it. */
    static final int SCALE_IN_MINUTES = 15;

    private static final int SCALE_OUT_MINUTES = 3;
    private static final double SCALE_IN_MARGIN = 0.9;

    public boolean tracksTarget() {
        return policy.policyType().equals("TargetTrackingScaling");
    }

    public GroupPolicy validated() {
        switch (policy.policyType()) {
            case "TargetTrackingScaling" -> {
                require(
                        policy.targetTrackingConfiguration() != null
                                && policy.targetTrackingConfiguration().targetValue() > 0,
                        "The policy needs a TargetTrackingConfiguration with a positive TargetValue.");
                var _ = queries();
            }
            case "StepScaling" -> {
                var _ = steps().validated();
            }
            case "SimpleScaling" ->
                require(
                        policy.scalingAdjustment() != null
                                && String.valueOf(policy.adjustmentType())
                                        .matches("(Percent)?ChangeInCapacity|ExactCapacity"),
                        "The policy needs a ScalingAdjustment and an AdjustmentType.");
            default ->
                throw new IllegalArgumentException("Gantry does not support the PolicyType " + policy.policyType());
        }
        return this;
    }

    /** A simple policy has one step without bounds. */
    private Steps steps() {
        var steps = ModelCopy.into(StepScalingPolicyConfiguration.builder(), policy);
        return new Steps((policy.policyType().equals("SimpleScaling")
                        ? steps.stepAdjustments(StepAdjustment.builder()
                                .scalingAdjustment(policy.scalingAdjustment())
                                .build())
                        : steps)
                .build());
    }

    /** The capacity after an alarm with these datapoints. */
    public int afterAlarm(int desired, List<Double> values, double threshold) {
        Steps steps = steps();
        StepAdjustment step = steps.select(values, threshold);
        return step == null ? desired : steps.adjusted(desired, step);
    }

    /** The capacity that brings a metric to its target, from its value in each minute, oldest first. */
    int tracking(int desired, List<Double> values) {
        var settings = policy.targetTrackingConfiguration();
        if (values.size() < SCALE_OUT_MINUTES) {
            return desired;
        }
        double high = Collections.min(values.subList(values.size() - SCALE_OUT_MINUTES, values.size()))
                / settings.targetValue();
        if (high > 1) {
            return Steps.ceil(Math.max(1, desired) * high);
        }
        // A group without machines reports no CPU, and would never grow again.
        int minimum = settings.customizedMetricSpecification() == null ? 1 : 0;
        double low = Collections.max(values) / settings.targetValue();
        return values.size() >= SCALE_IN_MINUTES
                        && low < SCALE_IN_MARGIN
                        && !Boolean.TRUE.equals(settings.disableScaleIn())
                ? Math.max(Math.min(desired, minimum), Steps.ceil(desired * low))
                : desired;
    }

    /** How long after a change by any policy this one makes none. */
    public long pauseMillis(AutoScalingGroup group) {
        Integer warmup = policy.estimatedInstanceWarmup() != null
                ? policy.estimatedInstanceWarmup()
                : group.defaultInstanceWarmup();
        Integer seconds = policy.policyType().equals("SimpleScaling") ? policy.cooldown() : warmup;
        return 1_000L * (seconds == null || seconds < 0 ? group.defaultCooldown() : seconds);
    }

    List<MetricDataQuery> queries() {
        var settings = policy.targetTrackingConfiguration();
        var custom = settings.customizedMetricSpecification();
        if (custom == null) {
            require(
                    RequestMembers.text(settings, "PredefinedMetricSpecification.PredefinedMetricType")
                            .equals("ASGAverageCPUUtilization"),
                    "Of the predefined metrics, Gantry has only ASGAverageCPUUtilization.");
            return query(cpuUtilization(), "Average");
        }
        if (custom.metrics().isEmpty()) {
            require(
                    custom.metricName() != null && custom.namespace() != null && custom.statistic() != null,
                    "A customized metric needs a MetricName, a Namespace and a Statistic.");
            return query(ModelCopy.into(Metric.builder(), custom).build(), custom.statisticAsString());
        }
        return custom.metrics().stream()
                .map(each -> ModelCopy.into(MetricDataQuery.builder(), each).build())
                .map(each -> each.metricStat() == null
                        ? each
                        : each.toBuilder()
                                .metricStat(each.metricStat().copy(stat -> stat.period(60)))
                                .build())
                .toList();
    }

    private Metric cpuUtilization() {
        return Metric.builder()
                .namespace("AWS/EC2")
                .metricName("CPUUtilization")
                .dimensions(Dimension.builder()
                        .name("AutoScalingGroupName")
                        .value(policy.autoScalingGroupName())
                        .build())
                .build();
    }

    private static List<MetricDataQuery> query(Metric metric, String statistic) {
        return List.of(MetricDataQuery.builder()
                .id("tracked")
                .metricStat(stat -> stat.metric(metric).stat(statistic).period(60))
                .build());
    }

    /** The group with a capacity that this policy has asked for, within its limits. */
    public StoredGroup apply(StoredGroup group, int capacity, long nowMillis) {
        int limited = Math.clamp(capacity, group.spec().minSize(), group.spec().maxSize());
        return limited == group.spec().desiredCapacity()
                ? group
                : group.resized(limited, "The policy " + policy.policyName())
                        .withAutomation(group.automation().scaledAt(nowMillis));
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new IllegalArgumentException(message);
        }
    }
}
