package io.gantry.control.services.eventbridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.eventbridge.model.EventBus;
import software.amazon.awssdk.services.eventbridge.model.InputTransformer;
import software.amazon.awssdk.services.eventbridge.model.Rule;
import software.amazon.awssdk.services.eventbridge.model.RuleState;
import software.amazon.awssdk.services.eventbridge.model.Tag;
import software.amazon.awssdk.services.eventbridge.model.Target;

final class RulesTest extends RulesFixture {
    @Test
    void managesBusesRulesTargetsAndTags() {
        String bus = events.createEventBus(r ->
                        r.name("orders").tags(Tag.builder().key("a").value("1").build()))
                .eventBusArn();
        String arn = events.putRule(r -> r.name("r").eventBusName(bus).eventPattern(SHOP))
                .ruleArn();
        events.putRule(r -> r.name("s").eventBusName("orders").eventPattern(SHOP));
        Target target = job("ecs:RunTask").id("t").build();
        events.putTargets(r -> r.rule("r").eventBusName("orders").targets(target));
        events.tagResource(
                r -> r.resourceARN(arn).tags(Tag.builder().key("b").value("2").build()));
        events.disableRule(r -> r.name("r").eventBusName("orders"));

        assertThat(arn).isEqualTo(PREFIX.formatted("events") + "rule/orders/r");
        assertThat(events.listEventBuses(r -> {}).eventBuses())
                .extracting(EventBus::name)
                .containsExactly("default", "orders");
        assertThat(events.describeRule(r -> r.name("r").eventBusName("orders")).state())
                .isEqualTo(RuleState.DISABLED);
        assertThat(events.listTargetsByRule(r -> r.rule("r").eventBusName("orders"))
                        .targets())
                .containsExactly(target);
        assertThat(events.listRuleNamesByTarget(r -> r.targetArn(CLUSTER).eventBusName("orders"))
                        .ruleNames())
                .containsExactly("r");
        assertThat(events.listTagsForResource(r -> r.resourceARN(arn)).tags())
                .extracting(Tag::key)
                .containsExactly("b");
        assertThat(events.listTagsForResource(r -> r.resourceARN(bus)).tags())
                .extracting(Tag::key)
                .containsExactly("a");
        String token = events.listRules(r -> r.eventBusName("orders").limit(1)).nextToken();
        assertThat(events.listRules(r -> r.eventBusName("orders").nextToken(token))
                        .rules())
                .extracting(Rule::name)
                .containsExactly("s");
        fails(
                "ValidationException",
                "has targets",
                () -> events.deleteRule(r -> r.name("r").eventBusName("orders")));
        fails("ValidationException", "has rules", () -> events.deleteEventBus(r -> r.name("orders")));

        events.removeTargets(r -> r.rule("r").eventBusName("orders").ids("t"));
        List.of("r", "s").forEach(name -> events.deleteRule(r -> r.name(name).eventBusName("orders")));
        events.deleteEventBus(r -> r.name("orders"));
        fails("ResourceNotFoundException", "orders", () -> events.describeEventBus(r -> r.name("orders")));
    }

    @Test
    void rejectsBadInputWithItsCause() {
        fails("ValidationException", "EventPattern or ScheduleExpression", () -> events.putRule(r -> r.name("r")));
        fails(
                "ValidationException",
                "six fields",
                () -> events.putRule(r -> r.name("r").scheduleExpression("cron(0 0 * * *)")));
        fails(
                "ValidationException",
                "singular",
                () -> events.putRule(r -> r.name("r").scheduleExpression("rate(1 minutes)")));
        fails(
                "InvalidEventPatternException",
                "source",
                () -> events.putRule(r -> r.name("r").eventPattern(json("{'source':'shop'}"))));
        fails(
                "ValidationException",
                "not a supported target",
                () -> rule(SHOP, Target.builder().arn(PREFIX.formatted("kinesis") + "stream/s")));
        fails(
                "ValidationException",
                "SqsParameters",
                () -> rule(SHOP, Target.builder().arn(PREFIX.formatted("sqs") + "jobs.fifo")));
        fails(
                "ValidationException",
                "EcsParameters",
                () -> rule(SHOP, Target.builder().arn(CLUSTER)));
        assertThat(put("aws.ecs", "{}").errorCode()).isEqualTo("NotAuthorizedForSourceException");
        assertThat(put("shop", "{").errorCode()).isEqualTo("MalformedDetail");
    }

    @Test
    void anEventRunsATaskWithTransformedInput() {
        String template =
                json("{'containerOverrides':[{'name':'job','command':['for <who> by <aws.events.rule-name>',<who>]}]}");
        var transformer = InputTransformer.builder()
                .inputPathsMap(Map.of("who", "$.detail.who[0]"))
                .inputTemplate(template)
                .build();
        rule(SHOP, job("ecs:RunTask").inputTransformer(transformer));
        put("shop", "{'who':['a\\'b']}");
        put("other", "{}");
        pass(2);

        assertThat(tasks()).singleElement().satisfies(task -> {
            assertThat(task.startedBy()).isEqualTo("events-rule/r");
            assertThat(task.overrides().containerOverrides().getFirst().command())
                    .containsExactly("for a\"b by r", "a\"b");
        });
    }

