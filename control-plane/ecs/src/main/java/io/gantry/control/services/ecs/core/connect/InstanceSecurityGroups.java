package io.gantry.control.services.ecs.core.connect;

import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.ServiceConnectNamespace.Server;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.autoscaling.core.AutoScalingState;
import io.gantry.control.services.autoscaling.core.LaunchData;
import io.gantry.control.services.autoscaling.core.Machine;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.TcpRules;
import io.gantry.control.services.ec2.core.VpcNetworks;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.ResponseLaunchTemplateData;

/** Decides how the security groups of a VPC treat a container instance, which is outside it. */
public final class InstanceSecurityGroups {
    private static final int MAX_SUBNET_PREFIX = 28;

    private InstanceSecurityGroups() {}

    /** The VPC's groups that the instance's launch template names, or else its default group. */
    public static List<String> of(View view, Worker worker, String vpcId) {
        List<String> groups = launchData(view, worker)
                .flatMap(InstanceSecurityGroups::groupsOf)
                .flatMap(id -> Stream.ofNullable(Ec2State.GROUPS.find(view, id)))
                .filter(row -> row.model().vpcId().equals(vpcId))
                .map(Resource::id)
                .toList();
        return groups.isEmpty() ? List.of(VpcRows.defaultGroupId(vpcId)) : groups;
    }

    /** The inbound rules for address ranges in the groups of a launched machine; none for any other instance. */
    public static List<VpcNetwork.Rule> ingress(View stored, Worker worker) {
        var group = AutoScalingState.GROUPS.find(stored, worker.attributes().getOrDefault(Machine.GROUP_ATTRIBUTE, ""));
        if (group == null) {
            return List.of();
        }
        View view = DefaultVpc.include(stored);
        String subnets = Objects.requireNonNullElse(group.model().spec().vpcZoneIdentifier(), "");
        return VpcNetworks.rangeIngress(
                view,
                launchData(view, worker)
                        .flatMap(data -> groupIds(view, data, subnets))
                        .toList());
    }

    /** Finds the groups that are given by name, or the default group, in the VPC of the subnets. */
    private static Stream<String> groupIds(View view, ResponseLaunchTemplateData data, String subnets) {
        List<String> ids = groupsOf(data).toList();
        List<String> names = ids.isEmpty() && data.securityGroups().isEmpty()
                ? List.of("default")
                : Stream.concat(ids.stream(), data.securityGroups().stream())
                        .filter(name -> !name.startsWith("sg-"))
                        .toList();
        return names.isEmpty()
                ? ids.stream()
                : Stream.concat(
                        ids.stream(),
                        Ec2State.SUBNETS
                                .list(view, "")
                                .filter(subnet -> subnets.isEmpty()
                                        ? Boolean.TRUE.equals(subnet.model().defaultForAz())
                                        : subnets.contains(subnet.id()))
                                .limit(1)
                                .flatMap(subnet -> Ec2State.inVpc(
                                        view, Ec2State.GROUPS, subnet.model().vpcId()))
                                .filter(row -> names.contains(row.model().groupName()))
                                .map(Resource::id));
    }

    private static Stream<ResponseLaunchTemplateData> launchData(View view, Worker worker) {
        String name = worker.attributes().getOrDefault(Machine.GROUP_ATTRIBUTE, "");
        var group = AutoScalingState.GROUPS.find(view, name);
        if (group == null) {
            return Stream.empty();
        }
        return group.model().machines().stream()
                .filter(machine -> machine.id().equals(worker.instanceId()))
                .flatMap(machine -> ofMachine(view, machine));
    }

    private static Stream<ResponseLaunchTemplateData> ofMachine(View view, Machine machine) {
        try {
            return Stream.of(LaunchData.of(view, machine));
        } catch (IllegalArgumentException deleted) {
            return Stream.empty();
        }
    }

    private static Stream<String> groupsOf(ResponseLaunchTemplateData data) {
        return Stream.concat(
                data.securityGroupIds().stream(),
                data.networkInterfaces().stream().flatMap(each -> each.groups().stream()));
    }

    /**
     * Whether a task's groups let it call a host port: by the instance's groups or address, or by a subnet of the VPC,
     * where AWS has its instances.
     */
    static boolean allowEgress(View view, String vpcId, List<String> groups, Worker worker, Server server) {
        List<String> cidrs =
                Check.present(Ec2State.VPCS.find(view, vpcId), vpcId).model().cidrs();
        return TcpRules.allow(
                view,
                groups,
                true,
                server.port(),
                of(view, worker, vpcId),
                range -> range.contains(IpRange.lenient(server.address()))
                        || (range.prefix() <= MAX_SUBNET_PREFIX
                                && cidrs.stream().map(IpRange::ipv4).anyMatch(range::overlaps)));
    }
}
