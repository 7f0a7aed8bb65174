package io.gantry.control.services.ec2.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.LaunchTemplateRows;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.AllocateAddressRequest;
import software.amazon.awssdk.services.ec2.model.AssociateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.AssociateVpcCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.AttachInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.AuthorizeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.CreateInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.CreateLaunchTemplateVersionRequest;
import software.amazon.awssdk.services.ec2.model.CreateNatGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclRequest;
import software.amazon.awssdk.services.ec2.model.CreateRouteRequest;
import software.amazon.awssdk.services.ec2.model.CreateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.CreateSecurityGroupRequest;
import software.amazon.awssdk.services.ec2.model.CreateSnapshotRequest;
import software.amazon.awssdk.services.ec2.model.CreateSubnetRequest;
import software.amazon.awssdk.services.ec2.model.CreateTagsRequest;
import software.amazon.awssdk.services.ec2.model.CreateVolumeRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcEndpointRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcRequest;
import software.amazon.awssdk.services.ec2.model.DeleteInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.DeleteLaunchTemplateVersionsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteNatGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DeleteNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.DeleteNetworkAclRequest;
import software.amazon.awssdk.services.ec2.model.DeleteRouteRequest;
import software.amazon.awssdk.services.ec2.model.DeleteRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.DeleteSecurityGroupRequest;
import software.amazon.awssdk.services.ec2.model.DeleteSnapshotRequest;
import software.amazon.awssdk.services.ec2.model.DeleteSubnetRequest;
import software.amazon.awssdk.services.ec2.model.DeleteTagsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteVolumeRequest;
import software.amazon.awssdk.services.ec2.model.DeleteVpcEndpointsRequest;
import software.amazon.awssdk.services.ec2.model.DeleteVpcRequest;
import software.amazon.awssdk.services.ec2.model.DescribeAddressesAttributeRequest;
import software.amazon.awssdk.services.ec2.model.DescribeAddressesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeAvailabilityZonesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstanceTypesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInstancesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInternetGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DescribeLaunchTemplateVersionsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeLaunchTemplatesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNatGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNetworkAclsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNetworkInterfacesRequest;
import software.amazon.awssdk.services.ec2.model.DescribePrefixListsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeRouteTablesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupRulesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSecurityGroupsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSnapshotsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeTagsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVolumesModificationsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVolumesRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcAttributeRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcEndpointsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeVpcsRequest;
import software.amazon.awssdk.services.ec2.model.DetachInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateAddressRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateRouteTableRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateVpcCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.ModifyLaunchTemplateRequest;
import software.amazon.awssdk.services.ec2.model.ModifySecurityGroupRulesRequest;
import software.amazon.awssdk.services.ec2.model.ModifySubnetAttributeRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVolumeRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVpcAttributeRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVpcEndpointRequest;
import software.amazon.awssdk.services.ec2.model.ReleaseAddressRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclAssociationRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceRouteTableAssociationRequest;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupEgressRequest;
import software.amazon.awssdk.services.ec2.model.RevokeSecurityGroupIngressRequest;
import software.amazon.awssdk.services.ec2.model.UpdateSecurityGroupRuleDescriptionsEgressRequest;
import software.amazon.awssdk.services.ec2.model.UpdateSecurityGroupRuleDescriptionsIngressRequest;

/** Declares the actions and resources of EC2. */
public final class Ec2Permissions {
    private final Permissions all = new Permissions();

    private Ec2Permissions() {}

