package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Resources.SUBNET;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;
import static io.gantry.control.services.ec2.core.Ec2State.INTERFACES;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.AddressPools;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.services.ec2.model.CreateSubnetRequest;
import software.amazon.awssdk.services.ec2.model.CreateSubnetResponse;
import software.amazon.awssdk.services.ec2.model.DeleteSubnetRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.HostnameType;
import software.amazon.awssdk.services.ec2.model.ModifySubnetAttributeRequest;
import software.amazon.awssdk.services.ec2.model.PrivateDnsNameOptionsOnLaunch;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.SubnetIpv6CidrBlockAssociation;
import software.amazon.awssdk.services.ec2.model.SubnetState;

/** Serves the operations on subnets. */
final class Subnets {
    private static final Listing<Subnet, Subnet> LISTING = new Listing<>(
            SUBNETS,
            Subnets::render,
            new Filters<Subnet>("subnet-id", Subnet::subnetId, Subnet::tags)
                    .on("vpc-id", Subnet::vpcId)
                    .any(
                            "ipv6-cidr-block-association.association-id",
                            Subnet::ipv6CidrBlockAssociationSet,
                            SubnetIpv6CidrBlockAssociation::associationId)
                    .on("cidr cidr-block cidrBlock", Subnet::cidrBlock)
                    .on("availability-zone availabilityZone", Subnet::availabilityZone)
                    .on("availability-zone-id availabilityZoneId", Subnet::availabilityZoneId)
                    .on("default-for-az defaultForAz", Subnet::defaultForAz)
                    .on("map-public-ip-on-launch", Subnet::mapPublicIpOnLaunch)
                    .on("available-ip-address-count", Subnet::availableIpAddressCount)
                    .on("subnet-arn", Subnet::subnetArn)
                    .on("state", Subnet::stateAsString)
                    .on("owner-id", Subnet::ownerId));

    private Subnets() {}

    static void serve(Ec2Operations ec2, AvailabilityZones zones) {
        ec2.creates(
                        CreateSubnetRequest.class,
                        "VpcId! CidrBlock! AvailabilityZone AvailabilityZoneId",
                        "subnet",
                        (edit, request, id) -> create(edit, request, id, zones),
                        (scope, id) -> CreateSubnetResponse.builder()
                                .subnet(LISTING.one(scope, id))
                                .build())
                .alsoNeeds(onIds("VpcId"))
                .withoutEffectBecause(Ipv6Ranges.REASON, "Ipv6CidrBlock");
        ec2.writes(DeleteSubnetRequest.class, "SubnetId!", Subnets::delete).on(SUBNET);
        ec2.writes(
                        ModifySubnetAttributeRequest.class,
                        "SubnetId! MapPublicIpOnLaunch PrivateDnsHostnameTypeOnLaunch EnableResourceNameDnsARecordOnLaunch",
                        (edit, request) ->
                                edit.update(SUBNETS, request.subnetId(), subnet -> modified(subnet, request)))
                .on(SUBNET)
                .withoutEffectBecause(
                        Ipv6Ranges.REASON,
                        "AssignIpv6AddressOnCreation",
                        "EnableDns64",
                        "EnableResourceNameDnsAAAARecordOnLaunch")
                .withoutEffect("PrivateDnsHostnameTypeOnLaunch", "EnableResourceNameDnsARecordOnLaunch");
        ec2.lists(DescribeSubnetsRequest.class, "SubnetIds", LISTING, "Subnets");
    }

