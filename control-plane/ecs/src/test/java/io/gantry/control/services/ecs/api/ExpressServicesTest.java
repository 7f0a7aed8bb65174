package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.CreateExpressGatewayServiceRequest;
import software.amazon.awssdk.services.ecs.model.ECSExpressGatewayService;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceConfiguration;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceInclude;
import software.amazon.awssdk.services.ecs.model.ExpressGatewayServiceStatusCode;
import software.amazon.awssdk.services.ecs.model.InvalidParameterException;
import software.amazon.awssdk.services.ecs.model.ResourceManagementType;
import software.amazon.awssdk.services.ecs.model.ResourceNotFoundException;
import software.amazon.awssdk.services.ecs.model.ServiceNotActiveException;
import software.amazon.awssdk.services.ecs.model.ServiceNotFoundException;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.UnsupportedFeatureException;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class ExpressServicesTest {
    private static final String EXECUTION = "arn:aws:iam::123456789012:role/execution";
    private static final String INFRASTRUCTURE = "arn:aws:iam::123456789012:role/infrastructure";
    private static final ServiceKey SHOP = new ServiceKey("demo", "shop");

    private final ApiFixture fixture = new ApiFixture().withCluster("demo");
    private final EcsClient ecs = fixture.ecs;

    private ECSExpressGatewayService create(Consumer<CreateExpressGatewayServiceRequest.Builder> more) {
        return ecs.createExpressGatewayService(r -> r.cluster("demo")
                        .serviceName("shop")
                        .executionRoleArn(EXECUTION)
                        .infrastructureRoleArn(INFRASTRUCTURE)
                        .primaryContainer(c -> c.image("shop:1"))
                        .applyMutation(more))
                .service();
    }

    @Test
    void anImageIsEnoughForAServiceThatRuns() {
        fixture.worker("demo");
        ECSExpressGatewayService made =
                create(r -> r.tags(Tag.builder().key("team").value("a").build()));
        assertThat(made.serviceArn()).isEqualTo(ApiFixture.ARN + "service/demo/shop");
        assertThat(made.cluster()).isEqualTo(ApiFixture.ARN + "cluster/demo");
        assertThat(made.infrastructureRoleArn()).isEqualTo(INFRASTRUCTURE);
        assertThat(made.status().statusCode()).isEqualTo(ExpressGatewayServiceStatusCode.ACTIVE);
        assertThat(made.currentDeployment()).startsWith(ApiFixture.ARN + "service-deployment/demo/shop/");
        assertThat(made.tags()).hasSize(1);
        ExpressGatewayServiceConfiguration active = made.activeConfigurations().getFirst();
        assertThat(active.serviceRevisionArn()).startsWith(ApiFixture.ARN + "service-revision/demo/shop/");
        assertThat(active.cpu()).isEqualTo("256");
        assertThat(active.memory()).isEqualTo("512");
        assertThat(active.executionRoleArn()).isEqualTo(EXECUTION);
        assertThat(active.primaryContainer().image()).isEqualTo("shop:1");
        assertThat(active.primaryContainer().containerPort()).isEqualTo(80);
        assertThat(active.scalingTarget().maxTaskCount()).isEqualTo(1);
        assertThat(active.hasIngressPaths()).isTrue();
        assertThat(active.ingressPaths()).isEmpty();

        fixture.reconcile(SHOP);
        var task = ecs.describeTasks(r -> r.cluster("demo")
                        .tasks(ecs.listTasks(l -> l.cluster("demo")).taskArns()))
                .tasks()
                .getFirst();
        assertThat(task.containers().getFirst().name()).isEqualTo("Main");
        assertThat(task.taskDefinitionArn()).isEqualTo(active.taskDefinitionArn());
    }

    @Test
    void itIsAServiceLikeOthersToo() {
        String arn = create(r -> {}).serviceArn();
        var service = ecs.describeServices(r -> r.cluster("demo").services("shop"))
                .services()
                .getFirst();
        assertThat(service.resourceManagementType()).isEqualTo(ResourceManagementType.ECS);
        fixture.definition("web");
        ecs.createService(
                r -> r.cluster("demo").serviceName("web").taskDefinition("web").desiredCount(0));
        assertThat(listed(ResourceManagementType.ECS)).containsExactly(arn);
        assertThat(listed(ResourceManagementType.CUSTOMER)).containsExactly(ApiFixture.ARN + "service/demo/web");

        ecs.updateService(r -> r.cluster("demo").service("shop").desiredCount(3));
        assertThat(describe(arn)
                        .activeConfigurations()
                        .getFirst()
                        .scalingTarget()
                        .minTaskCount())
                .isEqualTo(3);
    }

    private List<String> listed(ResourceManagementType type) {
        return ecs.listServices(r -> r.cluster("demo").resourceManagementType(type))
                .serviceArns();
    }

    private ECSExpressGatewayService describe(String arn) {
        return ecs.describeExpressGatewayService(r -> r.serviceArn(arn)).service();
    }

    @Test
    void updatesChangeWhatTheyNameAndKeepTheRest() {
        String arn = create(r -> r.cpu("512").memory("1024").primaryContainer(c -> c.image("shop:1")))
                .serviceArn();
        var updated = ecs.updateExpressGatewayService(r -> r.serviceArn(arn)
                        .scalingTarget(s -> s.minTaskCount(2))
                        .primaryContainer(c -> c.image("shop:2")
                                .containerPort(8080)
                                .command("serve")
                                .environment(e -> e.name("A").value("b"))))
                .service();
        ExpressGatewayServiceConfiguration target = updated.targetConfiguration();
        assertThat(target.cpu()).isEqualTo("512");
        assertThat(target.executionRoleArn()).isEqualTo(EXECUTION);
        assertThat(target.primaryContainer().image()).isEqualTo("shop:2");
        assertThat(target.primaryContainer().containerPort()).isEqualTo(8080);
        assertThat(target.primaryContainer().command()).containsExactly("serve");
        assertThat(target.primaryContainer().environment()).hasSize(1);
        assertThat(target.scalingTarget().minTaskCount()).isEqualTo(2);
        assertThat(target.taskDefinitionArn()).endsWith("task-definition/demo-shop:2");
        assertThat(describe(arn).activeConfigurations().getFirst()).isEqualTo(target);
        assertThat(describe(arn).tags()).isEmpty();
        assertThat(ecs.describeExpressGatewayService(r -> r.serviceArn(arn).include(ExpressGatewayServiceInclude.TAGS))
                        .service()
                        .hasTags())
                .isTrue();
    }

    @Test
    void whatIsRefusedLeavesNoTaskDefinition() {
        String arn = create(r -> {}).serviceArn();
        assertThatThrownBy(() -> create(r -> r.cpu("512").memory("1024")))
                .isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() -> ecs.updateExpressGatewayService(
                        r -> r.serviceArn(arn).taskRoleArn("task").scalingTarget(s -> s.minTaskCount(5_001))))
                .isInstanceOf(InvalidParameterException.class);
        assertThat(ecs.listTaskDefinitions().taskDefinitionArns()).hasSize(1);
    }

    @Test
    void logsGoToTheNamedGroup() {
        String arn = create(r -> r.primaryContainer(c -> c.image("shop:1")
                        .awsLogsConfiguration(l -> l.logGroup("g").logStreamPrefix("p"))))
                .serviceArn();
        var target = ecs.updateExpressGatewayService(r -> r.serviceArn(arn).memory("1024"))
                .service()
                .targetConfiguration();
        assertThat(target.primaryContainer().awsLogsConfiguration().logGroup()).isEqualTo("g");
        var logs = ecs.describeTaskDefinition(r -> r.taskDefinition("demo-shop:2"))
                .taskDefinition()
                .containerDefinitions()
                .getFirst()
                .logConfiguration();
        assertThat(logs.logDriverAsString()).isEqualTo("awslogs");
        assertThat(logs.options())
                .isEqualTo(Map.of(
                        "awslogs-group",
                        "g",
                        "awslogs-stream-prefix",
                        "p",
                        "awslogs-region",
                        "us-east-1",
                        "awslogs-create-group",
                        "true"));
    }

    @Test
    void deletedOnesStopTheirTasks() {
        String arn = create(r -> {}).serviceArn();
        var deleted = ecs.deleteExpressGatewayService(r -> r.serviceArn(arn)).service();
        assertThat(deleted.status().statusCode()).isNotEqualTo(ExpressGatewayServiceStatusCode.ACTIVE);
        assertThatThrownBy(() -> ecs.deleteExpressGatewayService(r -> r.serviceArn(arn)))
                .isInstanceOf(ServiceNotActiveException.class);
    }

    @Test
    void aHealthCheckPathWithoutALoadBalancerIsRejected() {
        unsupported("healthCheckPath", r -> r.healthCheckPath("/ping"));
        assertThat(ecs.listServices(r -> r.cluster("demo")).serviceArns()).isEmpty();
    }

    private void unsupported(String member, Consumer<CreateExpressGatewayServiceRequest.Builder> more) {
        assertThatThrownBy(() -> create(more))
                .isInstanceOf(UnsupportedFeatureException.class)
                .hasMessageContaining("'" + member + "' is not supported");
    }

    @Test
    void servicesOfOtherKindsAreNotFound() {
        fixture.definition("web");
        ecs.createService(
                r -> r.cluster("demo").serviceName("web").taskDefinition("web").desiredCount(0));
        String arn = ApiFixture.ARN + "service/demo/web";
        assertThatThrownBy(() -> describe(arn)).isInstanceOf(ResourceNotFoundException.class);
        assertThatThrownBy(() -> ecs.deleteExpressGatewayService(r -> r.serviceArn(arn)))
                .isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() -> ecs.updateExpressGatewayService(r -> r.serviceArn(arn + "x")))
                .isInstanceOf(ServiceNotFoundException.class);
        create(r -> {});
        assertThatThrownBy(() -> create(r -> {})).isInstanceOf(InvalidParameterException.class);
    }

    @Test
    void aNameIsFoundAndADefinitionTaken() {
        assertThat(create(r -> r.serviceName(null)).serviceName()).matches("express-[0-9a-f]{8}");
        String definition = ecs.registerTaskDefinition(r -> r.family("own")
                        .cpu("256")
                        .memory("512")
                        .containerDefinitions(
                                c -> c.name("Main").image("own:1").portMappings(p -> p.containerPort(81))))
                .taskDefinition()
                .taskDefinitionArn();
        var made = ecs.createExpressGatewayService(r ->
                        r.cluster("demo").infrastructureRoleArn(INFRASTRUCTURE).taskDefinitionArn(definition))
                .service();
        var active = made.activeConfigurations().getFirst();
        assertThat(active.taskDefinitionArn()).isEqualTo(definition);
        assertThat(active.primaryContainer().containerPort()).isEqualTo(81);
        assertThatThrownBy(() -> create(r -> r.serviceName("x").executionRoleArn(null)))
                .isInstanceOf(InvalidParameterException.class);
        assertThatThrownBy(() -> create(r -> r.serviceName("x").taskDefinitionArn(definition)))
                .isInstanceOf(InvalidParameterException.class);
    }

    @Test
    void onlyTheDefaultClusterIsCreatedOnDemand() {
        assertThatThrownBy(() -> create(r -> r.cluster("other"))).hasMessageContaining("Cluster not found");
        assertThat(create(r -> r.cluster(null)).cluster()).isEqualTo(ApiFixture.ARN + "cluster/default");
        assertThat(ecs.describeClusters().clusters().getFirst().capacityProviders())
                .containsExactly("FARGATE", "FARGATE_SPOT");
    }
}
