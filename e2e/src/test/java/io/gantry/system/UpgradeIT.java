package io.gantry.system;

import static io.gantry.system.UpgradeInstallation.NODES;
import static io.gantry.system.UpgradeInstallation.REGION;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Upgrades installations of the real releases that cannot run beside this one, and checks that their processes and
 * those of this release refuse each other.
 */
@Tag("upgrades")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class UpgradeIT extends BalancedSite {
    /** Longer than a lease, after which a guard ends the tasks of a worker that has not renewed it. */
    private static final Duration LEASE_EXPIRY = Duration.ofSeconds(62);

    private UpgradeInstallation site;
    private UpgradeData data;
    private UpgradeTasks tasks;

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.2.0", "0.3.0"})
    void restartKeepsResourcesAndTasks(String release) throws Exception {
        boolean first = release.equals("0.1.0");
        try (var installation = new UpgradeInstallation(release)) {
            site = installation;
            site.quickstartOldRelease("docker");
            ecs = site.ecs("n1");
            data = new UpgradeData(site, release, false);
            List<String> balanced = first ? List.of() : createBalancedService();
            try (var running = new UpgradeTasks(ecs, true, data.tasks())) {
                tasks = running;
                data.record();
                verifyRefusalsBesideOldNodes();
                verifyNewWorkerBesideOldNodes();

                System.out.print(site.current("restart"));

                verifyData();
                tasks.verify(ecs);
                verifyTaskRole();
                String api = tasks.ofGroup("service:api").taskArn();
                assertThat(site.current("exec", api, "--", "/bin/busybox", "echo", "inside"))
                        .contains("inside");
                runShortTasks();
                tasks.verify(ecs);
            }
            if (first) {
                assertThat(site.current("workers", "keys")).contains("w1", "w2");
                List.of("api", "serverless", "express").forEach(this::redeploy);
                quickstartAgain();
                runFargateTaskWithLogs();
            } else {
                assertThat(get()).isEqualTo("one");
                assertThat(ecs.listTasks(r -> r.cluster(NAME)).taskArns()).hasSameElementsAs(balanced);
                ecs.updateService(r -> r.cluster(NAME).service(NAME).taskDefinition(register("two")));
                Await.PROCESSES.value("a new task behind the balancer", this::get, "two"::equals);
            }
        }
    }

    @Test
    void upAfterDownOpensARaftSnapshot() throws Exception {
        try (var installation = new UpgradeInstallation("0.1.0")) {
            site = installation;
            site.quickstartOldRelease("process");
            data = new UpgradeData(site, "0.1.0", true);
            data.record();

            site.old("down");
            site.current("up");

            verifyData();
            // The services' tasks start again, unlike the standalone one.
            try (var running = new UpgradeTasks(site.ecs("n1"), false, data.tasks() - 1)) {
                running.verify(site.ecs("n2"));
            }
        }
    }

    /** Release 0.1.0 fences the tasks of all services, and 0.3.0 those of the service "single". */
    @ParameterizedTest
    @ValueSource(strings = {"0.1.0", "0.3.0"})
    void anOldWorkerIsRefusedAndKeepsItsTasks(String release) throws Exception {
        try (var installation = new UpgradeInstallation(release)) {
            site = installation;
            site.quickstartOldRelease("docker");
            ecs = site.ecs("n1");
            ecs.createService(r -> r.serviceName("single")
                    .taskDefinition("hello")
                    .desiredCount(1)
                    .deploymentConfiguration(d -> d.minimumHealthyPercent(0).maximumPercent(100)));
            try (var running = new UpgradeTasks(ecs, true, 3)) {
                upgradeOnlyNodes();
                Instant upgraded = Instant.now();

                String refusal =
                        "the worker's release %s is too old for the nodes. Install their release".formatted(release);
                Await.PROCESSES.until(
                        "the refusal in the worker's log",
                        () -> site.current("logs", "w1").contains(refusal));
                assertThat(site.current("logs", "n1", "n2", "n3", "--lines", "1000"))
                        .contains(refusal);
                Await.PROCESSES.until("the end of a lease", () -> Instant.now().isAfter(upgraded.plus(LEASE_EXPIRY)));
                running.verify(ecs);
                String status = site.current("status");
                System.out.print(status);
                assertThat(status.lines().filter(line -> line.contains(refusal)))
                        .hasSize(2);
                assertThat(ecs.runTask(r -> r.taskDefinition("hello")).tasks()).isEmpty();

                site.current("restart", "w1", "w2");
                running.verify(ecs);
                assertThat(site.current("status")).doesNotContain("too old");
                assertThat(ecs.runTask(r -> r.taskDefinition("hello")).tasks()).hasSize(1);
            }
        }
    }

    private void upgradeOnlyNodes() throws Exception {
        // "gantry up" would restart a worker that uses a node's file of the root key.
        Path root = site.home().resolve("data/n1/root-credentials");
        Path copy = Files.copy(root, site.home().resolve("credentials"));
        for (Path config : List.of(site.config("w1"), site.config("w2"))) {
            Files.writeString(config, Files.readString(config).replace(root.toString(), copy.toString()));
        }
        site.old("kill", "n1", "n2", "n3");
        site.current("up");
    }

    private List<String> createBalancedService() {
        ec2 = site.client(Ec2Client.builder(), "n1");
        elb = site.client(ElasticLoadBalancingV2Client.builder(), "n1");
        create("ECS");
        Await.PROCESSES.value("an answer through the balancer", this::get, "one"::equals);
        return Await.PROCESSES.value(
                "both tasks", () -> ecs.listTasks(r -> r.cluster(NAME)).taskArns(), all -> all.size() == 2);
    }

    private void verifyRefusalsBesideOldNodes() throws Exception {
        String ofWorker = Files.readString(site.config("w1"));
        for (GantryScript.Result refused : List.of(site.attempt("restart", "n1"), site.attempt("up"))) {
            assertThat(refused.code()).isNotZero();
            assertThat(refused.output()).contains("Run \"gantry restart\" without a name");
        }

        assertThat(site.config("w1")).hasContent(ofWorker);

        String config = Files.readString(site.config("n2"));
        Files.writeString(site.config("n2"), config + "worker-on-return: stop-returned\n");
        assertThat(site.attempt("restart").output()).contains("worker-on-return has been removed");
        Files.writeString(site.config("n2"), config);

        site.old("kill", "n3");
        GantryScript.Result node =
                site.attempt("control-plane", "--config", site.config("n3").toString());
        assertThat(node.code()).isNotZero();
        assertThat(node.output()).contains("a release before 0.4.0 still runs on n1 and n2", "Stop all nodes");
        site.old("up");
        data.writeThroughAllNodes();
    }

    /** The launcher would refuse to start it, so it runs in the foreground. */
    private void verifyNewWorkerBesideOldNodes() throws Exception {
        site.old("kill", "w2");
        String config = site.config("w2").toString();
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var worker = threads.submit(() -> site.attempt("worker", "--config", config));
            try {
                Await.PROCESSES.until("the worker's message", () -> site.hasPrinted("too old for this worker"));
                tasks.verify(ecs);
            } finally {
                ProcessHandle.current()
                        .children()
                        .filter(child -> child.info().commandLine().orElse("").endsWith(config))
                        .forEach(ProcessHandle::destroy);
            }
            assertThat(worker.get().output()).contains("stop all nodes, upgrade them");
        }
    }

    private void verifyData() throws Exception {
        site.awaitCurrentLevel();
        data.writeThroughAllNodes();
        data.verifyResources();
        data.verifyHistory();
    }

    /** The keys that the worker serves to a task of the old release are accepted by every node. */
    private void verifyTaskRole() throws IOException {
        Task task = tasks.ofGroup("service:api");
        Map<String, String> environment = tasks.environment(task);
        String path = environment.containsKey("AWS_CONTAINER_CREDENTIALS_FULL_URI")
                ? URI.create(environment.get("AWS_CONTAINER_CREDENTIALS_FULL_URI"))
                        .getPath()
                : environment.get("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI");
        JsonNode keys = Await.PROCESSES.value(
                "the keys of the task role",
                () -> Stream.of("w1", "w2")
                        .map(worker -> site.get(site.url(worker).resolve(path)))
                        .filter(reply -> reply.statusCode() == 200)
                        .map(reply -> JsonMapper.shared().readTree(reply.body()))
                        .findFirst()
                        .orElse(null));
        var key = AwsSessionCredentials.create(
                keys.path("AccessKeyId").asString(),
                keys.path("SecretAccessKey").asString(),
                keys.path("Token").asString());
        for (String node : NODES) {
            assertThat(site.client(EcsClient.builder(), node, REGION, key)
                            .getTaskProtection(r -> r.cluster("default").tasks(task.taskArn()))
                            .protectedTasks())
                    .hasSize(1);
        }
    }

    private void runShortTasks() {
        String definition = ecs.registerTaskDefinition(r -> r.family("short")
                        .requiresCompatibilitiesWithStrings("EC2", "FARGATE")
                        .cpu("256")
                        .memory("512")
                        .containerDefinitions(shell("exit 7").build()))
                .taskDefinition()
                .taskDefinitionArn();
        List<String> instances = ecs.listContainerInstances().containerInstanceArns();
        Await.PROCESSES.until(
                "connected workers",
                () -> ecs.describeContainerInstances(r -> r.containerInstances(instances)).containerInstances().stream()
                        .allMatch(each -> each.agentConnected()));
        var started = ecs.startTask(r -> r.taskDefinition(definition).containerInstances(instances));
        assertThat(started.tasks()).as("%s", started.failures()).hasSize(2);
        started.tasks().forEach(task -> awaitExit(task, 7));
        var onFargate = ecs.runTask(r -> r.taskDefinition(definition).launchType("FARGATE"));
        assertThat(onFargate.tasks()).as("%s", onFargate.failures()).hasSize(1);
        awaitExit(onFargate.tasks().getFirst(), 7);
    }

    private ContainerDefinition.Builder shell(String script) {
        return ContainerDefinition.builder()
                .name("main")
                .image(tasks.ofGroup("service:api").containers().getFirst().image())
                .memory(32)
                .command("/bin/busybox", "sh", "-c", script);
    }

    private void awaitExit(Task task, int code) {
        Task stopped = Await.PROCESSES.value("the end of " + task.taskArn(), () -> {
            Task now = ecs.describeTasks(r -> r.tasks(task.taskArn())).tasks().getFirst();
            return now.lastStatus().equals("STOPPED") ? now : null;
        });
        assertThat(stopped.containers().getFirst().exitCode()).as("%s", stopped).isEqualTo(code);
    }

    private void redeploy(String name) {
        Task before = tasks.ofGroup("service:" + name);
        if (name.equals("express")) {
            String arn = ecs.describeServices(r -> r.services(name))
                    .services()
                    .getFirst()
                    .serviceArn();
            ecs.updateExpressGatewayService(r -> r.serviceArn(arn).memory("1024"));
        } else {
            ecs.updateService(r -> r.service(name).forceNewDeployment(true));
        }
        Await.PROCESSES.until("the deployment of " + name, () -> {
            Service service =
                    ecs.describeServices(r -> r.services(name)).services().getFirst();
            return service.deployments().size() == 1
                    && service.deployments().getFirst().rolloutStateAsString().equals("COMPLETED");
        });
        assertThat(ecs.listTasks(r -> r.serviceName(name)).taskArns())
                .hasSize(1)
                .doesNotContain(before.taskArn());
        Await.PROCESSES.until(
                "the old task to end", () -> !UpgradeTasks.get(before).startsWith("Hello"));
    }

    /** The quickstart puts a load balancer in front of the old sample. */
    private void quickstartAgain() throws Exception {
        site.current("quickstart");
        String url = "http://"
                + site.client(ElasticLoadBalancingV2Client.builder(), "n1")
                        .describeLoadBalancers()
                        .loadBalancers()
                        .getFirst()
                        .dnsName();
        assertThat(site.get(URI.create(url)).body()).startsWith("Hello");
        URI console = URI.create(site.current("console").strip());
        assertThat(site.get(console).statusCode()).isBetween(200, 399);
    }

    private void runFargateTaskWithLogs() {
        var options = Map.of("awslogs-group", "upgrade", "awslogs-region", REGION, "awslogs-stream-prefix", "task");
        site.client(SsmClient.builder(), "n3")
                .putParameter(r -> r.name("greeting").type("SecureString").value("upgraded"));
        CloudWatchLogsClient logs = site.client(CloudWatchLogsClient.builder(), "n2");
        logs.createLogGroup(r -> r.logGroupName("upgrade"));
        ContainerDefinition container = shell("echo $GREETING")
                .secrets(secret -> secret.name("GREETING").valueFrom("greeting"))
                .logConfiguration(log -> log.logDriver("awslogs").options(options))
                .build();
        ecs.registerTaskDefinition(r -> r.family("fargate")
                .networkMode("awsvpc")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .executionRoleArn("arn:aws:iam::000000000000:role/execution")
                .cpu("256")
                .memory("512")
                .containerDefinitions(container));
        List<String> subnets = site.client(Ec2Client.builder(), "n3").describeSubnets().subnets().stream()
                .map(each -> each.subnetId())
                .toList();
        var started = ecs.runTask(r -> r.taskDefinition("fargate")
                .launchType("FARGATE")
                .networkConfiguration(network -> network.awsvpcConfiguration(vpc -> vpc.subnets(subnets))));
        assertThat(started.tasks()).as("%s", started.failures()).hasSize(1);
        awaitExit(started.tasks().getFirst(), 0);
        Await.PROCESSES.until(
                "the log line",
                () -> logs.filterLogEvents(r -> r.logGroupName("upgrade")).events().stream()
                        .anyMatch(event -> event.message().equals("upgraded")));
    }
}
