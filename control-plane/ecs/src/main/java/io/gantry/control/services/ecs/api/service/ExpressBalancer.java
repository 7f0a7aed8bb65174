package io.gantry.control.services.ecs.api.service;

import io.gantry.common.model.VpcNetwork;
import io.gantry.common.traffic.BalancerNode;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.api.common.Members;
import io.gantry.control.services.ecs.core.command.PutExpressIngress;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.ExpressIngress;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerAddresses;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ecs.model.AccessType;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.AwsVpcConfiguration;
import software.amazon.awssdk.services.ecs.model.IngressPathSummary;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.NetworkConfiguration;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancerSchemeEnum;

/**
 * The load balancer that an Express service asks for, and the members that connect the service to it.
 *
 * @param network the service's, with the security group that admits the balancer; null without awsvpc
 */
record ExpressBalancer(
        PutExpressIngress command,
        LoadBalancer target,
        @Nullable NetworkConfiguration network) {
    /** How long a new task may fail its health checks. */
    static final int GRACE_SECONDS = 120;

    private static final int HTTP_PORT = 80;

    /** Null if no worker has ever had a {@code balancer-range}: no target would become healthy. */
    static @Nullable ExpressBalancer plan(
            ClusterState state,
            ServiceKey key,
            TaskDefinition definition,
            @Nullable NetworkConfiguration network,
            @Nullable String healthCheckPath) {
        String path = Members.isEmpty(healthCheckPath) ? null : healthCheckPath;
        if (BalancerAddresses.ranges(state.state()).isEmpty()) {
            if (path != null) {
                throw ExpressRules.unsupported(
                        "healthCheckPath", "no worker has a balancer-range, so the service gets no load balancer");
            }
            return null;
        }
        var ingress = new ExpressIngress(state.state(), key);
        boolean awsvpc = network != null;
        var command = new PutExpressIngress(
                key,
                network == null
                        ? ExpressNetwork.defaultSubnets(DefaultVpc.include(state.state()))
                        : network.awsvpcConfiguration().subnets(),
                network == null || network.awsvpcConfiguration().assignPublicIp() == AssignPublicIp.ENABLED,
                awsvpc,
                port(state),
                path);
        var target = LoadBalancer.builder()
                .targetGroupArn(ingress.groupArn(awsvpc))
                .containerName(ExpressConfiguration.CONTAINER)
                .containerPort(ExpressConfiguration.of(definition).container().containerPort())
                .build();
        return new ExpressBalancer(command, target, network == null ? null : admitting(ingress, network));
    }

    /** Workers that emulate awsvpc usually may not bind port 80. */
    private static int port(ClusterState state) {
        List<String> modes = state.workers()
                .values()
                .filter(worker -> worker.status() != Worker.Status.INACTIVE
                        && worker.attributes().containsKey(BalancerNode.RANGE_ATTRIBUTE))
                .map(worker -> worker.attributes().getOrDefault(VpcNetwork.MODE_ATTRIBUTE, ""))
                .distinct()
                .toList();
        return modes.equals(List.of("emulated")) ? BalancerNode.UNPRIVILEGED_HTTP_PORT : HTTP_PORT;
    }

    private static NetworkConfiguration admitting(ExpressIngress ingress, NetworkConfiguration network) {
        AwsVpcConfiguration vpc = network.awsvpcConfiguration();
        var groups = new LinkedHashSet<>(vpc.securityGroups());
        groups.remove(ingress.taskSecurityGroup());
        if (groups.isEmpty()) {
            vpc.subnets().stream()
                    .limit(1)
                    .flatMap(id -> Stream.ofNullable(Ec2State.SUBNETS.find(DefaultVpc.include(ingress.view()), id)))
                    .forEach(subnet ->
                            groups.add(VpcRows.defaultGroupId(subnet.model().vpcId())));
        }
        groups.add(ingress.taskSecurityGroup());
        return network.toBuilder()
                .awsvpcConfiguration(vpc.toBuilder().securityGroups(groups).build())
                .build();
    }

    static List<IngressPathSummary> paths(ExpressIngress ingress) {
        var balancer = ingress.balancer();
        var listener = ingress.listener();
        if (balancer == null || listener == null) {
            return List.of();
        }
        int port = listener.model().listener().port();
        return List.of(IngressPathSummary.builder()
                .accessType(
                        balancer.model().balancer().scheme() == LoadBalancerSchemeEnum.INTERNAL
                                ? AccessType.PRIVATE
                                : AccessType.PUBLIC)
                .endpoint("http://" + balancer.model().balancer().dnsName() + (port == HTTP_PORT ? "" : ":" + port))
                .build());
    }
}
