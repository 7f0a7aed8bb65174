package io.gantry.control.services.ecs.api.service;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.CapacityChoice;
import io.gantry.control.services.ecs.core.state.TaskSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.CreateTaskSetRequest;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;
import software.amazon.awssdk.services.ecs.model.PlacementStrategy;
import software.amazon.awssdk.services.ecs.model.Scale;

/** Validates task sets. */
final class TaskSetRules {
    private static final int FULL = 100;

    private TaskSetRules() {}

    /** Validates a new task set, as far as that needs no state. */
    static void check(CreateTaskSetRequest request) {
        if (request.launchType() != null && !request.capacityProviderStrategy().isEmpty()) {
            throw ApiErrors.invalid("Specify either Launch Type or Capacity Provider Strategy, but not both.");
        }
    }

    /** Validates a scale. As in ECS, it defaults to 0: the SDK for Go, and Terraform with it, omits a value of 0. */
    static Scale scale(@Nullable Scale given) {
        if (given == null || given.value() == null) {
            return TaskSet.percent(0);
        }
        double value = given.value();
        if (!(value >= 0 && value <= FULL)) {
            throw ApiErrors.invalid("The value of scale must be a number between 0 and 100.");
        }
        return TaskSet.percent(value);
    }

    /** Throws unless the tasks of a set can be placed so. */
    static void check(TaskSet set, List<PlacementConstraint> constraints, List<PlacementStrategy> order) {
        var spec = set.spec();
        CapacityChoice choice = spec.capacityProviderStrategy().isEmpty()
                ? new CapacityChoice(spec.launchTypeAsString(), List.of())
                : CapacityChoice.of(spec.capacityProviderStrategy());
        choice.check(constraints, order);
    }
}
