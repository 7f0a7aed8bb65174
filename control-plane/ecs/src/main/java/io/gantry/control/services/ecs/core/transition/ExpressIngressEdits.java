package io.gantry.control.services.ecs.core.transition;

import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2Change;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.core.command.PutExpressIngress;
import io.gantry.control.services.ecs.core.state.ExpressIngress;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.elb.core.ElbCommands;
import io.gantry.control.services.elb.core.ElbState;
import io.gantry.control.services.elb.core.ElbState.BalancerRow;
import io.gantry.control.services.elb.core.ElbState.GroupRow;
import io.gantry.control.services.elb.core.ElbState.ListenerRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import software.amazon.awssdk.services.ec2.model.SecurityGroupRule;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.AvailabilityZone;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Listener;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupTuple;

/** Writes and deletes the load balancer of an Express service, with its groups and listener. */
final class ExpressIngressEdits {
    private static final Map<String, String> TAGS = Map.of("AmazonECSManaged", "true");
    private static final String DEFAULT_PATH = "/ping";

    /** An application need not serve a path that its owner has not named. */
    private static final String DEFAULT_PATH_CODES = "200-499";

    private final Tx tx;
    private final PutExpressIngress wanted;
    private final ExpressIngress ingress;
    private final String vpcId;

    private ExpressIngressEdits(Tx tx, PutExpressIngress wanted, String vpcId) {
        this.tx = tx;
        this.wanted = wanted;
        this.vpcId = vpcId;
        ingress = new ExpressIngress(tx, wanted.service());
    }

    static Reply put(Tx tx, PutExpressIngress wanted) {
        var zones = new TreeMap<String, AvailabilityZone>();
        var vpcs = new TreeSet<String>();
        for (String id : wanted.subnets()) {
            Resource<Subnet> subnet = Ec2State.SUBNETS.find(DefaultVpc.include(tx), id);
            if (subnet == null) {
                return invalid("The subnet ID '%s' does not exist.".formatted(id));
            }
            String zone = subnet.model().availabilityZone();
            zones.putIfAbsent(
                    zone, AvailabilityZone.builder().subnetId(id).zoneName(zone).build());
            vpcs.add(subnet.model().vpcId());
        }
        Resource<BalancerRow> balancer = new ExpressIngress(tx, wanted.service()).balancer();
        if (balancer != null) {
            vpcs.add(balancer.model().balancer().vpcId());
        }
        if (vpcs.size() != 1) {
            return invalid("The subnets of an Express service must be in one VPC, which cannot change.");
        }
        var edits = new ExpressIngressEdits(tx, wanted, vpcs.first());
        Reply reply = tx.apply(Command.Atomic.of(List.of(
                edits.securityGroups(),
                new ElbCommands.Put(edits.balancer(List.copyOf(zones.values()))),
                new ElbCommands.Put(edits.group()),
                new ElbCommands.Put(edits.listener()))));
        return reply instanceof Reply.Rejected rejected ? invalid(rejected.message()) : Reply.DONE;
    }

    private static Reply invalid(String message) {
        return new Reply.Rejected("InvalidParameterException", message);
    }

    /** The tasks' group has no outbound rule, so that it does not widen the user's groups. */
    private Command securityGroups() {
        String front = ingress.balancerSecurityGroup();
        String back = ingress.taskSecurityGroup();
        var rows = new ArrayList<Resource<?>>();
        if (Ec2State.GROUPS.find(tx, front) == null) {
            rows.add(VpcRows.group(front, vpcId, ingress.name(), "Load balancer of an Express service")
                    .withTags(TAGS));
            rows.add(VpcRows.defaultEgress(front));
            rows.add(inbound(
                    front,
                    SecurityGroupRule.builder()
                            .fromPort(wanted.port())
                            .toPort(wanted.port())
                            .cidrIpv4("0.0.0.0/0")));
        }
        if (wanted.awsvpc() && Ec2State.GROUPS.find(tx, back) == null) {
            rows.add(VpcRows.group(back, vpcId, ingress.name() + "-tasks", "Tasks of an Express service")
                    .withTags(TAGS));
            rows.add(inbound(
                    back,
                    SecurityGroupRule.builder()
                            .fromPort(0)
                            .toPort(65_535)
                            .referencedGroupInfo(peer -> peer.groupId(front))));
        }
        return ec2Change(
                tx,
                rows.stream().<Command>map(ResourceCommands.PutResource::new).toList());
    }

    private static Resource<SecurityGroupRule> inbound(String group, SecurityGroupRule.Builder rule) {
        return VpcRows.rule(
                Ec2Ids.derive("sgr", group + "/in"),
                rule.groupId(group).ipProtocol("tcp").isEgress(false).build());
    }

    private static Command ec2Change(Tx tx, List<Command> writes) {
        return new Ec2Change(Ec2Change.revisionOf(tx), Command.Atomic.of(writes).steps(), List.of());
    }

