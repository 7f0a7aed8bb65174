package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import io.gantry.control.services.ec2.core.VpcRows;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.ec2.model.CreateVpcEndpointRequest;
import software.amazon.awssdk.services.ec2.model.CreateVpcEndpointResponse;
import software.amazon.awssdk.services.ec2.model.DeleteVpcEndpointsRequest;
import software.amazon.awssdk.services.ec2.model.ModifyVpcEndpointRequest;
import software.amazon.awssdk.services.ec2.model.VpcEndpoint;

/** Declares VPC endpoints. */
final class VpcEndpointType {
    private static final String[] MODIFIABLE = {
        "PolicyDocument",
        "PrivateDnsEnabled",
        "IpAddressType",
        "DnsOptions",
        "RouteTableIds",
        "SubnetIds",
        "SecurityGroupIds"
    };

    private VpcEndpointType() {}

    static ResourceHandler handler() {
        return Ec2Tags.tagged("AWS::EC2::VPCEndpoint")
                .model(CreateVpcEndpointRequest::builder)
                .required("ServiceName")
                .unsupported("ResourceConfigurationArn", "ServiceNetworkArn", "ServiceRegion")
                .normalize(VpcEndpointType::withDefaults)
                .create(VpcEndpointType::create)
                .configure(VpcEndpointType::configure)
                .delete(
                        context ->
                                context.call(DeleteVpcEndpointsRequest.builder().vpcEndpointIds(context.id())),
                        "InvalidVpcEndpointId.NotFound",
                        "InvalidVpcEndpoint.NotFound")
                .build();
    }

    /** Unlike the API, CloudFormation leaves private DNS off by default. */
    private static Properties withDefaults(Properties given) {
        Properties endpoint = given.withDefaults(Map.of("PrivateDnsEnabled", false));
        return endpoint.text("VpcEndpointType", "").equals("Interface") && endpoint.has("VpcId")
                ? endpoint.withDefaults(
                        Map.of("SecurityGroupIds", List.of(VpcRows.defaultGroupId(endpoint.required("VpcId")))))
                : endpoint;
    }

    private static String create(ResourceContext context) {
        VpcEndpoint endpoint = context.call(
                        Ec2Tags.specified(context, "vpc-endpoint").into(CreateVpcEndpointRequest.builder()),
                        CreateVpcEndpointResponse.class)
                .vpcEndpoint();
        context.setAttribute("CreationTimestamp", endpoint.creationTimestamp().toString());
        context.setAttribute(
                "DnsEntries",
                endpoint.dnsEntries().stream()
                        .map(entry -> entry.hostedZoneId() + ':' + entry.dnsName())
                        .toList());
        context.setAttribute("NetworkInterfaceIds", endpoint.networkInterfaceIds());
        return context.identifiedBy("Id", endpoint.vpcEndpointId());
    }

    private static void configure(ResourceContext context) {
        if (context.isUpdate() && context.changed(MODIFIABLE)) {
            Properties change = context.properties();
            for (String list : List.of("RouteTableIds", "SubnetIds", "SecurityGroupIds")) {
                List<String> before = context.previous().texts(list);
                List<String> after = change.texts(list);
                change = change.with("Add" + list, after)
                        .with(
                                "Remove" + list,
                                before.stream()
                                        .filter(id -> !after.contains(id))
                                        .toList());
            }
            context.call(change.into(ModifyVpcEndpointRequest.builder())
                    .vpcEndpointId(context.id())
                    .resetPolicy(!change.has("PolicyDocument")));
        }
        Ec2Tags.update(context);
    }
}
