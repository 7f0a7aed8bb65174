package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleResponse;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.DeleteScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleGroupRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleGroupResponse;
import software.amazon.awssdk.services.scheduler.model.TagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.UntagResourceRequest;
import software.amazon.awssdk.services.scheduler.model.UpdateScheduleRequest;

/** The resource types of EventBridge Scheduler. */
final class SchedulerTypes {
    private static final String NOT_FOUND = "ResourceNotFoundException";
    private static final int MAX_NAME_LENGTH = 64;

    private SchedulerTypes() {}

    static List<ResourceHandler> all() {
        return List.of(schedule(), group());
    }

    private static ResourceHandler schedule() {
        return ResourceHandler.of("AWS::Scheduler::Schedule")
                .model(CreateScheduleRequest::builder)
                .name("Name", MAX_NAME_LENGTH)
                .unsupported("KmsKeyArn")
                .replacedBy("GroupName")
                .create(context -> {
                    context.setAttribute(
                            "Arn",
                            context.call(context.request(CreateScheduleRequest.builder()), CreateScheduleResponse.class)
                                    .scheduleArn());
                    return context.properties().required("Name");
                })
                .configure(context -> {
                    if (context.isUpdate()) {
                        context.call(context.request(UpdateScheduleRequest.builder()));
                    }
                })
                .delete(context -> context.call(context.request(DeleteScheduleRequest.builder())), NOT_FOUND)
                .build();
    }

    private static ResourceHandler group() {
        return ResourceHandler.of("AWS::Scheduler::ScheduleGroup")
                .name("Name", MAX_NAME_LENGTH)
                .tags("Tags")
                .create(context -> {
                    context.call(context.request(CreateScheduleGroupRequest.builder()));
                    return context.properties().required("Name");
                })
                .configure(SchedulerTypes::configureGroup)
                .delete(
                        context -> context.call(
                                DeleteScheduleGroupRequest.builder().name(context.id())),
                        NOT_FOUND)
                .build();
    }

    private static void configureGroup(ResourceContext context) {
        var group = context.call(GetScheduleGroupRequest.builder().name(context.id()), GetScheduleGroupResponse.class);
        context.setAttribute("Arn", group.arn());
        context.setAttribute("CreationDate", group.creationDate().toString());
        context.setAttribute(
                "LastModificationDate", group.lastModificationDate().toString());
        context.setAttribute("State", group.stateAsString());
        context.updateTags(
                "Tags",
                tags -> tags.into(TagResourceRequest.builder()).resourceArn(group.arn()),
                keys -> UntagResourceRequest.builder().resourceArn(group.arn()).tagKeys(keys));
    }
}
