package io.gantry.control.services.codedeploy.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.services.ecs.api.ApiFixture;
import io.gantry.control.services.ecs.api.ClusterDriver;
import io.gantry.control.services.ecs.controller.HookTargets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.ApplicationDoesNotExistException;
import software.amazon.awssdk.services.codedeploy.model.CodeDeployException;
import software.amazon.awssdk.services.codedeploy.model.ComputePlatform;
import software.amazon.awssdk.services.codedeploy.model.DeploymentAlreadyCompletedException;
import software.amazon.awssdk.services.codedeploy.model.DeploymentDoesNotExistException;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupDoesNotExistException;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.InvalidRevisionException;

/** What {@code aws ecs deploy} does, step by step. */
@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class DeployApiTest {
    private static final String APPLICATION = "AppECS-demo-web";
    private static final String GROUP = "DgpECS-demo-web";
    private static final String YAML = """
            version: 0.0
            Resources:
              - TargetService:
                  Type: AWS::ECS::Service
                  Properties:
                    TaskDefinition: "web:2"
                    LoadBalancerInfo:
                      ContainerName: "main"
                      ContainerPort: 80
            """;
    private static final String JSON = """
            {"version": 0.0, "resources": [{"web": {"type": "AWS::ECS::Service", "properties": {"taskDefinition": "web:2"}}}]}
            """;

    private static final HookTargets HOOKS = new HookTargets(Map.of());

    private final ApiFixture fixture = new ApiFixture((node, ecs) ->
                    List.of(new DeployApi(node, ecs, HOOKS).service().protocol()))
            .withCluster("demo");
    private final CodeDeployClient deploy = fixture.client(CodeDeployClient.builder(), "us-east-1", "AKIA");

    @BeforeEach
    void serve() {
        fixture.worker("demo");
        fixture.definition("web");
        fixture.ecs.createService(
                r -> r.cluster("demo").serviceName("web").taskDefinition("web").desiredCount(1));
        ClusterDriver.runRounds(fixture, 5);
        fixture.definition("web");
    }

    private String deploy(String content) {
        return deploy.createDeployment(r -> r.applicationName(APPLICATION)
                        .deploymentGroupName(GROUP)
                        .revision(v -> v.revisionType("AppSpecContent").appSpecContent(a -> a.content(content))))
                .deploymentId();
    }

    private DeploymentInfo info(String id) {
        return deploy.getDeployment(r -> r.deploymentId(id)).deploymentInfo();
    }

    private String definition() {
        return fixture.ecs
                .describeServices(r -> r.cluster("demo").services("web"))
                .services()
                .getFirst()
                .taskDefinition();
    }

    @Test
    void eachServiceHasAnApplicationAndAGroup() {
        assertThat(deploy.getApplication(r -> r.applicationName(APPLICATION))
                        .application()
                        .computePlatform())
                .isEqualTo(ComputePlatform.ECS);
        var group = deploy.getDeploymentGroup(
                        r -> r.applicationName(APPLICATION).deploymentGroupName(GROUP))
                .deploymentGroupInfo();
        assertThat(group.ecsServices().getFirst().serviceName()).isEqualTo("web");
        assertThat(group.ecsServices().getFirst().clusterName()).isEqualTo("demo");
        assertThat(group.blueGreenDeploymentConfiguration()
                        .terminateBlueInstancesOnDeploymentSuccess()
                        .terminationWaitTimeInMinutes())
                .isZero();
        assertThatThrownBy(() -> deploy.getApplication(r -> r.applicationName("AppECS-demo-none")))
                .isInstanceOf(ApplicationDoesNotExistException.class);
        assertThatThrownBy(() -> deploy.getDeploymentGroup(
                        r -> r.applicationName(APPLICATION).deploymentGroupName("other")))
                .isInstanceOf(DeploymentGroupDoesNotExistException.class)
                .hasMessageContaining(GROUP);
    }

    @Test
    void anAppSpecBringsItsTaskDefinition() {
        for (String content : new String[] {YAML, JSON}) {
            String id = deploy(content);
            assertThat(definition()).endsWith("/web:2");
            assertThat(info(id).status()).isIn(DeploymentStatus.QUEUED, DeploymentStatus.IN_PROGRESS);
            ClusterDriver.runRounds(fixture, 8);
            assertThat(info(id).status()).isEqualTo(DeploymentStatus.SUCCEEDED);
            assertThat(info(id).applicationName()).isEqualTo(APPLICATION);
            assertThatThrownBy(() -> deploy.stopDeployment(r -> r.deploymentId(id)))
                    .isInstanceOf(DeploymentAlreadyCompletedException.class);
        }
        assertThatThrownBy(() -> info("d-none")).isInstanceOf(DeploymentDoesNotExistException.class);
    }

    @Test
    void aDeploymentThatIsStoppedGoesBackIfAsked() {
        String id = deploy(YAML);
        deploy.stopDeployment(r -> r.deploymentId(id).autoRollbackEnabled(true));
        ClusterDriver.runRounds(fixture, 8);
        assertThat(definition()).endsWith("/web:1");
        assertThat(info(id).status()).isEqualTo(DeploymentStatus.FAILED);
        assertThat(info(id).errorInformation().message()).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "AWS::ECS::Service     | AWS::Lambda::Function          | Type",
                "TaskDefinition        | Definition                     | Definition",
                "version: 0.0          | Hooks: [{BeforeInstall: f}]    | Hooks",
                "LoadBalancerInfo      | NetworkConfiguration           | NetworkConfiguration",
                "Resources             | Things                         | Resources"
            })
    void whatAnAppSpecCannotAskForIsNamed(String there, String instead, String named) {
        assertThatThrownBy(() -> deploy(YAML.replace(there, instead)))
                .isInstanceOf(InvalidRevisionException.class)
                .hasMessageContaining(named);
        assertThat(definition()).endsWith("/web:1");
    }

    @Test
    void whatHasNoEffectIsRefusedByName() {
        assertThatThrownBy(() -> deploy.createDeployment(r -> r.applicationName(APPLICATION)
                        .deploymentGroupName(GROUP)
                        .description("why")))
                .isInstanceOf(CodeDeployException.class)
                .hasMessageContaining("description");
    }
}
