package io.gantry.control.services.ecs.api.task;

import io.gantry.control.services.ecs.api.common.ApiErrors;
import io.gantry.control.services.ecs.api.common.CapacityChoice;
import io.gantry.control.services.ecs.api.common.HostRights;
import io.gantry.control.services.ecs.api.common.LaunchVolumeRules;
import io.gantry.control.services.ecs.api.common.NetworkRules;
import io.gantry.control.services.ecs.api.common.Placement;
import io.gantry.control.services.ecs.api.common.Tags;
import io.gantry.control.services.ecs.api.definition.FargateRules;
import io.gantry.control.services.ecs.api.definition.Footprints;
import io.gantry.control.services.ecs.api.definition.Overrides;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.schedule.Constraints;
import io.gantry.control.services.ecs.core.state.Cluster;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EffectiveTaskDefinition;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.PlacementConstraint;
import software.amazon.awssdk.services.ecs.model.PropagateTags;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

/** Validates RunTask, and builds the launch settings that all tasks of a request share. */
final class RunTaskRules {
    private static final int MAX_TASKS = 10;
    private static final int MAX_GROUP_LENGTH = 255;
    private static final int MAX_REFERENCE_ID_LENGTH = 1_024;

    /** AWS documents fewer characters, but tools that work there send spaces, dots and at signs. */
    private static final Pattern STARTED_BY = Pattern.compile("\\P{Cc}{0,128}");

    private RunTaskRules() {}

    /** Validates a request, as far as that needs no state. */
    static void checkBefore(RunTaskRequest request) {
        if (request.taskDefinition() == null || request.taskDefinition().isBlank()) {
            throw ApiErrors.invalid("TaskDefinition can not be blank.");
        }
        Integer count = request.count();
        if (count != null && (count < 1 || count > MAX_TASKS)) {
            throw ApiErrors.invalid("count must be between 1 and 10");
        }
        if (request.launchType() != null && !request.capacityProviderStrategy().isEmpty()) {
            throw ApiErrors.invalid("Specify either Launch Type or Capacity Provider Strategy, but not both.");
        }
        Placement.launchType(request.launchTypeAsString(), ApiErrors::invalid);
        ApiErrors.checkModel(request, ApiErrors::invalid);

        Placement.checkConstraints(request.placementConstraints());
        Placement.checkStrategies(request.placementStrategy());
        if (request.propagateTags() == PropagateTags.SERVICE) {
            throw ApiErrors.invalid("'propagateTags' cannot be SERVICE for RunTask.");
        }
        if (request.startedBy() != null
                && !STARTED_BY.matcher(request.startedBy()).matches()) {
            throw ApiErrors.invalid("'startedBy' can have up to 128 characters, and no control characters.");
        }
        if (request.referenceId() != null && request.referenceId().length() > MAX_REFERENCE_ID_LENGTH) {
            throw ApiErrors.invalid("'referenceId' can have up to 1024 characters.");
        }
        checkGroup(request.group());
    }

    private static void checkGroup(@Nullable String group) {
        if (group == null) {
            return;
        }
        if (group.isBlank() || group.length() > MAX_GROUP_LENGTH) {
            throw ApiErrors.invalid("'group' must have between 1 and 255 characters.");
        }
        if (group.startsWith("service:")) {
            throw ApiErrors.invalid("'group' cannot be that of a service: " + group);
        }
    }

    /** The capacity that a request asks for, which must suit the definition. */
    static CapacityChoice capacity(RunTaskRequest request, Cluster cluster, TaskDefinitionRow definition) {
        var choice = CapacityChoice.of(
                request.launchTypeAsString(), request.capacityProviderStrategy(), cluster, ApiErrors::invalid);
        choice.check(definition.definition());
        choice.check(request.placementConstraints(), request.placementStrategy());
        choice.check(request.platformVersion());
        return choice;
    }

    static Launch launch(
            ClusterState state,
            RunTaskRequest request,
            String cluster,
            TaskDefinitionRow definition,
            CapacityChoice choice,
            HostRights rights) {
        TaskOverride overrides = Overrides.check(request.overrides(), definition.definition());
        if (choice.isFargate()) {
            FargateRules.checkSize(
                    EffectiveTaskDefinition.definition(definition.definition(), overrides), ApiErrors::invalid);
        }
        Placement.checkTogether(definition.definition(), request.placementConstraints());
        List<PlacementConstraint> constraints =
                Constraints.all(definition.definition(), request.placementConstraints());
        String group = request.group();
        return new Launch(
                group == null ? "family:" + definition.key().family() : group,
                request.startedBy(),
                choice.launchType(),
                request.overrides() == null ? null : overrides,
                Boolean.TRUE.equals(request.enableExecuteCommand()),
                tags(request, cluster, definition),
                Constraints.isDistinct(constraints),
                rights.footprint(
                                state,
                                cluster,
                                definition,
                                Footprints.overridden(definition.footprint(), definition.definition(), overrides))
                        .in(NetworkRules.check(state, request.networkConfiguration(), definition.definition(), choice))
                        .with(LaunchVolumeRules.ofTask(state, request, cluster, definition)),
                null,
                Constraints.expressions(constraints));
    }

    /** ECS's own tags first, then those of the definition, then the request's. */
    private static List<Tag> tags(RunTaskRequest request, String cluster, TaskDefinitionRow definition) {
        boolean managed = Boolean.TRUE.equals(request.enableECSManagedTags());
        boolean propagated = request.propagateTags() == PropagateTags.TASK_DEFINITION;
        return Tags.merged(
                managed ? List.of(Tags.tag("aws:ecs:clusterName", cluster)) : List.of(),
                propagated ? definition.tags() : List.of(),
                Tags.checked(request.tags(), GantryTag.Place.TASK));
    }
}
