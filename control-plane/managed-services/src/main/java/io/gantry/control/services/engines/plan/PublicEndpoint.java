package io.gantry.control.services.engines.plan;

import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import io.gantry.control.services.engines.core.Intent;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeleteTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.SetSecurityGroupsRequest;

/** Gives a public server a stable address: a network load balancer in front of its primary. */
final class PublicEndpoint {
    private static final Map<String, String> CLOSE_AT_ONCE = Map.of(
            "deregistration_delay.timeout_seconds", "0", "deregistration_delay.connection_termination.enabled", "true");

    private PublicEndpoint() {}

    static boolean isComplete(ServerView view) {
        var group = ElbState.GROUPS.findByName(view.state(), view.spec().id());
        return next(view) == null
                && (group == null
                        || Targets.ofGroup(view.state(), group.id())
                                .anyMatch(target -> target.health() == TargetRow.Health.HEALTHY));
    }

    /** Null if there is nothing to do. */
    static @Nullable Step next(ServerView view) {
        ServerSpec spec = view.spec();
        var balancer = ElbState.BALANCERS.findByName(view.state(), spec.id());
        var group = ElbState.GROUPS.findByName(view.state(), spec.id());
        if (!spec.network().isPublic() || spec.intent().goal() == Intent.Goal.DELETED) {
            if (balancer != null) {
                return new Step.Call(DeleteLoadBalancerRequest.builder()
                        .loadBalancerArn(balancer.id())
                        .build());
            }
            return group == null
                    ? null
                    : new Step.Call(DeleteTargetGroupRequest.builder()
                            .targetGroupArn(group.id())
                            .build());
        }
        int port = spec.network().port();
        if (group == null) {
            return new Step.Call(CreateTargetGroupRequest.builder()
                    .name(spec.id())
                    .vpcId(spec.network().vpcId())
                    .protocol("TCP")
                    .port(port)
                    .targetType("ip")
                    .healthCheckIntervalSeconds(5)
                    .healthCheckTimeoutSeconds(4)
                    .healthyThresholdCount(2)
                    .build());
        }
        if (Managed.isVisible(group)) {
            return hide(group.withModel(new ElbState.GroupRow(group.model().group(), CLOSE_AT_ONCE)));
        }
        if (balancer == null) {
            return new Step.Call(CreateLoadBalancerRequest.builder()
                    .name(spec.id())
                    .type("network")
                    .subnets(spec.network().subnets().stream().limit(1).toList())
                    .securityGroups(view.groups())
                    .build());
        }
        if (Managed.isVisible(balancer)) {
            return hide(balancer);
        }
        if (!Set.copyOf(balancer.model().balancer().securityGroups()).equals(Set.copyOf(view.groups()))) {
            return new Step.Call(SetSecurityGroupsRequest.builder()
                    .loadBalancerArn(balancer.id())
                    .securityGroups(view.groups())
                    .build());
        }
        var listener =
                ElbState.listeners(view.state(), balancer.id()).findFirst().orElse(null);
        if (listener == null) {
            return new Step.Call(CreateListenerRequest.builder()
                    .loadBalancerArn(balancer.id())
                    .protocol("TCP")
                    .port(port)
                    .defaultActions(Action.builder()
                            .type("forward")
                            .targetGroupArn(group.id())
                            .build())
                    .build());
        }
        if (Managed.isVisible(listener)) {
            return hide(listener);
        }
        return listener.model().listener().port() == port
                ? retarget(view, group.id())
                : new Step.Call(ModifyListenerRequest.builder()
                        .listenerArn(listener.id())
                        .port(port)
                        .build());
    }

    private static Step hide(Resource<?> row) {
        return new Step.Commit(new ResourceCommands.PutResource(row.withTags(Managed.TAGS)));
    }

    private static @Nullable Step retarget(ServerView view, String groupArn) {
        String address = view.address();
        int port = view.spec().network().port();
        List<TargetRow> targets = Targets.ofGroup(view.state(), groupArn)
                .filter(target -> target.health() != TargetRow.Health.DRAINING)
                .toList();
        List<String> stale = targets.stream()
                .filter(target -> !target.address().equals(address) || target.port() != port)
                .map(TargetRow::key)
                .toList();
        if (!stale.isEmpty()) {
            return new Step.Commit(new ElbCommands.DeregisterTargets(stale));
        }
        return address != null && targets.isEmpty()
                ? new Step.Commit(new ElbCommands.RegisterTargets(
                        groupArn, List.of(new ElbCommands.Registration(address, port, address, true))))
                : null;
    }
}
