package io.gantry.control.services.elb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.CreateTargetGroupRequest;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.RuleCondition;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

/** A node with a VPC of two subnets. */
public final class ElbFixture {
    public final TestNode node;
    public final Ec2Client ec2;
    public final ElasticLoadBalancingV2Client elb;
    public final String vpc;
    public final List<String> subnets;

    public ElbFixture() {
        this(new TestNode());
    }

    public ElbFixture(TestNode node) {
        this.node = node;
        ec2 = node.client(Ec2Client.builder());
        elb = node.client(ElasticLoadBalancingV2Client.builder());
        vpc = ec2.createVpc(r -> r.cidrBlock("10.0.0.0/16")).vpc().vpcId();
        subnets = List.of(subnet(vpc, "10.0.0.0/24", "a"), subnet(vpc, "10.0.1.0/24", "b"));
    }

    public static void assertRejected(String code, String message, ThrowingCallable call) {
        assertThatThrownBy(call).isInstanceOfSatisfying(AwsServiceException.class, error -> {
            assertThat(error.awsErrorDetails().errorMessage()).contains(message);
            assertThat(error.awsErrorDetails().errorCode()).isEqualTo(code);
        });
    }

    String subnet(String vpcId, String cidr, String zone) {
        return ec2.createSubnet(r -> r.vpcId(vpcId).cidrBlock(cidr).availabilityZone(TestNode.REGION + zone))
                .subnet()
                .subnetId();
    }

    public String balancer(String name, String type) {
        return elb.createLoadBalancer(r -> r.name(name).type(type).subnets(subnets))
                .loadBalancers()
                .getFirst()
                .loadBalancerArn();
    }

    public String group(String name) {
        return group(name, _ -> {}).targetGroupArn();
    }

    TargetGroup group(String name, Consumer<CreateTargetGroupRequest.Builder> change) {
        return elb.createTargetGroup(r -> change.accept(r.name(name)
                        .vpcId(vpc)
                        .targetType("ip")
                        .protocol("HTTP")
                        .port(8080)))
                .targetGroups()
                .getFirst();
    }

    public static Action forward(String group) {
        return Action.builder().type("forward").targetGroupArn(group).build();
    }

    String listener(String balancer, int port, Action action) {
        return elb.createListener(r ->
                        r.loadBalancerArn(balancer).protocol("HTTP").port(port).defaultActions(action))
                .listeners()
                .getFirst()
                .listenerArn();
    }

    static RuleCondition path(String... values) {
        return RuleCondition.builder().field("path-pattern").values(values).build();
    }

    String rule(String listener, int priority, Action action, RuleCondition... conditions) {
        return elb.createRule(r -> r.listenerArn(listener)
                        .priority(priority)
                        .actions(action)
                        .conditions(conditions))
                .rules()
                .getFirst()
                .ruleArn();
    }

    /** Registers a container instance in the default cluster, and marks it connected. */
    public WorkerId connectWorker(EcsClient ecs, Map<String, String> attributes) {
        var resources = Stream.of("CPU", "MEMORY")
                .map(name -> Resource.builder()
                        .name(name)
                        .type("INTEGER")
                        .integerValue(1024)
                        .build())
                .toList();
        var all = attributes.entrySet().stream()
                .map(each -> Attribute.builder()
                        .name(each.getKey())
                        .value(each.getValue())
                        .build())
                .toList();
        String arn = ecs.registerContainerInstance(
                        r -> r.totalResources(resources).attributes(all))
                .containerInstance()
                .containerInstanceArn();
        WorkerId worker = WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        node.submit(new ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null)));
        return worker;
    }
}
