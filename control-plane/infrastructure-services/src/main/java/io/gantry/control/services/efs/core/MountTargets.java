package io.gantry.control.services.efs.core;

import static io.gantry.control.services.ec2.core.Ec2State.INTERFACES;
import static io.gantry.control.services.efs.core.EfsState.FILE_SYSTEMS;
import static io.gantry.control.services.efs.core.EfsState.MOUNT_TARGETS;

import io.gantry.common.check.Check;
import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Reply.Rejected;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.AddressPools;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.TaskInterfaces.Request;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Creates, changes and deletes mount targets together with their network interfaces. */
public final class MountTargets {
    private static final int MAX_GROUPS = 5;

    /**
     * Creates a mount target.
     *
     * @param address null for the subnet's next free one
     * @param groups empty for the VPC's default group
     */
    public record CreateMountTarget(
            String id,
            String fileSystemId,
            String subnetId,
            @Nullable String address,
            List<String> groups) implements Command {}

    /** Replaces the security groups of a mount target. */
    public record SetMountTargetGroups(String id, List<String> groups) implements Command {}

    /** Deletes a mount target. */
    public record DeleteMountTarget(String id) implements Command {}

    private MountTargets() {}

    static void declare(Schema.Builder schema) {
        schema.command("efs.createMountTarget", FeatureLevel.V2, CreateMountTarget.class, MountTargets::create)
                .command(
                        "efs.setMountTargetGroups",
                        FeatureLevel.V2,
                        SetMountTargetGroups.class,
                        MountTargets::setGroups)
                .command("efs.deleteMountTarget", FeatureLevel.V2, DeleteMountTarget.class, MountTargets::delete);
    }

    /** The interface of a mount target that exists. */
    public static TaskInterface interfaceOf(View view, String id) {
        return Check.present(TaskInterfaces.of(view, id), id);
    }

    private static Reply create(Tx tx, CreateMountTarget command) {
        String fileSystemId = command.fileSystemId();
        var fileSystem = FILE_SYSTEMS.find(tx, fileSystemId);
        if (fileSystem == null) {
            return FILE_SYSTEMS.notFound(fileSystemId);
        }
        String zone = TaskInterfaces.zoneOf(tx, command.subnetId());
        if (zone.isEmpty()) {
            return new Rejected("SubnetNotFound", "The subnet ID '%s' does not exist.".formatted(command.subnetId()));
        }
        String onlyZone = fileSystem.model().description().availabilityZoneName();
        if (onlyZone != null && !onlyZone.equals(zone)) {
            return new Rejected(
                    "AvailabilityZonesMismatch",
                    "The file system is in %s, the subnet in %s.".formatted(onlyZone, zone));
        }
        var request = new Request(List.of(command.subnetId()), command.groups(), false);
        Rejected invalid = validateGroups(tx, request);
        if (invalid != null) {
            return invalid;
        }
        TaskInterface eni = TaskInterfaces.attach(tx, command.id(), command.subnetId(), request, "", null);
        if (eni == null) {
            return new Rejected("NoFreeAddressesInSubnet", "The subnet has no free address.");
        }
        if (EfsState.childrenOf(tx, MOUNT_TARGETS, fileSystemId)
                .anyMatch(other -> !interfaceOf(tx, other.id()).vpcId().equals(eni.vpcId()))) {
            return new Rejected("MountTargetConflict", "The file system has mount targets in another VPC.");
        }
        invalid = command.address() == null ? null : setAddress(tx, eni, command.address());
        return invalid != null
                ? invalid
                : MOUNT_TARGETS.put(
                        tx,
                        Resource.of(command.id(), new EfsState.MountTarget(fileSystemId, zone))
                                .withReferences(List.of(FILE_SYSTEMS.reference(fileSystemId))));
    }

    private static @Nullable Rejected validateGroups(View view, Request request) {
        if (request.groups().size() > MAX_GROUPS) {
            return new Rejected(
                    "SecurityGroupLimitExceeded",
                    "A mount target can have at most %d security groups.".formatted(MAX_GROUPS));
        }
        Rejected invalid = TaskInterfaces.validate(view, request);
        return invalid == null ? null : new Rejected("SecurityGroupNotFound", invalid.message());
    }

    private static @Nullable Rejected setAddress(Tx tx, TaskInterface eni, String requested) {
        IpRange subnet = IpRange.ipv4(eni.subnetCidr());
        IpRange host = IpRange.ipv4Block(requested + "/32");
        if (host == null
                || host.first() < subnet.first() + AddressPools.RESERVED_PER_SUBNET - 1
                || host.first() >= subnet.last()) {
            return new Rejected(
                    "BadRequest", "%s is not a usable address of the subnet %s.".formatted(requested, subnet));
        }
        String address = IpRange.format(host.first());
        String dnsName = eni.privateDnsName().replace(eni.privateIp().replace('.', '-'), address.replace('.', '-'));
        var moved = new TaskInterface(
                eni.id(),
                eni.owner(),
                eni.vpcId(),
                eni.subnetId(),
                eni.subnetCidr(),
                address,
                null,
                dnsName,
                eni.groups(),
                eni.tunnel());
        return INTERFACES.put(
                                tx,
                                Check.present(INTERFACES.find(tx, eni.id()), eni.id())
                                        .withModel(moved))
                        instanceof Reply.Rejection
                ? new Rejected("IpAddressInUse", "The address %s is in use.".formatted(address))
                : null;
    }

    private static Reply setGroups(Tx tx, SetMountTargetGroups command) {
        if (MOUNT_TARGETS.find(tx, command.id()) == null) {
            return MOUNT_TARGETS.notFound(command.id());
        }
        TaskInterface eni = interfaceOf(tx, command.id());
        Rejected invalid = validateGroups(tx, new Request(List.of(eni.subnetId()), command.groups(), false));
        if (invalid != null) {
            return invalid;
        }
        TaskInterfaces.setGroups(
                tx,
                eni,
                command.groups().isEmpty()
                        ? List.of(VpcRows.defaultGroupId(eni.vpcId()))
                        : command.groups().stream().distinct().toList());
        return Reply.DONE;
    }

    private static Reply delete(Tx tx, DeleteMountTarget command) {
        Reply reply = MOUNT_TARGETS.delete(tx, command.id());
        TaskInterfaces.release(tx, command.id());
        return reply;
    }
}
