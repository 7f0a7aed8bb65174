package io.gantry.control.services.eventbridge.api;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.Operations;
import io.gantry.control.services.eventbridge.controller.EventRouter;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;

/** Assembles the operations of EventBridge. */
public final class EventBridgeApi {
    private EventBridgeApi() {}

    public static Api of(NodeContext node, EventRouter router, TargetValidator validator) {
        var operations = new Operations(node, Api.json("events", "AWSEvents"));
        BusApi.serve(operations);
        RuleApi.serve(operations);
        new TargetApi(validator).serve(operations);
        new EventApi(router).serve(operations);
        ConnectionApi.serve(operations);
        DestinationApi.serve(operations);
        EventTags.serve(operations);
        return operations.api();
    }
}
