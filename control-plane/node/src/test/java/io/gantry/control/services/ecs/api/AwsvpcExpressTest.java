package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.services.ec2.core.DefaultVpc;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ec2.core.VpcRows;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.AssignPublicIp;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.ECSExpressGatewayService;
import software.amazon.awssdk.services.ecs.model.Task;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class AwsvpcExpressTest extends AwsvpcFixture {

    private ECSExpressGatewayService create(Consumer<CreateExpressGatewayServiceRequest.Builder> more) {
        return ecs.createExpressGatewayService(r -> r.cluster("demo")
                        .serviceName("web")
                        .infrastructureRoleArn("infrastructure")
                        .applyMutation(more))
                .service();
    }

    private static void image(CreateExpressGatewayServiceRequest.Builder request) {
        request.executionRoleArn("execution").primaryContainer(c -> c.image("web:1"));
    }

    @Test
    void aNetworkConfigurationGivesTasksAnInterface() {
        worker("rack-1");
        String group = "sg-0000000000000000a";
        change(new ResourceCommands.PutResource(
                VpcRows.group(group, DefaultVpc.id(fixture.log.state()), "web", "web")));
        String arn = create(r -> image(r.networkConfiguration(n -> n.subnets(A).securityGroups(group))))
                .serviceArn();
        fixture.reconcile(new ServiceKey("demo", "web"));
        Task task = tasks().getFirst();
        assertThat(detail(task, "subnetId")).isEqualTo(A);
        assertThat(TaskInterfaces.of(fixture.log.state(), id(task.taskArn())).groups())
                .containsExactly(group);
        assertThat(service().networkConfiguration().awsvpcConfiguration().assignPublicIp())
                .isEqualTo(AssignPublicIp.DISABLED);

        ecs.updateExpressGatewayService(r -> r.serviceArn(arn).networkConfiguration(n -> n.subnets(B)));
        var target = ecs.updateExpressGatewayService(r -> r.serviceArn(arn).memory("1024"))
                .service()
                .targetConfiguration();
        assertThat(target.networkConfiguration().subnets()).containsExactly(B);
        assertThat(target.networkConfiguration().securityGroups()).containsExactly(group);
    }

    @Test
    void anAwsvpcDefinitionRunsInTheDefaultSubnets() {
        ecs.registerTaskDefinition(r -> r.family("own")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ApiFixture.container("Main")
                        .portMappings(p -> p.containerPort(80))
                        .build()));
        create(r -> r.taskDefinitionArn("own"));
        var network = service().networkConfiguration().awsvpcConfiguration();
        assertThat(network.subnets()).isNotEmpty().doesNotContain(A, B);
        assertThat(network.assignPublicIp()).isEqualTo(AssignPublicIp.ENABLED);
    }

    @Test
    void anUpdateMovesABridgeServiceToAwsvpc() {
        String arn = create(AwsvpcExpressTest::image).serviceArn();
        assertThat(service().networkConfiguration()).isNull();
        assertThatThrownBy(() -> ecs.updateExpressGatewayService(
                        r -> r.serviceArn(arn).networkConfiguration(n -> n.subnets("subnet-1"))))
                .hasMessageContaining("InvalidSubnetID.NotFound");
        ecs.updateExpressGatewayService(r -> r.serviceArn(arn).networkConfiguration(n -> n.subnets(A)));
        assertThat(service().taskDefinition()).endsWith("/demo-web:2");
        assertThat(service().networkConfiguration().awsvpcConfiguration().subnets())
                .containsExactly(A);
    }
}
