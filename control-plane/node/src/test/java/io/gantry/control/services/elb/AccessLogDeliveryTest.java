package io.gantry.control.services.elb;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.AccessLogs;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.TestNode;
import io.gantry.control.TestUsers;
import io.gantry.control.admin.WorkerKeyCalls;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.elb.core.BalancerConfigs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.Delivery;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerAttribute;
import software.amazon.awssdk.services.s3.S3Client;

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
        String arn = "arn:aws:logs:%s:%s:log-group:%s:*".formatted(TestNode.REGION, TestNode.ACCOUNT, group);
        return logs.putDeliveryDestination(r -> r.name(name)
                        .outputFormat(format)
                        .deliveryDestinationConfiguration(c -> c.destinationResourceArn(arn)))
                .deliveryDestination()
                .arn();
    }

    private Delivery deliver(String destination) {
        return logs.createDelivery(r -> r.deliverySourceName("web")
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
        assertRejected("ConflictException", "A delivery uses", () -> logs.deleteDeliverySource(r -> r.name("web")));

        logs.deleteDelivery(r -> r.id(delivery.id()));
        assertThat(groups(balancer)).isEmpty();
        logs.deleteDeliverySource(r -> r.name("web"));
        logs.deleteDeliveryDestination(r -> r.name("group"));
        assertThat(logs.describeDeliverySources(_ -> {}).deliverySources()).isEmpty();
        assertThat(logs.describeDeliveryDestinations(_ -> {}).deliveryDestinations())
                .isEmpty();
    }

    @Test
    void whatCannotBeDeliveredIsRejected() {
        logs.createLogGroup(r -> r.logGroupName("g"));
        String network = fixture.balancer("tcp", "network");
        assertRejected("ValidationException", "application load balancer", () -> source("tcp", network));
        assertRejected("ResourceNotFoundException", "log group", () -> destination("d", "absent", null));
        assertRejected("ValidationException", "outputFormat", () -> destination("d", "g", "json"));
        assertRejected("ResourceNotFoundException", "delivery source", () -> deliver(destination("d", "g", null)));
        source("web", balancer);
        assertRejected("ConflictException", "already exists", () -> source("second", balancer));

        var guest = fixture.node.client(CloudWatchLogsClient.builder(), TestNode.REGION, "210987654321");
        assertRejected(
                "ValidationException",
                "home account",
                () -> guest.putDeliverySource(r -> r.name("web")
                        .logType("ALB_ACCESS_LOGS")
                        .resourceArn(balancer.replace(TestNode.ACCOUNT, "210987654321"))));
    }

    @Test
    void aWorkerWritesOnlyTheLogsOfBalancersThatItHosts() {
        TestNode node = fixture.node;
        node.client(EcsClient.builder()).createCluster(r -> r.clusterName("default"));
        CloudWatchLogsClient host = worker(
                "host",
                Map.of(VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2.1:8703", BalancerNode.RANGE_ATTRIBUTE, "192.0.2.224/28"));
        CloudWatchLogsClient other = worker("other", Map.of());
        node.time.advance(Duration.ofSeconds(1));
        String hosted = fixture.balancer("shop", "application");
        node.time.advance(Duration.ofSeconds(1));
        logs.createLogGroup(r -> r.logGroupName("g"));
        logs.createLogGroup(r -> r.logGroupName("private"));
        source("web", hosted);
        deliver(destination("d", "g", null));

        String stream = hosted.replaceFirst(".*:loadbalancer/", "") + "/1";
        host.createLogStream(r -> r.logGroupName("g").logStreamName(stream));
        var event = InputLogEvent.builder()
                .timestamp(node.time.nowMillis())
                .message("line")
                .build();
        host.putLogEvents(r -> r.logGroupName("g").logStreamName(stream).logEvents(event));
        assertThat(logs.getLogEvents(r -> r.logGroupName("g").logStreamName(stream))
                        .events())
                .hasSize(1);
        String denied = "AccessDeniedException";
        assertRejected(
                denied,
                "logs:PutLogEvents",
                () -> other.putLogEvents(
                        r -> r.logGroupName("g").logStreamName(stream).logEvents(event)));
        assertRejected(
                denied,
                "logs:CreateLogStream",
                () -> host.createLogStream(r -> r.logGroupName("private").logStreamName(stream)));
        assertRejected(
                denied,
                "logs:CreateLogStream",
                () -> host.createLogStream(r -> r.logGroupName("g").logStreamName("app/web/1")));
    }

    private CloudWatchLogsClient worker(String name, Map<String, String> attributes) {
        TestNode node = fixture.node;
        var key = new WorkerKeyCalls(node.log, node.log, node.context.random())
                .create(new AccountRegion(TestNode.REGION, TestNode.ACCOUNT), "default", name);
        var credentials = AwsBasicCredentials.create(key.id(), key.secret());
        fixture.connectWorker(node.client(EcsClient.builder(), TestNode.REGION, credentials), attributes);
        return node.client(CloudWatchLogsClient.builder(), TestNode.REGION, credentials);
    }

    @Test
    void listingsApplyTheirFilters() {
        logs.createLogGroup(r -> r.logGroupName("g"));
        String source = source("web", balancer);
        source("other", fixture.balancer("other", "application"));
        String destination = destination("first", "g", "plain");
        destination("second", "g", "plain");
        Delivery delivery = deliver(destination);
        assertThat(logs.describeDeliverySources(r -> r.resourceArns(balancer)).deliverySources())
                .extracting(each -> each.arn())
                .containsExactly(source);
        assertThat(logs.describeDeliveryDestinations(r -> r.names("first")).deliveryDestinations())
                .extracting(each -> each.arn())
                .containsExactly(destination);
        assertThat(logs.describeDeliveries(r -> r.deliverySourceNames("web")).deliveries())
                .containsExactly(delivery);
        assertThat(logs.describeDeliveries(r -> r.deliverySourceNames("other")).deliveries())
                .isEmpty();
    }

    @Test
    void aDeliveryNeedsAResourcePolicyOrThePermissionToWriteOne() {
        logs.createLogGroup(r -> r.logGroupName("g"));
        logs.createLogGroup(r -> r.logGroupName("private"));
        source("web", balancer);
        String destination = destination("d", "g", null);
        String prefix = "arn:aws:logs:us-east-1:123456789012:log-group:";
        var user = fixture.node.client(
                CloudWatchLogsClient.builder(),
                TestNode.REGION,
                TestUsers.denied(fixture.node, "logs:PutResourcePolicy", "*"));
        Runnable create =
                () -> user.createDelivery(r -> r.deliverySourceName("web").deliveryDestinationArn(destination));
        assertRejected("AccessDeniedException", "logs:PutResourcePolicy", create::run);

        String policy =
                "{'Statement':{'Effect':'Allow','Action':'logs:*','Resource':'%sg:log-stream:*','Principal':{'Service':'delivery.logs.amazonaws.com'}}}"
                        .formatted(prefix)
                        .replace('\'', '"');
        logs.putResourcePolicy(r -> r.policyName("p").policyDocument(policy));
        create.run();
        assertRejected(
                "AccessDeniedException",
                "logs:PutResourcePolicy",
                () -> user.putDeliveryDestination(r -> r.name("d")
                        .deliveryDestinationConfiguration(c -> c.destinationResourceArn(prefix + "private"))));
        assertThat(groups(balancer)).containsExactly("g");
    }

    @Test
    void eachLineReachesTheBucketOnce() throws IOException {
        TestNode node = fixture.node;
        node.settlesBeforeWaiting = true;
        S3Client s3 = node.client(S3Client.builder().forcePathStyle(true));
        var attributes = Map.of("enabled", "true", "bucket", "logs", "prefix", "web").entrySet().stream()
                .map(each -> LoadBalancerAttribute.builder()
                        .key("access_logs.s3." + each.getKey())
                        .value(each.getValue())
                        .build())
                .toList();
        Runnable enable = () -> fixture.elb.modifyLoadBalancerAttributes(
                r -> r.loadBalancerArn(balancer).attributes(attributes));
        assertRejected("InvalidConfigurationRequest", "bucket 'logs'", enable::run);
        s3.createBucket(r -> r.bucket("logs"));
        enable.run();
        String group = groups(balancer).getFirst();
        String stream = balancer.replaceFirst(".*:loadbalancer/", "") + "/1";
        logs.createLogStream(r -> r.logGroupName(group).logStreamName(stream));
        long start = node.time.nowMillis();
        // The second line arrives late, as after an outage.
        for (int line : List.of(1, 2)) {
            logs.putLogEvents(r -> r.logGroupName(group)
                    .logStreamName(stream)
                    .logEvents(InputLogEvent.builder()
                            .timestamp(start + line)
                            .message("line " + line)
                            .build()));
            node.time.advance(Duration.ofMinutes(11));
        }
        var files = new ArrayList<String>();
        for (var object : s3.listObjectsV2(r ->
                        r.bucket("logs").prefix("web/AWSLogs/123456789012/elasticloadbalancing/us-east-1/2027/01/15/"))
                .contents()) {
            try (var in = new GZIPInputStream(s3.getObject(r -> r.bucket("logs").key(object.key())))) {
                files.add(new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        assertThat(files).containsExactlyInAnyOrder("line 1\n", "line 2\n");

        int delivered = s3.listObjectsV2(r -> r.bucket("logs")).keyCount();
        s3.putBucketPolicy(r -> r.bucket("logs").policy("""
                {"Statement": {"Effect": "Deny", "Action": "s3:PutObject", "Resource": "arn:aws:s3:::logs/*",
                 "Principal": {"Service": "logdelivery.elasticloadbalancing.amazonaws.com"}}}"""));
        logs.putLogEvents(r -> r.logGroupName(group)
                .logStreamName(stream)
                .logEvents(InputLogEvent.builder()
                        .timestamp(node.time.nowMillis())
                        .message("line 3")
                        .build()));
        node.time.advance(Duration.ofMinutes(11));
        assertThat(s3.listObjectsV2(r -> r.bucket("logs")).keyCount()).isEqualTo(delivered);
    }
}
