package io.gantry.control.services.logs.api;

import static io.gantry.control.services.logs.core.LogsState.GROUPS;

import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.logs.core.Deliveries;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.ListTagsLogGroupResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagLogGroupResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagResourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.TagResourceResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagLogGroupRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagLogGroupResponse;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagResourceRequest;
import software.amazon.awssdk.services.cloudwatchlogs.model.UntagResourceResponse;

/** Serves the tags of log groups and deliveries, by ARN and in the older operations by name. */
@SuppressWarnings("deprecation") // Clients still call the older operations.
public final class LogTags {
    private static final int MAX_KEY_LENGTH = 128;
    private static final int MAX_VALUE_LENGTH = 256;

    private LogTags() {}

    public static void serve(Operations operations) {
        operations
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            tag(
                                    context,
                                    type(context, request.resourceArn()),
                                    name(context, request.resourceArn()),
                                    request.tags());
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        TagLogGroupRequest.class,
                        (context, request) -> {
                            tag(context, GROUPS, request.logGroupName(), request.tags());
                            return TagLogGroupResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            untag(
                                    context,
                                    type(context, request.resourceArn()),
                                    name(context, request.resourceArn()),
                                    request.tagKeys());
                            return UntagResourceResponse.builder().build();
                        })
                .writes(
                        UntagLogGroupRequest.class,
                        (context, request) -> {
                            untag(context, GROUPS, request.logGroupName(), request.tags());
                            return UntagLogGroupResponse.builder().build();
                        })
                .reads(ListTagsForResourceRequest.class, LogTags::listByArn)
                .reads(ListTagsLogGroupRequest.class, LogTags::listByName);
    }

    private static ListTagsForResourceResponse listByArn(
            RequestContext context, ListTagsForResourceRequest request) {
        return ListTagsForResourceResponse.builder()
                .tags(
                        context.resources(type(context, request.resourceArn()))
                                .get(name(context, request.resourceArn()))
                                .tags())
                .build();
    }

    private static ListTagsLogGroupResponse listByName(
            RequestContext context, ListTagsLogGroupRequest request) {
        return ListTagsLogGroupResponse.builder()
                .tags(context.resources(GROUPS).get(request.logGroupName()).tags())
                .build();
    }

    private static ResourceType<?> type(RequestContext context, String arn) {
        return Objects.requireNonNullElse(
                LogDeliveries.typeOf(context.arn("logs", ""), arn), GROUPS);
    }

    private static String name(RequestContext context, String arn) {
        if (!arn.startsWith("arn:")) {
            throw LogRequests.invalid("resourceArn must be the ARN of a log group.");
        }
        return type(context, arn).equals(GROUPS)
                ? LogRequests.groupName(context, arn)
                : Deliveries.nameIn(arn);
    }

    private static void tag(
            RequestContext context, ResourceType<?> type, String id, Map<String, String> tags) {
        context.resources(type).update(id, row -> row.plusTags(validate(tags)));
    }

    private static void untag(
            RequestContext context, ResourceType<?> type, String id, List<String> keys) {
        context.resources(type).update(id, row -> row.minusTags(keys));
    }

    static Map<String, String> validate(Map<String, String> tags) {
        tags.forEach(
                (key, value) -> {
                    if (key.isEmpty()
                            || key.length() > MAX_KEY_LENGTH
                            || value == null
                            || value.length() > MAX_VALUE_LENGTH) {
                        throw LogRequests.invalid(
                                "A tag needs a key of 1 to 128 characters and a value of at most 256.");
                    }
                });
        return tags;
    }
}
