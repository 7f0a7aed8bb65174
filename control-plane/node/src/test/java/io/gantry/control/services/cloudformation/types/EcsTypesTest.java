package io.gantry.control.services.cloudformation.types;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.services.cloudformation.Stacks;
import io.gantry.control.services.ecs.agent.FakeTaskWorker;
import io.gantry.control.services.sts.Iam;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Cluster;
import software.amazon.awssdk.services.ecs.model.ClusterField;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceField;
import software.amazon.awssdk.services.iam.IamClient;

class EcsTypesTest {
    private static final String SERVICE = """
            Parameters:
              Image: {Type: String, Default: one}
            Resources:
              Cluster: {Type: AWS::ECS::Cluster}
              Definition:
                Type: AWS::ECS::TaskDefinition
                Properties:
                  Family: web
                  Cpu: 256
                  Memory: 512
                  ContainerDefinitions: [{Name: app, Image: !Ref Image}]
              Service:
                Type: AWS::ECS::Service
                Properties:
                  Cluster: !Ref Cluster
                  TaskDefinition: !Ref Definition
            %s
            Outputs:
              Name: {Value: !GetAtt Service.Name}
            """;
    private static final String FARGATE = "LaunchType: FARGATE";

    private final TestNode node = new TestNode();
    private final Stacks stacks = new Stacks(node);
    private final EcsClient ecs = node.client(EcsClient.builder());

    @BeforeEach
    void startAWorker() {
        ecs.createCluster(r -> r.clusterName("default"));
        var _ = new FakeTaskWorker(node);
    }

    private static String template(String... properties) {
        return SERVICE.formatted(String.join("\n", properties).indent(6));
    }

    private Service service(Stacks.Result stack) {
        return ecs.describeServices(r -> r.cluster(stack.ids().get("Cluster"))
                        .services(stack.ids().get("Service"))
                        .include(ServiceField.TAGS))
                .services()
                .getFirst();
    }

    private void deleteAndFindNothing() {
        stacks.delete("s").succeeded();
        assertThat(ecs.listClusters().clusterArns()).singleElement().asString().endsWith("/default");
        assertThat(ecs.listTaskDefinitions().taskDefinitionArns()).isEmpty();
    }

    @Test
    void aStackSaysAfterThirtySecondsWhyItsServiceHasNoTask() {
        String unplaced = stacks.begin("a", template("LaunchType: EC2"));
        String broken = stacks.begin("b", template(FARGATE), "Image=broken");
        node.time.advance(Duration.ofSeconds(25));
        assertThat(stacks.events(unplaced).getLast().resourceStatusReason()).isEqualTo("Resource creation Initiated");

        node.time.advance(Duration.ofSeconds(15));
        assertThat(stacks.events(unplaced).getLast().resourceStatusReason())
                .contains("No Container Instances were found in your cluster.");
        assertThat(stacks.events(broken).getLast().resourceStatusReason()).contains("has tasks that fail to start");

        int count = stacks.events(unplaced).size();
        node.time.advance(Duration.ofMinutes(5));
        assertThat(stacks.events(unplaced)).hasSize(count);
    }

