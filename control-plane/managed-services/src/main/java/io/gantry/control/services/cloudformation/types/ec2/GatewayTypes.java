package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import software.amazon.awssdk.services.ec2.model.AllocateAddressRequest;
import software.amazon.awssdk.services.ec2.model.AllocateAddressResponse;
import software.amazon.awssdk.services.ec2.model.AttachInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateInternetGatewayResponse;
import software.amazon.awssdk.services.ec2.model.CreateNatGatewayRequest;
import software.amazon.awssdk.services.ec2.model.CreateNatGatewayResponse;
import software.amazon.awssdk.services.ec2.model.DeleteInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DeleteNatGatewayRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInternetGatewaysRequest;
import software.amazon.awssdk.services.ec2.model.DescribeInternetGatewaysResponse;
import software.amazon.awssdk.services.ec2.model.DetachInternetGatewayRequest;
import software.amazon.awssdk.services.ec2.model.NatGateway;
import software.amazon.awssdk.services.ec2.model.ReleaseAddressRequest;

/** Declares internet gateways, NAT gateways and elastic IPs. */
final class GatewayTypes {
    private static final String[] NOT_ATTACHED = {"Gateway.NotAttached", "InvalidInternetGatewayID.NotFound"};

    private GatewayTypes() {}

    static List<ResourceHandler> all() {
        return List.of(internetGateway(), attachment(), address(), natGateway());
    }

    private static ResourceHandler internetGateway() {
        return Ec2Tags.tagged("AWS::EC2::InternetGateway")
                .create(context -> context.identifiedBy("InternetGatewayId", createInternetGateway(context)))
                .delete(
                        context -> context.call(
                                DeleteInternetGatewayRequest.builder().internetGatewayId(context.id())),
                        "InvalidInternetGatewayID.NotFound")
                .build();
    }

    private static String createInternetGateway(ResourceContext context) {
        return context.call(
                        Ec2Tags.specified(context, "internet-gateway").into(CreateInternetGatewayRequest.builder()),
                        CreateInternetGatewayResponse.class)
                .internetGateway()
                .internetGatewayId();
    }

    /** A gateway has one attachment, so any change detaches it first, in place. */
    private static ResourceHandler attachment() {
        return ResourceHandler.of("AWS::EC2::VPCGatewayAttachment")
                .properties("VpcId", "InternetGatewayId")
                .required("InternetGatewayId")
                .notReplacedBy("VpcId")
                .create(GatewayTypes::attach)
                .configure(context -> {
                    if (context.isUpdate() && !isAttached(context)) {
                        context.callIgnoring(
                                context.previous().into(DetachInternetGatewayRequest.builder()), NOT_ATTACHED);

                        context.call(context.request(AttachInternetGatewayRequest.builder()));
                    }
                })
                .delete(context -> context.call(context.request(DetachInternetGatewayRequest.builder())), NOT_ATTACHED)
                .build();
    }

    private static boolean isAttached(ResourceContext context) {
        var request = DescribeInternetGatewaysRequest.builder()
                .filters(
                        Ec2Tags.filter(
                                "internet-gateway-id", context.properties().required("InternetGatewayId")),
                        Ec2Tags.filter("attachment.vpc-id", context.properties().required("VpcId")));
        return !context.call(request, DescribeInternetGatewaysResponse.class)
                .internetGateways()
                .isEmpty();
    }

    private static String attach(ResourceContext context) {
        context.call(context.request(AttachInternetGatewayRequest.builder()));
        return context.identifiedBy("AttachmentType", "IGW")
                + '|'
                + context.properties().required("VpcId");
    }

    private static ResourceHandler address() {
        return Ec2Tags.tagged("AWS::EC2::EIP")
                .properties("NetworkBorderGroup")
                .withoutEffect("Domain")
                .unsupported("InstanceId")
                .create(context -> {
                    var address = context.call(
                            Ec2Tags.specified(context, "elastic-ip").into(AllocateAddressRequest.builder()),
                            AllocateAddressResponse.class);
                    context.setAttribute("AllocationId", address.allocationId());
                    return context.identifiedBy("PublicIp", address.publicIp());
                })
                .configure(context -> Ec2Tags.update(context, context.attribute("AllocationId")))
                .delete(
                        context -> context.call(
                                ReleaseAddressRequest.builder().allocationId(context.attribute("AllocationId"))),
                        "InvalidAllocationID.NotFound")
                .build();
    }

    private static ResourceHandler natGateway() {
        return Ec2Tags.tagged("AWS::EC2::NatGateway")
                .properties("SubnetId", "AllocationId", "ConnectivityType", "AvailabilityMode")
                .required("SubnetId")
                .withoutEffect("MaxDrainDurationSeconds")
                .replacedByAllBut("Tags")
                .attributes("NatGatewayId", "EniId")
                .create(context -> {
                    NatGateway gateway = context.call(
                                    Ec2Tags.specified(context, "natgateway").into(CreateNatGatewayRequest.builder()),
                                    CreateNatGatewayResponse.class)
                            .natGateway();
                    context.setAttribute(
                            "EniId", gateway.natGatewayAddresses().getFirst().networkInterfaceId());
                    return context.identifiedBy("NatGatewayId", gateway.natGatewayId());
                })
                .delete(
                        context ->
                                context.call(DeleteNatGatewayRequest.builder().natGatewayId(context.id())),
                        "NatGatewayNotFound")
                .build();
    }
}
