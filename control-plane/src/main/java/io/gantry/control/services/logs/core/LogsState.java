package io.gantry.control.services.logs.core;

import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;

/** Declares the state of CloudWatch Logs. */
public final class LogsState {
    /** Log groups by name. */
    public static final ResourceType<LogGroup> GROUPS =
            ResourceType.of(
                            "logs.groups",
                            LogGroup.class,
                            _ ->
                                    new Rejected(
                                            "ResourceNotFoundException",
                                            "The specified log group does not exist."))
                    .duplicate(
                            _ ->
                                    new Rejected(
                                            "ResourceAlreadyExistsException",
                                            "The specified log group already exists"))
                    .build();

    private LogsState() {}

    public static void declare(Schema.Builder schema) {
        GROUPS.declare(schema);
    }
}
