package io.gantry.control.services.cloudformation.types.ec2;

import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.util.List;
import java.util.stream.Stream;

/** Lists the resource types of EC2. */
public final class Ec2Types {
    private Ec2Types() {}

    public static List<ResourceHandler> all() {
        return Stream.of(
                        VpcTypes.all(),
                        VpcFeatureTypes.all(),
                        Ec2InstanceTypes.all(),
                        GatewayTypes.all(),
                        RouteTypes.all(),
                        SecurityGroupTypes.all(),
                        NetworkAclTypes.all(),
                        LaunchTemplateTypes.all(),
                        List.of(VpcEndpointType.handler(), VolumeType.handler()))
                .flatMap(List::stream)
                .toList();
    }
}
