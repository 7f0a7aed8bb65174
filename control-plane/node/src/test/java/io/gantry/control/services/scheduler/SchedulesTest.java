package io.gantry.control.services.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.services.eventbridge.EventsFixture;
import io.gantry.control.services.sts.Iam;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.scheduler.model.CreateScheduleRequest;
import software.amazon.awssdk.services.scheduler.model.GetScheduleResponse;
import software.amazon.awssdk.services.scheduler.model.ScheduleGroupSummary;
import software.amazon.awssdk.services.scheduler.model.ScheduleState;
import software.amazon.awssdk.services.scheduler.model.Tag;
import software.amazon.awssdk.services.scheduler.model.Target;

final class SchedulesTest extends EventsFixture {
    private final Target job = Target.builder()
            .arn(CLUSTER)
            .roleArn(role("scheduler", "ecs:RunTask"))
            .ecsParameters(e -> e.taskDefinitionArn(JOB))
            .input(
                    json(
                            "{'containerOverrides':[{'name':'job','command':['<aws.scheduler.scheduled-time>','<aws.scheduler.attempt-number>']}]}"))
            .build();

    private void create(Consumer<CreateScheduleRequest.Builder> members) {
        scheduler.createSchedule(r -> members.accept(r.name("s")
                .scheduleExpression("rate(1 minute)")
                .flexibleTimeWindow(w -> w.mode("OFF"))
                .target(job)));
    }

    private Instant inSeconds(int seconds) {
        return Instant.ofEpochSecond(node.time.nowMillis() / 1000 + seconds);
    }

    private List<List<String>> commands() {
        return tasks().stream()
                .map(task -> task.overrides().containerOverrides().getFirst().command())
                .toList();
    }

    @Test
    void aScheduleRunsNothingOnceItsRoleIsDeleted() {
        var iam = Iam.of(node, TestNode.ACCOUNT);
        String role = iam.role("gone", Iam.trust("Service", "scheduler.amazonaws.com"));
        Target target = job.copy(t -> t.roleArn(role));
        create(r -> r.target(target).startDate(inSeconds(2)));
        iam.client().deleteRole(r -> r.roleName("gone"));
        node.time.advance(Duration.ofSeconds(5));
        assertThat(tasks()).isEmpty();

        iam.role("gone", Iam.trust("Service", "scheduler.amazonaws.com"), Iam.allow("ecs:RunTask", "*"));
        create(r -> r.name("again").target(target).startDate(inSeconds(2)));
        node.time.advance(Duration.ofSeconds(5));
        assertThat(tasks()).hasSize(1);
    }

    @Test
    void managesSchedulesGroupsAndTags() throws Exception {
        String group = scheduler
                .createScheduleGroup(
                        r -> r.name("g").tags(Tag.builder().key("a").value("1").build()))
                .scheduleGroupArn();
        create(r -> r.groupName("g").state("DISABLED").description("old"));
        scheduler.updateSchedule(r -> r.name("s")
                .groupName("g")
                .scheduleExpression("cron(0 2 * * ? *)")
                .flexibleTimeWindow(w -> w.mode("OFF"))
                .target(job));
        use(node.successor(Duration.ZERO));

        GetScheduleResponse stored = scheduler.getSchedule(r -> r.name("s").groupName("g"));
        assertThat(stored.arn()).isEqualTo(PREFIX.formatted("scheduler") + "schedule/g/s");
        assertThat(stored.state()).isEqualTo(ScheduleState.ENABLED);
        assertThat(stored.description()).isNull();
        assertThat(stored.target().ecsParameters()).isEqualTo(job.ecsParameters());
        assertThat(scheduler.listSchedules(r -> r.groupName("g")).schedules())
                .extracting(each -> each.target().arn())
                .containsExactly(CLUSTER);
        assertThat(scheduler.listScheduleGroups(r -> {}).scheduleGroups())
                .extracting(ScheduleGroupSummary::name)
                .containsExactly("default", "g");
        assertThat(scheduler.listTagsForResource(r -> r.resourceArn(group)).tags())
                .extracting(Tag::key)
                .containsExactly("a");
        fails("ConflictException", "already exists", () -> create(r -> r.groupName("g")));
        fails("ResourceNotFoundException", "group h", () -> create(r -> r.groupName("h")));
        fails("ValidationException", "time zone", () -> create(r -> r.scheduleExpressionTimezone("Mars/Olympus")));
        fails(
                "ValidationException",
                "MaximumWindowInMinutes",
                () -> create(r -> r.flexibleTimeWindow(w -> w.mode("FLEXIBLE"))));
        scheduler.deleteScheduleGroup(r -> r.name("g"));
        assertThat(scheduler.listSchedules(r -> {}).schedules()).isEmpty();
    }

