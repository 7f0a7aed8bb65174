package io.gantry.control.services.applicationautoscaling.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.View;
import java.util.List;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingActivity;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingPolicy;

/**
 * Declares the state of Application Auto Scaling. A target's id is its resource id; the ids of other rows start with
 * it.
 */
public final class ScalingState {
    public static final ResourceType<TargetRow> TARGETS = ResourceType.of(
                    "scaling.targets", TargetRow.class, id -> notFound("scalable target", id))
            .uniqueName(row -> row.target().scalableTargetARN())
            .quota(3_000, "LimitExceededException")
            .build();
    public static final ResourceType<ScalingPolicy> POLICIES = ResourceType.of(
                    "scaling.policies", ScalingPolicy.class, id -> notFound("scaling policy", id))
            .build();
    public static final ResourceType<ActionRow> ACTIONS = ResourceType.of(
                    "scaling.actions", ActionRow.class, id -> notFound("scheduled action", id))
            .build();

    /** The activities of a target are ordered newest first. */
    public static final ResourceType<ScalingActivity> ACTIVITIES = ResourceType.of(
                    "scaling.activities", ScalingActivity.class, id -> notFound("activity", id))
            .quota(1_000_000, "LimitExceededException")
            .build();

    private ScalingState() {}

    public static void declare(Schema.Builder schema) {
        List.of(TARGETS, POLICIES, ACTIONS, ACTIVITIES).forEach(type -> type.declare(schema));
        ScalingCommands.declare(schema);
        schema.onCommit(ExpressTargets::onCommit);
    }

    /** The id of a target's policy, scheduled action or activity. */
    public static String id(String resourceId, String name) {
        return resourceId + ' ' + name;
    }

    public static <M> List<Resource<M>> ofTarget(View view, ResourceType<M> type, String resourceId) {
        return type.list(view, id(resourceId, "")).toList();
    }

    private static Rejected notFound(String kind, String id) {
        return new Rejected("ObjectNotFoundException", "No %s found for %s".formatted(kind, id));
    }
}
