package io.gantry.control.services.ecs.api.service;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceNetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.NetworkMode;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** Converts between the network configurations of an Express service and of its ECS service. */
final class ExpressNetwork {
    private ExpressNetwork() {}

    /**
     * Keeps the members that the request omits; subnets default to those of the default VPC.
     *
     * @return null if the service needs no new network configuration
     */
    static @Nullable NetworkConfiguration resolve(
            ClusterState state,
            TaskDefinition definition,
            @Nullable NetworkConfiguration before,
            @Nullable ExpressGatewayServiceNetworkConfiguration given) {
        if (Members.isEmpty(given) && (before != null || definition.networkMode() != NetworkMode.AWSVPC)) {
            return null;
        }
        View view = DefaultVpc.include(state.state());
        var vpc = before == null
                ? AwsVpcConfiguration.builder().subnets(defaultSubnets(view))
                : before.awsvpcConfiguration().toBuilder();
        if (given != null && given.hasSecurityGroups()) {
            vpc.securityGroups(given.securityGroups());
        }
        if (given != null && !given.subnets().isEmpty()) {
            vpc.subnets(given.subnets());
        }
        boolean isPublic = vpc.build().subnets().stream().allMatch(id -> mapsPublicIp(view, id));
        vpc.assignPublicIp(isPublic ? AssignPublicIp.ENABLED : AssignPublicIp.DISABLED);
        return NetworkConfiguration.builder().awsvpcConfiguration(vpc.build()).build();
    }

    static List<String> defaultSubnets(View view) {
        return Ec2State.inVpc(view, Ec2State.SUBNETS, DefaultVpc.id(view))
                .filter(each -> Boolean.TRUE.equals(each.model().defaultForAz()))
                .map(Resource::id)
                .toList();
    }

    private static boolean mapsPublicIp(View view, @Nullable String id) {
        var subnet = id == null ? null : Ec2State.SUBNETS.find(view, id);
        return subnet != null && Boolean.TRUE.equals(subnet.model().mapPublicIpOnLaunch());
    }

    /** Leaves out the security group that the service manages. */
    static @Nullable ExpressGatewayServiceNetworkConfiguration describe(
            @Nullable NetworkConfiguration stored, String managedGroup) {
        return stored == null
                ? null
                : ExpressGatewayServiceNetworkConfiguration.builder()
                        .subnets(stored.awsvpcConfiguration().subnets())
                        .securityGroups(stored.awsvpcConfiguration().securityGroups().stream()
                                .filter(id -> !id.equals(managedGroup))
                                .toList())
                        .build();
    }
}
