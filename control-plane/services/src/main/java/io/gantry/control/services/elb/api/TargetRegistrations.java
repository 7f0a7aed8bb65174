package io.gantry.control.services.elb.api;

import static io.gantry.control.services.elb.core.ElbState.GROUPS;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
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
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeregisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DeregisterTargetsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetHealthRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.DescribeTargetHealthResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RegisterTargetsRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RegisterTargetsResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealth;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetHealthDescription;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetTypeEnum;

/**
 * Serves the targets of target groups. A user can register only an address of the group's VPC or a
 * port that one of their tasks publishes, so a balancer never calls a service of its host.
 */
final class TargetRegistrations {
    /** This host, loopback, link-local, and multicast with the reserved addresses above it. */
    private static final List<IpRange> SPECIAL_RANGES =
            Stream.of("0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3")
                    .map(IpRange::ipv4)
                    .toList();

    /** A subnet begins with its own address and those of the router, the resolver and a spare. */
    private static final int RESERVED_ADDRESSES = 4;

    private final PublishedPorts ports;

    TargetRegistrations(PublishedPorts ports) {
        this.ports = ports;
    }

    void serve(Operations operations) {
        operations
                .writes(RegisterTargetsRequest.class, this::register)
                .writes(DeregisterTargetsRequest.class, TargetRegistrations::deregister)
                .reads(DescribeTargetHealthRequest.class, TargetRegistrations::describe);
    }

    private static TargetGroup group(RequestContext context, String arn) {
        return ElbRequests.get(context, GROUPS, arn).model().group();
    }

    private static int port(TargetGroup group, TargetDescription target) {
        return Objects.requireNonNullElse(target.port(), group.port());
    }

    private static String key(TargetGroup group, TargetDescription target) {
        return TargetRow.key(group.targetGroupArn(), target.id(), port(group, target));
    }

    private RegisterTargetsResponse register(
            RequestContext context, RegisterTargetsRequest request) {
        TargetGroup group = group(context, request.targetGroupArn());
        State state = context.state();
        List<Subnet> subnets = subnets(state, group);
        List<Registration> targets =
                request.targets().stream()
                        .map(target -> registration(state, group, subnets, target))
                        .toList();
        context.commit(new ElbCommands.RegisterTargets(group.targetGroupArn(), targets));
        return RegisterTargetsResponse.builder().build();
    }

    private Registration registration(
            State state, TargetGroup group, List<Subnet> subnets, TargetDescription target) {
        ElbRequests.rejectMembers(target, "QuicServerId");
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
        if (address == null || SPECIAL_RANGES.stream().anyMatch(range -> range.contains(address))) {
            return null;
        }
        for (Subnet subnet : subnets) {
            IpRange range = IpRange.ipv4(subnet.cidrBlock());
            if (address.first() >= range.first() + RESERVED_ADDRESSES
                    && address.first() < range.last()) {
                return subnet;
            }
        }
        return null;
    }

    private static DeregisterTargetsResponse deregister(
            RequestContext context, DeregisterTargetsRequest request) {
        TargetGroup group = group(context, request.targetGroupArn());
        context.commit(
                new ElbCommands.DeregisterTargets(
                        request.targets().stream().map(target -> key(group, target)).toList()));
        return DeregisterTargetsResponse.builder().build();
    }

    private static DescribeTargetHealthResponse describe(
            RequestContext context, DescribeTargetHealthRequest request) {
        TargetGroup group = group(context, request.targetGroupArn());
        State state = context.state();
        boolean inUse = !ElbState.balancersOf(state, group.targetGroupArn()).isEmpty();
        List<Subnet> subnets = subnets(state, group);
        Stream<TargetDescription> targets =
                request.targets().isEmpty()
                        ? Targets.ofGroup(state, group.targetGroupArn())
                                .map(
                                        row ->
                                                TargetDescription.builder()
                                                        .id(row.id())
                                                        .port(row.port())
                                                        .build())
                        : request.targets().stream();
        return DescribeTargetHealthResponse.builder()
                .targetHealthDescriptions(
                        targets.map(
                                        target -> {
                                            int port = port(group, target);
                                            Subnet subnet = subnetOf(subnets, target.id());
                                            return TargetHealthDescription.builder()
                                                    .target(
                                                            each ->
                                                                    each.id(target.id())
                                                                            .port(port)
                                                                            .availabilityZone(
                                                                                    subnet == null
                                                                                            ? null
                                                                                            : subnet
                                                                                                    .availabilityZone()))
                                                    .healthCheckPort(
                                                            group.healthCheckPort()
                                                                            .equals(
                                                                                    HealthChecks
                                                                                            .TRAFFIC_PORT)
                                                                    ? String.valueOf(port)
                                                                    : group.healthCheckPort())
                                                    .targetHealth(
                                                            health(
                                                                    state.get(
                                                                            Targets.TABLE,
                                                                            key(group, target)),
                                                                    inUse))
                                                    .build();
                                        })
                                .toList())
                .build();
    }

    private static TargetHealth health(@Nullable TargetRow target, boolean inUse) {
        if (target == null) {
            return health(
                    "unused",
                    "Target.NotRegistered",
                    "Target is not registered to the target group");
        }
        if (!inUse && target.health() != TargetRow.Health.DRAINING) {
            return health(
                    "unused",
                    "Target.NotInUse",
                    "Target group is not configured to receive traffic from the load balancer");
        }
        return switch (target.health()) {
            case INITIAL ->
                    health(
                            "initial",
                            "Elb.InitialHealthChecking",
                            "Initial health checks in progress");
            case HEALTHY -> health("healthy", null, null);
            case UNHEALTHY -> health("unhealthy", target.reason(), target.description());
            case DRAINING ->
                    health(
                            "draining",
                            "Target.DeregistrationInProgress",
                            "Target deregistration is in progress");
        };
    }

    private static TargetHealth health(
            String state, @Nullable String reason, @Nullable String description) {
        return TargetHealth.builder().state(state).reason(reason).description(description).build();
    }
}
