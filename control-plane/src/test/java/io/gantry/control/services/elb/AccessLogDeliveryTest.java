package io.gantry.control.services.elb;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.AccessLogs;
import io.gantry.control.TestNode;
import io.gantry.control.services.elb.core.BalancerConfigs;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.Delivery;

final class AccessLogDeliveryTest {
    private final ElbFixture fixture = new ElbFixture();
    private final CloudWatchLogsClient logs = fixture.node.client(CloudWatchLogsClient.builder());
    private final String balancer = fixture.balancer("web", "application");

    private String source(String name, String arn) {
        return logs.putDeliverySource(r -> r.name(name).resourceArn(arn).logType("ALB_ACCESS_LOGS"))
                .deliverySource()
                .arn();
    }

    private String destination(String name, String group, String format) {
        String arn =
                "arn:aws:logs:%s:%s:log-group:%s:*"
                        .formatted(TestNode.REGION, TestNode.ACCOUNT, group);
        return logs.putDeliveryDestination(
                        r ->
                                r.name(name)
                                        .outputFormat(format)
                                        .deliveryDestinationConfiguration(
                                                c -> c.destinationResourceArn(arn)))
                .deliveryDestination()
                .arn();
    }

    private Delivery deliver(String destination) {
        return logs.createDelivery(
                        r ->
                                r.deliverySourceName("web")
                                        .deliveryDestinationArn(destination)
                                        .tags(Map.of("team", "shop")))
                .delivery();
    }

    private List<String> groups(String arn) {
        return AccessLogs.groups(BalancerConfigs.render(fixture.node.log.state(), arn, _ -> null));
    }

    @Test
    void aDeliveryTurnsTheLogsOfItsBalancerOnAndOff() {
        logs.createLogGroup(r -> r.logGroupName("/alb/web"));
        String source = source("web", balancer);
        String destination = destination("group", "/alb/web", "plain");
        assertThat(groups(balancer)).isEmpty();

        Delivery delivery = deliver(destination);
        assertThat(groups(balancer)).containsExactly("/alb/web");
        assertThat(groups(fixture.balancer("other", "application"))).isEmpty();
        assertThat(logs.describeDeliveries(_ -> {}).deliveries()).containsExactly(delivery);
        assertThat(logs.listTagsForResource(r -> r.resourceArn(delivery.arn())).tags())
                .isEqualTo(Map.of("team", "shop"));
        logs.tagResource(r -> r.resourceArn(source).tags(Map.of("a", "b")));
        assertThat(logs.getDeliverySource(r -> r.name("web")).deliverySource().tags())
                .isEqualTo(Map.of("a", "b"));
        assertRejected("ConflictException", "already exists", () -> deliver(destination));
        assertRejected(
                "ConflictException",
                "A delivery uses",
                () -> logs.deleteDeliverySource(r -> r.name("web")));

        logs.deleteDelivery(r -> r.id(delivery.id()));
        assertThat(groups(balancer)).isEmpty();
        logs.deleteDeliverySource(r -> r.name("web"));
        logs.deleteDeliveryDestination(r -> r.name("group"));
        assertThat(logs.describeDeliverySources(_ -> {}).deliverySources()).isEmpty();
        assertThat(logs.describeDeliveryDestinations(_ -> {}).deliveryDestinations()).isEmpty();
    }

    @Test
    void whatCannotBeDeliveredIsRejected() {
        logs.createLogGroup(r -> r.logGroupName("g"));
        String network = fixture.balancer("tcp", "network");
        assertRejected(
                "ValidationException", "application load balancer", () -> source("tcp", network));
        assertRejected(
                "ResourceNotFoundException", "log group", () -> destination("d", "absent", null));
        assertRejected("ValidationException", "outputFormat", () -> destination("d", "g", "json"));
        assertRejected(
                "ResourceNotFoundException",
                "delivery source",
                () -> deliver(destination("d", "g", null)));
        source("web", balancer);
        assertRejected("ConflictException", "already exists", () -> source("second", balancer));

        var guest =
                fixture.node.client(
                        CloudWatchLogsClient.builder(), TestNode.REGION, "210987654321");
        assertRejected(
                "ValidationException",
                "home account",
                () ->
                        guest.putDeliverySource(
                                r ->
                                        r.name("web")
                                                .logType("ALB_ACCESS_LOGS")
                                                .resourceArn(
                                                        balancer.replace(
                                                                TestNode.ACCOUNT,
                                                                "210987654321"))));
    }
}
