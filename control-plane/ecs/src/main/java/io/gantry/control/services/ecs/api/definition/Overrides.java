package io.gantry.control.services.ecs.api.definition;

import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.Roles;
import io.gantry.control.services.ecs.api.common.Sizes;
import io.gantry.control.services.ecs.api.common.ValidationErrors;
import io.gantry.control.services.ecs.core.state.EffectiveTaskDefinition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerOverride;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/** Validates the overrides of RunTask and StartTask against the task definition. */
public final class Overrides {
    private static final int MAX_BYTES = 8_192;

    private Overrides() {}

    /** The overrides with sizes as plain numbers. */
    public static TaskOverride check(@Nullable TaskOverride overrides, TaskDefinition definition) {
        if (overrides == null) {
            return TaskOverride.builder().build();
        }
        TaskOverride given = withoutEmptyValues(overrides);
        Map<String, ContainerDefinition> containers = new HashMap<>();
        definition.containerDefinitions().forEach(each -> containers.put(each.name(), each));
        for (ContainerOverride change : given.containerOverrides()) {
            check(change, change.name() == null ? null : containers.remove(change.name()));
        }
        if (JsonForm.of(given).length > MAX_BYTES) {
            throw ApiErrors.invalid("Container Overrides length must be at most " + MAX_BYTES + ".");
        }
        Roles.check(given.taskRoleArn(), ApiErrors::invalid);
        Roles.check(given.executionRoleArn(), ApiErrors::invalid);
        FargateRules.checkStorage(given.ephemeralStorage(), ApiErrors::invalid);
        TaskOverride checked = given.toBuilder()
                .cpu(Sizes.cpu(given.cpu(), ApiErrors::invalid))
                .memory(Sizes.memory(given.memory(), ApiErrors::invalid))
                .build();
        Footprints.checkSizes(definition, checked, ApiErrors::invalid);
        return checked;
    }

    /** Drops the zeros and empty strings that Terraform sends for unset members. */
    private static TaskOverride withoutEmptyValues(TaskOverride given) {
        return given.toBuilder()
                .taskRoleArn(Roles.given(given.taskRoleArn()))
                .executionRoleArn(Roles.given(given.executionRoleArn()))
                .containerOverrides(given.containerOverrides().stream()
                        .map(Overrides::withoutZeros)
                        .toList())
                .build();
    }

    private static ContainerOverride withoutZeros(ContainerOverride given) {
        return given.toBuilder()
                .cpu(number(given.cpu()))
                .memory(number(given.memory()))
                .memoryReservation(number(given.memoryReservation()))
                .build();
    }

    private static @Nullable Integer number(@Nullable Integer given) {
        return given == null || given == 0 ? null : given;
    }

    /**
     * Checks one override.
     *
     * @param container what it overrides; null if there is none of that name left
     */
    private static void check(ContainerOverride change, @Nullable ContainerDefinition container) {
        if (container == null) {
            throw ApiErrors.invalid(
                    "Override for container named " + change.name() + " is not a container in the TaskDefinition.");
        }
        ValidationErrors errors = ValidationErrors.ofOverride(change.name());
        errors.atLeast("cpu", change.cpu(), 0);
        errors.atLeast("memory", change.memory(), ContainerRules.MIN_MEMORY_MIB);
        errors.atLeast("memoryReservation", change.memoryReservation(), ContainerRules.MIN_MEMORY_MIB);
        ContainerDefinition merged = EffectiveTaskDefinition.container(container, change);
        if (merged.memory() != null
                && merged.memoryReservation() != null
                && merged.memoryReservation() > merged.memory()) {
            throw errors.invalid("'memoryReservation' must not be greater than 'memory'.");
        }
        EnvironmentFiles.check(change.environmentFiles(), errors);
        GpuRules.check(change.resourceRequirements(), errors);
        for (KeyValuePair variable : change.environment()) {
            if (variable.name() == null || variable.name().isEmpty()) {
                throw errors.invalid("The name of an environment variable must not be null or empty.");
            }
        }
    }

    /** The overrides as descriptions show them: with an entry for every container. */
    public static TaskOverride shown(@Nullable TaskOverride stored, List<String> containers) {
        TaskOverride overrides = stored == null ? TaskOverride.builder().build() : stored;
        Map<String, ContainerOverride> changes = new HashMap<>();
        overrides.containerOverrides().forEach(each -> changes.put(each.name(), each));
        List<ContainerOverride> all = containers.stream()
                .map(name -> changes.getOrDefault(
                        name, ContainerOverride.builder().name(name).build()))
                .toList();
        return overrides.toBuilder()
                .containerOverrides(all)
                .inferenceAcceleratorOverrides(List.of())
                .build();
    }
}
