package io.gantry.control.services.scheduler.controller;

import io.gantry.control.aws.FieldCipher;
import io.gantry.control.aws.crypto.Keyring;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.invoke.SdkJson;
import io.gantry.control.services.eventbridge.invoke.TargetDefinitions;
import io.gantry.control.services.eventbridge.pattern.EventJson;
import io.gantry.control.services.scheduler.core.ScheduleRow;
import io.gantry.control.services.scheduler.core.SchedulerState;
import java.util.UUID;
import java.util.stream.Stream;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequest;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.scheduler.model.EventBridgeParameters;
import software.amazon.awssdk.services.scheduler.model.GetScheduleResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Expresses the target of a schedule as that of a rule, so that both are invoked alike. */
public final class ScheduleTargets {
    private static final String PUT_EVENTS = "arn:aws:scheduler:::aws-sdk:eventbridge:putEvents";

    private ScheduleTargets() {}

    /** The schedule's target, with its input as configured. */
    public static Target of(GetScheduleResponse schedule) {
        ObjectNode json = SdkJson.of(schedule.target()).put("Id", "target");
        if (json.get("EcsParameters") instanceof ObjectNode ecs && ecs.has("Tags")) {
            ArrayNode tags = ecs.arrayNode();
            for (JsonNode map : ecs.path("Tags")) {
                // Clients send a tag as {"key": k, "value": v} or as {k: v}.
                if (map.has("key") || map.has("Key")) {
                    tags.add(map);
                } else {
                    map.properties()
                            .forEach(tag ->
                                    tags.addObject().put("Key", tag.getKey()).set("Value", tag.getValue()));
                }
            }
            ecs.set("Tags", tags);
        }
        return SdkJson.read(json, Target.class);
    }

    /** The task definitions that the schedules of an account and region name, enabled or not. */
    public static Stream<String> taskDefinitions(Keyring keyring, State region) {
        var encryption = new ScheduleEncryption(new FieldCipher(keyring, region));
        return SchedulerState.SCHEDULES
                .list(region, "")
                .flatMap(row ->
                        TargetDefinitions.of(of(encryption.decrypt(row.model()).spec())));
    }

    /** The invocation of a schedule's next occurrence. */
    static Invocation invocation(ScheduleRow row, AccountRegion region, UUID id, long nowMillis) {
        GetScheduleResponse spec = row.spec();
        Target.Builder target = of(spec).toBuilder().input(null);
        String input = spec.target().input() == null
                ? EventJson.scheduled(id, row.nextMillis(), region, "aws.scheduler", spec.arn())
                        .toString()
                : spec.target()
                        .input()
                        .replace("<aws.scheduler.schedule-arn>", spec.arn())
                        .replace("<aws.scheduler.scheduled-time>", EventJson.time(row.nextMillis()))
                        .replace("<aws.scheduler.execution-id>", id.toString());
        EventBridgeParameters event = spec.target().eventBridgeParameters();
        if (event != null) {
            target.arn(PUT_EVENTS);
            var entry = PutEventsRequestEntry.builder()
                    .eventBusName(spec.target().arn())
                    .source(event.source())
                    .detailType(event.detailType())
                    .resources(spec.arn())
                    .detail(spec.target().input() == null ? "{}" : input)
                    .build();
            input = SdkJson.of(PutEventsRequest.builder().entries(entry).build())
                    .toString();
        }
        return new Invocation(
                id.toString(), spec.arn(), target.build(), row.configuredBy(), input, null, nowMillis, nowMillis, 0);
    }
}
