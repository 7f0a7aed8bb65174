package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.api.ElbResources.GROUP;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbCommands.Registration;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.TargetRow;
import io.gantry.control.services.elb.core.Targets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeregisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetHealthRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetHealthResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RegisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealth;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/**
 * Serves the targets of target groups. A user can register only an address of the group's VPC or a port that one of
 * their tasks publishes, so a balancer never calls a service of its host.
 */
final class TargetRegistrations {

    /** A subnet begins with its own address and those of the router, the resolver and a spare. */
    private static final int RESERVED_ADDRESSES = 4;

    private final PublishedPorts ports;

    TargetRegistrations(PublishedPorts ports) {
        this.ports = ports;
    }

    void declare(ServiceApi service) {
        service.writeVoid(RegisterTargetsRequest.class, this::register)
                .on(GROUP)
                .rejects("Targets.QuicServerId");
        service.writeVoid(DeregisterTargetsRequest.class, TargetRegistrations::deregister)
                .on(GROUP);
        service.read(DescribeTargetHealthRequest.class, TargetRegistrations::describe)
                .withoutEffect("Include");
    }

    private static int port(TargetGroup group, TargetDescription target) {
        return Objects.requireNonNullElse(target.port(), group.port());
    }

    private static String key(TargetGroup group, TargetDescription target) {
        return TargetRow.key(group.targetGroupArn(), target.id(), port(group, target));
    }

    private void register(RequestContext context, RegisterTargetsRequest request) {
        TargetGroup group = GROUP.get(context, request).model().group();
        State state = context.state();
        List<Subnet> subnets = subnets(state, group);
        List<Registration> targets = request.targets().stream()
                .map(target -> registration(state, group, subnets, target))
                .toList();
        context.commit(new ElbCommands.RegisterTargets(group.targetGroupArn(), targets));
    }

    private Registration registration(State state, TargetGroup group, List<Subnet> subnets, TargetDescription target) {

        int port = port(group, target);
        if (group.targetType() == TargetTypeEnum.INSTANCE) {
            String address = ports.address(state, target.id(), port);
            if (address == null) {
                throw AwsErrors.of(
                        "InvalidTarget",
                        "'%s' is not a container instance on which a running task publishes port %d"
                                .formatted(target.id(), port));
            }
            return new Registration(target.id(), port, address, false);
        }
        if (subnetOf(subnets, target.id()) == null) {
            throw AwsErrors.of(
                    "InvalidTarget",
                    "'%s' is not an assignable IPv4 address in a subnet of VPC '%s'"
                            .formatted(target.id(), group.vpcId()));
        }
        return new Registration(target.id(), port, target.id(), true);
    }

    private static List<Subnet> subnets(View state, TargetGroup group) {
        return Ec2State.inVpc(DefaultVpc.include(state), Ec2State.SUBNETS, group.vpcId())
                .map(Resource::model)
                .toList();
    }

    /** The subnet in which an address can be assigned to an interface, or null. */
    private static @Nullable Subnet subnetOf(List<Subnet> subnets, String id) {
        IpRange address = IpRange.ipv4Block(id + "/32");
        if (address == null || address.isReserved()) {
            return null;
        }
        for (Subnet subnet : subnets) {
            IpRange range = IpRange.ipv4(subnet.cidrBlock());
            if (address.first() >= range.first() + RESERVED_ADDRESSES && address.first() < range.last()) {
                return subnet;
            }
        }
        return null;
    }

    private static void deregister(RequestContext context, DeregisterTargetsRequest request) {
        TargetGroup group = GROUP.get(context, request).model().group();
        context.commit(new ElbCommands.DeregisterTargets(
                request.targets().stream().map(target -> key(group, target)).toList()));
    }

    private static DescribeTargetHealthResponse describe(RequestContext context, DescribeTargetHealthRequest request) {
        TargetGroup group = GROUP.get(context, request).model().group();
        State state = context.state();
        boolean inUse = !ElbState.balancersOf(state, group.targetGroupArn()).isEmpty();
        List<Subnet> subnets = subnets(state, group);
        Stream<TargetDescription> targets = request.targets().isEmpty()
                ? Targets.ofGroup(state, group.targetGroupArn())
                        .map(row -> TargetDescription.builder()
                                .id(row.id())
                                .port(row.port())
                                .build())
                : request.targets().stream();
        var described = new ArrayList<TargetHealthDescription>();
        for (TargetDescription target : targets.toList()) {
            int port = port(group, target);
            Subnet subnet = subnetOf(subnets, target.id());
            String zone = subnet == null ? null : subnet.availabilityZone();
            boolean trafficPort = group.healthCheckPort().equals(HealthChecks.TRAFFIC_PORT);
            described.add(TargetHealthDescription.builder()
                    .target(each -> each.id(target.id()).port(port).availabilityZone(zone))
                    .healthCheckPort(trafficPort ? String.valueOf(port) : group.healthCheckPort())
                    .targetHealth(health(state.get(Targets.TABLE, key(group, target)), inUse))
                    .build());
        }
        return DescribeTargetHealthResponse.builder()
                .targetHealthDescriptions(described)
                .build();
    }

    private static TargetHealth health(@Nullable TargetRow target, boolean inUse) {
        if (target == null) {
            return health("unused", "Target.NotRegistered", "Target is not registered to the target group");
        }
        if (!inUse && target.health() != TargetRow.Health.DRAINING) {
            return health(
                    "unused",
                    "Target.NotInUse",
                    "Target group is not configured to receive traffic from the load balancer");
        }
        return switch (target.health()) {
            case INITIAL -> health("initial", "Elb.InitialHealthChecking", "Initial health checks in progress");
            case HEALTHY -> health("healthy", null, null);
            case UNHEALTHY -> health("unhealthy", target.reason(), target.description());
            case DRAINING ->
                health("draining", "Target.DeregistrationInProgress", "Target deregistration is in progress");
        };
    }

    private static TargetHealth health(String state, @Nullable String reason, @Nullable String description) {
        return TargetHealth.builder()
                .state(state)
                .reason(reason)
                .description(description)
                .build();
    }
}
