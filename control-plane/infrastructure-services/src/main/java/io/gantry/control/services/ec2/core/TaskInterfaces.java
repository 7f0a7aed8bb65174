package io.gantry.control.services.ec2.core;

import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;
import static io.gantry.control.services.ec2.core.Ec2State.INTERFACES;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.SecurityGroup;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Gives tasks their network interfaces. */
public final class TaskInterfaces {
    /**
     * The {@code awsvpcConfiguration} of a task.
     *
     * @param groups empty for the default group of the VPC
     */
    public record Request(List<String> subnets, List<String> groups, boolean publicIp) {
        public Request {
            subnets = List.copyOf(subnets);
            groups = List.copyOf(groups);
        }
    }

    private TaskInterfaces() {}

    /** Validates that the subnets and groups exist and are of one VPC; null if they are. */
    public static Reply.@Nullable Rejected validate(View stored, Request request) {
        if (request.subnets().isEmpty()) {
            return new Reply.Rejected("MissingParameter", "subnets can not be empty.");
        }
        View view = DefaultVpc.include(stored);
        var vpcs = new TreeSet<String>();
        for (String id : request.subnets()) {
            Resource<Subnet> subnet = SUBNETS.find(view, id);
            if (subnet == null) {
                return SUBNETS.notFound(id);
            }
            vpcs.add(subnet.model().vpcId());
        }
        for (String id : request.groups()) {
            Resource<SecurityGroup> group = GROUPS.find(view, id);
            if (group == null) {
                return GROUPS.notFound(id);
            }
            vpcs.add(group.model().vpcId());
        }
        return vpcs.size() == 1
                ? null
                : new Reply.Rejected(
                        "InvalidParameter",
                        "The subnets and security groups belong to different VPCs: " + String.join(", ", vpcs));
    }

    /** The zone of a subnet; empty if the subnet does not exist. */
    public static String zoneOf(View view, String subnetId) {
        Resource<Subnet> subnet = SUBNETS.find(DefaultVpc.include(view), subnetId);
        return subnet == null ? "" : subnet.model().availabilityZone();
    }

    /**
     * Creates the interface of a task, or returns the one that it has.
     *
     * @param publicRange where a requested public address comes from; without a valid range the task gets none
     * @return null, with nothing written, if no address is free or the subnet or a group is gone
     */
    public static @Nullable TaskInterface attach(
            Tx tx, String taskId, String subnetId, Request request, String tunnel, @Nullable String publicRange) {
        TaskInterface existing = of(tx, taskId);
        if (existing != null || validate(tx, new Request(List.of(subnetId), request.groups(), false)) != null) {
            return existing;
        }
        Resource<Subnet> subnetRow = Check.present(SUBNETS.find(DefaultVpc.include(tx), subnetId), subnetId);
        Subnet subnet = subnetRow.model();
        IpRange range = request.publicIp() && publicRange != null ? IpRange.ipv4Block(publicRange) : null;
        Long privateIp = AddressPools.nextPrivate(tx, subnetId, IpRange.ipv4(subnet.cidrBlock()));
        Long publicIp = range == null ? null : AddressPools.nextPublic(tx, range);
        if (privateIp == null || (range != null && publicIp == null)) {
            return null;
        }
        DefaultVpc.storeIfAmong(tx, List.of(subnetId));
        String address = IpRange.format(privateIp);
        var created = new TaskInterface(
                TaskInterface.idOf(taskId),
                taskId,
                subnet.vpcId(),
                subnetId,
                subnet.cidrBlock(),
                address,
                publicIp == null ? null : IpRange.format(publicIp),
                TaskInterface.dnsName(address, DefaultVpc.regionOf(tx).region()),
                request.groups().isEmpty()
                        ? List.of(VpcRows.defaultGroupId(subnet.vpcId()))
                        : request.groups().stream().distinct().toList(),
                tunnel);
        if (INTERFACES.put(tx, rowOf(created).withTags(Managed.isVisible(subnetRow) ? Map.of() : Managed.TAGS))
                instanceof Reply.Rejection) {
            return null;
        }
        Vnis.assign(tx, subnet.vpcId());
        tx.put(AddressPools.PRIVATE_CURSORS, new AddressPools.Cursor(subnetId, privateIp));
        if (range != null && publicIp != null) {
            tx.put(AddressPools.PUBLIC_CURSORS, new AddressPools.Cursor(range.toString(), publicIp));
            tx.put(
                    AddressPools.PUBLIC,
                    new AddressPools.PublicAddress(
                            IpRange.format(publicIp),
                            created.id(),
                            tx.has(Feature.PUBLIC_ADDRESS_OWNERS)
                                    ? DefaultVpc.regionOf(tx).account()
                                    : null));
        }
        return created;
    }

