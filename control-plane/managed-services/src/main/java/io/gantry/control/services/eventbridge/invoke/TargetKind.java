package io.gantry.control.services.eventbridge.invoke;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.Destinations;
import org.jspecify.annotations.Nullable;

/** The kinds of resource that a rule or a schedule can invoke. */
public enum TargetKind {
    ECS_TASK,
    LOG_GROUP,
    TOPIC,
    QUEUE,
    FUNCTION,
    API_DESTINATION,
    EVENT_BUS,
    /** Scheduler's universal target: any operation. */
    OPERATION;

    /** Null for an ARN of any other kind. */
    public static @Nullable TargetKind of(String text) {
        Arn arn = Arn.parse(text);
        return arn == null
                ? null
                : switch (arn.service() + ':' + arn.resource().split("[:/]", 2)[0]) {
                    case "ecs:cluster" -> ECS_TASK;
                    case "logs:log-group" -> LOG_GROUP;
                    case "lambda:function" -> FUNCTION;
                    case "events:api-destination" -> API_DESTINATION;
                    case "events:event-bus" -> EVENT_BUS;
                    case "scheduler:aws-sdk" -> OPERATION;
                    default -> arn.service().equals("sns") ? TOPIC : Destinations.isQueue(text) ? QUEUE : null;
                };
    }
}
