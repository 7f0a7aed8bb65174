package io.gantry.control.services.applicationautoscaling.core.decision;

import io.gantry.control.services.autoscaling.core.Steps;
import java.util.List;
import java.util.Objects;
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
    public record Trigger(String alarm, String state, double threshold, List<Double> values, long sinceMillis) {}

    public Advice advise(Situation now, Trigger trigger) {
        var steps = new Steps(configuration);
        StepAdjustment step = steps.select(trigger.values(), trigger.threshold());
        if (step == null) {
            return Advice.NONE;
        }
        Change last = now.last();
        long invoked = now.nowMillis() - Math.floorMod(now.nowMillis() - trigger.sinceMillis(), REPEAT_MILLIS);
        boolean answered = last.atMillis() >= Math.max(invoked, trigger.sinceMillis());
        boolean coolingDown = last.isWithin(
                Objects.requireNonNullElse(configuration.cooldown(), DEFAULT_COOLDOWN_SECONDS), now.nowMillis());
        String cause =
                "monitor alarm %s in state %s triggered policy %s".formatted(trigger.alarm(), trigger.state(), name);
        int count = steps.adjusted(now.desired(), step);
        if (count > now.desired()) {
            // During the cooldown, the tasks that the last step added count towards this one.
            if (last.isScaleOut() && last.policy().equals(name) && (coolingDown || answered)) {
                return Advice.out(steps.adjusted(last.from(), step), name, cause);
            }
            return Advice.out(answered ? now.desired() : count, name, cause);
        }
        return count == now.desired()
                        || answered
                        || coolingDown
                        || trigger.values().isEmpty()
                ? Advice.NONE
                : new Advice(Advice.Kind.STEP_IN, count, name, cause);
    }
}
