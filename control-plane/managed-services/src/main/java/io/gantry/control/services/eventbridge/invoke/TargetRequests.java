package io.gantry.control.services.eventbridge.invoke;

import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ecs.model.RunTaskRequest;
import software.amazon.awssdk.services.ecs.model.TaskOverride;
import software.amazon.awssdk.services.eventbridge.model.EcsParameters;
import tools.jackson.databind.node.ObjectNode;

/** Builds the requests that invoke targets. Errors are {@link IllegalArgumentException}s. */
final class TargetRequests {
    private static final Pattern OPERATION =
            Pattern.compile("arn:aws:scheduler:::aws-sdk:([a-z0-9]+):([a-z])([A-Za-z0-9]+)");
    private static final int MAX_STARTED_BY = 36;

    private TargetRequests() {}

    /** The input holds the task's overrides; an event has none of their members. */
    static RunTaskRequest runTask(Invocation invocation) {
        EcsParameters ecs = invocation.target().ecsParameters();
        String startedBy = (invocation.fromScheduler() ? "chronos-schedule/" : "events-rule/")
                + invocation.sourceName().replace('.', '-');
        ObjectNode parameters = SdkJson.of(ecs);
        // Terraform sends empty strings and lists for what is not configured.
        parameters.removeIf(
                value -> value.isString() ? value.stringValue().isEmpty() : value.isArray() && value.isEmpty());
        var input = EventJson.parse(invocation.payload());
        return SdkJson.read(parameters, RunTaskRequest.class).toBuilder()
                .cluster(invocation.target().arn())
                .taskDefinition(ecs.taskDefinitionArn())
                .count(ecs.taskCount())
                .overrides(input.isObject() ? SdkJson.read(input, TaskOverride.class) : null)
                .startedBy(startedBy.substring(0, Math.min(startedBy.length(), MAX_STARTED_BY)))
                .clientToken(invocation.id())
                .build();
    }

    /** The request of a universal target. */
    static SdkPojo operation(String arn, String input) {
        Matcher parts = OPERATION.matcher(arn);
        if (!parts.matches()) {
            throw new IllegalArgumentException("A universal target is arn:aws:scheduler:::aws-sdk:SERVICE:apiAction.");
        }
        String name = "software.amazon.awssdk.services.%s.model.%s%sRequest"
                .formatted(parts.group(1), parts.group(2).toUpperCase(Locale.ROOT), parts.group(3));
        try {
            return SdkJson.read(
                    EventJson.parseObject(input), Class.forName(name).asSubclass(SdkPojo.class));
        } catch (ClassNotFoundException | ClassCastException e) {
            throw new IllegalArgumentException("The operation of " + arn + " is not supported.", e);
        }
    }
}
