package io.gantry.control.services.eventbridge.invoke;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.controller.HookTargets;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import java.util.Set;
import software.amazon.awssdk.services.ecs.model.TaskOverride;
import software.amazon.awssdk.services.eventbridge.model.Target;
import tools.jackson.databind.JsonNode;

/** Validates what the targets of rules and schedules have in common. */
public record TargetValidator(HookTargets functions) {
    /** Returns the target's kind; throws {@link IllegalArgumentException} with the cause. */
    public TargetKind validate(Target target, AccountRegion region, Set<TargetKind> supported) {
        TargetKind kind = TargetKind.of(target.arn());
        if (kind == null || !supported.contains(kind)) {
            throw new IllegalArgumentException(
                    "%s is not a supported target. The supported kinds are %s.".formatted(target.arn(), supported));
        }
        Arn arn = Check.present(Arn.parse(target.arn()), target);
        if (kind != TargetKind.FUNCTION
                && kind != TargetKind.OPERATION
                && !arn.region().equals(region.region())) {
            throw new IllegalArgumentException("The target " + arn + " is in another region.");
        }
        if (kind == TargetKind.LOG_GROUP && !arn.resource().matches("log-group:[^:]+(:\\*)?")) {
            throw new IllegalArgumentException(arn + " is not the ARN of a log group.");
        }
        if ((kind == TargetKind.ECS_TASK) != (target.ecsParameters() != null)) {
            throw new IllegalArgumentException(
                    "EcsParameters must be specified for an ECS cluster, and for no other target.");
        }
        if ((kind == TargetKind.ECS_TASK || kind == TargetKind.API_DESTINATION) && target.roleArn() == null) {
            throw new IllegalArgumentException("RoleArn is required for target " + arn + ".");
        }
        if (kind == TargetKind.QUEUE
                && target.arn().endsWith(".fifo")
                && RequestMembers.isEmpty(target.sqsParameters())) {
            throw new IllegalArgumentException("SqsParameters must be specified for a FIFO queue.");
        }
        if (kind == TargetKind.OPERATION) {
            TargetRequests.operation(target.arn(), input(target));
        }
        return kind;
    }

    /** Rejects a schedule's input of which the invocation would ignore a part. */
    public static void validateInput(TargetKind kind, Target target) {
        String input = input(target);
        if (kind == TargetKind.OPERATION) {
            SdkJson.validate(
                    EventJson.parseObject(input),
                    TargetRequests.operation(target.arn(), input).getClass());
        } else if (kind == TargetKind.ECS_TASK) {
            JsonNode overrides = EventJson.parse(input);
            if (overrides.isObject()) {
                SdkJson.validate(overrides, TaskOverride.class);
            } else if (!overrides.isNull()) {
                throw new IllegalArgumentException(
                        "The input of an ECS target must be a JSON object with the task's overrides.");
            }
        }
    }

    private static String input(Target target) {
        return target.input() == null || target.input().isEmpty()
                ? "{}"
                : target.input().replace("<aws.scheduler.attempt-number>", "1");
    }
}
