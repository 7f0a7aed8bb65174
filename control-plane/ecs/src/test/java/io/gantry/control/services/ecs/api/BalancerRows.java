package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.elb.core.ElbState;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupTuple;

/** Stores a load balancer with listeners and target groups, whose deregistration delay is 60 s. */
final class BalancerRows {
    private static final String ARN = "arn:aws:elasticloadbalancing:us-east-1:123456789012:";
    private static final String BALANCER = ARN + "loadbalancer/app/web/1";

    /** Of type ip; both listeners forward to it. */
    static final String BLUE = ARN + "targetgroup/blue/1";

    /** Of type ip; no listener forwards to it. */
    static final String GREEN = ARN + "targetgroup/green/1";

    /** Of type instance. */
    static final String HOSTS = ARN + "targetgroup/hosts/1";

    static final String PRODUCTION = ARN + "listener/app/web/1/80";
    static final String TEST = ARN + "listener/app/web/1/81";

    private BalancerRows() {}

    static void create(Function<Command, Reply> log, String vpc) {
        var balancer = LoadBalancer.builder()
                .loadBalancerArn(BALANCER)
                .loadBalancerName("web")
                .vpcId(vpc)
                .build();
        put(log, Resource.of(BALANCER, new ElbState.BalancerRow(balancer, Map.of())));
        for (String arn : List.of(BLUE, GREEN, HOSTS)) {
            var group = TargetGroup.builder()
                    .targetGroupArn(arn)
                    .targetGroupName(arn.split("/", -1)[1])
                    .vpcId(vpc)
                    .protocol("HTTP")
                    .protocolVersion("HTTP1")
                    .healthCheckIntervalSeconds(30)
                    .unhealthyThresholdCount(2)
                    .targetType(arn.equals(HOSTS) ? "instance" : "ip")
                    .build();
            put(
                    log,
                    Resource.of(
                            arn, new ElbState.GroupRow(group, Map.of("deregistration_delay.timeout_seconds", "60"))));
        }
        listen(log, 80, BLUE);
        listen(log, 81, BLUE);
        listen(log, 82, HOSTS);
    }

    static void listen(Function<Command, Reply> log, int port, String group) {
        String arn = ARN + "listener/app/web/1/" + port;
        var tuple = TargetGroupTuple.builder().targetGroupArn(group).weight(1).build();
        var action = Action.builder()
                .type("forward")
                .forwardConfig(f -> f.targetGroups(tuple))
                .build();
        var listener = Listener.builder()
                .listenerArn(arn)
                .loadBalancerArn(BALANCER)
                .port(port)
                .protocol("HTTP")
                .defaultActions(action)
                .build();
        put(
                log,
                Resource.of(arn, new ElbState.ListenerRow(listener, Map.of(), List.of()))
                        .withReferences(List.of(ElbState.GROUPS.reference(group))));
    }

    private static void put(Function<Command, Reply> log, Resource<?> row) {
        assertThat(log.apply(new ResourceCommands.PutResource(row))).isInstanceOf(ResourceCommands.Stored.class);
    }
}
