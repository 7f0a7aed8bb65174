package io.gantry.control.services.elb;

import static io.gantry.control.services.elb.ElbFixture.assertRejected;
import static io.gantry.control.services.elb.ElbFixture.forward;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.traffic.TargetReport;
import io.gantry.control.services.elb.core.BalancerConfigs;
import io.gantry.control.services.elb.core.Targets;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealth;

@SuppressWarnings("unchecked") // The SDK takes arrays of generic consumers.
class TargetGroupsTest {
    private static final TargetDescription TARGET =
            TargetDescription.builder().id("10.0.1.9").build();

    private final ElbFixture fixture = new ElbFixture();
    private final ElasticLoadBalancingV2Client elb = fixture.elb;

    private static String healthCheck(TargetGroup group) {
        return "%s %s %s %d/%d"
                .formatted(
                        group.healthCheckProtocol(),
                        group.healthCheckPath(),
                        group.matcher() == null ? null : group.matcher().httpCode(),
                        group.healthCheckTimeoutSeconds(),
                        group.healthCheckIntervalSeconds());
    }

    @Test
    void healthChecksHaveTheDefaultsOfTheirProtocol() {
        assertThat(healthCheck(fixture.group("http", _ -> {}))).isEqualTo("HTTP / 200 5/30");
        assertThat(fixture.group("grpc", r -> r.protocolVersion("GRPC"))
                        .matcher()
                        .grpcCode())
                .isEqualTo("12");
        assertThat(fixture.group("empty", r -> r.protocolVersion("")).protocolVersion())
                .isEqualTo("HTTP1");
        TargetGroup tcp = fixture.group("tcp", r -> r.protocol("TCP"));
        assertThat(healthCheck(tcp)).isEqualTo("TCP null null 10/30");
        assertThat(healthCheck(elb.modifyTargetGroup(
                                r -> r.targetGroupArn(tcp.targetGroupArn()).healthCheckProtocol("HTTP"))
                        .targetGroups()
                        .getFirst()))
                .isEqualTo("HTTP / 200-399 10/30");
    }

    @Test
    void invalidAndUnsupportedGroupsAreRejected() {
        assertThat(fixture.group("app")).isEqualTo(fixture.group("app"));
        assertRejected("DuplicateTargetGroupName", "'app'", () -> fixture.group("app", r -> r.port(1)));
        assertRejected("ValidationError", "'lambda'", () -> fixture.group("g", r -> r.targetType("lambda")));
        assertRejected(
                "ValidationError",
                "smaller than the interval",
                () -> fixture.group("g", r -> r.healthCheckIntervalSeconds(5)));
        assertRejected(
                "ValidationError",
                "'200-499'",
                () -> fixture.group("g", r -> r.matcher(matcher -> matcher.httpCode("200,300-500"))));
        assertRejected("ValidationError", "path", () -> fixture.group("g", r -> r.healthCheckPath("/ HTTP/1.1\r\n")));
        String tcp = fixture.group("tcp", r -> r.protocol("TCP")).targetGroupArn();
        assertRejected(
                "ValidationError", "not supported", () -> setAttribute(tcp, "preserve_client_ip.enabled", "true"));
    }

    private void setAttribute(String arn, String key, String value) {
        elb.modifyTargetGroupAttributes(
                r -> r.targetGroupArn(arn).attributes(a -> a.key(key).value(value)));
    }

    private String health(String group) {
        TargetHealth health = elb.describeTargetHealth(
                        r -> r.targetGroupArn(group).targets(TARGET))
                .targetHealthDescriptions()
                .getFirst()
                .targetHealth();
        return health.stateAsString() + ' ' + health.reasonAsString();
    }

    @Test
    void aTargetPassesThroughTheStatesOfAws() {
        String group = fixture.group("app");
        setAttribute(group, "deregistration_delay.timeout_seconds", "5");
        elb.registerTargets(r -> r.targetGroupArn(group).targets(TARGET));
        assertThat(health(group)).isEqualTo("unused Target.NotInUse");
        String balancer = fixture.balancer("web", "application");
        fixture.listener(balancer, 80, forward(group));
        assertThat(health(group)).isEqualTo("initial Elb.InitialHealthChecking");
        var target = BalancerConfigs.render(fixture.node.log.state(), balancer, _ -> null)
                .targetGroups()
                .getFirst()
                .targets()
                .getFirst();
        assertThat(List.of(target.address(), target.port(), target.inVpc())).containsExactly("10.0.1.9", 8080, true);
        fixture.node.submit(new Targets.ReportHealth(
                List.of(new TargetReport(target.key(), false, "Target.Timeout", "Request timed out"))));
        assertThat(health(group)).isEqualTo("unhealthy Target.Timeout");
        fixture.node.submit(new Targets.ReportHealth(List.of(new TargetReport(target.key(), true, null, null))));
        assertThat(health(group)).isEqualTo("healthy null");
        elb.deregisterTargets(r -> r.targetGroupArn(group).targets(TARGET));
        fixture.node.time.advance(Duration.ofSeconds(4));
        assertThat(health(group)).isEqualTo("draining Target.DeregistrationInProgress");
        fixture.node.time.advance(Duration.ofSeconds(2));
        assertThat(health(group)).isEqualTo("unused Target.NotRegistered");
    }

    @Test
    void onlyAddressesOfTheVpcCanBeRegistered() {
        String group = fixture.group("app");
        for (String id : List.of(
                "127.0.0.1",
                "0.0.0.0",
                "169.254.169.254",
                "192.168.1.10",
                "10.0.0.2",
                "10.0.0.255",
                "10.0.9.9",
                "010.0.1.9",
                "10.0.265",
                "::1",
                "localhost")) {
            assertRejected(
                    "InvalidTarget",
                    id,
                    () -> elb.registerTargets(r -> r.targetGroupArn(group)
                            .targets(TARGET, TargetDescription.builder().id(id).build())));
        }
        assertThat(elb.describeTargetHealth(r -> r.targetGroupArn(group)).targetHealthDescriptions())
                .isEmpty();
    }

    @Test
    void aHostPortThatNoTaskPublishesCannotBeCalled() {
        String group = fixture.group("app", r -> r.targetType("instance")).targetGroupArn();
        assertRejected(
                "InvalidTarget",
                "port 8701",
                () -> elb.registerTargets(r -> r.targetGroupArn(group)
                        .targets(target -> target.id("i-1").port(8701))));
        assertRejected(
                "ValidationError",
                "traffic-port",
                () -> elb.modifyTargetGroup(r -> r.targetGroupArn(group).healthCheckPort("8701")));
    }
}
