package io.gantry.simulator.load;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.simulator.log.LogNode;
import io.gantry.simulator.node.World;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupTuple;

/** Creates the load balancer, with two target groups, of the first user's awsvpc service. */
final class Balancers {
    private static final String SERVICE = "u1-s2";
    private static final String ARN = "arn:aws:elasticloadbalancing:us-east-1:123456789012:";
    private static final String BALANCER = ARN + "loadbalancer/app/web/1";
    private static final String LISTENER = ARN + "listener/app/web/1/1";
    private static final String BLUE = ARN + "targetgroup/blue/1";
    private static final String GREEN = ARN + "targetgroup/green/1";
    private static final long RETRY_NANOS = Duration.ofSeconds(2).toNanos();

    private Balancers() {}

    static List<LoadBalancer> of(String service) {
        return service.equals(SERVICE)
                ? List.of(LoadBalancer.builder()
                        .targetGroupArn(BLUE)
                        .containerName("main")
                        .containerPort(80)
                        .advancedConfiguration(
                                a -> a.alternateTargetGroupArn(GREEN).productionListenerRule(LISTENER))
                        .build())
                : List.of();
    }

    /** Proposes the rows until a node has them. */
    static void create(World world) {
        for (LogNode node : world.group().running()) {
            State state = node.state();
            if (ElbState.LISTENERS.find(state, LISTENER) != null) {
                return;
            }
            if (state.realm() != null && node.role().leading()) {
                String vpc = DefaultVpc.id(state);
                Stream.of(balancer(vpc), group(BLUE, vpc), group(GREEN, vpc), listener())
                        .forEach(row -> {
                            var _ = node.submit(new ResourceCommands.PutResource(row));
                        });
            }
        }
        world.eventQueue().after(RETRY_NANOS, () -> create(world));
    }

    private static Resource<?> balancer(String vpc) {
        var balancer = software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer.builder()
                .loadBalancerArn(BALANCER)
                .loadBalancerName("web")
                .vpcId(vpc)
                .build();
        return Resource.of(BALANCER, new ElbState.BalancerRow(balancer, Map.of()));
    }

    private static Resource<?> group(String arn, String vpc) {
        var group = TargetGroup.builder()
                .targetGroupArn(arn)
                .targetGroupName(arn.split("/", -1)[1])
                .vpcId(vpc)
                .protocol("HTTP")
                .protocolVersion("HTTP1")
                .targetType("ip")
                .healthCheckIntervalSeconds(5)
                .unhealthyThresholdCount(2)
                .build();
        return Resource.of(arn, new ElbState.GroupRow(group, Map.of("deregistration_delay.timeout_seconds", "10")));
    }

    private static Resource<?> listener() {
        var blue = TargetGroupTuple.builder().targetGroupArn(BLUE).weight(1).build();
        var listener = Listener.builder()
                .listenerArn(LISTENER)
                .loadBalancerArn(BALANCER)
                .port(80)
                .protocol("HTTP")
                .defaultActions(Action.builder()
                        .type("forward")
                        .forwardConfig(f -> f.targetGroups(blue))
                        .build())
                .build();
        return Resource.of(LISTENER, new ElbState.ListenerRow(listener, Map.of(), List.of()))
                .withReferences(Stream.of(
                                ElbState.BALANCERS.reference(BALANCER),
                                ElbState.GROUPS.reference(BLUE),
                                ElbState.GROUPS.reference(GREEN))
                        .toList());
    }
}
