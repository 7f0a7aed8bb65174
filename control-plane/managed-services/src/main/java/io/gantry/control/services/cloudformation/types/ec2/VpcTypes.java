package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.aws.RequestMembers;
import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceException;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.ec2.model.AssociateSubnetCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.AssociateVpcCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.AttributeBooleanValue;
import software.amazon.awssdk.services.ec2.model.CreateSubnetRequest;
import software.amazon.awssdk.services.ec2.model.CreateSubnetResponse;
import software.amazon.awssdk.services.ec2.model.CreateVpcRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcResponse;
import software.amazon.awssdk.services.ec2.model.DeleteSubnetRequest;
import software.amazon.awssdk.services.ec2.model.DeleteVpcRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNetworkAclsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeNetworkAclsResponse;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateSubnetCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.DisassociateVpcCidrBlockRequest;
import software.amazon.awssdk.services.ec2.model.ModifySubnetAttributeRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVpcAttributeRequest;
import software.amazon.awssdk.services.ec2.model.NetworkAclAssociation;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.Vpc;
import software.amazon.awssdk.services.ec2.model.VpcCidrBlockAssociation;

/** Declares VPCs, their address ranges and subnets. */
final class VpcTypes {
    private VpcTypes() {}

    static List<ResourceHandler> all() {
        return List.of(vpc(), cidrBlock(), subnet());
    }

    private static ResourceHandler vpc() {
        return Ec2Tags.tagged("AWS::EC2::VPC")
                .properties("CidrBlock", "InstanceTenancy", "EnableDnsHostnames", "EnableDnsSupport")
                .required("CidrBlock")
                .unsupported("Ipv4IpamPoolId", "Ipv4NetmaskLength")
                .replacedBy("InstanceTenancy")
                .create(VpcTypes::createVpc)
                .configure(VpcTypes::configureVpc)
                .delete(
                        context -> context.call(DeleteVpcRequest.builder().vpcId(context.id())),
                        "InvalidVpcID.NotFound")
                .build();
    }

    private static String createVpc(ResourceContext context) {
        Vpc vpc = context.call(
                        Ec2Tags.specified(context, "vpc").into(CreateVpcRequest.builder()), CreateVpcResponse.class)
                .vpc();
        context.setAttribute("VpcId", vpc.vpcId());
        context.setAttribute("CidrBlock", vpc.cidrBlock());
        context.setAttribute(
                "CidrBlockAssociations",
                vpc.cidrBlockAssociationSet().stream()
                        .map(VpcCidrBlockAssociation::associationId)
                        .toList());
        context.setAttribute("DefaultNetworkAcl", VpcRows.defaultAclId(vpc.vpcId()));
        context.setAttribute("DefaultSecurityGroup", VpcRows.defaultGroupId(vpc.vpcId()));
        context.setAttribute("Ipv6CidrBlocks", List.of());
        return vpc.vpcId();
    }

    private static void configureVpc(ResourceContext context) {
        Properties properties = context.properties();
        if (context.changed("EnableDnsSupport")) {
            context.call(ModifyVpcAttributeRequest.builder()
                    .vpcId(context.id())
                    .enableDnsSupport(flag(properties, "EnableDnsSupport", true)));
        }
        if (context.changed("EnableDnsHostnames")) {
            context.call(ModifyVpcAttributeRequest.builder()
                    .vpcId(context.id())
                    .enableDnsHostnames(flag(properties, "EnableDnsHostnames", false)));
        }
        Ec2Tags.update(context);
    }

    private static AttributeBooleanValue flag(Properties properties, String name, boolean otherwise) {
        return AttributeBooleanValue.builder()
                .value(properties.flag(name, otherwise))
                .build();
    }

    private static ResourceHandler cidrBlock() {
        return ResourceHandler.of("AWS::EC2::VPCCidrBlock")
                .model(AssociateVpcCidrBlockRequest::builder)
                .unsupported(
                        "Ipv4IpamPoolId",
                        "Ipv4NetmaskLength",
                        "Ipv6CidrBlock",
                        "Ipv6IpamPoolId",
                        "Ipv6NetmaskLength",
                        "Ipv6Pool")
                .replacedByAllBut()
                .attributes("Id")
                .create(context -> context.identifiedBy(
                        "Id",
                        RequestMembers.text(
                                context.call(context.request(AssociateVpcCidrBlockRequest.builder()), SdkPojo.class),
                                "CidrBlockAssociation.AssociationId",
                                "Ipv6CidrBlockAssociation.AssociationId")))
                .delete(
                        context -> context.call(
                                DisassociateVpcCidrBlockRequest.builder().associationId(context.id())),
                        "InvalidVpcCidrBlockAssociationID.NotFound")
                .build();
    }

