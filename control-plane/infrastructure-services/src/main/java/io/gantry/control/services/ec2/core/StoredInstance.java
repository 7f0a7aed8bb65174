package io.gantry.control.services.ec2.core;

import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.InstanceState;
import software.amazon.awssdk.services.ec2.model.InstanceStateName;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;
import software.amazon.awssdk.services.ec2.model.StateReason;

/**
 * An instance that RunInstances has launched. Auto Scaling's controller provides its machine, and sets its state.
 *
 * @param data what it was launched with, and its attributes
 */
public record StoredInstance(Instance instance, ResponseLaunchTemplateData data) {
    public InstanceStateName state() {
        return instance.state().name();
    }

    /** In another state; without a reason, the earlier one stays. */
    public StoredInstance entering(InstanceStateName state, @Nullable String reason) {
        int code = switch (state) {
            case PENDING -> 0;
            case RUNNING -> 16;
            case SHUTTING_DOWN -> 32;
            default -> 48;
        };
        Instance.Builder next = instance.toBuilder()
                .state(InstanceState.builder().name(state).code(code).build());
        if (reason != null) {
            next.stateReason(
                    StateReason.builder().code("Gantry").message(reason).build());
        }
        return new StoredInstance(next.build(), data);
    }
}
