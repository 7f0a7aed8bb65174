package io.gantry.control.services.ecs.api;

import static io.gantry.control.services.ecs.api.BalancerRows.BLUE;
import static io.gantry.control.services.ecs.api.BalancerRows.GREEN;
import static io.gantry.control.services.ecs.api.BalancerRows.PRODUCTION;
import static io.gantry.control.services.ecs.api.BalancerRows.TEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.check.Check;
import io.gantry.control.services.elb.core.ForwardActions;
import io.gantry.control.services.elb.core.TargetRow.Health;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.CreateDeploymentGroupRequest;
import software.amazon.awssdk.services.codedeploy.model.DeploymentGroupInfo;
import software.amazon.awssdk.services.codedeploy.model.DeploymentInfo;
import software.amazon.awssdk.services.codedeploy.model.RevisionLocation;
import software.amazon.awssdk.services.codedeploy.model.TargetGroupPairInfo;
import software.amazon.awssdk.services.codedeploy.model.UpdateDeploymentGroupRequest;

/** The service {@code web} under CodeDeploy, with the application {@code shop} and its group {@code live}. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
abstract class CodeDeployFixture extends BalancedFixture {
    static final String APPSPEC = """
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

    final CodeDeployClient deploy = fixture.client(CodeDeployClient.builder(), "us-east-1", "AKIA");

    @BeforeEach
    void createServiceAndGroup() {
        serve(r -> r.deploymentController(c -> c.type("CODE_DEPLOY")));
        register(c -> c.portMappings(p -> p.containerPort(80)));
        deploy.createApplication(r -> r.applicationName("shop").computePlatform("ECS"));
        createGroup(_ -> {});
    }

    void createGroup(Consumer<CreateDeploymentGroupRequest.Builder> change) {
        var pair = TargetGroupPairInfo.builder()
                .targetGroups(g -> g.name("blue"), g -> g.name("green"))
                .prodTrafficRoute(t -> t.listenerArns(PRODUCTION))
                .testTrafficRoute(t -> t.listenerArns(TEST))
                .build();
        deploy.createDeploymentGroup(r -> change.accept(r.applicationName("shop")
                .deploymentGroupName("live")
                .serviceRoleArn("arn:aws:iam::123456789012:role/deploy")
                .ecsServices(s -> s.clusterName("demo").serviceName("web"))
                .loadBalancerInfo(l -> l.targetGroupPairInfoList(pair))));
    }

    void updateGroup(Consumer<UpdateDeploymentGroupRequest.Builder> change) {
        deploy.updateDeploymentGroup(
                r -> change.accept(r.applicationName("shop").currentDeploymentGroupName("live")));
    }

    DeploymentGroupInfo group() {
        return deploy.getDeploymentGroup(r -> r.applicationName("shop").deploymentGroupName("live"))
                .deploymentGroupInfo();
    }

    String start(String appSpec) {
        return start(RevisionLocation.builder()
                .revisionType("AppSpecContent")
                .appSpecContent(a -> a.content(appSpec))
                .build());
    }

    String start(RevisionLocation revision) {
        return deploy.createDeployment(r ->
                        r.applicationName("shop").deploymentGroupName("live").revision(revision))
                .deploymentId();
    }

    DeploymentInfo info(String id) {
        return deploy.getDeployment(r -> r.deploymentId(id)).deploymentInfo();
    }

    /** The percentage of a listener's traffic that goes to the group {@code green}. */
    int green(String listener) {
        Map<String, Integer> weights = Check.present(ForwardActions.weights(fixture.log.state(), listener), listener);
        return 100 * weights.getOrDefault(GREEN, 0) / (weights.getOrDefault(GREEN, 0) + weights.getOrDefault(BLUE, 0));
    }

    /** The production shares of green in turn; a group with traffic must have two healthy targets. */
    List<Integer> watch(int seconds) {
        var seen = new ArrayList<Integer>();
        for (int second = 0; second < seconds; second++) {
            int share = green(PRODUCTION);
            if (seen.isEmpty() || seen.getLast() != share) {
                seen.add(share);
            }
            Map.of(GREEN, share, BLUE, 100 - share).forEach((group, percent) -> {
                if (percent > 0) {
                    assertThat(targets(Health.HEALTHY))
                            .filteredOn(target -> target.groupArn().equals(group))
                            .hasSize(2);
                }
            });
            pass(1);
            report(Health.INITIAL, true);
        }
        return seen;
    }

    /** Lets time pass at once. */
    void skip(int minutes) {
        fixture.time.advance(Duration.ofMinutes(minutes));
        pass(1);
    }

    static void assertRejected(String code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        AwsServiceException.class,
                        error -> assertThat(error.awsErrorDetails().errorCode()).isEqualTo(code + "Exception"));
    }
}
