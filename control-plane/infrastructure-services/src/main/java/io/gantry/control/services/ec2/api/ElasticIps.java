package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Resources.ADDRESS;
import static io.gantry.control.services.ec2.api.Ec2Resources.byAssociation;
import static io.gantry.control.services.ec2.core.Ec2State.ADDRESSES;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.api.Operation;
import io.gantry.control.kernel.resource.Resource;
import java.util.ArrayList;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.Address;
import software.amazon.awssdk.services.ec2.model.AddressAttribute;
import software.amazon.awssdk.services.ec2.model.AllocateAddressRequest;
import software.amazon.awssdk.services.ec2.model.AllocateAddressResponse;
import software.amazon.awssdk.services.ec2.model.DescribeAddressesAttributeRequest;
import software.amazon.awssdk.services.ec2.model.DescribeAddressesAttributeResponse;
import software.amazon.awssdk.services.ec2.model.DescribeAddressesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeAddressesResponse;
import software.amazon.awssdk.services.ec2.model.DisassociateAddressRequest;
import software.amazon.awssdk.services.ec2.model.DomainType;
import software.amazon.awssdk.services.ec2.model.ReleaseAddressRequest;

/** Serves the operations on elastic IPs. They carry no traffic, so they come from a documentation range. */
final class ElasticIps {
    private static final IpRange POOL = IpRange.ipv4("203.0.113.0/24");

    private static final Listing<Address, Address> LISTING = new Listing<>(
            ADDRESSES,
            (scope, row) -> row.model().toBuilder()
                    .allocationId(row.id())
                    .domain(DomainType.VPC)
                    .publicIpv4Pool("amazon")
                    .networkBorderGroup(scope.region())
                    .tags(Tags.of(row))
                    .build(),
            new Filters<Address>("allocation-id", Address::allocationId, Address::tags)
                    .on("public-ip", Address::publicIp)
                    .on("domain", Address::domainAsString)
                    .on("association-id", Address::associationId)
                    .on("network-interface-id", Address::networkInterfaceId)
                    .on("private-ip-address", Address::privateIpAddress));

    private ElasticIps() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(
                        AllocateAddressRequest.class,
                        "Domain NetworkBorderGroup",
                        "eipalloc",
                        (edit, _, id) -> allocate(edit, id),
                        (scope, id) -> ModelCopy.into(AllocateAddressResponse.builder(), LISTING.one(scope, id))
                                .build())
                .withoutEffect("Domain", "NetworkBorderGroup");
        ec2.writes(ReleaseAddressRequest.class, "AllocationId! NetworkBorderGroup", ElasticIps::releaseAddress)
                .on(ADDRESS)
                .withoutEffect("NetworkBorderGroup");
        ec2.reads(DisassociateAddressRequest.class, "AssociationId!", ElasticIps::disassociateAddress)
                .level(Operation.Level.WRITE)
                .on(
                        ADDRESS,
                        byAssociation(
                                ADDRESS, row -> Stream.ofNullable(row.model().associationId())));
        ec2.reads(DescribeAddressesRequest.class, "AllocationIds PublicIps", ElasticIps::describeAddresses);
        ec2.reads(
                        DescribeAddressesAttributeRequest.class,
                        "AllocationIds Attribute",
                        ElasticIps::describeAddressesAttribute)
                .withoutEffect("Attribute");
    }

    private static void releaseAddress(Edit edit, ReleaseAddressRequest request) {
        Ec2Errors.require(
                edit.model(ADDRESSES, request.allocationId()).associationId() == null,
                "InvalidIPAddress.InUse",
                "The address is in use by a NAT gateway.");
        edit.delete(ADDRESSES, request.allocationId());
    }

    private static SdkPojo disassociateAddress(Scope scope, DisassociateAddressRequest request) {
        boolean exists = scope.all(ADDRESSES)
                .anyMatch(row -> request.associationId().equals(row.model().associationId()));
        throw exists
                ? AwsErrors.of("OperationNotPermitted", "The address is in use by a NAT gateway; delete the gateway.")
                : AwsErrors.of(
                        "InvalidAssociationID.NotFound",
                        "The association ID '" + request.associationId() + "' does not exist");
    }

    private static SdkPojo describeAddresses(Scope scope, DescribeAddressesRequest request) {
        var ids = new ArrayList<>(request.allocationIds());
        request.publicIps().forEach(ip -> ids.add(allocationOf(scope, ip)));
        return DescribeAddressesResponse.builder()
                .addresses(LISTING.page(scope, request, ids).rows())
                .build();
    }

    private static SdkPojo describeAddressesAttribute(Scope scope, DescribeAddressesAttributeRequest request) {
        var page = LISTING.page(scope, request, request.allocationIds());
        return DescribeAddressesAttributeResponse.builder()
                .addresses(page.rows().stream()
                        .map(row -> AddressAttribute.builder()
                                .allocationId(row.allocationId())
                                .publicIp(row.publicIp())
                                .build())
                        .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static void allocate(Edit edit, String id) {
        String free = LongStream.range(POOL.first() + 1, POOL.last())
                .mapToObj(IpRange::format)
                .filter(ip -> ADDRESSES.findByName(edit.scope().view(), ip) == null)
                .findFirst()
                .orElseThrow(() ->
                        AwsErrors.of("AddressLimitExceeded", "The maximum number of addresses has been reached."));
        edit.create(Resource.of(id, Address.builder().publicIp(free).build()));
    }

    private static String allocationOf(Scope scope, String ip) {
        Resource<Address> row = ADDRESSES.findByName(scope.view(), ip);
        if (row == null) {
            throw AwsErrors.of("InvalidAddress.NotFound", "Address '" + ip + "' not found.");
        }
        return row.id();
    }
}
