package io.gantry.control.services.eventbridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.ServiceEvents;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.InstallationIdentity;
import io.gantry.control.services.eventbridge.core.Invocation;
import io.gantry.control.services.eventbridge.core.InvocationQueue;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerOverride;
import software.amazon.awssdk.services.eventbridge.model.ConnectionQueryStringParameter;
import software.amazon.awssdk.services.eventbridge.model.EventBus;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.PutEventsResultEntry;
import software.amazon.awssdk.services.eventbridge.model.Rule;
import software.amazon.awssdk.services.eventbridge.model.RuleState;
import software.amazon.awssdk.services.eventbridge.model.Tag;
import software.amazon.awssdk.services.eventbridge.model.Target;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

final class RulesTest extends EventsFixture {
    private static final String LOG_GROUP = PREFIX.formatted("logs") + "log-group:/aws/events/x";
    private static final String SHOP = json("{'source':['shop']}");

    private void rule(String pattern, Target.Builder target) {
        events.putRule(r -> r.name("r").eventPattern(pattern));
        events.putTargets(r -> r.rule("r").targets(target.id("t").build()));
    }

    private PutEventsResultEntry put(String source, String detail) {
        return events.putEvents(
                        r ->
                                r.entries(
                                        PutEventsRequestEntry.builder()
                                                .source(source)
                                                .detailType("order")
                                                .detail(json(detail))
                                                .build()))
                .entries()
                .getFirst();
    }

    private Target.Builder job(String action) {
        return Target.builder()
                .arn(CLUSTER)
                .roleArn(role("events", action))
                .ecsParameters(e -> e.taskDefinitionArn(JOB));
    }

    private Target.Builder webhook() {
        String connection =
                events.createConnection(
                                r ->
                                        r.name("c")
                                                .authorizationType("API_KEY")
                                                .authParameters(
                                                        a ->
                                                                a.apiKeyAuthParameters(
                                                                                k ->
                                                                                        k.apiKeyName(
                                                                                                        "X-Key")
                                                                                                .apiKeyValue(
                                                                                                        "s3cr3t-key"))
                                                                        .invocationHttpParameters(
                                                                                h ->
                                                                                        h
                                                                                                .queryStringParameters(
                                                                                                        ConnectionQueryStringParameter
                                                                                                                .builder()
                                                                                                                .key(
                                                                                                                        "q")
                                                                                                                .value(
                                                                                                                        "s3cr3t query")
                                                                                                                .isValueSecret(
                                                                                                                        true)
                                                                                                                .build()))))
                        .connectionArn();
        String arn =
                events.createApiDestination(
                                r ->
                                        r.name("d")
                                                .connectionArn(connection)
                                                .httpMethod("POST")
                                                .invocationEndpoint("https://hooks.test/*"))
                        .apiDestinationArn();
        return Target.builder().arn(arn).roleArn(role("events", "events:InvokeApiDestination"));
    }

    private Target.Builder logGroup() {
        node.client(CloudWatchLogsClient.builder())
                .createLogGroup(r -> r.logGroupName("/aws/events/x"));
        return Target.builder().arn(LOG_GROUP);
    }

    private void allowLogging() {
        node.client(CloudWatchLogsClient.builder())
                .putResourcePolicy(
                        r ->
                                r.policyName("p")
                                        .policyDocument(
                                                json(
                                                        "{'Version':'2012-10-17','Statement':{'Effect':'Allow','Action':['logs:CreateLogStream','logs:PutLogEvents'],'Principal':{'Service':'events.amazonaws.com'},'Resource':'"
                                                                + LOG_GROUP
                                                                + ":*'}}")));
    }

    /** One member of each logged event. */
    private List<String> logged(String pointer) {
        return node
                .client(CloudWatchLogsClient.builder())
                .filterLogEvents(r -> r.logGroupName("/aws/events/x"))
                .events()
                .stream()
                .map(event -> parse(event.message()).at(pointer).asString())
                .toList();
    }

    private double sum(String metric) {
        Instant now = node.time.now();
        var query =
                MetricDataQuery.builder()
                        .id("m")
                        .metricStat(
                                s ->
                                        s.period(60)
                                                .stat("Sum")
                                                .metric(
                                                        m ->
                                                                m.namespace("AWS/Events")
                                                                        .metricName(metric)
                                                                        .dimensions(
                                                                                Dimension.builder()
                                                                                        .name(
                                                                                                "RuleName")
                                                                                        .value("r")
                                                                                        .build())))
                        .build();
        var results =
                node.context
                        .metrics()
                        .query(
                                new AccountRegion(TestNode.REGION, TestNode.ACCOUNT),
                                List.of(query),
                                now.minusSeconds(3600),
                                now);
        pass(1);
        return results.orTimeout(10, TimeUnit.SECONDS).join().getFirst().values().stream()
                .mapToDouble(Double::doubleValue)
                .sum();
    }

    private static JsonNode parse(String text) {
        return JsonMapper.shared().readTree(text);
    }

