package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.aws.ErrorType.VALIDATION;

import io.gantry.common.wire.Api;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.services.eventbridge.controller.EventRouter;
import io.gantry.control.services.eventbridge.invoke.TargetValidator;
import software.amazon.awssdk.services.eventbridge.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.TagResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.UntagResourceRequest;

/** Assembles the operations of EventBridge. */
public final class EventBridgeApi {
    static final Paging PAGING = new Paging(100, VALIDATION);
    static final TagRules TAGS = new TagRules("events:TagResource", VALIDATION);

    private EventBridgeApi() {}

    public static ServiceApi of(NodeContext node, EventRouter router, TargetValidator validator) {
        var service = ServiceApi.regional(node, Api.json("events", "AWSEvents"));
        BusApi.declare(service);
        RuleApi.declare(service);
        new TargetApi(validator).declare(service);
        new EventApi(router).declare(service);
        ConnectionApi.declare(service);
        DestinationApi.declare(service);
        service.tagOperations(
                TagResourceRequest.class,
                UntagResourceRequest.class,
                ListTagsForResourceRequest.class,
                BusApi.BUS,
                RuleApi.RULE);
        return service;
    }
}
