package io.gantry.control.services.cloudwatch.alarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.metric.Prometheus;
import io.gantry.control.aws.webhook.WebhookClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.AlarmHistoryItem;
import software.amazon.awssdk.services.cloudwatch.model.AlarmType;
import software.amazon.awssdk.services.cloudwatch.model.CloudWatchException;
import software.amazon.awssdk.services.cloudwatch.model.MetricAlarm;
import software.amazon.awssdk.services.cloudwatch.model.MetricDataQuery;
import software.amazon.awssdk.services.cloudwatch.model.MetricDatum;
import software.amazon.awssdk.services.cloudwatch.model.PutMetricAlarmRequest;
import software.amazon.awssdk.services.cloudwatch.model.StateValue;
import software.amazon.awssdk.services.sns.SnsClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Alarms, and the topic through which they notify a webhook. */
class AlarmsTest {
    private final TestNode node = new TestNode();
    private final CloudWatchClient watch = node.client(CloudWatchClient.builder());
    private final SnsClient sns = node.client(SnsClient.builder());
    private final String topic = sns.createTopic(r -> r.name("ops")).topicArn();
    private final List<String> posts = new ArrayList<>();
    private int status = 200;

    private void listen(TestNode on) {
        on.webhooks = (_, _, body, _) -> {
            posts.add(body);
            return CompletableFuture.completedFuture(new WebhookClient.Response(status, ""));
        };
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }

    private void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    private void subscribe(Map<String, String> attributes) {
        listen(node);
        sns.subscribe(r -> r.topicArn(topic)
                .protocol("http")
                .endpoint("http://127.0.0.1:1/hook")
                .attributes(attributes));
        sns.publish(r -> r.topicArn(topic).message("before the confirmation"));
        pass(1);
        assertThat(posts).hasSize(1);
        assertThatThrownBy(() -> sns.confirmSubscription(r -> r.topicArn(topic).token("wrong")))
                .hasMessageContaining("Token");
        String token = json(posts.removeFirst()).path("Token").asString();
        sns.confirmSubscription(r -> r.topicArn(topic).token(token));
    }

    private static PutMetricAlarmRequest.Builder alarm(String name) {
        return PutMetricAlarmRequest.builder()
                .alarmName(name)
                .evaluationPeriods(1)
                .threshold(5.0)
                .comparisonOperator("GreaterThanThreshold");
    }

    private void put(String name, String... actions) {
        watch.putMetricAlarm(alarm(name)
                .namespace("Shop")
                .metricName(name)
                .statistic("Maximum")
                .period(60)
                .treatMissingData("ignore")
                .alarmActions(actions)
                .build());
    }

    private void set(String name, String state) {
        watch.setAlarmState(r -> r.alarmName(name).stateValue(state).stateReason("test"));
    }

    private MetricAlarm describe(String name) {
        return watch.describeAlarms(r -> r.alarmNames(name)).metricAlarms().getFirst();
    }

    @Test
    void aBreachNotifiesOnceAndEvaluationsWriteNothing() {
        subscribe(Map.of());
        put("queue", topic);
        watch.putMetricData(r -> r.namespace("Shop")
                .metricData(MetricDatum.builder()
                        .metricName("queue")
                        .value(9.0)
                        .storageResolution(1)
                        .build()));
        pass(25);
        assertThat(describe("queue").stateValue()).isEqualTo(StateValue.ALARM);
        assertThat(json(json(posts.getFirst()).path("Message").asString())
                        .path("NewStateValue")
                        .asString())
                .isEqualTo("ALARM");
        long sequence = node.log.state().sequence();
        pass(25);
        assertThat(node.log.state().sequence()).isEqualTo(sequence);
        assertThat(posts).hasSize(1);
        assertThat(watch.describeAlarmHistory().alarmHistoryItems())
                .extracting(AlarmHistoryItem::historyItemTypeAsString)
                .containsExactly("Action", "StateUpdate", "ConfigurationUpdate");
        assertThat(watch.describeAlarmsForMetric(r -> r.namespace("Shop").metricName("queue"))
                        .metricAlarms())
                .hasSize(1);
    }

    @Test
    void anotherNodeSendsWhatWasPending() throws IOException {
        subscribe(Map.of());
        put("queue", topic);
        set("queue", "ALARM");
        assertThat(posts).isEmpty();
        TestNode next = node.successor(Duration.ZERO);
        listen(next);
        next.time.advance(Duration.ofSeconds(5));
        assertThat(posts).hasSize(1);
    }

