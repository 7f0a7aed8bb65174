package io.gantry.control.services.scheduler.api;

import static io.gantry.control.services.scheduler.core.SchedulerState.DEFAULT_GROUP;
import static io.gantry.control.services.scheduler.core.SchedulerState.GROUPS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.eventbridge.api.EventRequests;
import io.gantry.control.services.scheduler.core.SchedulerState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupResponse;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleGroupResponse;
import software.amazon.awssdk.services.scheduler.model.GetScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleGroupResponse;
import software.amazon.awssdk.services.scheduler.model.ListScheduleGroupsRequest;
import software.amazon.awssdk.services.scheduler.model.ListScheduleGroupsResponse;
import software.amazon.awssdk.services.scheduler.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.scheduler.model.ListTagsForResourceResponse;
import software.amazon.awssdk.services.scheduler.model.ScheduleGroupState;
import software.amazon.awssdk.services.scheduler.model.ScheduleGroupSummary;
import software.amazon.awssdk.services.scheduler.model.Tag;
import software.amazon.awssdk.services.scheduler.model.TagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.TagResourceResponse;
import software.amazon.awssdk.services.scheduler.model.UntagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.UntagResourceResponse;

/** Serves schedule groups and their tags. */
public final class ScheduleGroupApi {
    private ScheduleGroupApi() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateScheduleGroupRequest.class, ScheduleGroupApi::create)
                .writes(
                        DeleteScheduleGroupRequest.class,
                        (context, request) -> {
                            EventRequests.require(
                                    !request.name().equals(DEFAULT_GROUP),
                                    "The default schedule group cannot be deleted.");
                            context.commit(new SchedulerState.DeleteScheduleGroup(request.name()));
                            return DeleteScheduleGroupResponse.builder().build();
                        })
                .reads(
                        GetScheduleGroupRequest.class,
                        (context, request) ->
                                ModelCopy.into(
                                                GetScheduleGroupResponse.builder(),
                                                get(context, request.name()).model())
                                        .build())
                .reads(ListScheduleGroupsRequest.class, ScheduleGroupApi::list)
                .writes(
                        TagResourceRequest.class,
                        (context, request) -> {
                            context.resources(GROUPS)
                                    .put(
                                            () ->
                                                    byArn(context, request.resourceArn())
                                                            .plusTags(EventRequests.tags(request)));
                            return TagResourceResponse.builder().build();
                        })
                .writes(
                        UntagResourceRequest.class,
                        (context, request) -> {
                            context.resources(GROUPS)
                                    .put(
                                            () ->
                                                    byArn(context, request.resourceArn())
                                                            .minusTags(request.tagKeys()));
                            return UntagResourceResponse.builder().build();
                        })
                .reads(
                        ListTagsForResourceRequest.class,
                        (context, request) -> {
                            var tags = new ArrayList<Tag>();
                            byArn(context, request.resourceArn())
                                    .tags()
                                    .forEach(
                                            (key, value) ->
                                                    tags.add(
                                                            Tag.builder()
                                                                    .key(key)
                                                                    .value(value)
                                                                    .build()));
                            return ListTagsForResourceResponse.builder().tags(tags).build();
                        });
    }

    /** The default group need not be stored. */
    static Resource<ScheduleGroupSummary> get(RequestContext context, String name) {
        return name.equals(DEFAULT_GROUP) && context.resources(GROUPS).find(name) == null
                ? named(context, name, Instant.EPOCH)
                : context.resources(GROUPS).get(name);
    }

    private static Resource<ScheduleGroupSummary> byArn(RequestContext context, String arn) {
        return get(context, arn.replace(context.arn("scheduler", "schedule-group/"), ""));
    }

    private static Resource<ScheduleGroupSummary> named(
            RequestContext context, String name, Instant created) {
        return Resource.of(
                name,
                ScheduleGroupSummary.builder()
                        .name(name)
                        .arn(context.arn("scheduler", "schedule-group/" + name))
                        .state(ScheduleGroupState.ACTIVE)
                        .creationDate(created)
                        .lastModificationDate(created)
                        .build());
    }

    private static SdkPojo create(RequestContext context, CreateScheduleGroupRequest request) {
        if (request.name().equals(DEFAULT_GROUP)) {
            throw AwsErrors.of(409, "ConflictException", "Schedule group default already exists.");
        }
        var stored =
                context.resources(GROUPS)
                        .create(
                                named(context, request.name(), context.node().clock().now())
                                        .withTags(EventRequests.tags(request)));
        return CreateScheduleGroupResponse.builder().scheduleGroupArn(stored.model().arn()).build();
    }

    private static SdkPojo list(RequestContext context, ListScheduleGroupsRequest request) {
        String prefix = EventRequests.orEmpty(request.namePrefix());
        var names = new TreeSet<>(Set.of(DEFAULT_GROUP));
        context.resources(GROUPS).list(prefix).forEach(row -> names.add(row.id()));
        var page =
                EventRequests.page(
                        names.stream()
                                .filter(name -> name.startsWith(prefix))
                                .map(name -> get(context, name).model()),
                        ScheduleGroupSummary::name,
                        request.maxResults(),
                        request.nextToken(),
                        List.of(prefix));
        return ListScheduleGroupsResponse.builder()
                .scheduleGroups(page.rows())
                .nextToken(page.nextToken())
                .build();
    }
}
