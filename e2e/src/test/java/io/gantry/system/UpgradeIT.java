package io.gantry.system;

import static io.gantry.system.UpgradeInstallation.NODES;
import static io.gantry.system.UpgradeInstallation.REGION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsTask;
import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.kms.KmsClient;
import software.amazon.awssdk.services.ssm.SsmClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Upgrades installations of the real releases 0.1.0 and 0.2.0, one process at a time, as deploy/README.md says. */
@Tag("release")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class UpgradeIT {
    /** Longer than a lease, after which a guard ends the tasks of a worker that has not renewed it. */
    private static final Duration LEASE_EXPIRY = Duration.ofSeconds(60);

    private static final int MAX_TRANSFERS = 5;

    private UpgradeInstallation site;
    private UpgradeData data;
    private UpgradeTasks tasks;

    @Test
    void upgradesOneProcessAtATimeOnDocker() throws Exception {
        try (var installation = new UpgradeInstallation("0.1.0")) {
            site = installation;
            site.quickstartOldRelease("docker");
            data = new UpgradeData(site, false);
            try (var running = new UpgradeTasks(site.ecs("n1"), true, UpgradeData.TASKS)) {
                tasks = running;
                data.record();
                verify("release 0.1.0");
                upgradeNodes();
                upgradeWorkers();
                data.verifyHistory();
                execInOldTask();
            }
            for (String service : List.of("api", "serverless", "express")) {
                redeploy(service);
            }
            String url = quickstartAgain();
            runFargateTaskWithLogs();
            restartInstallation(url);
        }
    }

    @Test
    void restartUpgradesProcessTasksAndARaftSnapshot() throws Exception {
        try (var installation = new UpgradeInstallation("0.1.0")) {
            site = installation;
            site.quickstartOldRelease("process");
            data = new UpgradeData(site, true);
            try (var running = new UpgradeTasks(site.ecs("n1"), false, UpgradeData.TASKS)) {
                tasks = running;
                data.record();
                site.current("restart");
                awaitCurrentLevel();
                writeUnder("n2");
                verifyUpgradedWorkers();
                data.verifyHistory();
                execInOldTask();
            }
            redeploy("api");
        }
    }

    @Test
    void tasksOfRelease020KeepRunningAndThenOutliveTheControlPlane() throws Exception {
        try (var installation = new UpgradeInstallation("0.2.0")) {
            site = installation;
            site.quickstartOldRelease("docker");
            site.ecs("n1")
                    .createService(r -> r.serviceName("single")
                            .taskDefinition("hello")
                            .desiredCount(1)
                            .deploymentConfiguration(
                                    d -> d.minimumHealthyPercent(0).maximumPercent(100)));
            Task single;
            try (var all = new UpgradeTasks(site.ecs("n1"), true, 3)) {
                single = all.ofGroup("service:single");
                // One worker is upgraded before the last node, and the other after the level has
                // risen.
                for (String member : List.of("n1", "w1", "n2", "n3")) {
                    assertThat(NODES).allMatch(node -> level(node) == 2);
                    site.current("restart", member);
                    all.verify(site.ecs("n1"));
                }
                awaitCurrentLevel();
                site.current("restart", "w2");
                Await.PROCESSES.until("only the single task to have a lease", () -> guardedContainers() == 1);
                all.verify(site.ecs("n1"));
            }
            verifyOutageStopsOnly(single);
        }
    }

    private long guardedContainers() {
        return Stream.of("w1", "w2")
                .map(worker ->
                        site.home().resolve("data/" + worker + "/fence/tasks").toFile())
                .mapToLong(directory -> Objects.requireNonNull(directory.list()).length)
                .sum();
    }

    private void verifyOutageStopsOnly(Task fenced) throws Exception {
        try (var others =
                new UpgradeTasks(site.ecs("n1"), true, 2, task -> !task.group().equals(fenced.group()))) {
            site.current("kill", "n1", "n2", "n3");
            Instant killed = Instant.now();
            Await.PROCESSES.until("all leases to expire", () -> Instant.now().isAfter(killed.plus(LEASE_EXPIRY)));
            assertThat(UpgradeTasks.get(fenced)).doesNotStartWith("Hello");

            site.current("up");
            Await.PROCESSES.until(
                    "the report of the fenced task",
                    () -> AcsTask.LEASE_EXPIRED.equals(site.ecs("n1")
                            .describeTasks(r -> r.tasks(fenced.taskArn()))
                            .tasks()
                            .getFirst()
                            .stoppedReason()));
            others.verify(site.ecs("n1"));
        }
    }

    private void execInOldTask() throws Exception {
        String api = tasks.ofGroup("service:api").taskArn();
        assertThat(site.current("exec", api, "--", "/bin/busybox", "echo", "inside"))
                .contains("inside");
    }

    private void awaitCurrentLevel() {
        Await.PROCESSES.until("feature level 4", () -> NODES.stream().allMatch(node -> level(node) == 4));
    }

    private void upgradeNodes() throws Exception {
        site.current("restart", "n1");
        verifyMixed("n1", "n3");
        // The way back, which is open until the feature level is raised.
        site.old("restart", "n1");
        assertThat(site.status("n1").path("release").asString()).startsWith("0.1.0");
        verify("n1 rolled back");
        // On a machine with both, the worker may be upgraded before most nodes are.
        site.current("restart", "w1");
        verify("old nodes, new w1");
        runShortTasks();
        site.current("restart", "n1");
        site.current("restart", "n2");
        verifyMixed("n2", "n3");
        site.current("restart", "n3");
        awaitCurrentLevel();
        verify("new nodes, old w2");
        runShortTasks();
    }

    private void verifyMixed(String newNode, String oldNode) throws Exception {
        assertThat(site.status(newNode).path("release").asString()).doesNotStartWith("0.1.0");
        assertThat(site.status(oldNode).path("release").asString()).startsWith("0.1.0");
        for (String leader : List.of(oldNode, newNode)) {
            writeUnder(leader);
            verify(newNode + " upgraded, " + leader + " leads");
            runShortTasks();
            assertThat(NODES).allMatch(node -> level(node) == 1);
            assertThatThrownBy(() -> putParameter(newNode)).hasMessageContaining("once all nodes have been upgraded");
            assertThatThrownBy(() -> site.client(KmsClient.builder(), newNode).createKey())
                    .hasMessageContaining("once all nodes have been upgraded");
        }
        assertThat(site.current("status")).contains("Feature level 1");
    }

    /**
     * Repeats until the node has led for all writes: a busy machine causes elections, and a leader of release 0.1.0
     * rejects the first transfer to a restarted node because its connection is stale.
     */
    private void writeUnder(String leader) throws Exception {
        for (int attempt = 0; attempt < MAX_TRANSFERS; attempt++) {
            site.requestLeadership(leader);
            JsonNode before = site.status(leader);
            data.writeThroughAllNodes();
            if (before.path("role").asString().equals("LEADER")
                    && site.status(leader).path("term").equals(before.path("term"))) {
                return;
            }
        }
        throw new AssertionError(leader + " did not lead for one write through each node");
    }

    private void upgradeWorkers() throws Exception {

        site.current("restart", "w2");
        verifyUpgradedWorkers();
    }

    private void verifyUpgradedWorkers() throws Exception {
        Instant upgraded = Instant.now();
        verify("all upgraded");
        site.current("up");
        assertThat(site.current("workers", "keys")).contains("w1", "w2");
        runShortTasks();
        putParameter("n3");
        Await.PROCESSES.until("the old leases to expire", () -> Instant.now().isAfter(upgraded.plus(LEASE_EXPIRY)));
        verify("workers with their own keys");
    }

    private int level(String node) {
        return site.status(node).path("level").asInt();
    }

    private void putParameter(String node) {
        site.client(SsmClient.builder(), node)
                .putParameter(r -> r.name("greeting").type("SecureString").value("upgraded"));
    }

    private void verify(String stage) throws Exception {
        System.out.println(Instant.now() + " " + site.url("n1") + " verifying: " + stage);
        data.writeThroughAllNodes();
        data.verifyResources();
        for (String node : NODES) {
            tasks.verify(site.ecs(node));
        }
        verifyTaskRole();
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
        EcsClient ecs = site.ecs("n1");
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
        EcsClient ecs = site.ecs("n2");
        Task stopped = Await.PROCESSES.value("the end of " + task.taskArn(), () -> {
            Task now = ecs.describeTasks(r -> r.tasks(task.taskArn())).tasks().getFirst();
            return now.lastStatus().equals("STOPPED") ? now : null;
        });
        assertThat(stopped.containers().getFirst().exitCode()).as("%s", stopped).isEqualTo(code);
    }

    private void redeploy(String name) {
        EcsClient ecs = site.ecs("n1");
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

    /** Returns the URL of the load balancer that the quickstart puts in front of the old sample. */
    private String quickstartAgain() throws Exception {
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
        return url;
    }

    private void runFargateTaskWithLogs() {
        EcsClient ecs = site.ecs("n1");
        var options = Map.of("awslogs-group", "upgrade", "awslogs-region", REGION, "awslogs-stream-prefix", "task");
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

    private void restartInstallation(String url) throws Exception {
        site.current("down");
        site.current("up");
        data.writeThroughAllNodes();
        data.verifyResources();
        data.verifyHistory();
        Await.PROCESSES.until("the sample behind its load balancer", () -> {
            try {
                return site.get(URI.create(url)).body().startsWith("Hello");
            } catch (CompletionException notYet) {
                return false;
            }
        });
    }
}