    /** Makes an address the next one that a subnet gives out; false if it is taken, or not in the subnet. */
    public static boolean offerNext(Tx tx, String subnetId, String address) {
        Resource<Subnet> subnet = SUBNETS.find(DefaultVpc.include(tx), subnetId);
        IpRange wanted = IpRange.ipv4Block(address + "/32");
        if (subnet == null || wanted == null) {
            return false;
        }
        IpRange range = IpRange.ipv4(subnet.model().cidrBlock());
        if (!range.contains(wanted)) {
            return false;
        }
        tx.put(AddressPools.PRIVATE_CURSORS, new AddressPools.Cursor(subnetId, wanted.first() - 1));
        return Long.valueOf(wanted.first()).equals(AddressPools.nextPrivate(tx, subnetId, range));
    }

    /** Whether {@link #attach} would find the addresses that a request needs in a subnet. */
    public static boolean hasAddress(View view, String subnetId, Request request, @Nullable String publicRange) {
        Resource<Subnet> subnet = SUBNETS.find(DefaultVpc.include(view), subnetId);
        IpRange range = request.publicIp() && publicRange != null ? IpRange.ipv4Block(publicRange) : null;
        return subnet != null
                && AddressPools.nextPrivate(
                                view, subnetId, IpRange.ipv4(subnet.model().cidrBlock()))
                        != null
                && (range == null || AddressPools.nextPublic(view, range) != null);
    }

    /** How many addresses of a subnet are free, up to a limit. */
    public static long countPrivate(View view, String subnetId, int limit) {
        Resource<Subnet> subnet = SUBNETS.find(DefaultVpc.include(view), subnetId);
        return subnet == null
                ? 0
                : AddressPools.freePrivate(
                                view, subnetId, IpRange.ipv4(subnet.model().cidrBlock()))
                        .limit(limit)
                        .count();
    }

    /** The same for a public range; an invalid one limits nothing, as in {@link #attach}. */
    public static long countPublic(View view, String publicRange, int limit) {
        IpRange range = IpRange.ipv4Block(publicRange);
        return range == null
                ? limit
                : AddressPools.freePublic(view, range).limit(limit).count();
    }

    /** A new row, whose references prevent the deletion of the subnet and the groups. */
    public static Resource<TaskInterface> rowOf(TaskInterface created) {
        var references =
                new ArrayList<>(List.of(VPCS.reference(created.vpcId()), SUBNETS.reference(created.subnetId())));
        created.groups().forEach(group -> references.add(GROUPS.reference(group)));
        return Resource.of(created.id(), created).withReferences(references);
    }

    /** Replaces the security groups of an interface. */
    public static void setGroups(Tx tx, TaskInterface eni, List<String> groups) {
        INTERFACES.put(tx, withGroups(tx, eni, groups));
    }

    /** The row of an interface with other security groups. */
    public static Resource<TaskInterface> withGroups(View view, TaskInterface eni, List<String> groups) {
        Resource<TaskInterface> changed = rowOf(new TaskInterface(
                eni.id(),
                eni.owner(),
                eni.vpcId(),
                eni.subnetId(),
                eni.subnetCidr(),
                eni.privateIp(),
                eni.publicIp(),
                eni.privateDnsName(),
                groups,
                eni.tunnel()));
        return Check.present(INTERFACES.find(view, eni.id()), eni.id())
                .withModel(changed.model())
                .withReferences(changed.references());
    }

    /** Deletes the interface of a task, if it has one, and frees its addresses. */
    public static void release(Tx tx, String taskId) {
        TaskInterface attached = of(tx, taskId);
        if (attached != null) {
            INTERFACES.delete(tx, attached.id());
            if (attached.publicIp() != null) {
                tx.remove(AddressPools.PUBLIC, attached.publicIp());
            }
        }
    }

    public static @Nullable TaskInterface of(View view, String taskId) {
        Resource<TaskInterface> row = INTERFACES.find(view, TaskInterface.idOf(taskId));
        return row == null || !row.model().owner().equals(taskId) ? null : row.model();
    }
}
