package io.gantry.control.contract.services;

import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.Tag;
import software.amazon.awssdk.services.scheduler.model.Target;

final class SchedulerContract extends ServiceContract<SchedulerClient> {
    private final ResourceContract<SchedulerClient> group = resource("scheduler:schedule-group", this::createGroup)
            .notFound("ResourceNotFoundException")
            .quota("scheduler.groups", "ServiceQuotaExceededException")
            .delete((c, it) -> c.deleteScheduleGroup(r -> r.name(it.name())))
            .tags(
                    (c, it, tags) -> c.tagResource(r -> r.resourceArn(it.arn()).tags(tags(tags, Tag::builder))),
                    (c, it, keys) ->
                            c.untagResource(r -> r.resourceArn(it.arn()).tagKeys(keys)),
                    (c, it) ->
                            c.listTagsForResource(r -> r.resourceArn(it.arn())).tags());
    private final ResourceContract<SchedulerClient> schedule = resource("scheduler:schedule", this::createSchedule)
            .notFound("ResourceNotFoundException")
            .quota("scheduler.schedules", "ServiceQuotaExceededException")
            .delete((c, it) -> c.deleteSchedule(r -> r.name(it.name()).groupName(group.name())));

    SchedulerContract() {
        super("scheduler", SchedulerClient.class);
        write(c -> c.createScheduleGroup(r -> r.name("new").tags(tags(Tag::builder))))
                .creates(group, arn("schedule-group/new"));
        read(c -> c.getScheduleGroup(r -> r.name(group.name())));
        read(c -> c.listScheduleGroups(_ -> {})).lists(group);
        write(c -> c.createSchedule(hourly("new")))
                .creates(schedule, arn("schedule/group0/new"))
                .needs("iam:PassRole", this::targetRole);
        write(c -> c.updateSchedule(r -> r.name(schedule.name())
                        .groupName(group.name())
                        .scheduleExpression("rate(2 hours)")
                        .flexibleTimeWindow(w -> w.mode("OFF"))
                        .target(target())))
                .needs("iam:PassRole", this::targetRole);
        read(c -> c.getSchedule(r -> r.name(schedule.name()).groupName(group.name())));
        read(c -> c.listSchedules(r -> r.groupName(group.name())))
                .lists(schedule)
                .on("*")
                .otherFilter("State", "DISABLED");
    }

    private Instance createGroup(int n) {
        String name = "group" + n;
        return new Instance(
                name, client().createScheduleGroup(r -> r.name(name)).scheduleGroupArn());
    }

    private Instance createSchedule(int n) {
        String name = "schedule" + n;
        return new Instance(name, client().createSchedule(hourly(name)).scheduleArn());
    }

    private CreateScheduleRequest hourly(String name) {
        return CreateScheduleRequest.builder()
                .name(name)
                .groupName(group.name())
                .scheduleExpression("rate(1 hour)")
                .flexibleTimeWindow(w -> w.mode("OFF"))
                .target(target())
                .build();
    }

    private Target target() {
        return Target.builder()
                .arn("arn:aws:sns:us-east-1:123456789012:topic")
                .roleArn(targetRole())
                .input(secret("private-input"))
                .build();
    }

    private String targetRole() {
        return role("scheduler.amazonaws.com");
    }
}
