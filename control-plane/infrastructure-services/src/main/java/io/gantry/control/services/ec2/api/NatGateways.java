package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.api.Ec2Resources.NAT_GATEWAY;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;
import static io.gantry.control.services.ec2.core.Ec2State.ADDRESSES;
import static io.gantry.control.services.ec2.core.Ec2State.INTERFACES;
import static io.gantry.control.services.ec2.core.Ec2State.NAT_GATEWAYS;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.AddressPools;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.services.ec2.model.Address;
import software.amazon.awssdk.services.ec2.model.ConnectivityType;
import software.amazon.awssdk.services.ec2.model.CreateNatGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateNatGatewayResponse;
import software.amazon.awssdk.services.ec2.model.DeleteNatGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DeleteNatGatewayResponse;
import software.amazon.awssdk.services.ec2.model.DescribeNatGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.NatGateway;
import software.amazon.awssdk.services.ec2.model.NatGatewayAddress;
import software.amazon.awssdk.services.ec2.model.NatGatewayAddressStatus;
import software.amazon.awssdk.services.ec2.model.NatGatewayState;
import software.amazon.awssdk.services.ec2.model.Subnet;

/** Serves the operations on NAT gateways. Each holds an elastic IP and an address of its subnet. */
final class NatGateways {
    private static final Listing<NatGateway, NatGateway> LISTING = new Listing<>(
            NAT_GATEWAYS,
            (_, row) -> row.model().toBuilder()
                    .natGatewayId(row.id())
                    .state(NatGatewayState.AVAILABLE)
                    .connectivityType(ConnectivityType.PUBLIC)
                    .availabilityMode("zonal")
                    .createTime(Instant.ofEpochMilli(row.createdAtMillis()))
                    .tags(Tags.of(row))
                    .build(),
            new Filters<NatGateway>("nat-gateway-id", NatGateway::natGatewayId, NatGateway::tags)
                    .on("vpc-id", NatGateway::vpcId)
                    .on("subnet-id", NatGateway::subnetId)
                    .on("state", NatGateway::stateAsString));

    private NatGateways() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        CreateNatGatewayRequest.class,
                        "SubnetId! AllocationId ConnectivityType AvailabilityMode",
                        "nat",
                        NatGateways::create,
                        (scope, id) -> CreateNatGatewayResponse.builder()
                                .natGateway(LISTING.one(scope, id))
                                .build())
                .alsoNeeds(onIds("SubnetId", "AllocationId"))
                .restricts("ConnectivityType", "public")
                .restricts("AvailabilityMode", "zonal");
        ec2.writes(
                        DeleteNatGatewayRequest.class,
                        "NatGatewayId!",
                        NatGateways::delete,
                        (_, ids) -> DeleteNatGatewayResponse.builder()
                                .natGatewayId(ids.getFirst())
                                .build())
                .on(NAT_GATEWAY);
        ec2.lists(DescribeNatGatewaysRequest.class, "NatGatewayIds", LISTING, "NatGateways");
    }

    private static void create(Edit edit, CreateNatGatewayRequest request, String id) {
        if (!Objects.requireNonNullElse(request.connectivityTypeAsString(), "public")
                        .equals("public")
                || !Objects.requireNonNullElse(request.availabilityModeAsString(), "zonal")
                        .equals("zonal")) {
            throw UNSUPPORTED.apply("Gantry supports only public, zonal NAT gateways.");
        }
        String allocation = request.allocationId();
        if (allocation == null) {
            throw Ec2Errors.missing("AllocationId");
        }
        Subnet subnet = edit.model(SUBNETS, request.subnetId());
        Address elastic = edit.model(ADDRESSES, allocation);
        Ec2Errors.require(
                elastic.associationId() == null,
                "Resource.AlreadyAssociated",
                "Elastic IP address [" + allocation + "] is already associated");
        Long free = AddressPools.nextPrivate(edit.scope().view(), request.subnetId(), IpRange.ipv4(subnet.cidrBlock()));
        if (free == null) {
            throw AwsErrors.of("InsufficientFreeAddressesInSubnet", "The subnet has no free address.");
        }
        String privateIp = IpRange.format(free);
        String eni = TaskInterface.idOf(id);
        String association = Ec2Ids.derive("eipassoc", id);
        edit.put(TaskInterfaces.rowOf(new TaskInterface(
                eni,
                id,
                subnet.vpcId(),
                request.subnetId(),
                subnet.cidrBlock(),
                privateIp,
                elastic.publicIp(),
                TaskInterface.dnsName(privateIp, edit.scope().region()),
                List.of(),
                "")));
        edit.update(
                ADDRESSES,
                allocation,
                address -> address.toBuilder()
                        .associationId(association)
                        .networkInterfaceId(eni)
                        .privateIpAddress(privateIp)
                        .build());
        var address = NatGatewayAddress.builder()
                .allocationId(allocation)
                .associationId(association)
                .networkInterfaceId(eni)
                .privateIp(privateIp)
                .publicIp(elastic.publicIp())
                .isPrimary(true)
                .status(NatGatewayAddressStatus.SUCCEEDED)
                .build();
        var gateway = NatGateway.builder()
                .vpcId(subnet.vpcId())
                .subnetId(request.subnetId())
                .natGatewayAddresses(address)
                .build();
        edit.create(Resource.of(id, gateway)
                .withReferences(List.of(SUBNETS.reference(request.subnetId()), ADDRESSES.reference(allocation))));
    }

    private static void delete(Edit edit, DeleteNatGatewayRequest request) {
        String id = edit.result(request.natGatewayId());
        NatGatewayAddress held =
                edit.model(NAT_GATEWAYS, id).natGatewayAddresses().getFirst();
        edit.delete(NAT_GATEWAYS, id);
        edit.delete(INTERFACES, held.networkInterfaceId());
        edit.update(
                ADDRESSES,
                held.allocationId(),
                address -> Address.builder().publicIp(address.publicIp()).build());
    }
}