    @Test
    void managesBusesRulesTargetsAndTags() {
        String bus =
                events.createEventBus(
                                r ->
                                        r.name("orders")
                                                .tags(Tag.builder().key("a").value("1").build()))
                        .eventBusArn();
        String arn =
                events.putRule(r -> r.name("r").eventBusName(bus).eventPattern(SHOP)).ruleArn();
        events.putRule(r -> r.name("s").eventBusName("orders").eventPattern(SHOP));
        Target target = job("ecs:RunTask").id("t").build();
        events.putTargets(r -> r.rule("r").eventBusName("orders").targets(target));
        events.tagResource(r -> r.resourceARN(arn).tags(Tag.builder().key("b").value("2").build()));
        events.disableRule(r -> r.name("r").eventBusName("orders"));

        assertThat(arn).isEqualTo(PREFIX.formatted("events") + "rule/orders/r");
        assertThat(events.listEventBuses(r -> {}).eventBuses())
                .extracting(EventBus::name)
                .containsExactly("default", "orders");
        assertThat(events.describeRule(r -> r.name("r").eventBusName("orders")).state())
                .isEqualTo(RuleState.DISABLED);
        assertThat(events.listTargetsByRule(r -> r.rule("r").eventBusName("orders")).targets())
                .containsExactly(target);
        assertThat(
                        events.listRuleNamesByTarget(
                                        r -> r.targetArn(CLUSTER).eventBusName("orders"))
                                .ruleNames())
                .containsExactly("r");
        assertThat(events.listTagsForResource(r -> r.resourceARN(arn)).tags())
                .extracting(Tag::key)
                .containsExactly("b");
        assertThat(events.listTagsForResource(r -> r.resourceARN(bus)).tags())
                .extracting(Tag::key)
                .containsExactly("a");
        String token = events.listRules(r -> r.eventBusName("orders").limit(1)).nextToken();
        assertThat(events.listRules(r -> r.eventBusName("orders").nextToken(token)).rules())
                .extracting(Rule::name)
                .containsExactly("s");
        fails(
                "ValidationException",
                "has targets",
                () -> events.deleteRule(r -> r.name("r").eventBusName("orders")));
        fails(
                "ValidationException",
                "has rules",
                () -> events.deleteEventBus(r -> r.name("orders")));

        events.removeTargets(r -> r.rule("r").eventBusName("orders").ids("t"));
        List.of("r", "s")
                .forEach(name -> events.deleteRule(r -> r.name(name).eventBusName("orders")));
        events.deleteEventBus(r -> r.name("orders"));
        fails(
                "ResourceNotFoundException",
                "orders",
                () -> events.describeEventBus(r -> r.name("orders")));
    }