    private static void create(Edit edit, CreateSubnetRequest request, String id, AvailabilityZones zones) {
        Scope scope = edit.scope();
        List<String> ranges = edit.model(VPCS, request.vpcId()).cidrs();
        IpRange range = Ec2Errors.cidr(request.cidrBlock());
        Ec2Errors.require(
                Vpcs.hasValidSize(range)
                        && ranges.stream().anyMatch(outer -> IpRange.ipv4(outer).contains(range)),
                "InvalidSubnet.Range",
                "The CIDR '" + range + "' is invalid: it must be between /16 and /28, and within " + ranges);
        Ec2Errors.require(
                scope.inVpc(SUBNETS, request.vpcId())
                        .noneMatch(other ->
                                range.overlaps(IpRange.ipv4(other.model().cidrBlock()))),
                "InvalidSubnet.Conflict",
                "The CIDR '" + range + "' conflicts with another subnet");
        Ec2Errors.require(
                request.availabilityZone() == null || request.availabilityZoneId() == null,
                "InvalidParameterCombination",
                "Specify AvailabilityZone or AvailabilityZoneId, not both.");
        String zone = zones.select(
                        scope,
                        Stream.ofNullable(request.availabilityZone()).toList(),
                        Stream.ofNullable(request.availabilityZoneId()).toList())
                .getFirst()
                .zoneName();
        Resource<Subnet> row =
                VpcRows.subnet(scope.context().region(), id, request.vpcId(), range.toString(), zone, false);
        edit.create(
                request.ipv6CidrBlock() == null
                        ? row
                        : row.withModel(Ipv6Ranges.withRange(scope, id, row.model(), request.ipv6CidrBlock())));
    }

    private static void delete(Edit edit, DeleteSubnetRequest request) {
        String id = request.subnetId();
        String vpcId = edit.model(SUBNETS, id).vpcId();
        RouteTables.disassociate(edit, vpcId, link -> id.equals(link.subnetId()));
        NetworkAcls.disassociate(edit, vpcId, id);
        edit.delete(SUBNETS, id);
    }

    private static Subnet modified(Subnet subnet, ModifySubnetAttributeRequest request) {
        PrivateDnsNameOptionsOnLaunch names = subnet.privateDnsNameOptionsOnLaunch();
        HostnameType type = Objects.requireNonNullElse(request.privateDnsHostnameTypeOnLaunch(), names.hostnameType());
        INVALID.unless(
                type != HostnameType.UNKNOWN_TO_SDK_VERSION, "The hostname type must be ip-name or resource-name.");
        return subnet.toBuilder()
                .assignIpv6AddressOnCreation(Vpcs.flag(
                        request.assignIpv6AddressOnCreation(),
                        Boolean.TRUE.equals(subnet.assignIpv6AddressOnCreation())))
                .enableDns64(Vpcs.flag(request.enableDns64(), Boolean.TRUE.equals(subnet.enableDns64())))
                .mapPublicIpOnLaunch(Vpcs.flag(request.mapPublicIpOnLaunch(), subnet.mapPublicIpOnLaunch()))
                .privateDnsNameOptionsOnLaunch(names.toBuilder()
                        .hostnameType(type)
                        .enableResourceNameDnsAAAARecord(Vpcs.flag(
                                request.enableResourceNameDnsAAAARecordOnLaunch(),
                                Boolean.TRUE.equals(names.enableResourceNameDnsAAAARecord())))
                        .enableResourceNameDnsARecord(Vpcs.flag(
                                request.enableResourceNameDnsARecordOnLaunch(), names.enableResourceNameDnsARecord()))
                        .build())
                .build();
    }

    private static Subnet render(Scope scope, Resource<Subnet> row) {
        long used =
                Ec2State.dependents(scope.view(), INTERFACES, SUBNETS, row.id()).count();
        return row.model().toBuilder()
                .subnetId(row.id())
                .subnetArn(scope.context().arn("ec2", "subnet/" + row.id()))
                .ownerId(scope.account())
                .state(SubnetState.AVAILABLE)
                .availableIpAddressCount(
                        (int) (IpRange.ipv4(row.model().cidrBlock()).size() - AddressPools.RESERVED_PER_SUBNET - used))
                .assignIpv6AddressOnCreation(Boolean.TRUE.equals(row.model().assignIpv6AddressOnCreation()))
                .enableDns64(Boolean.TRUE.equals(row.model().enableDns64()))
                .ipv6Native(false)
                .mapCustomerOwnedIpOnLaunch(false)
                .ipv6CidrBlockAssociationSet(List.copyOf(row.model().ipv6CidrBlockAssociationSet()))
                .tags(Tags.of(row))
                .build();
    }
}