    @Test
    void disabledActionsAndInvalidAlarmsDoNothing() {
        subscribe(Map.of());
        put("queue", topic);
        watch.disableAlarmActions(r -> r.alarmNames("queue"));
        set("queue", "ALARM");
        pass(5);
        assertThat(posts).isEmpty();
        assertThatThrownBy(() -> put("bad", "arn:aws:automate:us-east-1:ec2:stop"))
                .hasMessageContaining("arn:aws:automate");
        assertThatThrownBy(() -> watch.putMetricAlarm(alarm("bad")
                        .metrics(MetricDataQuery.builder()
                                .id("e")
                                .expression("m9 +")
                                .period(60)
                                .build())
                        .build()))
                .isInstanceOf(CloudWatchException.class);
        assertThat(watch.describeAlarms().metricAlarms()).hasSize(1);
    }

    @Test
    void aCompositeFollowsItsChildrenAndWaitsForItsSuppressor() {
        subscribe(Map.of());
        Stream.of("a", "b", "maintenance").forEach(this::put);
        watch.putCompositeAlarm(r -> r.alarmName("both")
                .alarmRule("ALARM(a) AND ALARM(b)")
                .alarmActions(topic)
                .actionsSuppressor("maintenance")
                .actionsSuppressorWaitPeriod(0)
                .actionsSuppressorExtensionPeriod(10));
        watch.putCompositeAlarm(r -> r.alarmName("top").alarmRule("ALARM(both)"));
        assertThatThrownBy(
                        () -> watch.putCompositeAlarm(r -> r.alarmName("both").alarmRule("ALARM(top)")))
                .hasMessageContaining("depend on itself");
        assertThatThrownBy(() -> watch.deleteAlarms(r -> r.alarmNames("a"))).hasMessageContaining("depending on it");
        Stream.of("a", "b", "maintenance").forEach(name -> set(name, "ALARM"));
        pass(5);
        assertThat(watch.describeAlarms(
                                r -> r.alarmTypes(AlarmType.COMPOSITE_ALARM).stateValue("ALARM"))
                        .compositeAlarms())
                .hasSize(2);
        set("maintenance", "OK");
        pass(5);
        assertThat(posts).isEmpty();
        pass(10);
        assertThat(posts).hasSize(1);
    }

    @Test
    void promQlIsForListedAccountsAndHasNoDataWhilePrometheusIsDown() {
        node.context.metrics().bind(new Prometheus("http://127.0.0.1:1", Set.of(TestNode.ACCOUNT), (_, _, form, _) -> {
            posts.add(form);
            return CompletableFuture.completedFuture(new WebhookClient.Response(
                    status,
                    status != 200
                            ? "down"
                            : "{\"status\":\"success\",\"data\":{\"result\":[{\"values\":[[%s,\"7\"]]}]}}"
                                    .formatted(form.replaceAll(".*&end=(\\d+).*", "$1"))));
        }));
        PutMetricAlarmRequest request = alarm("queue")
                .metrics(MetricDataQuery.builder()
                        .id("q")
                        .expression("PROMQL('sum(jobs)')")
                        .period(10)
                        .build())
                .build();
        assertThatThrownBy(() -> node.client(CloudWatchClient.builder(), TestNode.REGION, "111122223333")
                        .putMetricAlarm(request))
                .hasMessageContaining("prometheus-accounts");
        watch.putMetricAlarm(request);
        pass(6);
        assertThat(posts.getFirst()).startsWith("query=sum%28jobs%29&");
        assertThat(describe("queue").stateValue()).isEqualTo(StateValue.ALARM);
        status = 503;
        pass(6);
        assertThat(describe("queue").stateValue()).isEqualTo(StateValue.INSUFFICIENT_DATA);
        assertThat(describe("queue").stateReason()).contains("status 503");
    }

    @Test
    void aRawFilteredMessageIsRetriedThreeTimes() {
        subscribe(Map.of(
                "RawMessageDelivery",
                "true",
                "FilterPolicyScope",
                "MessageBody",
                "FilterPolicy",
                "{\"level\":[\"high\"]}"));
        status = 500;
        Stream.of("{\"level\":\"low\"}", "{\"level\":\"high\"}")
                .forEach(text -> sns.publish(r -> r.topicArn(topic).message(text)));
        pass(120);
        assertThat(posts).hasSize(4).containsOnly("{\"level\":\"high\"}");
    }

    @Test
    void aFullQueueThrottlesPublishersAndLosesNothing() {
        subscribe(Map.of());
        Runnable publish = () -> sns.publish(r -> r.topicArn(topic).message("x".repeat(256 << 10)));
        IntStream.range(0, 15).forEach(_ -> publish.run());
        assertThatThrownBy(publish::run).hasMessageContaining("waiting for delivery");
        pass(5);
        assertThat(posts).hasSize(15);
        publish.run();
    }
}
