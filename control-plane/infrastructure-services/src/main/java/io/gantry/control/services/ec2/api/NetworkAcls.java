package io.gantry.control.services.ec2.api;

import static io.gantry.control.services.ec2.api.Ec2Errors.INVALID;
import static io.gantry.control.services.ec2.api.Ec2Errors.UNSUPPORTED;
import static io.gantry.control.services.ec2.api.Ec2Resources.NETWORK_ACL;
import static io.gantry.control.services.ec2.api.Ec2Resources.byAssociation;
import static io.gantry.control.services.ec2.api.Ec2Resources.onIds;
import static io.gantry.control.services.ec2.core.Ec2State.NETWORK_ACLS;
import static io.gantry.control.services.ec2.core.Ec2State.SUBNETS;
import static io.gantry.control.services.ec2.core.Ec2State.VPCS;

import io.gantry.common.model.IpRange;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclRequest;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclResponse;
import software.amazon.awssdk.services.ec2.model.DeleteNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.DeleteNetworkAclRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNetworkAclsRequest;
import software.amazon.awssdk.services.ec2.model.NetworkAcl;
import software.amazon.awssdk.services.ec2.model.NetworkAclAssociation;
import software.amazon.awssdk.services.ec2.model.NetworkAclEntry;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclAssociationRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclAssociationResponse;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.RuleAction;

/**
 * Serves the operations on network ACLs. Workers allow all traffic of a direction or none, so other entries are
 * rejected. A subnet without a stored association belongs to the default ACL.
 */
final class NetworkAcls {
    private static final int MAX_ENTRIES = 82;
    private static final String ENTRY_MEMBERS =
            "NetworkAclId! RuleNumber! Egress! Protocol! RuleAction! CidrBlock Ipv6CidrBlock PortRange IcmpTypeCode";

    private static final Listing<NetworkAcl, NetworkAcl> LISTING = new Listing<>(
            NETWORK_ACLS,
            NetworkAcls::render,
            new Filters<NetworkAcl>("network-acl-id", NetworkAcl::networkAclId, NetworkAcl::tags)
                    .on("vpc-id", NetworkAcl::vpcId)
                    .on("default", NetworkAcl::isDefault)
                    .on("owner-id", NetworkAcl::ownerId)
                    .any("association.subnet-id", NetworkAcl::associations, NetworkAclAssociation::subnetId)
                    .any(
                            "association.association-id",
                            NetworkAcl::associations,
                            NetworkAclAssociation::networkAclAssociationId)
                    .any("entry.rule-number", NetworkAcl::entries, NetworkAclEntry::ruleNumber)
                    .any("entry.egress", NetworkAcl::entries, NetworkAclEntry::egress));

    private NetworkAcls() {}

    static void serve(Ec2Operations ec2) {
        ec2.creates(CreateNetworkAclRequest.class, "VpcId!", "acl", NetworkAcls::create, NetworkAcls::createResponse)
                .alsoNeeds(onIds("VpcId"));
        ec2.writes(DeleteNetworkAclRequest.class, "NetworkAclId!", NetworkAcls::delete)
                .on(NETWORK_ACL);
        ec2.lists(DescribeNetworkAclsRequest.class, "NetworkAclIds", LISTING, "NetworkAcls");
        ec2.writes(
                        CreateNetworkAclEntryRequest.class,
                        ENTRY_MEMBERS,
                        (edit, request) -> addEntry(edit, request.networkAclId(), entry(request)))
                .on(NETWORK_ACL)
                .withoutEffect("PortRange", "IcmpTypeCode", "Ipv6CidrBlock")
                .restricts("RuleAction", "allow")
                .restricts("Protocol", "-1")
                .restricts("CidrBlock", IpRange.ANYWHERE);
        ec2.writes(ReplaceNetworkAclEntryRequest.class, ENTRY_MEMBERS, NetworkAcls::replaceNetworkAclEntry)
                .on(NETWORK_ACL)
                .withoutEffect("PortRange", "IcmpTypeCode", "Ipv6CidrBlock")
                .restricts("RuleAction", "allow")
                .restricts("Protocol", "-1")
                .restricts("CidrBlock", IpRange.ANYWHERE);
        ec2.writes(
                        DeleteNetworkAclEntryRequest.class,
                        "NetworkAclId! RuleNumber! Egress!",
                        NetworkAcls::deleteNetworkAclEntry)
                .on(NETWORK_ACL);
        ec2.writes(
                        ReplaceNetworkAclAssociationRequest.class,
                        "AssociationId! NetworkAclId!",
                        NetworkAcls::replaceAssociation,
                        (_, ids) -> ReplaceNetworkAclAssociationResponse.builder()
                                .newAssociationId(ids.getFirst())
                                .build())
                .on(NETWORK_ACL)
                .on(NETWORK_ACL, byAssociation(NETWORK_ACL, NetworkAcls::associationIds));
    }