    @Test
    void rejectsBadInputWithItsCause() {
        fails(
                "ValidationException",
                "EventPattern or ScheduleExpression",
                () -> events.putRule(r -> r.name("r")));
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
                () -> rule(SHOP, Target.builder().arn(PREFIX.formatted("sqs") + "queue")));
        fails(
                "ValidationException",
                "'functions'",
                () -> rule(SHOP, Target.builder().arn(PREFIX.formatted("lambda") + "function:f")));
        fails(
                "ValidationException",
                "EcsParameters",
                () -> rule(SHOP, Target.builder().arn(CLUSTER)));
        assertThat(put("aws.ecs", "{}").errorCode()).isEqualTo("NotAuthorizedForSourceException");
        assertThat(put("shop", "{").errorCode()).isEqualTo("MalformedDetail");
    }

    @Test
    void anEventRunsATaskWithTransformedInput() {
        rule(
                SHOP,
                job("ecs:RunTask")
                        .inputTransformer(
                                t ->
                                        t.inputPathsMap(Map.of("who", "$.detail.who[0]"))
                                                .inputTemplate(
                                                        json(
                                                                "{'containerOverrides':[{'name':'job','command':['for <who> by <aws.events.rule-name>',<who>]}]}"))));
        put("shop", "{'who':['a\\'b']}");
        put("other", "{}");
        pass(2);

        assertThat(tasks())
                .singleElement()
                .satisfies(
                        task -> {
                            assertThat(task.startedBy()).isEqualTo("events-rule/r");
                            assertThat(task.overrides().containerOverrides().getFirst().command())
                                    .containsExactly("for a\"b by r", "a\"b");
                        });
    }

    @Test
    void aRoleWithoutThePermissionInvokesNothing() {
        Target.Builder job = job("ecs:ListTasks");
        rule(SHOP, job);
        events.putTargets(
                r -> r.rule("r").targets(webhook().id("w").roleArn(job.build().roleArn()).build()));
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
        String task =
                ecs.runTask(r -> r.taskDefinition("job").startedBy("me"))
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
        String left =
                ecs.runTask(r -> r.taskDefinition("job").startedBy("me"))
                        .tasks()
                        .getFirst()
                        .taskArn();
        pass(1);
        assertThat(posts).isEmpty();
        node.submit(
                Command.Atomic.of(
                        List.of(
                                new InvocationQueue.Enqueue(
                                        List.of(
                                                new Invocation(
                                                        "old",
                                                        "rule",
                                                        Target.builder().id("t").build(),
                                                        null,
                                                        "{}",
                                                        delivered,
                                                        0,
                                                        0,
                                                        0))),
                                new InvocationQueue.EndAttempt("old", 0))));
        node.log.setLeading(true);
        pass(1);

        assertThat(posts).extracting(Post::body).containsExactly('"' + left + '"');
    }

    @Test
    void aServiceActionCarriesItsReason() {
        rule(
                json("{'detail-type':['ECS Service Action'],'detail':{'eventType':['ERROR']}}"),
                logGroup());
        allowLogging();
        ecs.registerTaskDefinition(
                r ->
                        r.family("large")
                                .containerDefinitions(
                                        ContainerDefinition.builder()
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
        var event =
                new ServiceEvents.Event(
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

    @Test
    void aWebhookGetsSecretsThatAreNeitherStoredPlainNorDescribed() throws Exception {
        rule(SHOP, webhook().httpParameters(h -> h.pathParameterValues("$.detail.id")));
        put("shop", "{'id':'a/b?c'}");
        pass(1);

        assertThat(posts)
                .singleElement()
                .satisfies(
                        post -> {
                            assertThat(post.uri())
                                    .hasToString("https://hooks.test/a%2Fb%3Fc?q=s3cr3t%20query");
                            assertThat(post.headers()).containsEntry("x-key", "s3cr3t-key");
                        });
        assertThat(
                        new String(
                                JsonForm.of(events.describeConnection(r -> r.name("c"))),
                                StandardCharsets.UTF_8))
                .contains("X-Key")
                .doesNotContain("s3cr3t");
        assertThat(new String(node.snapshot(), StandardCharsets.ISO_8859_1))
                .contains("X-Key")
                .doesNotContain("s3cr3t");
    }

    @Test
    void anUpdatedConnectionFetchesAnOauthToken() {
        rule(SHOP, webhook());
        events.updateConnection(
                r ->
                        r.name("c")
                                .authorizationType("OAUTH_CLIENT_CREDENTIALS")
                                .authParameters(
                                        a ->
                                                a.oAuthParameters(
                                                        o ->
                                                                o.authorizationEndpoint(
                                                                                "https://auth.test/token")
                                                                        .httpMethod("POST")
                                                                        .clientParameters(
                                                                                c ->
                                                                                        c.clientID(
                                                                                                        "id")
                                                                                                .clientSecret(
                                                                                                        "pw")))));
        put("shop", "{}");
        pass(1);

        assertThat(posts)
                .extracting(post -> post.headers().get("authorization"))
                .containsExactly("Basic aWQ6cHc=", "Bearer t0k");
    }

    @Test
    void retriesBackOffAndEndWithTheRetryPolicy() {
        rule(SHOP, webhook().retryPolicy(p -> p.maximumRetryAttempts(5)));
        status = 503;
        put("shop", "{}");
        pass(120);

        assertThat(posts).hasSize(6);
        assertThat(posts.get(5).atMillis() - posts.get(4).atMillis()).isBetween(8_000L, 17_200L);

        status = 404;
        put("shop", "{}");
        pass(60);
        assertThat(posts).hasSize(7);
        assertThat(sum("FailedInvocations")).isEqualTo(2);
        assertThat(sum("RetryInvocationAttempts")).isEqualTo(5);
        assertThat(InvocationQueue.isEmpty(node.log.state())).isTrue();
    }

    @Test
    void aFullQueueThrottlesItsProducer() {
        rule(SHOP, webhook());
        String large = "{'text':'" + "x".repeat(250_000) + "'}";
        List<PutEventsResultEntry> results =
                Stream.generate(() -> put("shop", large)).limit(68).toList();

        assertThat(results.get(65).errorCode()).isNull();
        assertThat(results.getLast().errorCode()).isEqualTo("ThrottlingException");
    }

    @Test
    void waitingEventsOfEcsLeaveAQuarterOfTheBufferForAnotherAccount() {
        node.submit(
                new Command.CreateAccountKey(
                        new InstallationIdentity.AccessKey("AKIATENANT", "secret"),
                        "111122223333"));
        rule(
                json("{'detail':{'startedBy':['me']}}"),
                webhook()
                        .inputTransformer(
                                t ->
                                        t.inputPathsMap(
                                                        Map.of(
                                                                "c",
                                                                "$.detail.overrides.containerOverrides[0].command[0]"))
                                                .inputTemplate('"' + "<c>".repeat(100) + '"')));
        Target target = events.listTargetsByRule(r -> r.rule("r")).targets().getFirst();
        events.putTargets(
                r ->
                        r.rule("r")
                                .targets(
                                        target.toBuilder().id("u").build(),
                                        target.toBuilder().id("v").build()));
        var override = ContainerOverride.builder().name("job").command("x".repeat(5_000)).build();
        for (int i = 0; i < 2; i++) {
            ecs.runTask(
                    r ->
                            r.taskDefinition("job")
                                    .startedBy("me")
                                    .count(10)
                                    .overrides(o -> o.containerOverrides(override)));
        }
        pass(5);

        // Each of the 60 invocations takes 0.48 MiB: 32 MiB hold all, and 24 MiB do not.
        assertThat(posts.size()).isBetween(50, 52);
    }
}