    public static Permissions declare() {
        var ec2 = new Ec2Permissions();
        ec2.all.withoutResource(
                DescribeAddressesRequest.class,
                DescribeAddressesAttributeRequest.class,
                DescribeAvailabilityZonesRequest.class,
                DescribeInstancesRequest.class,
                DescribeInstanceTypesRequest.class,
                DescribeLaunchTemplatesRequest.class,
                DescribeLaunchTemplateVersionsRequest.class,
                DescribeInternetGatewaysRequest.class,
                DescribeNatGatewaysRequest.class,
                DescribeNetworkAclsRequest.class,
                DescribeNetworkInterfacesRequest.class,
                DescribePrefixListsRequest.class,
                DescribeRouteTablesRequest.class,
                DescribeSecurityGroupRulesRequest.class,
                DescribeSecurityGroupsRequest.class,
                DescribeSubnetsRequest.class,
                DescribeTagsRequest.class,
                DescribeSnapshotsRequest.class,
                DescribeVolumesRequest.class,
                DescribeVolumesModificationsRequest.class,
                DescribeVpcEndpointsRequest.class,
                DescribeVpcsRequest.class);
        ec2.creates(CreateVpcRequest.class, "vpc");
        ec2.creates(CreateSubnetRequest.class, "subnet", "VpcId");
        ec2.creates(CreateRouteTableRequest.class, "route-table", "VpcId");
        ec2.creates(CreateInternetGatewayRequest.class, "internet-gateway");
        ec2.creates(CreateNatGatewayRequest.class, "natgateway", "SubnetId", "AllocationId");
        ec2.creates(AllocateAddressRequest.class, "elastic-ip");
        ec2.creates(CreateNetworkAclRequest.class, "network-acl", "VpcId");
        ec2.creates(CreateSecurityGroupRequest.class, "security-group", "VpcId");
        ec2.creates(
                CreateVpcEndpointRequest.class,
                "vpc-endpoint",
                "VpcId",
                "SubnetIds",
                "RouteTableIds",
                "SecurityGroupIds");
        ec2.uses(
                "VpcId AssociationId",
                DeleteVpcRequest.class,
                DescribeVpcAttributeRequest.class,
                ModifyVpcAttributeRequest.class,
                AssociateVpcCidrBlockRequest.class,
                DisassociateVpcCidrBlockRequest.class);
        ec2.uses("SubnetId", DeleteSubnetRequest.class, ModifySubnetAttributeRequest.class);
        ec2.uses(
                "InternetGatewayId VpcId",
                AttachInternetGatewayRequest.class,
                DetachInternetGatewayRequest.class,
                DeleteInternetGatewayRequest.class);
        ec2.uses(
                "RouteTableId SubnetId AssociationId",
                CreateRouteRequest.class,
                ReplaceRouteRequest.class,
                DeleteRouteRequest.class,
                DeleteRouteTableRequest.class,
                AssociateRouteTableRequest.class,
                DisassociateRouteTableRequest.class,
                ReplaceRouteTableAssociationRequest.class);
        ec2.uses("NatGatewayId", DeleteNatGatewayRequest.class);
        ec2.uses(
                "AllocationId AssociationId PublicIp",
                ReleaseAddressRequest.class,
                DisassociateAddressRequest.class);
        ec2.uses(
                "NetworkAclId AssociationId",
                CreateNetworkAclEntryRequest.class,
                ReplaceNetworkAclEntryRequest.class,
                DeleteNetworkAclEntryRequest.class,
                DeleteNetworkAclRequest.class,
                ReplaceNetworkAclAssociationRequest.class);
        ec2.uses(
                "GroupId GroupName",
                AuthorizeSecurityGroupIngressRequest.class,
                AuthorizeSecurityGroupEgressRequest.class,
                RevokeSecurityGroupIngressRequest.class,
                RevokeSecurityGroupEgressRequest.class,
                ModifySecurityGroupRulesRequest.class,
                UpdateSecurityGroupRuleDescriptionsIngressRequest.class,
                UpdateSecurityGroupRuleDescriptionsEgressRequest.class,
                DeleteSecurityGroupRequest.class);
        ec2.uses(
                "VpcEndpointId VpcEndpointIds",
                ModifyVpcEndpointRequest.class,
                DeleteVpcEndpointsRequest.class);
        ec2.uses("Resources", CreateTagsRequest.class, DeleteTagsRequest.class);
        ec2.creates(CreateLaunchTemplateRequest.class, "launch-template");
        ec2.uses(
                "LaunchTemplateId LaunchTemplateName",
                ModifyLaunchTemplateRequest.class,
                DeleteLaunchTemplateRequest.class,
                CreateLaunchTemplateVersionRequest.class,
                DeleteLaunchTemplateVersionsRequest.class);
        ec2.creates(CreateVolumeRequest.class, "volume", "SnapshotId");
        ec2.uses("VolumeId", ModifyVolumeRequest.class, DeleteVolumeRequest.class);
        ec2.creates(CreateSnapshotRequest.class, "snapshot", "VolumeId");
        ec2.uses("SnapshotId", DeleteSnapshotRequest.class);
        return ec2.all;
    }

