package io.gantry.control.services.cloudwatch.alarm.core;

import io.gantry.control.kernel.state.Table;
import org.jspecify.annotations.Nullable;

/**
 * A notification of a state change that has not been sent. The command that changes the state stores it, so it survives
 * a failover.
 *
 * @param id sorts the actions of an alarm by time
 * @param target the ARN of a topic; null for the event bus
 * @param alarm the alarm after the change
 */
public record PendingAction(String id, @Nullable String target, AlarmRow alarm, AlarmRow.Status previous) {
    public static final Table<String, PendingAction> TABLE =
            Table.of("cloudwatch.alarmActions", PendingAction.class, PendingAction::id);
}
