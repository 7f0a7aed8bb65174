package io.gantry.control.services.ecs.api.definition;

import io.gantry.control.services.ecs.api.common.ValidationErrors;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import software.amazon.awssdk.services.ecs.model.ResourceRequirement;
import software.amazon.awssdk.services.ecs.model.ResourceType;

/** Validates a container's resource requirements; only a number of dedicated GPUs is supported. */
final class GpuRules {
    private static final Pattern NUMBER = Pattern.compile("[1-9][0-9]{0,3}");

    private GpuRules() {}

    static void check(List<ResourceRequirement> requirements, ValidationErrors errors) {
        for (ResourceRequirement requirement : requirements) {
            if (requirement.type() != ResourceType.GPU) {
                throw errors.unsupported("resourceRequirements.type", requirement.typeAsString());
            }
            errors.rejectAllBut(Set.of("type", "value"), requirement, "resourceRequirements.");
            if (!NUMBER.matcher(requirement.value()).matches()) {
                throw errors.invalid("The value of the resource requirement GPU must be a number greater than"
                        + " 0: '"
                        + requirement.value()
                        + "'.");
            }
        }
        if (requirements.size() > 1) {
            throw errors.invalid("The resource requirement GPU can be given once only.");
        }
    }
}
