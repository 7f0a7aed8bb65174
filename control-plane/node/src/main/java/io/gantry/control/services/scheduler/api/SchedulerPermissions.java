package io.gantry.control.services.scheduler.api;

import static io.gantry.control.services.scheduler.core.SchedulerState.GROUPS;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.eventbridge.api.EventPermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.ListScheduleGroupsRequest;
import software.amazon.awssdk.services.scheduler.model.ListSchedulesRequest;
import software.amazon.awssdk.services.scheduler.model.ListTagsForResourceRequest;
import software.amazon.awssdk.services.scheduler.model.TagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.UntagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.UpdateScheduleRequest;

/** Declares the permissions of Scheduler's operations. */
public final class SchedulerPermissions {
    private SchedulerPermissions() {}

    public static Permissions declare() {
        Permissions all =
                new Permissions()
                        .withoutResource(
                                ListSchedulesRequest.class, ListScheduleGroupsRequest.class);
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        CreateScheduleRequest.class,
                        UpdateScheduleRequest.class,
                        DeleteScheduleRequest.class,
                        GetScheduleRequest.class)) {
            all.all(
                    type,
                    (scope, request) ->
                            Stream.concat(
                                            Stream.of(
                                                    on(
                                                            scope,
                                                            "schedule/" + ScheduleApi.id(request),
                                                            ScheduleApi.group(request))),
                                            EventPermissions.passedRoles(
                                                    request, "scheduler.amazonaws.com"))
                                    .toList());
        }
        for (var type :
                List.<Class<? extends SdkPojo>>of(
                        CreateScheduleGroupRequest.class,
                        DeleteScheduleGroupRequest.class,
                        GetScheduleGroupRequest.class,
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsForResourceRequest.class)) {
            all.all(
                    type,
                    (scope, request) -> {
                        String group =
                                ResourceType.idOf(
                                        RequestMembers.text(request, "Name", "ResourceArn"));
                        return RequestMembers.creating(
                                request,
                                on(scope, "schedule-group/" + group, group),
                                "scheduler:TagResource");
                    });
        }
        return all;
    }

    /** A schedule has the tags of its group. */
    private static Permission on(Scope scope, String resource, String group) {
        Resource<?> row = GROUPS.find(scope.state(), group);
        return scope.on(scope.arn("scheduler", resource))
                .withResourceTags(row == null ? Map.of() : row.tags());
    }
}