    @Test
    void aServiceIsSteadyAfterEachChangeAndKeepsItsScaledCount() {
        var first = stacks.deploy(
                        "s",
                        template(
                                FARGATE,
                                "DesiredCount: 2",
                                "EnableECSManagedTags: true",
                                "PropagateTags: SERVICE",
                                "Tags: [{Key: team, Value: a}]",
                                "DeploymentConfiguration: {MaximumPercent: 150, DeploymentCircuitBreaker: {Enable: true, Rollback: true}}"))
                .succeeded();
        assertThat(service(first).runningCount()).isEqualTo(2);
        assertThat(service(first).tags()).hasSize(1);
        assertThat(first.ids().get("Service")).isEqualTo(service(first).serviceArn());
        assertThat(first.outputs()).containsEntry("Name", service(first).serviceName());

        ecs.updateService(r -> r.cluster(first.ids().get("Cluster"))
                .service(first.ids().get("Service"))
                .desiredCount(3));
        var second = stacks.deploy("s", template(FARGATE, "DesiredCount: 2"), "Image=two")
                .succeeded();
        Service updated = service(first);
        assertThat(updated.runningCount()).isEqualTo(3);
        assertThat(updated.deployments())
                .singleElement()
                .satisfies(each -> assertThat(each.taskDefinition()).endsWith("/web:2"));
        assertThat(updated.deploymentConfiguration().maximumPercent()).isEqualTo(200);
        assertThat(updated.deploymentConfiguration().deploymentCircuitBreaker().enable())
                .isFalse();
        assertThat(updated.enableECSManagedTags()).isFalse();
        assertThat(updated.propagateTagsAsString()).isEqualTo("NONE");
        assertThat(updated.tags()).isEmpty();
        assertThat(ecs.listTaskDefinitions().taskDefinitionArns())
                .containsExactly(second.ids().get("Definition"));

        stacks.deploy(
                        "s",
                        template(
                                FARGATE,
                                "ForceNewDeployment: {EnableForceNewDeployment: true, ForceNewDeploymentNonce: a}"),
                        "Image=two")
                .succeeded();
        assertThat(service(first).runningCount()).isEqualTo(3);
        assertThat(service(first).deployments().getFirst().id())
                .isNotEqualTo(updated.deployments().getFirst().id());

        var renamed = stacks.deploy("s", template(FARGATE, "ServiceName: other"), "Image=two")
                .succeeded();
        assertThat(service(renamed).runningCount()).isOne();
        assertThat(service(first).status()).isEqualTo("INACTIVE");
        deleteAndFindNothing();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theCircuitBreakerRollsTheStackBack(boolean rollback) {
        String template = template(
                FARGATE,
                "DeploymentConfiguration: {DeploymentCircuitBreaker: {Enable: true, Rollback: %s}}"
                        .formatted(rollback));
        var first = stacks.deploy("s", template).succeeded();
        var failed = stacks.deploy("s", template, "Image=broken");
        assertThat(failed.status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(stacks.events("s"))
                .anySatisfy(event -> assertThat(event.resourceStatusReason()).contains("circuit breaker"));
        assertThat(service(first).deployments()).singleElement().satisfies(each -> {
            assertThat(each.taskDefinition()).endsWith("/web:1");
            assertThat(each.rolloutStateAsString()).isEqualTo("COMPLETED");
        });
        assertThat(ecs.listTaskDefinitions().taskDefinitionArns())
                .containsExactly(first.ids().get("Definition"));
        deleteAndFindNothing();
    }

    @Test
    void aServiceThatNeverStartsLeavesNothing() {
        var failed = stacks.deploy(
                "s",
                template(
                        FARGATE, "DeploymentConfiguration: {DeploymentCircuitBreaker: {Enable: true, Rollback: true}}"),
                "Image=broken");
        assertThat(failed.status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(stacks.events("s"))
                .anySatisfy(event ->
                        assertThat(event.resourceStatusReason()).contains("circuit breaker: tasks failed to start"));
        deleteAndFindNothing();
    }

    @Test
    @Tag("slow")
    void anAlarmRollsTheStackBack() {
        var cloudWatch = node.client(CloudWatchClient.builder());
        cloudWatch.putMetricAlarm(r -> r.alarmName("errors")
                .namespace("App")
                .metricName("Errors")
                .statistic("Sum")
                .period(60)
                .evaluationPeriods(1)
                .threshold(1.0)
                .comparisonOperator("GreaterThanThreshold")
                .treatMissingData("ignore"));
        String template = template(
                FARGATE, "DeploymentConfiguration: {Alarms: {AlarmNames: [errors], Enable: true, Rollback: true}}");
        var first = stacks.deploy("s", template).succeeded();
        stacks.begin("s", template, "Image=two");
        while (service(first).deployments().size() < 2) {
            assertThat(stacks.describe("s").stackStatusAsString()).isEqualTo("UPDATE_IN_PROGRESS");
            node.time.advance(Duration.ofMillis(250));
        }
        cloudWatch.setAlarmState(r -> r.alarmName("errors").stateValue("ALARM").stateReason("test"));
        assertThat(stacks.await("s").status()).isEqualTo("UPDATE_ROLLBACK_COMPLETE");
        assertThat(stacks.events("s"))
                .anySatisfy(event -> assertThat(event.resourceStatusReason()).contains("alarms [errors]"));
        assertThat(service(first).taskDefinition()).endsWith("/web:1");
    }

    @Test
    @Tag("slow")
    void aNamedServiceMovesToACapacityProviderInPlace() {
        String providers = "  Cluster: {Type: AWS::ECS::Cluster, Properties: {CapacityProviders: [FARGATE_SPOT]}}";
        UnaryOperator<String> spot = text -> text.replace("  Cluster: {Type: AWS::ECS::Cluster}", providers);
        var first = stacks.deploy("s", spot.apply(template(FARGATE, "ServiceName: web")))
                .succeeded();
        stacks.deploy(
                        "s",
                        spot.apply(template(
                                "CapacityProviderStrategy: [{CapacityProvider: FARGATE_SPOT, Weight: 1}]",
                                "ServiceName: web")))
                .succeeded();
        assertThat(service(first).capacityProviderStrategy())
                .extracting(each -> each.capacityProvider())
                .containsExactly("FARGATE_SPOT");
        stacks.deploy("s", spot.apply(template(FARGATE, "ServiceName: web"))).succeeded();
        assertThat(service(first).launchTypeAsString()).isEqualTo("FARGATE");
    }

    private Cluster cluster(String name) {
        return ecs.describeClusters(r ->
                        r.clusters(name).include(ClusterField.SETTINGS, ClusterField.TAGS, ClusterField.CONFIGURATIONS))
                .clusters()
                .getFirst();
    }

    @Test
    void aClusterReturnsToItsDefaultsAndIsNeverTakenOver() {
        String template = "Resources: {C: {Type: AWS::ECS::Cluster, Properties: {ClusterName: %s}}}";
        stacks.deploy("s", template.formatted("""
                blue, ClusterSettings: [{Name: containerInsights, Value: enabled}], CapacityProviders: [FARGATE], \
                DefaultCapacityProviderStrategy: [{CapacityProvider: FARGATE, Weight: 1}], Tags: [{Key: a, Value: b}], \
                ServiceConnectDefaults: {Namespace: mesh}, Configuration: {ExecuteCommandConfiguration: {Logging: NONE}}""")).succeeded();
        assertThat(cluster("blue").settings().getFirst().value()).isEqualTo("enabled");
        assertThat(cluster("blue").capacityProviders()).containsExactly("FARGATE");
        stacks.deploy("s", template.formatted("blue")).succeeded();
        Cluster plain = cluster("blue");
        assertThat(plain.settings().getFirst().value()).isEqualTo("disabled");
        assertThat(plain.capacityProviders()).isEmpty();
        assertThat(plain.tags()).isEmpty();
        assertThat(plain.serviceConnectDefaults()).isNull();
        assertThat(plain.configuration().executeCommandConfiguration()).isNull();

        assertThat(stacks.deploy("t", template.formatted("blue")).status()).isEqualTo("ROLLBACK_COMPLETE");
        assertThat(cluster("blue").status()).isEqualTo("ACTIVE");
        deleteAndFindNothing();
    }

    @Test
    @Tag("slow")
    void aCapacityProviderIsReplacedOnlyForAnotherGroup() {
        String template = """
                Resources:
                  Cluster: {Type: AWS::ECS::Cluster}
                  Provider:
                    Type: AWS::ECS::CapacityProvider
                    Properties:
                      AutoScalingGroupProvider:
                        AutoScalingGroupArn: arn:aws:autoscaling:us-east-1:999999999999:autoScalingGroup:1:autoScalingGroupName/%s
                        ManagedScaling: {Status: DISABLED, TargetCapacity: %d}
                  Associations:
                    Type: AWS::ECS::ClusterCapacityProviderAssociations
                    Properties:
                      Cluster: !Ref Cluster
                      CapacityProviders: [!Ref Provider]
                      DefaultCapacityProviderStrategy: []
                """;
        var first = stacks.deploy("s", template.formatted("a", 80)).succeeded();
        String name = first.ids().get("Provider");
        stacks.deploy("s", template.formatted("a", 90)).succeeded();
        assertThat(ecs.describeCapacityProviders(r -> r.capacityProviders(name))
                        .capacityProviders()
                        .getFirst()
                        .autoScalingGroupProvider()
                        .managedScaling()
                        .targetCapacity())
                .isEqualTo(90);
        String other = stacks.deploy("s", template.formatted("b", 90))
                .succeeded()
                .ids()
                .get("Provider");
        assertThat(cluster(first.ids().get("Cluster")).capacityProviders())
                .containsExactly(other)
                .doesNotContain(name);
        deleteAndFindNothing();
        assertThat(ecs.describeCapacityProviders(_ -> {}).capacityProviders().stream()
                        .filter(each -> each.statusAsString().equals("ACTIVE"))
                        .map(each -> each.name()))
                .containsOnly("FARGATE", "FARGATE_SPOT");
    }

    @Test
    @Tag("slow")
    void taskSetsAreScaledAndReplaced() {
        String template =
                SERVICE.replace("      TaskDefinition: !Ref Definition\n", "").formatted("""
                      DeploymentController: {Type: EXTERNAL}
                      DesiredCount: 2
                  Set:
                    Type: AWS::ECS::TaskSet
                    Properties:
                      Cluster: !Ref Cluster
                      Service: !Ref Service
                      TaskDefinition: !Ref Definition
                      LaunchType: FARGATE
                      Scale: {Unit: PERCENT, Value: 50}
                  Primary:
                    Type: AWS::ECS::PrimaryTaskSet
                    Properties: {Cluster: !Ref Cluster, Service: !Ref Service, TaskSetId: !GetAtt Set.Id}
                """);
        var first = stacks.deploy("s", template).succeeded();
        assertThat(service(first).runningCount()).isOne();
        stacks.deploy("s", template.replace("Value: 50", "Value: 100")).succeeded();
        assertThat(service(first).runningCount()).isEqualTo(2);
        stacks.deploy("s", template, "Image=two").succeeded();
        assertThat(service(first).taskSets()).singleElement().satisfies(set -> {
            assertThat(set.taskDefinition()).endsWith("/web:2");
            assertThat(set.status()).isEqualTo("PRIMARY");
        });
        deleteAndFindNothing();
    }

    @Test
    @Tag("slow")
    void anExpressServiceIsDeployed() {
        new Iam(node.client(IamClient.builder())).role("run", Iam.trust("Service", "ecs-tasks.amazonaws.com"));
        IamClient iam = node.client(IamClient.builder());
        new Iam(iam).role("infrastructure", Iam.trust("Service", "ecs.amazonaws.com"));
        iam.attachRolePolicy(r -> r.roleName("infrastructure")
                .policyArn(
                        "arn:aws:iam::aws:policy/service-role/AmazonECSInfrastructureRoleforExpressGatewayServices"));
        String template = """
                Resources:
                  Service:
                    Type: AWS::ECS::ExpressGatewayService
                    Properties:
                      ExecutionRoleArn: run
                      InfrastructureRoleArn: infrastructure
                      PrimaryContainer: {Image: %s}
                      %s
                """;
        var first = stacks.deploy(
                        "s",
                        template.formatted(
                                "one", "ScalingTarget: {MinTaskCount: 2, MaxTaskCount: 2}\n      TaskRoleArn: run"))
                .succeeded();
        assertThat(service(first).runningCount()).isEqualTo(2);
        stacks.deploy("s", template.formatted("two", "")).succeeded();
        assertThat(service(first).runningCount()).isOne();
        assertThat(ecs.describeExpressGatewayService(
                                r -> r.serviceArn(first.ids().get("Service")))
                        .service()
                        .activeConfigurations())
                .singleElement()
                .satisfies(each -> {
                    assertThat(each.primaryContainer().image()).isEqualTo("two");
                    assertThat(each.taskRoleArn()).isNull();
                });
        stacks.delete("s").succeeded();
        assertThat(service(first).status()).isEqualTo("INACTIVE");
    }

    @Test
    @Tag("slow")
    void aDaemonFollowsItsDefinition() {
        String template = """
                Resources:
                  Provider:
                    Type: AWS::ECS::CapacityProvider
                    Properties:
                      AutoScalingGroupProvider:
                        AutoScalingGroupArn: arn:aws:autoscaling:us-east-1:999999999999:autoScalingGroup:1:autoScalingGroupName/a
                  Cluster: {Type: AWS::ECS::Cluster, Properties: {CapacityProviders: [!Ref Provider]}}
                  Definition:
                    Type: AWS::ECS::DaemonTaskDefinition
                    Properties: {Family: agent, Cpu: 256, Memory: 512, ContainerDefinitions: [{Name: app, Image: %s}]}
                  Daemon:
                    Type: AWS::ECS::Daemon
                    Properties:
                      ClusterArn: !GetAtt Cluster.Arn
                      DaemonTaskDefinitionArn: !Ref Definition
                      CapacityProviderArns: [!Sub "arn:aws:ecs:${AWS::Region}:${AWS::AccountId}:capacity-provider/${Provider}"]
                """;
        String arn =
                stacks.deploy("s", template.formatted("one")).succeeded().ids().get("Daemon");
        var second = stacks.deploy("s", template.formatted("two")).succeeded();
        String revision = ecs.describeDaemon(r -> r.daemonArn(arn))
                .daemon()
                .currentRevisions()
                .getFirst()
                .arn();
        assertThat(ecs.describeDaemonRevisions(r -> r.daemonRevisionArns(revision))
                        .daemonRevisions()
                        .getFirst()
                        .daemonTaskDefinitionArn())
                .isEqualTo(second.ids().get("Definition"));
        deleteAndFindNothing();
        assertThat(ecs.listDaemons(_ -> {}).daemonSummariesList()).isEmpty();
    }
}
