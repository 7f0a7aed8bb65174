package io.gantry.control.services.eventbridge;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.eventbridge.EventBridgeClient;
import software.amazon.awssdk.services.eventbridge.model.PutEventsRequestEntry;
import software.amazon.awssdk.services.eventbridge.model.Target;
import software.amazon.awssdk.services.scheduler.SchedulerClient;
import software.amazon.awssdk.services.sns.SnsClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Rules that connect EventBridge to SNS, functions and alarms. */
final class NotificationTargetsTest extends EventsFixture {
    private static final String FUNCTION = PREFIX.formatted("lambda") + "function:notify";

    private void rule(String pattern, String target) {
        events.putRule(r -> r.name("r").eventPattern(json(pattern)));
        events.putTargets(
                r -> r.rule("r").targets(Target.builder().id("t").arn(target).build()));
    }

    private void putOrder() {
        var entry = PutEventsRequestEntry.builder()
                .source("shop")
                .detailType("order")
                .detail(json("{'id':7}"))
                .build();
        events.putEvents(r -> r.entries(entry));
    }

    /** Waits for the only post to an address, and returns its body. */
    private JsonNode received(String address) {
        pass(5);
        assertThat(posts).singleElement().returns(URI.create(address), Post::uri);
        return JsonMapper.shared().readTree(posts.removeFirst().body());
    }

    @Test
    void aRulePublishesToATopic() {
        SnsClient sns = node.client(SnsClient.builder());
        String topic = sns.createTopic(r -> r.name("orders")).topicArn();
        String hook = "https://hooks.test/topic";
        sns.subscribe(r -> r.topicArn(topic).protocol("https").endpoint(hook));
        String token = received(hook).path("Token").asString();
        sns.confirmSubscription(r -> r.topicArn(topic).token(token));
        rule("{'source':['shop']}", topic);
        putOrder();
        JsonNode message =
                JsonMapper.shared().readTree(received(hook).path("Message").asString());
        assertThat(message.at("/detail/id").asInt()).isEqualTo(7);
    }

    @Test
    void aFunctionIsCalledAtItsConfiguredAddress() {
        rule("{'source':['shop']}", FUNCTION);
        putOrder();
        assertThat(received("https://hooks.test/notify").at("/detail/id").asInt())
                .isEqualTo(7);
    }

    private void raiseAlarm() {
        rule("{'source':['aws.cloudwatch'],'detail':{'state':{'value':['ALARM']}}}", FUNCTION);
        CloudWatchClient watch = node.client(CloudWatchClient.builder());
        watch.putMetricAlarm(r -> r.alarmName("queue")
                .namespace("Shop")
                .metricName("Depth")
                .statistic("Maximum")
                .period(60)
                .evaluationPeriods(1)
                .threshold(5.0)
                .comparisonOperator("GreaterThanThreshold")
                .treatMissingData("ignore"));
        watch.setAlarmState(r -> r.alarmName("queue").stateValue("ALARM").stateReason("test"));
    }

    /** A webhook call that has begun may be repeated, so only states before the first one count. */
    @Test
    void anAlarmsEventIsSentOnceWhereverTheLeaderFails() throws IOException {
        raiseAlarm();
        var states = new ArrayList<>(List.of(node.log.state()));
        node.log.addListener(new Replica.Listener() {
            @Override
            public void applied(State state, Changes changes) {
                if (posts.isEmpty()) {
                    states.add(state);
                }
            }

            @Override
            public void restored(State state) {}
        });
        pass(5);
        List<State> points = List.copyOf(states);
        assertThat(points).hasSizeGreaterThan(1);
        posts.clear();
        TestNode failed = node;
        for (State state : points) {
            use(failed.successor(state, Duration.ofMinutes(10)));
            assertThat(received("https://hooks.test/notify")
                            .at("/detail/alarmName")
                            .asString())
                    .isEqualTo("queue");
        }
    }

    @Test
    void anAlarmsStateChangeReachesARule() {
        raiseAlarm();
        JsonNode event = received("https://hooks.test/notify");
        assertThat(event.path("detail-type").asString()).isEqualTo("CloudWatch Alarm State Change");
        assertThat(event.at("/detail/alarmName").asString()).isEqualTo("queue");
        assertThat(event.at("/detail/previousState/value").asString()).isEqualTo("INSUFFICIENT_DATA");
    }

    /** A topic that a function subscribes to, and to which only one service may publish. */
    private String topicFor(String service) {
        SnsClient sns = node.client(SnsClient.builder());
        String policy = json(
                "{'Statement':{'Effect':'Allow','Action':'SNS:Publish','Resource':'*','Principal':{'Service':'%s.amazonaws.com'}}}"
                        .formatted(service));
        String topic = sns.createTopic(r -> r.name("orders").attributes(Map.of("Policy", policy)))
                .topicArn();
        sns.subscribe(r -> r.topicArn(topic).protocol("lambda").endpoint(FUNCTION));
        return topic;
    }

    @ParameterizedTest
    @CsvSource({"events, 1", "cloudwatch, 0"})
    void aTopicsPolicyMustAllowARule(String allowed, int deliveries) {
        rule("{'source':['shop']}", topicFor(allowed));
        putOrder();
        pass(5);
        assertThat(posts).hasSize(deliveries);
    }

    @ParameterizedTest
    @CsvSource({"events, 0", "cloudwatch, 1"})
    void aTopicsPolicyMustAllowAnAlarm(String allowed, int deliveries) {
        CloudWatchClient watch = node.client(CloudWatchClient.builder());
        watch.putMetricAlarm(r -> r.alarmName("queue")
                .namespace("Shop")
                .metricName("Depth")
                .statistic("Maximum")
                .period(60)
                .evaluationPeriods(1)
                .threshold(5.0)
                .comparisonOperator("GreaterThanThreshold")
                .treatMissingData("ignore")
                .alarmActions(topicFor(allowed)));
        watch.setAlarmState(r -> r.alarmName("queue").stateValue("ALARM").stateReason("test"));
        pass(5);
        assertThat(posts).hasSize(deliveries);
    }

    @ParameterizedTest
    @CsvSource({"lambda:InvokeFunction, 0", "s3:GetObject, 1"})
    void aScheduleWithoutItsRoleHasTheRightsOfItsCreator(String denied, int deliveries) {
        node.client(SchedulerClient.builder(), TestNode.REGION, TestUsers.denied(node, denied, "*"))
                .createSchedule(r -> r.name("s")
                        .scheduleExpression("at("
                                + Instant.ofEpochSecond(node.time.nowMillis() / 1000 + 5)
                                        .toString()
                                        .replace("Z", ")"))
                        .flexibleTimeWindow(w -> w.mode("OFF"))
                        .target(t -> t.arn(FUNCTION).roleArn("arn:aws:iam::123456789012:role/missing")));
        pass(15);
        assertThat(posts).hasSize(deliveries);
    }

    @ParameterizedTest
    @CsvSource({"sns:Publish, 0", "s3:GetObject, 1"})
    void aRuleWithoutARolePublishesAsTheCallerOfPutTargets(String denied, int deliveries) {
        Target topic = Target.builder().id("t").arn(topicFor("events")).build();
        events.putRule(r -> r.name("r").eventPattern(json("{'source':['shop']}")));
        node.client(EventBridgeClient.builder(), TestNode.REGION, TestUsers.denied(node, denied, "*"))
                .putTargets(r -> r.rule("r").targets(topic));
        putOrder();
        pass(5);
        assertThat(posts).hasSize(deliveries);
    }
}
