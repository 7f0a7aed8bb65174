package io.gantry.simulator.forecast;

import io.gantry.common.model.Resources;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsRequest;
import software.amazon.awssdk.services.ec2.model.DescribeSubnetsResponse;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.LoadBalancer;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.RegisterTaskDefinitionRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateListenerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateLoadBalancerResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupResponse;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.ModifyTargetGroupAttributesRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupAttribute;

/**
 * The awsvpc service {@code web}, with a task in each of three zones, behind a load balancer. Checks run every 10 s and
 * time out after 5; 3 failures make a target unhealthy and 2 passes healthy. The deregistration delay is 120 s.
 */
final class WebStack {
    final SourceInstallation installation =
            SourceInstallation.with(new Resources(1_024, 2_048), "us-east-1a", "us-east-1b", "us-east-1c");
    final String resourceLabel;

    WebStack() {
        List<Subnet> all = installation
                .answer(DescribeSubnetsRequest.builder().build(), DescribeSubnetsResponse.class)
                .subnets();
        List<String> subnets = all.stream().map(Subnet::subnetId).toList();
        var balancerRequest = CreateLoadBalancerRequest.builder()
                .name("front")
                .subnets(subnets)
                .build();
        String balancer = installation
                .answer(balancerRequest, CreateLoadBalancerResponse.class)
                .loadBalancers()
                .getFirst()
                .loadBalancerArn();
        var groupRequest = CreateTargetGroupRequest.builder()
                .name("web")
                .vpcId(all.getFirst().vpcId())
                .targetType("ip")
                .protocol("HTTP")
                .port(80)
                .healthCheckIntervalSeconds(10)
                .healthCheckTimeoutSeconds(5)
                .unhealthyThresholdCount(3)
                .healthyThresholdCount(2)
                .build();
        String group = installation
                .answer(groupRequest, CreateTargetGroupResponse.class)
                .targetGroups()
                .getFirst()
                .targetGroupArn();
        resourceLabel =
                balancer.substring(balancer.indexOf("app/")) + '/' + group.substring(group.indexOf("targetgroup/"));
        installation.send(ModifyTargetGroupAttributesRequest.builder()
                .targetGroupArn(group)
                .attributes(TargetGroupAttribute.builder()
                        .key("deregistration_delay.timeout_seconds")
                        .value("120")
                        .build())
                .build());
        installation.send(CreateListenerRequest.builder()
                .loadBalancerArn(balancer)
                .protocol("HTTP")
                .port(80)
                .defaultActions(
                        Action.builder().type("forward").targetGroupArn(group).build())
                .build());
        installation.send(RegisterTaskDefinitionRequest.builder()
                .family("web")
                .networkMode("awsvpc")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("web")
                        .image("web:1")
                        .cpu(256)
                        .memory(256)
                        .portMappings(PortMapping.builder().containerPort(80).build())
                        .build())
                .build());
        installation.send(CreateServiceRequest.builder()
                .serviceName("web")
                .taskDefinition("web")
                .desiredCount(3)
                .healthCheckGracePeriodSeconds(60)
                .networkConfiguration(network -> network.awsvpcConfiguration(vpc -> vpc.subnets(subnets)))
                .loadBalancers(LoadBalancer.builder()
                        .targetGroupArn(group)
                        .containerName("web")
                        .containerPort(80)
                        .build())
                .build());
        installation.pass(Duration.ofSeconds(90));
    }

    /** The container instance that hosts neither of the two balancer nodes. */
    static Machines withoutBalancerNode(ClusterState state) {
        Placement placement =
                BalancerNodes.placements(state.state()).findFirst().orElseThrow();
        Worker worker = state.workers()
                .values()
                .filter(each -> placement.nodeOn(each.id()) == null)
                .findFirst()
                .orElseThrow();
        return Machines.parse("instance=" + worker.id());
    }

    /** Forecasts with images that are pulled and started at once. */
    static Report forecast(
            ClusterState state, int minutes, ForecastRequest.Assumptions assumptions, Incident... incidents) {
        var programs = new ForecastRequest.Programs(Duration.ZERO, Duration.ZERO, Duration.ZERO, Set.of());
        var forecastRequest =
                new ForecastRequest(1, 1, Duration.ofMinutes(minutes), programs, assumptions, List.of(incidents));
        return new Forecast(state, forecastRequest, _ -> {}).run();
    }
}
