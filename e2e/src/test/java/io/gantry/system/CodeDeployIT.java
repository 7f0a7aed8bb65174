package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.codedeploy.CodeDeployClient;
import software.amazon.awssdk.services.codedeploy.model.DeploymentStatus;
import software.amazon.awssdk.services.codedeploy.model.TargetGroupPairInfo;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import tools.jackson.databind.json.JsonMapper;

/** CodeDeploy moves real requests between containers, and none fails. */
@Tag("services")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class CodeDeployIT extends BalancedSite {
    private static final String REGION = "eu-south-2";
    private static final String APPSPEC = """
            version: 0.0
            Resources:
              - TargetService:
                  Type: AWS::ECS::Service
                  Properties:
                    TaskDefinition: <TASK_DEFINITION>
                    LoadBalancerInfo:
                      ContainerName: web
                      ContainerPort: 8080
            """;

    private CodeDeployClient deploy;

    @Test
    void noRequestFailsThroughACanaryALeaderKillAndARollback(@TempDir Path files) throws Exception {
        LoadBalancer balancer = create(REGION, "CODE_DEPLOY");
        deploy = shared.client(CodeDeployClient.builder(), 1, REGION);
        try {
            createDeploymentGroup(listen(balancer, 81, createGroup("green")));
            Await.PROCESSES.until(
                    "the first version",
                    () -> get().equals("one") && taskSetStates().equals(List.of("STEADY_STATE")));
            underLoad("a canary and its rollback", this::rollBackACanary);
            underLoad("aws ecs deploy", () -> deployWithTheCli(files));
        } finally {
            gantry("up");
            ecs.deleteService(r -> r.cluster(NAME).service(NAME).force(true));
            elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        }
    }

    private void createDeploymentGroup(String testListener) {
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(front)
                .ipPermissions(FROM_LOOPBACK.toBuilder().fromPort(81).toPort(81).build()));
        var pair = TargetGroupPairInfo.builder()
                .targetGroups(g -> g.name(NAME), g -> g.name("green"))
                .prodTrafficRoute(t -> t.listenerArns(listener))
                .testTrafficRoute(t -> t.listenerArns(testListener))
                .build();
        deploy.createApplication(r -> r.applicationName(NAME).computePlatform("ECS"));
        deploy.createDeploymentGroup(r -> r.applicationName(NAME)
                .deploymentGroupName(NAME)
                .serviceRoleArn("arn:aws:iam::123456789012:role/deploy")
                .ecsServices(s -> s.clusterName(NAME).serviceName(NAME))
                .loadBalancerInfo(l -> l.targetGroupPairInfoList(pair)));
    }

    private void rollBackACanary() throws Exception {
        String id;
        try (var hook = new Hook()) {
            String content = APPSPEC.replace("<TASK_DEFINITION>", register("two"))
                    + "Hooks: [{AfterAllowTestTraffic: '"
                    + hook.url()
                    + "'}]";
            id = deploy.createDeployment(r -> r.applicationName(NAME)
                            .deploymentGroupName(NAME)
                            .deploymentConfigName("CodeDeployDefault.ECSCanary10Percent15Minutes")
                            .revision(v -> v.revisionType("AppSpecContent").appSpecContent(a -> a.content(content))))
                    .deploymentId();
            killLeader();
            String execution = Await.PROCESSES.value("the hook", hook.executions::poll);
            Await.PROCESSES.until("test traffic", () -> get(81).equals("two"));
            assertThat(count("one", 50)).isEqualTo(50);
            deploy.putLifecycleEventHookExecutionStatus(r ->
                    r.deploymentId(id).lifecycleEventHookExecutionId(execution).status("Succeeded"));
        }
        Await.PROCESSES.until("the canary", () -> get().equals("two"));
        assertThat(count("two", 600)).isBetween(25L, 100L);

        deploy.stopDeployment(r -> r.deploymentId(id).autoRollbackEnabled(true));
        Await.PROCESSES.until("the rollback", () -> taskSetStates().size() == 1);
        assertThat(count("one", 100)).isEqualTo(100);
        assertThat(deploy.getDeployment(r -> r.deploymentId(id))
                        .deploymentInfo()
                        .status())
                .isEqualTo(DeploymentStatus.STOPPED);
    }

    private void deployWithTheCli(Path files) throws Exception {
        register("three");
        Files.writeString(files.resolve("appspec.yaml"), APPSPEC);
        Files.writeString(
                files.resolve("task.json"),
                shared.run(
                        REGION,
                        files,
                        "aws",
                        "ecs",
                        "describe-task-definition",
                        "--task-definition",
                        NAME,
                        "--output",
                        "json",
                        "--query",
                        "taskDefinition.{family: family, networkMode: networkMode, cpu: cpu, memory: memory, requiresCompatibilities: requiresCompatibilities, containerDefinitions: containerDefinitions}"));
        assertThat(shared.run(
                        REGION,
                        files,
                        "aws",
                        "ecs",
                        "deploy",
                        "--cluster",
                        NAME,
                        "--service",
                        NAME,
                        "--task-definition",
                        "task.json",
                        "--codedeploy-appspec",
                        "appspec.yaml",
                        "--codedeploy-application",
                        NAME,
                        "--codedeploy-deployment-group",
                        NAME))
                .contains("Successfully deployed");
        Await.PROCESSES.until("the end of the old tasks", () -> taskSetStates().size() == 1);
        assertThat(count("three", 50)).isEqualTo(50);
    }

    private long count(String version, int requests) {
        return Stream.generate(this::get)
                .limit(requests)
                .filter(version::equals)
                .count();
    }

    private List<String> taskSetStates() {
        return ecs.describeTaskSets(r -> r.cluster(NAME).service(NAME)).taskSets().stream()
                .map(set -> set.stabilityStatusAsString())
                .toList();
    }

    /** A webhook that records its execution ids and reports no result. */
    private static final class Hook implements AutoCloseable {
        final Queue<String> executions = new ConcurrentLinkedQueue<>();
        private final HttpServer server =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

        Hook() throws IOException {
            server.createContext("/", exchange -> {
                executions.add(JsonMapper.shared()
                        .readTree(exchange.getRequestBody())
                        .path("LifecycleEventHookExecutionId")
                        .asString());
                exchange.sendResponseHeaders(202, -1);
                exchange.close();
            });
            server.start();
        }

        String url() {
            return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
        }

        @Override
        public void close() {
            server.stop(0);
        }
    }
}
