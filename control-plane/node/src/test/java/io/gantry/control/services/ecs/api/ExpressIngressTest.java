package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceType;
import io.gantry.control.services.ec2.core.Ec2State;
import io.gantry.control.services.elb.core.BalancerAddresses;
import io.gantry.control.services.elb.core.ElbState;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.AccessType;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.ECSExpressGatewayService;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroup;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class ExpressIngressTest extends AwsvpcFixture {
    @BeforeEach
    void offerAddresses() {
        fixture.submit(new BalancerAddresses.SetRanges(List.of("192.0.2.8/30")));
    }

    private ECSExpressGatewayService create(String name, Consumer<CreateExpressGatewayServiceRequest.Builder> more) {
        return ecs.createExpressGatewayService(r -> r.cluster("demo")
                        .serviceName(name)
                        .infrastructureRoleArn("infrastructure")
                        .executionRoleArn("execution")
                        .primaryContainer(c -> c.image("web:1"))
                        .applyMutation(more))
                .service();
    }

    private <M> List<M> rows(ResourceType<M> type) {
        return type.list(fixture.log.state(), "").map(Resource::model).toList();
    }

    private TargetGroup group() {
        return ElbState.GROUPS
                .find(fixture.log.state(), service().loadBalancers().getFirst().targetGroupArn())
                .model()
                .group();
    }

    @Test
    void theBalancerIsCreatedUpdatedAndDeletedWithTheService() {
        var created = create("web", _ -> {});
        var path = created.activeConfigurations().getFirst().ingressPaths().getFirst();
        assertThat(path.endpoint()).isEqualTo("http://192.0.2.9");
        assertThat(path.accessType()).isEqualTo(AccessType.PUBLIC);
        assertThat(group().targetTypeAsString()).isEqualTo("instance");
        assertThat(group().matcher().httpCode()).isEqualTo("200-499");

        var updated = ecs.updateExpressGatewayService(r -> r.serviceArn(created.serviceArn())
                        .healthCheckPath("/health")
                        .networkConfiguration(n -> n.subnets(A, B))
                        .primaryContainer(c -> c.image("web:2").containerPort(8080)))
                .service()
                .targetConfiguration();
        assertThat(updated.healthCheckPath()).isEqualTo("/health");
        assertThat(updated.ingressPaths().getFirst().endpoint()).isEqualTo("http://192.0.2.9");
        assertThat(updated.ingressPaths().getFirst().accessType()).isEqualTo(AccessType.PRIVATE);
        assertThat(updated.networkConfiguration().securityGroups()).hasSize(1);
        assertThat(service().networkConfiguration().awsvpcConfiguration().securityGroups())
                .hasSize(2);
        assertThat(service().loadBalancers().getFirst().containerPort()).isEqualTo(8080);
        assertThat(group().targetTypeAsString()).isEqualTo("ip");
        assertThat(group().matcher().httpCode()).isEqualTo("200");

        ecs.deleteExpressGatewayService(r -> r.serviceArn(created.serviceArn()));
        assertThat(rows(ElbState.BALANCERS)).isEmpty();
        assertThat(rows(ElbState.LISTENERS)).isEmpty();
        assertThat(rows(ElbState.GROUPS)).isEmpty();
        assertThat(rows(Ec2State.GROUPS)).extracting(group -> group.groupName()).containsExactly("default");
        assertThat(create("web", _ -> {}).activeConfigurations().getFirst().ingressPaths())
                .hasSize(1);
    }

    @Test
    void aRejectedRequestLeavesNothing() {
        assertThatThrownBy(() -> create("web", r -> r.healthCheckPath("no slash")))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining("healthCheckPath");
        assertThatThrownBy(() -> create(
                        "web", r -> r.networkConfiguration(n -> n.subnets(A).securityGroups("sg-0000000000000000f"))))
                .hasMessageContaining("sg-0000000000000000f");
        assertThat(rows(ElbState.BALANCERS)).isEmpty();

        create("one", _ -> {});
        create("two", _ -> {});
        assertThatThrownBy(() -> create("three", _ -> {}))
                .isInstanceOf(InvalidParameterException.class)
                .hasMessageContaining("balancer-range");
        assertThat(rows(ElbState.GROUPS)).hasSize(2);
        assertThat(ecs.listTaskDefinitions(r -> r.familyPrefix("demo-three")).taskDefinitionArns())
                .isEmpty();
    }
}
