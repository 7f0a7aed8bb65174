package io.gantry.control.services.scheduler.api;

import static io.gantry.control.services.scheduler.core.SchedulerState.DEFAULT_GROUP;
import static io.gantry.control.services.scheduler.core.SchedulerState.GROUPS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ErrorType;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ApiResource;
import io.gantry.control.aws.api.Paging;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.aws.api.TagRules;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.scheduler.core.SchedulerState;
import java.time.Instant;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupResponse;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleGroupResponse;
import software.amazon.awssdk.services.scheduler.model.ListScheduleGroupsRequest;
import software.amazon.awssdk.services.scheduler.model.ListScheduleGroupsResponse;
import software.amazon.awssdk.services.scheduler.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.scheduler.model.ScheduleGroupState;
import software.amazon.awssdk.services.scheduler.model.ScheduleGroupSummary;
import software.amazon.awssdk.services.scheduler.model.TagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.UntagResourceRequest;

/** Serves schedule groups and their tags. */
public final class ScheduleGroupApi {
    static final Paging PAGING = new Paging(100, ErrorType.VALIDATION);
    static final ApiResource<ScheduleGroupSummary> GROUP = ApiResource.of(
                    GROUPS, "scheduler:schedule-group", "schedule-group/")
            .namedBy("Name")
            .tags(new TagRules("scheduler:TagResource", ErrorType.VALIDATION))
            .implicit(DEFAULT_GROUP, region -> group(region, DEFAULT_GROUP, Instant.EPOCH));

    private ScheduleGroupApi() {}

    public static void declare(ServiceApi service) {
        service.write(CreateScheduleGroupRequest.class, ScheduleGroupApi::create)
                .creates(GROUP)
                .idempotentBy("ClientToken");
        service.writeVoid(DeleteScheduleGroupRequest.class, ScheduleGroupApi::delete)
                .on(GROUP)
                .idempotentBy("ClientToken");
        service.read(GetScheduleGroupRequest.class, ScheduleGroupApi::get).on(GROUP);
        service.read(ListScheduleGroupsRequest.class, ScheduleGroupApi::list);
        service.tagOperations(
                TagResourceRequest.class, UntagResourceRequest.class, ListTagsForResourceRequest.class, GROUP);
    }

    private static ScheduleGroupSummary group(AccountRegion region, String name, Instant created) {
        return ScheduleGroupSummary.builder()
                .name(name)
                .arn(GROUP.arn(region, name))
                .state(ScheduleGroupState.ACTIVE)
                .creationDate(created)
                .lastModificationDate(created)
                .build();
    }

    private static SdkPojo create(RequestContext context, CreateScheduleGroupRequest request) {
        if (request.name().equals(DEFAULT_GROUP)) {
            throw AwsErrors.of("ConflictException", "Schedule group default already exists.");
        }
        var group =
                group(context.region(), request.name(), context.node().clock().now());
        context.resources(GROUPS).create(Resource.of(group.name(), group).withTags(RequestMembers.tags(request)));
        return CreateScheduleGroupResponse.builder()
                .scheduleGroupArn(group.arn())
                .build();
    }

    private static void delete(RequestContext context, DeleteScheduleGroupRequest request) {
        ErrorType.VALIDATION.unless(
                !request.name().equals(DEFAULT_GROUP), "The default schedule group cannot be deleted.");
        context.commit(new SchedulerState.DeleteScheduleGroup(request.name()));
    }

    private static SdkPojo get(RequestContext context, GetScheduleGroupRequest request) {
        ScheduleGroupSummary group = GROUP.get(context, request).model();
        return ModelCopy.into(GetScheduleGroupResponse.builder(), group).build();
    }

    private static SdkPojo list(RequestContext context, ListScheduleGroupsRequest request) {
        String prefix = RequestMembers.text(request, "NamePrefix");
        var groups = GROUP.list(context.scope()).filter(row -> row.id().startsWith(prefix));
        var page = PAGING.page(request, groups);
        return ListScheduleGroupsResponse.builder()
                .scheduleGroups(page.map(Resource::model))
                .nextToken(page.nextToken())
                .build();
    }
}