    private static void create(Edit edit, CreateNetworkAclRequest request, String id) {
        edit.create(
                VpcRows.networkAcl(id, edit.scope().get(VPCS, request.vpcId()).id(), false));
    }

    private static CreateNetworkAclResponse createResponse(Scope scope, String id) {
        return CreateNetworkAclResponse.builder()
                .networkAcl(LISTING.one(scope, id))
                .build();
    }

    private static void replaceNetworkAclEntry(Edit edit, ReplaceNetworkAclEntryRequest request) {
        removeEntry(edit, request.networkAclId(), request.ruleNumber(), request.egress());
        addEntry(edit, request.networkAclId(), entry(request));
    }

    private static void deleteNetworkAclEntry(Edit edit, DeleteNetworkAclEntryRequest request) {
        removeEntry(edit, request.networkAclId(), request.ruleNumber(), request.egress());
    }

    private static void delete(Edit edit, DeleteNetworkAclRequest request) {
        String id = request.networkAclId();
        NetworkAcl acl = edit.model(NETWORK_ACLS, id);
        INVALID.unless(!acl.isDefault(), "cannot delete default network ACL " + id);
        Ec2Errors.require(
                acl.associations().isEmpty(),
                "DependencyViolation",
                "The networkAcl '" + id + "' has dependencies and cannot be deleted.");
        edit.delete(NETWORK_ACLS, id);
    }

    private static NetworkAclEntry entry(SdkPojo request) {
        String ipv4 = Members.get(request, "CidrBlock", String.class);
        String ipv6 = Members.get(request, "Ipv6CidrBlock", String.class);
        Ec2Errors.require(
                (ipv4 == null) != (ipv6 == null),
                "InvalidParameterCombination",
                "The request must contain exactly one of CidrBlock and Ipv6CidrBlock.");
        if (!"allow".equals(Members.get(request, "RuleAction", String.class))
                || !"-1".equals(Members.get(request, "Protocol", String.class))
                || (ipv4 != null && Ec2Errors.cidr(ipv4).prefix() != 0)) {
            throw UNSUPPORTED.apply(
                    "In Gantry, a network ACL allows all traffic of a direction or none, so an entry must allow all protocols for 0.0.0.0/0. Use security groups to restrict traffic.");
        }
        return NetworkAclEntry.builder()
                .ruleNumber(Members.get(request, "RuleNumber", Integer.class))
                .egress(Members.get(request, "Egress", Boolean.class))
                .ruleAction(RuleAction.ALLOW)
                .protocol("-1")
                .cidrBlock(ipv4 == null ? null : IpRange.ANYWHERE)
                .ipv6CidrBlock(ipv6 == null ? null : Permissions.ipv6(ipv6))
                .build();
    }

    private static Predicate<NetworkAclEntry> numbered(int number, boolean egress) {
        INVALID.unless(number >= 1 && number < VpcRows.FINAL_ACL_ENTRY, "RuleNumber must be from 1 to 32766.");
        return entry -> entry.ruleNumber() == number && entry.egress() == egress;
    }