    @Test
    void aOneTimeScheduleFiresInItsZoneAndDeletesItself() {
        Instant time = inSeconds(10);
        create(r -> r.scheduleExpression("at(" + LocalDateTime.ofInstant(time, ZoneOffset.ofHours(9)) + ")")
                .scheduleExpressionTimezone("Asia/Tokyo")
                .actionAfterCompletion("DELETE"));
        pass(8);
        assertThat(tasks()).isEmpty();
        pass(4);

        assertThat(commands()).containsExactly(List.of(time.toString(), "1"));
        assertThat(tasks()).extracting(Task::startedBy).containsExactly("chronos-schedule/s");
        fails("ResourceNotFoundException", "Schedule s", () -> scheduler.getSchedule(r -> r.name("s")));
    }

    /** Creates a schedule that tags the cluster with each scheduled time. */
    private void createTagging(Consumer<CreateScheduleRequest.Builder> members) {
        create(r -> members.accept(r.target(t -> t.arn("arn:aws:scheduler:::aws-sdk:ecs:tagResource")
                .roleArn(role("scheduler", "ecs:TagResource"))
                .input(json("{'ResourceArn':'"
                        + CLUSTER
                        + "','Tags':[{'Key':'<aws.scheduler.scheduled-time>','Value':'x'}]}")))));
    }

    private List<Instant> tagged() {
        return ecs.listTagsForResource(r -> r.resourceArn(CLUSTER)).tags().stream()
                .map(tag -> Instant.parse(tag.key()))
                .sorted()
                .toList();
    }

    @Test
    void aUniversalTargetIsCalledBetweenStartAndEndDate() {
        Instant start = inSeconds(90);
        createTagging(r -> r.startDate(start).endDate(start.plusSeconds(130)));
        pass(400);

        assertThat(tagged()).containsExactly(start, start.plusSeconds(60), start.plusSeconds(120));
    }

    @Test
    void aWindowLongerThanThePeriodDelaysButLosesNoOccurrence() {
        Instant start = inSeconds(1);
        createTagging(r -> r.startDate(start)
                .endDate(start.plusSeconds(250))
                .flexibleTimeWindow(w -> w.mode("FLEXIBLE").maximumWindowInMinutes(5)));
        pass(3);
        assertThat(tagged()).isEmpty();
        pass(550);

        assertThat(tagged()).hasSize(5);
    }

    @Test
    void aSchedulePutsEventsOnABus() {
        events.putRule(r -> r.name("r").eventPattern(json("{'source':['clock'],'detail':{'n':[1]}}")));
        var target = software.amazon.awssdk.services.eventbridge.model.Target.builder()
                .id("t")
                .arn(CLUSTER)
                .roleArn(role("events", "ecs:RunTask"))
                .ecsParameters(e -> e.taskDefinitionArn(JOB));
        events.putTargets(r -> r.rule("r").targets(target.build()));
        create(r -> r.target(t -> t.arn(PREFIX.formatted("events") + "event-bus/default")
                .roleArn(role("scheduler", "events:PutEvents"))
                .input("{\"n\":1}")
                .eventBridgeParameters(e -> e.source("clock").detailType("tick"))));
        pass(3);

        assertThat(tasks()).extracting(Task::startedBy).containsExactly("events-rule/r");
    }

    @Test
    void anInputThatWouldBeIgnoredIsRejected() {

        var causes = Map.of(
                "{'MODE':'nightly'}",
                "'MODE'",
                "{'containerOverrides':[{'name':'job','cmd':['a']}]}",
                "'cmd'",
                "{'containerOverrides':[{'name':'job','command':'a b'}]}",
                "TaskOverride",
                "['a']",
                "JSON object");
        causes.forEach((input, cause) -> {
            fails(
                    "ValidationException",
                    cause,
                    () -> create(
                            r -> r.target(job.toBuilder().input(json(input)).build())));
        });
        Target universal = Target.builder()
                .arn("arn:aws:scheduler:::aws-sdk:ecs:updateService")
                .roleArn(job.roleArn())
                .input(json("{'Service':'web','Count':0}"))
                .build();
        fails("ValidationException", "'Count'", () -> create(r -> r.target(universal)));
    }

    @Test
    void anUnchangedInputIsValidatedForANewTarget() {
        Target before = job.toBuilder().input(json("{'containerOverrides':[]}")).build();
        create(r -> r.target(before));
        Target after = Target.builder()
                .arn("arn:aws:scheduler:::aws-sdk:ecs:updateService")
                .roleArn(job.roleArn())
                .input(before.input())
                .build();
        fails(
                "ValidationException",
                "Invalid Input",
                () -> scheduler.updateSchedule(r -> r.name("s")
                        .scheduleExpression("rate(1 minute)")
                        .flexibleTimeWindow(w -> w.mode("OFF"))
                        .target(after)));
    }
}
