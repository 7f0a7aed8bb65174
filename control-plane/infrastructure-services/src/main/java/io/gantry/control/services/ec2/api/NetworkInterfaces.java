package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.core.Ec2State.GROUPS;
import static io.gantry.control.services.ec2.core.Ec2State.INTERFACES;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;

import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.TaskInterface;
import java.time.Instant;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.AttachmentStatus;
import software.amazon.awssdk.services.ec2.model.DescribeNetworkInterfacesRequest;
import software.amazon.awssdk.services.ec2.model.GroupIdentifier;
import software.amazon.awssdk.services.ec2.model.NetworkInterface;
import software.amazon.awssdk.services.ec2.model.NetworkInterfaceAssociation;
import software.amazon.awssdk.services.ec2.model.NetworkInterfaceAttachment;
import software.amazon.awssdk.services.ec2.model.NetworkInterfacePrivateIpAddress;
import software.amazon.awssdk.services.ec2.model.NetworkInterfaceStatus;

/** Describes the network interfaces of tasks and NAT gateways. */
final class NetworkInterfaces {
    private static final Filters<NetworkInterface> FILTERS = new Filters<NetworkInterface>(
                    "network-interface-id", NetworkInterface::networkInterfaceId, NetworkInterface::tagSet)
            .on("vpc-id", NetworkInterface::vpcId)
            .on("subnet-id", NetworkInterface::subnetId)
            .on("availability-zone", NetworkInterface::availabilityZone)
            .on("description", NetworkInterface::description)
            .on("status", NetworkInterface::statusAsString)
            .on("interface-type", NetworkInterface::interfaceTypeAsString)
            .on("mac-address", NetworkInterface::macAddress)
            .on("owner-id", NetworkInterface::ownerId)
            .on("requester-id", NetworkInterface::requesterId)
            .on("requester-managed", NetworkInterface::requesterManaged)
            .on("private-dns-name", NetworkInterface::privateDnsName)
            .on("private-ip-address addresses.private-ip-address", NetworkInterface::privateIpAddress)
            .on(
                    "association.public-ip addresses.association.public-ip",
                    row -> row.association() == null ? null : row.association().publicIp())
            .on("attachment.attachment-id", row -> row.attachment().attachmentId())
            .on("attachment.instance-id", row -> row.attachment().instanceId())
            .on("attachment.instance-owner-id", row -> row.attachment().instanceOwnerId())
            .on("attachment.status", row -> row.attachment().statusAsString())
            .any("group-id", NetworkInterface::groups, GroupIdentifier::groupId)
            .any("group-name", NetworkInterface::groups, GroupIdentifier::groupName);

    private NetworkInterfaces() {}

    static void serve(Ec2Operations ec2, InstanceSource source) {
        var listing = new Listing<>(INTERFACES, (scope, row) -> render(scope, row, source), FILTERS);
        ec2.lists(DescribeNetworkInterfacesRequest.class, "NetworkInterfaceIds", listing, "NetworkInterfaces");
    }

    private static NetworkInterface render(Scope scope, Resource<TaskInterface> row, InstanceSource source) {
        TaskInterface eni = row.model();
        List<String> groups = eni.groups().stream()
                .filter(id -> Managed.isVisible(scope.get(GROUPS, id)))
                .toList();
        boolean managed = groups.size() < eni.groups().size() || source.isManagedTask(scope.view(), eni.owner());
        var association = eni.publicIp() == null
                ? null
                : NetworkInterfaceAssociation.builder()
                        .publicIp(eni.publicIp())
                        .ipOwnerId("amazon")
                        .build();
        var address = NetworkInterfacePrivateIpAddress.builder()
                .primary(true)
                .privateIpAddress(eni.privateIp())
                .privateDnsName(eni.privateDnsName())
                .association(association)
                .build();
        var attachment = NetworkInterfaceAttachment.builder()
                .attachmentId(Ec2Ids.derive("eni-attach", row.id()))
                .attachTime(Instant.ofEpochMilli(row.createdAtMillis()))
                .status(AttachmentStatus.ATTACHED)
                .deviceIndex(1)
                .deleteOnTermination(false)
                .instanceOwnerId(eni.ofNatGateway() ? "amazon-aws" : scope.account())
                .build();
        return NetworkInterface.builder()
                .networkInterfaceId(row.id())
                .ownerId(scope.account())
                .vpcId(eni.vpcId())
                .subnetId(eni.subnetId())
                .availabilityZone(scope.get(SUBNETS, eni.subnetId()).model().availabilityZone())
                .description(
                        managed ? "Interface for a database, cache or function" : descriptionPrefix(eni) + eni.owner())
                .interfaceType(eni.ofNatGateway() ? "nat_gateway" : "interface")
                .status(NetworkInterfaceStatus.IN_USE)
                .requesterManaged(true)
                .sourceDestCheck(!eni.ofNatGateway())
                .macAddress(eni.mac())
                .privateIpAddress(eni.privateIp())
                .privateDnsName(eni.privateDnsName())
                .privateIpAddresses(address)
                .association(association)
                .attachment(attachment)
                .groups(groups.stream().map(id -> groupIdentifier(scope, id)).toList())
                .tagSet(Tags.of(row))
                .build();
    }

    private static String descriptionPrefix(TaskInterface eni) {
        if (eni.ofNatGateway()) {
            return "Interface for NAT Gateway ";
        }
        if (eni.ofLoadBalancer()) {
            return "Interface for load balancer node ";
        }
        return eni.ofMountTarget() ? "Interface for EFS mount target " : "Interface for ECS task ";
    }

    private static GroupIdentifier groupIdentifier(Scope scope, String id) {
        return GroupIdentifier.builder()
                .groupId(id)
                .groupName(scope.get(GROUPS, id).model().groupName())
                .build();
    }
}
