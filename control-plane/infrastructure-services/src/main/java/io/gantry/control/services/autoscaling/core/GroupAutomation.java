package io.gantry.control.services.autoscaling.core;

import java.util.List;
import software.amazon.awssdk.services.autoscaling.model.LifecycleHook;
import software.amazon.awssdk.services.autoscaling.model.ScalingPolicy;

/**
 * The lifecycle hooks and scaling policies of a group.
 *
 * @param scaledAtMillis when a policy last changed the desired capacity
 */
public record GroupAutomation(List<LifecycleHook> hooks, List<ScalingPolicy> policies, long scaledAtMillis) {
    public static final GroupAutomation NONE = new GroupAutomation(List.of(), List.of(), 0);
    public static final String TERMINATING = "autoscaling:EC2_INSTANCE_TERMINATING";

    public GroupAutomation {
        hooks = List.copyOf(hooks);
        policies = List.copyOf(policies);
    }

    public GroupAutomation withHooks(List<LifecycleHook> changed) {
        return new GroupAutomation(changed, policies, scaledAtMillis);
    }

    public GroupAutomation withPolicies(List<ScalingPolicy> changed) {
        return new GroupAutomation(hooks, changed, scaledAtMillis);
    }

    public GroupAutomation scaledAt(long nowMillis) {
        return new GroupAutomation(hooks, policies, nowMillis);
    }

    /** How long hooks let a machine drain before it is terminated. */
    public long drainMillis() {
        return hooks.stream()
                .filter(hook -> TERMINATING.equals(hook.lifecycleTransition()))
                .mapToLong(hook -> hook.heartbeatTimeout() * 1_000L)
                .max()
                .orElse(0);
    }
}