    private static ResourceHandler subnet() {
        return Ec2Tags.tagged("AWS::EC2::Subnet")
                .model(CreateSubnetRequest::builder)
                .properties(
                        "MapPublicIpOnLaunch",
                        "PrivateDnsNameOptionsOnLaunch",
                        "AssignIpv6AddressOnCreation",
                        "EnableDns64")
                .required("CidrBlock")
                .unsupported("Ipv4IpamPoolId", "Ipv4NetmaskLength", "Ipv6IpamPoolId", "Ipv6NetmaskLength", "OutpostArn")
                .normalize(VpcTypes::rejectIpv6Only)
                .attributes(
                        "SubnetId",
                        "VpcId",
                        "CidrBlock",
                        "AvailabilityZone",
                        "AvailabilityZoneId",
                        "Ipv6CidrBlocks",
                        "NetworkAclAssociationId")
                .create(VpcTypes::createSubnet)
                .configure(VpcTypes::configureSubnet)
                .delete(
                        context -> context.call(DeleteSubnetRequest.builder().subnetId(context.id())),
                        "InvalidSubnetID.NotFound")
                .build();
    }

    private static Properties rejectIpv6Only(Properties subnet) {
        if (subnet.flag("Ipv6Native", false)) {
            throw new ResourceException("The property Ipv6Native must be false: Gantry's tasks get no IPv6 address.");
        }
        return subnet;
    }

    private static String createSubnet(ResourceContext context) {
        Subnet subnet = context.call(
                        Ec2Tags.specified(context, "subnet").into(CreateSubnetRequest.builder()),
                        CreateSubnetResponse.class)
                .subnet();
        context.setAttribute("VpcId", subnet.vpcId());
        context.setAttribute("CidrBlock", subnet.cidrBlock());
        context.setAttribute("AvailabilityZone", subnet.availabilityZone());
        context.setAttribute("AvailabilityZoneId", subnet.availabilityZoneId());
        return context.identifiedBy("SubnetId", subnet.subnetId());
    }

    private static void configureSubnet(ResourceContext context) {
        context.setAttribute(
                "Ipv6CidrBlocks",
                Stream.ofNullable(context.properties().text("Ipv6CidrBlock")).toList());
        if (context.isUpdate() && context.changed("Ipv6CidrBlock")) {
            RequestMembers.texts(
                            context.call(DescribeSubnetsRequest.builder().subnetIds(context.id()), SdkPojo.class),
                            "Subnets.Ipv6CidrBlockAssociationSet.AssociationId")
                    .forEach(id -> context.call(
                            DisassociateSubnetCidrBlockRequest.builder().associationId(id)));
            if (context.properties().has("Ipv6CidrBlock")) {
                context.call(context.request(AssociateSubnetCidrBlockRequest.builder())
                        .subnetId(context.id()));
            }
        }
        if (context.changed(
                "MapPublicIpOnLaunch", "PrivateDnsNameOptionsOnLaunch", "AssignIpv6AddressOnCreation", "EnableDns64")) {
            Properties names = context.properties().object("PrivateDnsNameOptionsOnLaunch");
            context.call(ModifySubnetAttributeRequest.builder()
                    .subnetId(context.id())
                    .mapPublicIpOnLaunch(flag(context.properties(), "MapPublicIpOnLaunch", false))
                    .assignIpv6AddressOnCreation(flag(context.properties(), "AssignIpv6AddressOnCreation", false))
                    .enableDns64(flag(context.properties(), "EnableDns64", false))
                    .privateDnsHostnameTypeOnLaunch(names.text("HostnameType", "ip-name"))
                    .enableResourceNameDnsARecordOnLaunch(flag(names, "EnableResourceNameDnsARecord", false)));
        }
        context.setAttribute("NetworkAclAssociationId", aclAssociation(context, context.id()));
        Ec2Tags.update(context);
    }

    /** The id of a subnet's current association with a network ACL. */
    static String aclAssociation(ResourceContext context, String subnetId) {
        return context
                .call(
                        DescribeNetworkAclsRequest.builder().filters(Ec2Tags.filter("association.subnet-id", subnetId)),
                        DescribeNetworkAclsResponse.class)
                .networkAcls()
                .stream()
                .flatMap(acl -> acl.associations().stream())
                .filter(association -> subnetId.equals(association.subnetId()))
                .map(NetworkAclAssociation::networkAclAssociationId)
                .findFirst()
                .orElseThrow(() -> new ResourceException("The subnet %s does not exist.".formatted(subnetId)));
    }
}
