package io.gantry.control.services.eventbridge.api;

import static io.gantry.control.services.eventbridge.core.EventBridgeState.BUSES;
import static io.gantry.control.services.eventbridge.core.EventBridgeState.RULES;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.core.EventBridgeState;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.eventbridge.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.eventbridge.model.Tag;
import software.amazon.awssdk.services.eventbridge.model.TagResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.TagResourceResponse;
import software.amazon.awssdk.services.eventbridge.model.UntagResourceRequest;
import software.amazon.awssdk.services.eventbridge.model.UntagResourceResponse;

/** Serves the tags of buses and rules. */
final class EventTags {
    private EventTags() {}

    static void serve(Operations operations) {
        operations
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            change(
                                    context,
                                    request.resourceARN(),
                                    EventRequests.tags(request),
                                    List.of());
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            change(context, request.resourceARN(), Map.of(), request.tagKeys());
                            return UntagResourceResponse.builder().build();
                        })
                .reads(
                        ListTagsForResourceRequest.class,
                        (context, request) -> {
                            String arn = request.resourceARN();
                            Resource<?> row =
                                    isBus(context, arn)
                                            ? BusApi.get(context, arn)
                                            : context.resources(RULES)
                                                    .get(EventBridgeState.ruleId(arn));
                            return ListTagsForResourceResponse.builder()
                                    .tags(SdkTags.of(row.tags(), Tag::builder))
                                    .build();
                        });
    }

    private static boolean isBus(RequestContext context, String arn) {
        boolean bus = arn.startsWith(context.arn("events", "event-bus/"));
        if (!bus && !arn.startsWith(context.arn("events", "rule/"))) {
            throw AwsErrors.of(
                    "ResourceNotFoundException",
                    arn + " is not an event bus or a rule of this account and region.");
        }
        return bus;
    }

    private static void change(
            RequestContext context, String arn, Map<String, String> added, List<String> removed) {
        if (isBus(context, arn)) {
            context.resources(BUSES)
                    .put(() -> BusApi.get(context, arn).plusTags(added).minusTags(removed));
        } else {
            context.resources(RULES)
                    .update(
                            EventBridgeState.ruleId(arn),
                            row -> row.plusTags(added).minusTags(removed));
        }
    }
}