    private static void addEntry(Edit edit, String id, NetworkAclEntry added) {
        edit.update(NETWORK_ACLS, id, acl -> {
            Ec2Errors.require(
                    acl.entries().stream().noneMatch(numbered(added.ruleNumber(), added.egress())),
                    "NetworkAclEntryAlreadyExists",
                    "The network acl entry identified by " + added.ruleNumber() + " already exists.");
            Ec2Errors.require(
                    acl.entries().size() < MAX_ENTRIES,
                    "NetworkAclEntryLimitExceeded",
                    "The maximum number of network acl entries has been reached.");
            return acl.toBuilder()
                    .entries(Edit.plus(acl.entries(), added).stream()
                            .sorted(Comparator.comparing(NetworkAclEntry::ruleNumber))
                            .toList())
                    .build();
        });
    }

    private static void removeEntry(Edit edit, String id, int number, boolean egress) {
        edit.update(NETWORK_ACLS, id, acl -> {
            Ec2Errors.require(
                    acl.entries().stream().anyMatch(numbered(number, egress)),
                    "InvalidNetworkAclEntry.NotFound",
                    "The network acl entry identified by " + number + " does not exist.");
            return acl.toBuilder()
                    .entries(Edit.minus(acl.entries(), numbered(number, egress)))
                    .build();
        });
    }

    private static void replaceAssociation(Edit edit, ReplaceNetworkAclAssociationRequest request) {
        Scope scope = edit.scope();
        String id = request.networkAclId();
        NetworkAcl target = edit.model(NETWORK_ACLS, id);
        String subnetId = scope.inVpc(NETWORK_ACLS, target.vpcId())
                .flatMap(row -> render(scope, row).associations().stream())
                .filter(link -> link.networkAclAssociationId().equals(request.associationId()))
                .findFirst()
                .orElseThrow(() -> AwsErrors.of(
                        "InvalidAssociationID.NotFound",
                        "The association ID '" + request.associationId() + "' does not exist in " + target.vpcId()))
                .subnetId();
        disassociate(edit, target.vpcId(), subnetId);
        NetworkAclAssociation added = association(id, subnetId);
        edit.result(added.networkAclAssociationId());
        if (!target.isDefault()) {
            edit.update(
                    NETWORK_ACLS,
                    id,
                    acl -> acl.toBuilder()
                            .associations(Edit.plus(acl.associations(), added))
                            .build());
        }
    }

    /** Returns a subnet to the default ACL. */
    static void disassociate(Edit edit, String vpcId, String subnetId) {
        Predicate<NetworkAclAssociation> matching = link -> link.subnetId().equals(subnetId);
        edit.scope()
                .inVpc(NETWORK_ACLS, vpcId)
                .filter(row -> row.model().associations().stream().anyMatch(matching))
                .forEach(row -> edit.update(
                        NETWORK_ACLS,
                        row.id(),
                        acl -> acl.toBuilder()
                                .associations(Edit.minus(acl.associations(), matching))
                                .build()));
    }

    private static NetworkAclAssociation association(String aclId, String subnetId) {
        return NetworkAclAssociation.builder()
                .networkAclAssociationId(Ec2Ids.derive("aclassoc", aclId + subnetId))
                .networkAclId(aclId)
                .subnetId(subnetId)
                .build();
    }

    private static NetworkAcl render(Scope scope, Resource<NetworkAcl> row) {
        String vpcId = row.model().vpcId();
        List<NetworkAclAssociation> associations = row.model().associations();
        if (row.model().isDefault()) {
            Set<String> elsewhere = scope.inVpc(NETWORK_ACLS, vpcId)
                    .flatMap(acl -> acl.model().associations().stream())
                    .map(NetworkAclAssociation::subnetId)
                    .collect(Collectors.toSet());
            associations = scope.inVpc(SUBNETS, vpcId)
                    .filter(subnet -> !elsewhere.contains(subnet.id()))
                    .map(subnet -> association(row.id(), subnet.id()))
                    .toList();
        }
        return row.model().toBuilder()
                .networkAclId(row.id())
                .ownerId(scope.account())
                .associations(List.copyOf(associations))
                .tags(Tags.of(row))
                .build();
    }

    private static Stream<String> associationIds(Resource<NetworkAcl> row) {
        return row.model().associations().stream().map(NetworkAclAssociation::networkAclAssociationId);
    }
}
