package io.gantry.control.services.ecs.api.cluster;

import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.StoredGroup;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.scaling.GroupWorkers;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProvider;
import software.amazon.awssdk.services.ecs.model.AutoScalingGroupProviderUpdate;
import software.amazon.awssdk.services.ecs.model.ManagedDraining;
import software.amazon.awssdk.services.ecs.model.ManagedScaling;
import software.amazon.awssdk.services.ecs.model.ManagedScalingStatus;
import software.amazon.awssdk.services.ecs.model.ManagedTerminationProtection;

/**
 * Validates the Auto Scaling group of a capacity provider. One that is not of this account and region is stored and
 * shown, and settings that would act on it are rejected.
 */
final class AutoScalingGroups {
    private static final int MAX_TARGET_CAPACITY = 100;
    private static final int MAX_STEP_SIZE = 10_000;
    private static final int MAX_WARMUP_SECONDS = 10_000;
    private static final int DEFAULT_WARMUP_SECONDS = 300;

    private AutoScalingGroups() {}

    /** The group of a new provider, with what ECS fills in. */
    static AutoScalingGroupProvider complete(ClusterState state, AutoScalingGroupProvider given) {
        if (given.autoScalingGroupArn() == null || given.autoScalingGroupArn().isBlank()) {
            throw ApiErrors.invalid("autoScalingGroupArn can not be blank.");
        }
        StoredGroup group = AutoScalingState.find(state.state(), given.autoScalingGroupArn());
        if (group != null && GroupWorkers.providerOf(state, group) != null) {
            throw ApiErrors.client(
                    "The specified Auto Scaling group ARN is already being used by another capacity provider.");
        }
        ManagedScaling scaling =
                given.managedScaling() == null ? ManagedScaling.builder().build() : given.managedScaling();
        check(scaling);
        validateManaged(group, scaling.status(), given.managedTerminationProtection(), given.managedDraining());
        return given.toBuilder()
                .managedTerminationProtection(Objects.requireNonNullElse(
                        given.managedTerminationProtection(), ManagedTerminationProtection.DISABLED))
                .managedDraining(Objects.requireNonNullElse(
                        given.managedDraining(), group == null ? ManagedDraining.DISABLED : ManagedDraining.ENABLED))
                .managedScaling(ManagedScaling.builder()
                        .status(Objects.requireNonNullElse(scaling.status(), ManagedScalingStatus.DISABLED))
                        .targetCapacity(or(scaling.targetCapacity(), MAX_TARGET_CAPACITY))
                        .minimumScalingStepSize(or(scaling.minimumScalingStepSize(), 1))
                        .maximumScalingStepSize(or(scaling.maximumScalingStepSize(), MAX_STEP_SIZE))
                        .instanceWarmupPeriod(or(scaling.instanceWarmupPeriod(), DEFAULT_WARMUP_SECONDS))
                        .build())
                .build();
    }

    static AutoScalingGroupProviderUpdate checked(
            ClusterState state, String name, AutoScalingGroupProviderUpdate change) {
        var provider = state.capacityProviders().get(name);
        AutoScalingGroupProvider before =
                provider == null ? null : provider.spec().autoScalingGroupProvider();
        if (before != null) {
            ManagedScalingStatus status = change.managedScaling() == null
                    ? null
                    : change.managedScaling().status();
            validateManaged(
                    AutoScalingState.find(state.state(), before.autoScalingGroupArn()),
                    Objects.requireNonNullElse(status, before.managedScaling().status()),
                    Objects.requireNonNullElse(
                            change.managedTerminationProtection(), before.managedTerminationProtection()),
                    change.managedDraining());
        }
        if (change.managedScaling() != null) {
            check(change.managedScaling());
        }
        return change;
    }

    private static int or(@Nullable Integer given, int otherwise) {
        return given == null ? otherwise : given;
    }

    private static void validateManaged(
            @Nullable StoredGroup group,
            @Nullable ManagedScalingStatus scaling,
            @Nullable ManagedTerminationProtection protection,
            @Nullable ManagedDraining draining) {
        if (group != null) {
            if (protection == ManagedTerminationProtection.ENABLED
                    && !(scaling == ManagedScalingStatus.ENABLED && group.spec().newInstancesProtectedFromScaleIn())) {
                throw ApiErrors.client(
                        "Managed termination protection needs managed scaling, and an Auto Scaling group that protects new instances from scale in.");
            }
            return;
        }
        if (scaling != null && scaling != ManagedScalingStatus.DISABLED) {
            throw unsupported("managedScaling.status", scaling);
        }
        if (protection != null && protection != ManagedTerminationProtection.DISABLED) {
            throw unsupported("managedTerminationProtection", protection);
        }
        if (draining != null && draining != ManagedDraining.DISABLED) {
            throw unsupported("managedDraining", draining);
        }
    }

    private static void check(ManagedScaling scaling) {

        within("targetCapacity", scaling.targetCapacity(), 1, MAX_TARGET_CAPACITY);
        within("minimumScalingStepSize", scaling.minimumScalingStepSize(), 1, MAX_STEP_SIZE);
        within("maximumScalingStepSize", scaling.maximumScalingStepSize(), 1, MAX_STEP_SIZE);
        within("instanceWarmupPeriod", scaling.instanceWarmupPeriod(), 0, MAX_WARMUP_SECONDS);
    }

    private static RuntimeException unsupported(String member, Object value) {
        return Members.unsupported("autoScalingGroupProvider." + member, value, ApiErrors::invalid);
    }

    private static void within(String member, @Nullable Integer value, int min, int max) {
        if (value != null && (value < min || value > max)) {
            throw ApiErrors.invalid("%s must be between %d and %d.".formatted(member, min, max));
        }
    }
}
