package io.gantry.control.services.scheduler.core;

import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import software.amazon.awssdk.services.scheduler.model.ScheduleGroupSummary;

/** Declares the state of Scheduler. */
public final class SchedulerState {
    public static final String DEFAULT_GROUP = "default";

    /** Deletes a group with its schedules. */
    public record DeleteScheduleGroup(String name) implements Command {}

    /** Groups by name. The default group has a row only once it is tagged. */
    public static final ResourceType<ScheduleGroupSummary> GROUPS =
            type("scheduler.groups", ScheduleGroupSummary.class, "Schedule group", 500);

    /** Schedules by {@code group/name}. */
    public static final ResourceType<ScheduleRow> SCHEDULES =
            type("scheduler.schedules", ScheduleRow.class, "Schedule", 10_000);

    public static final DueIndex<ScheduleRow> DUE = new DueIndex<>(SCHEDULES, ScheduleRow::dueAtMillis);

    private SchedulerState() {}

    private static <M> ResourceType<M> type(String name, Class<M> model, String noun, int quota) {
        return ResourceType.of(
                        name,
                        model,
                        id -> new Rejected(
                                "ResourceNotFoundException", noun + " " + ResourceType.idOf(id) + " does not exist."))
                .duplicate(id ->
                        new Rejected("ConflictException", noun + " " + ResourceType.idOf(id) + " already exists."))
                .quota(quota, "ServiceQuotaExceededException")
                .tooManyTags("ValidationException")
                .build();
    }

    public static void declare(Schema.Builder schema) {
        GROUPS.declare(schema);
        SCHEDULES.declare(schema);
        schema.command(
                "scheduler.deleteGroup", FeatureLevel.V2, DeleteScheduleGroup.class, SchedulerState::deleteGroup);
    }

    private static Reply deleteGroup(Tx tx, DeleteScheduleGroup command) {
        SCHEDULES.list(tx, command.name() + '/').map(Resource::id).toList().forEach(id -> SCHEDULES.delete(tx, id));
        return GROUPS.delete(tx, command.name());
    }
}
