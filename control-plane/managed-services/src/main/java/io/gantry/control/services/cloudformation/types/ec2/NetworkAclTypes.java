package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclRequest;
import software.amazon.awssdk.services.ec2.model.CreateNetworkAclResponse;
import software.amazon.awssdk.services.ec2.model.DeleteNetworkAclEntryRequest;
import software.amazon.awssdk.services.ec2.model.DeleteNetworkAclRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsResponse;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclAssociationRequest;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclAssociationResponse;
import software.amazon.awssdk.services.ec2.model.ReplaceNetworkAclEntryRequest;

/** Declares network ACLs, their entries and their associations. */
final class NetworkAclTypes {
    private static final String NOT_FOUND = "InvalidNetworkAclID.NotFound";

    private NetworkAclTypes() {}

    static List<ResourceHandler> all() {
        return List.of(acl(), entry(), association());
    }

    private static ResourceHandler acl() {
        return Ec2Tags.tagged("AWS::EC2::NetworkAcl")
                .properties("VpcId")
                .create(context -> context.identifiedBy("Id", createAcl(context)))
                .delete(
                        context ->
                                context.call(DeleteNetworkAclRequest.builder().networkAclId(context.id())),
                        NOT_FOUND)
                .build();
    }

    private static String createAcl(ResourceContext context) {
        return context.call(
                        Ec2Tags.specified(context, "network-acl").into(CreateNetworkAclRequest.builder()),
                        CreateNetworkAclResponse.class)
                .networkAcl()
                .networkAclId();
    }

    private static ResourceHandler entry() {
        return ResourceHandler.of("AWS::EC2::NetworkAclEntry")
                .model(CreateNetworkAclEntryRequest::builder)
                .properties("Icmp")
                .normalize(entry -> entry.renamed("Icmp", "IcmpTypeCode").withDefaults(Map.of("Egress", false)))
                .create(context -> {
                    context.call(context.request(CreateNetworkAclEntryRequest.builder()));
                    return context.identifiedBy("Id", context.token());
                })
                .configure(context -> {
                    if (context.isUpdate()) {
                        context.call(context.request(ReplaceNetworkAclEntryRequest.builder()));
                    }
                })
                .delete(
                        context -> context.call(context.request(DeleteNetworkAclEntryRequest.builder())),
                        "InvalidNetworkAclEntry.NotFound",
                        NOT_FOUND)
                .build();
    }

    /** A subnet always has one association: another ACL takes it over, and at last the default one. */
    private static ResourceHandler association() {
        return ResourceHandler.of("AWS::EC2::SubnetNetworkAclAssociation")
                .properties("NetworkAclId", "SubnetId")
                .notReplacedBy("NetworkAclId")
                .create(NetworkAclTypes::associate)
                .configure(context -> {
                    if (context.isUpdate() && context.changed("NetworkAclId")) {
                        var _ = associate(context);
                    }
                })
                .delete(NetworkAclTypes::restoreDefault, "InvalidAssociationID.NotFound", "InvalidSubnetID.NotFound")
                .build();
    }

    private static String associate(ResourceContext context) {
        ReplaceNetworkAclAssociationRequest.Builder request = context.request(
                        ReplaceNetworkAclAssociationRequest.builder())
                .associationId(
                        VpcTypes.aclAssociation(context, context.properties().required("SubnetId")));
        return context.identifiedBy(
                "AssociationId",
                context.call(request, ReplaceNetworkAclAssociationResponse.class)
                        .newAssociationId());
    }

    private static void restoreDefault(ResourceContext context) {
        String vpcId = context.call(
                        DescribeSubnetsRequest.builder()
                                .subnetIds(context.properties().required("SubnetId")),
                        DescribeSubnetsResponse.class)
                .subnets()
                .getFirst()
                .vpcId();
        context.call(ReplaceNetworkAclAssociationRequest.builder()
                .associationId(context.attribute("AssociationId"))
                .networkAclId(VpcRows.defaultAclId(vpcId)));
    }
}