    private void creates(Class<? extends SdkPojo> type, String resourceType, String... members) {
        all.all(
                type,
                (scope, request) -> {
                    Permission create = scope.on(arn(scope, resourceType + "/*"));
                    var needed = new ArrayList<Permission>();
                    RequestMembers.structures(request, "TagSpecifications")
                            .forEach(
                                    tags ->
                                            needed.addAll(
                                                    RequestMembers.creating(
                                                            tags, create, "ec2:CreateTags")));
                    if (needed.isEmpty()) {
                        needed.add(create);
                    }
                    needed.addAll(existing(scope, request, members));
                    return needed;
                });
    }

    @SafeVarargs
    private void uses(String members, Class<? extends SdkPojo>... types) {
        for (Class<? extends SdkPojo> type : types) {
            all.all(type, (scope, request) -> existing(scope, request, members.split(" ")));
        }
    }

    private static List<Permission> existing(Scope scope, SdkPojo request, String... members) {
        View view = DefaultVpc.include(scope.state());
        var needed = new ArrayList<Permission>();
        for (String member : members) {
            for (String value : RequestMembers.texts(request, member)) {
                idsOf(view, member, value)
                        .forEach(
                                id ->
                                        needed.add(
                                                RequestMembers.withTagsOf(
                                                        request, resource(scope, view, id))));
            }
        }
        return needed;
    }

    /** The resources that a member names, also through one of their parts or another name. */
    private static Stream<String> idsOf(View view, String member, String value) {
        Stream<? extends Resource<?>> rows =
                switch (member) {
                    case "GroupName" ->
                            Ec2State.inVpc(view, Ec2State.GROUPS, DefaultVpc.id(view))
                                    .filter(row -> value.equalsIgnoreCase(row.model().groupName()));
                    case "PublicIp" ->
                            Ec2State.ADDRESSES
                                    .list(view, "")
                                    .filter(row -> value.equals(row.model().publicIp()));
                    case "LaunchTemplateName" ->
                            Stream.ofNullable(LaunchTemplateRows.TEMPLATES.findByName(view, value));
                    case "AssociationId" -> associated(view, value);
                    default -> null;
                };
        return rows == null ? Stream.of(value) : rows.map(Resource::id);
    }

    private static Stream<? extends Resource<?>> associated(View view, String id) {
        return switch (Tags.prefixOf(id)) {
            case "rtbassoc" ->
                    Ec2State.ROUTE_TABLES
                            .list(view, "")
                            .filter(
                                    row ->
                                            row.model().associations().stream()
                                                    .anyMatch(
                                                            each ->
                                                                    id.equals(
                                                                            each
                                                                                    .routeTableAssociationId())));
            case "aclassoc" ->
                    Ec2State.NETWORK_ACLS
                            .list(view, "")
                            .filter(
                                    row ->
                                            row.model().associations().stream()
                                                    .anyMatch(
                                                            each ->
                                                                    id.equals(
                                                                            each
                                                                                    .networkAclAssociationId())));
            case "vpc" ->
                    Ec2State.VPCS
                            .list(view, "")
                            .filter(
                                    row ->
                                            row.model().cidrs().stream()
                                                    .anyMatch(
                                                            cidr ->
                                                                    id.equals(
                                                                            Vpcs.associationId(
                                                                                    row.id(),
                                                                                    cidr))));
            default ->
                    Ec2State.ADDRESSES
                            .list(view, "")
                            .filter(row -> id.equals(row.model().associationId()));
        };
    }

    /** The ARN of a snapshot has no account. */
    private static String arn(Scope scope, String resource) {
        return resource.startsWith("snapshot/")
                ? "arn:aws:ec2:" + scope.region().region() + "::" + resource
                : scope.arn("ec2", resource);
    }

    private static Permission resource(Scope scope, View view, String id) {
        ResourceType<?> type = Ec2State.TYPES.get(Tags.prefixOf(id));
        Resource<?> row = type == null ? null : type.find(view, id);
        Permission permission =
                scope.on(
                        arn(
                                scope,
                                Tags.TYPE_NAMES.getOrDefault(Tags.prefixOf(id), "*") + '/' + id));
        if (row == null) {
            return permission;
        }
        String vpc =
                row.model() instanceof SdkPojo model ? RequestMembers.text(model, "VpcId") : "";
        return permission
                .withResourceTags(row.tags())
                .with("ec2:Vpc", vpc.isEmpty() ? null : scope.arn("ec2", "vpc/" + vpc));
    }
}