    private Resource<BalancerRow> balancer(List<AvailabilityZone> zones) {
        Resource<BalancerRow> row = ingress.balancer();
        if (row == null) {
            var created = LoadBalancer.builder()
                    .loadBalancerArn(ingress.balancerArn())
                    .loadBalancerName(ingress.name())
                    .type("application")
                    .vpcId(vpcId)
                    .securityGroups(ingress.balancerSecurityGroup())
                    .ipAddressType("ipv4");
            row = Resource.of(ingress.balancerArn(), new BalancerRow(created.build(), Map.of()))
                    .withTags(TAGS);
        }
        var changed = row.model().balancer().toBuilder()
                .availabilityZones(zones)
                .scheme(wanted.isPublic() ? "internet-facing" : "internal");
        return row.withModel(new BalancerRow(changed.build(), row.model().attributes()));
    }

    private Resource<GroupRow> group() {
        Resource<GroupRow> row = ingress.group(wanted.awsvpc());
        if (row == null) {
            Resource<GroupRow> other = ingress.group(!wanted.awsvpc());
            String arn = ingress.groupArn(wanted.awsvpc());
            var created = (other == null ? defaultGroup() : other.model().group().toBuilder())
                    .targetGroupArn(arn)
                    .targetGroupName(ingress.groupName(wanted.awsvpc()))
                    .targetType(wanted.awsvpc() ? "ip" : "instance")
                    .vpcId(vpcId);
            row = Resource.of(arn, new GroupRow(created.build(), Map.of("deregistration_delay.timeout_seconds", "30")))
                    .withTags(TAGS);
        }
        TargetGroup group = row.model().group();
        String path = wanted.healthCheckPath();
        if (path != null && !path.equals(group.healthCheckPath())) {
            group = group.toBuilder()
                    .healthCheckPath(path)
                    .matcher(m -> m.httpCode("200"))
                    .build();
        }
        return row.withModel(new GroupRow(group, row.model().attributes()));
    }

    private TargetGroup.Builder defaultGroup() {
        String path = wanted.healthCheckPath();
        return TargetGroup.builder()
                .protocol("HTTP")
                .protocolVersion("HTTP1")
                .port(80)
                .ipAddressType("ipv4")
                .healthCheckEnabled(true)
                .healthCheckProtocol("HTTP")
                .healthCheckPort("traffic-port")
                .healthCheckPath(path == null ? DEFAULT_PATH : path)
                .matcher(m -> m.httpCode(path == null ? DEFAULT_PATH_CODES : "200"))
                .healthCheckIntervalSeconds(10)
                .healthCheckTimeoutSeconds(5)
                .healthyThresholdCount(2)
                .unhealthyThresholdCount(3);
    }

    private Resource<ListenerRow> listener() {
        Resource<ListenerRow> row = ingress.listener();
        if (row == null) {
            var created = Listener.builder()
                    .listenerArn(ingress.listenerArn())
                    .loadBalancerArn(ingress.balancerArn())
                    .protocol("HTTP")
                    .port(wanted.port());
            row = Resource.of(ingress.listenerArn(), new ListenerRow(created.build(), Map.of(), List.of()))
                    .withTags(TAGS);
        }
        String group = ingress.groupArn(wanted.awsvpc());
        var only = TargetGroupTuple.builder().targetGroupArn(group).weight(1).build();
        Action forward = Action.builder()
                .type("forward")
                .targetGroupArn(group)
                .forwardConfig(f -> f.targetGroups(List.of(only)))
                .build();
        ListenerRow old = row.model();
        return row.withModel(new ListenerRow(
                old.listener().toBuilder().defaultActions(List.of(forward)).build(),
                old.attributes(),
                old.certificates()));
    }

    /** Keeps what the user has protected from deletion, or uses elsewhere. */
    static void delete(Tx tx, ServiceKey service) {
        var ingress = new ExpressIngress(tx, service);
        if (tx.apply(new ElbCommands.DeleteBalancer(ingress.balancerArn())) instanceof Reply.Rejection) {
            return;
        }
        for (boolean awsvpc : List.of(true, false)) {
            if (ElbState.balancersOf(tx, ingress.groupArn(awsvpc)).isEmpty()) {
                tx.apply(new ElbCommands.DeleteGroup(ingress.groupArn(awsvpc)));
            }
        }
        deleteSecurityGroup(tx, ingress.taskSecurityGroup());
        deleteSecurityGroup(tx, ingress.balancerSecurityGroup());
    }

    private static void deleteSecurityGroup(Tx tx, String id) {
        List<String> rules = Ec2State.rulesOf(tx, id).map(Resource::id).toList();
        if (Ec2State.GROUPS.find(tx, id) == null
                || !Reference.sourcesOf(tx, Ec2State.GROUPS.reference(id))
                        .map(ResourceType::idOf)
                        .allMatch(rules::contains)) {
            return;
        }
        var writes = new ArrayList<Command>();
        rules.forEach(rule -> writes.add(new ResourceCommands.DeleteResource(Ec2State.RULES.name(), rule)));
        writes.add(new ResourceCommands.DeleteResource(Ec2State.GROUPS.name(), id));
        tx.apply(ec2Change(tx, writes));
    }
}