    @Test
    void aRoleWithoutThePermissionInvokesNothing() {
        Target.Builder job = job("ecs:ListTasks");
        rule(SHOP, job);
        events.putTargets(r -> r.rule("r")
                .targets(webhook().id("w").roleArn(job.build().roleArn()).build()));
        put("shop", "{}");
        pass(5);

        assertThat(tasks()).isEmpty();
        assertThat(posts).isEmpty();
        assertThat(InvocationQueue.isEmpty(node.log.state())).isTrue();
    }

    @Test
    void aScheduledRuleFiresOncePerOccurrenceAlsoOnAnotherNode() throws Exception {
        events.putRule(r -> r.name("r").scheduleExpression("rate(1 minute)"));
        events.putTargets(r -> r.rule("r").targets(logGroup().id("t").build()));
        allowLogging();
        pass(125);
        use(node.restored());
        node.time.advance(Duration.ofMillis(node.log.state().nowMillis() - node.time.nowMillis()));
        pass(65);
        events.disableRule(r -> r.name("r"));
        pass(120);

        List<Instant> times = logged("/time").stream().map(Instant::parse).toList();
        assertThat(times)
                .containsExactly(
                        times.getFirst(),
                        times.getFirst().plusSeconds(60),
                        times.getFirst().plusSeconds(120));
    }

    @Test
    void eventsOfEcsReachALogGroupOnlyUnderItsResourcePolicy() {
        rule(json("{'source':['aws.ecs'],'detail':{'startedBy':['me']}}"), logGroup());
        ecs.runTask(r -> r.taskDefinition("job").startedBy("me"));
        pass(2);
        allowLogging();
        String task = ecs.runTask(r -> r.taskDefinition("job").startedBy("me"))
                .tasks()
                .getFirst()
                .taskArn();
        pass(2);

        assertThat(logged("/detail/taskArn")).containsExactly(task);
    }

    @Test
    void aNewLeaderDeliversWhatTheOldOneLeftAndNothingElse() {
        rule(json("{'detail':{'startedBy':['me']}}"), webhook().inputPath("$.detail.taskArn"));
        node.log.setLeading(false);
        ecs.runTask(r -> r.taskDefinition("job").startedBy("me"));
        var delivered = new Invocation.Position(node.log.state().sequence(), 0);
        String left = ecs.runTask(r -> r.taskDefinition("job").startedBy("me"))
                .tasks()
                .getFirst()
                .taskArn();
        pass(1);
        assertThat(posts).isEmpty();
        node.submit(Command.Atomic.of(List.of(
                new InvocationQueue.Enqueue(List.of(new Invocation(
                        "old", "rule", Target.builder().id("t").build(), null, "{}", delivered, 0, 0, 0))),
                new InvocationQueue.EndAttempt("old", 0))));
        node.log.setLeading(true);
        pass(1);

        assertThat(posts).extracting(Post::body).containsExactly('"' + left + '"');
    }

    @Test
    void aServiceActionCarriesItsReason() {
        rule(json("{'detail-type':['ECS Service Action'],'detail':{'eventType':['ERROR']}}"), logGroup());
        allowLogging();
        ecs.registerTaskDefinition(r -> r.family("large")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("c")
                        .image("busybox")
                        .memory(8192)
                        .build()));
        ecs.createService(r -> r.serviceName("s").taskDefinition("large").desiredCount(1));
        pass(2);

        assertThat(logged("/detail/eventName")).containsExactly("SERVICE_TASK_PLACEMENT_FAILURE");
        assertThat(logged("/detail/reason")).containsExactly("RESOURCE:MEMORY");
    }

    @Test
    void anEventThatMatchesNothingWritesNothing() {
        rule(SHOP, webhook());
        ecs.runTask(r -> r.taskDefinition("job"));
        long before = node.log.state().sequence();
        assertThat(put("other", "{}").eventId()).isNotEmpty();
        node.time.advance(Duration.ofMillis(300));

        assertThat(node.log.state().sequence()).isEqualTo(before);
    }

    @Test
    void aServicePublishesItsOwnEvents() {
        var event = new ServiceEvents.Event(
                new AccountRegion(TestNode.REGION, TestNode.ACCOUNT),
                "aws.backup",
                "Done",
                List.of("arn"),
                () -> parse("{\"n\":1}"));
        rule(json("{'source':['aws.backup']}"), webhook().inputPath("$.detail"));
        node.context.calls().events().publish(event);
        pass(1);

        assertThat(posts).extracting(Post::body).containsExactly("{\"n\":1}");
    }
}
