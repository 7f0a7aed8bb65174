package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.UserIdGroupPair;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.CreateServiceRequest;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceConnectService;
import software.amazon.awssdk.services.ecs.model.Task;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A container calls other services by their aliases, through deployments and restarts. */
@Tag("services")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class ServiceConnectIT {
    private static final String REGION = "eu-south-1";

    /** Longer than the test waits for a deployment, whose drains therefore have to end early. */
    private static final int LONG_DRAIN_SECONDS = 290;

    /** Writes a line for each of at most ten requests a second. */
    private static final String LOAD =
            "while true; do $b wget -qO- http://back/ || echo failed; $b sleep 0.1; done >>/site/answers 2>&1 &";

    private String cluster = "connected";
    private SharedInstallation shared;
    private EcsClient ecs;
    private Ec2Client ec2;
    private String subnet;
    private String clients;
    private String servers;
    private String client;
    private String front;

    /** Null for the default of the cluster. */
    private String namespace;

    @Test
    void noRequestFailsThroughDeploymentsAndRestarts() throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        ec2 = shared.client(Ec2Client.builder(), 1, REGION);
        createNetwork();
        ecs.createCluster(r -> r.clusterName(cluster).serviceConnectDefaults(d -> d.namespace("shop")));
        try {
            create(
                    "back",
                    register("back", "one", ""),
                    2,
                    servers,
                    s -> s.clientAliases(a -> a.dnsName("back").port(80))
                            .timeout(t -> t.perRequestTimeoutSeconds(LONG_DRAIN_SECONDS)));
            awaitDeployed("back");
            create("front", register("front", "self", LOAD), 1, clients, null);
            awaitDeployed("front");
            enter("front", "web");

            assertThat(inFront("$b wget -qO- http://localhost/")).isEqualTo("self");
            assertThat(inFront("$b wget -qO- http://back:81/")).contains("refused");
            client = tasks("front").getFirst().taskArn().replaceFirst(".*/", "");
            assertThat(workers()).anyMatch(this::hasProxy);
            aNewServiceBecomesVisible();
            gantry("kill", "w1", "w2");
            gantry("up");
            ecs.updateService(r -> r.cluster(cluster).service("back").taskDefinition(register("back", "two", "")));
            awaitDeployed("back");
            aCanaryIsRolledBack();
            assertThat(inFront("$b cat /site/answers").lines().distinct()).containsExactly("one", "two", "three");
            assertThat(countedRequests()).isGreaterThan(50);
            aKilledDataPlaneServesTheSameNames();
        } finally {
            gantry("up");
            ecs.listServices(r -> r.cluster(cluster))
                    .serviceArns()
                    .forEach(arn -> ecs.deleteService(
                            r -> r.cluster(cluster).service(arn).force(true)));
        }
        Await.PROCESSES.until(
                "the interfaces' release",
                () -> ec2.describeNetworkInterfaces().networkInterfaces().isEmpty());
        Await.PROCESSES.until("the proxies' removal", () -> workers().noneMatch(this::hasProxy));
    }

    @Test
    void bridgeTasksCallAndServeBothModes() throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, "us-east-1");
        ec2 = shared.client(Ec2Client.builder(), 1, "us-east-1");
        cluster = "default";
        namespace = "mixed";
        ecs.createCluster(r -> r.clusterName(namespace).serviceConnectDefaults(d -> d.namespace(namespace)));
        ecs.deleteCluster(r -> r.cluster(namespace));
        createNetwork();
        var names = List.of("mixed-front", "mixed-back", "mixed-vpc");
        try {
            createBridged("back", 2, web("one", ""));
            awaitDeployed("mixed-back");
            createBridged(
                    "front",
                    1,
                    web("self", LOAD),
                    web("side", "").toBuilder()
                            .name("side")
                            .portMappings(p -> p.containerPort(80))
                            .build());
            create(
                    "mixed-vpc",
                    register("mixed-vpc", "vpc", ""),
                    1,
                    servers,
                    s -> s.clientAliases(a -> a.dnsName("vpc").port(80)));
            names.forEach(this::awaitDeployed);
            assertThat(tasks("mixed-back"))
                    .extracting(Task::containerInstanceArn)
                    .hasSize(2)
                    .doesNotHaveDuplicates();
            enter("mixed-front", "side");
            assertThat(inFront("$b wget -qO- http://localhost/ http://front/ http://back/"))
                    .isEqualTo("side\nself\none");
            awaitInFront("$b wget -qO- http://vpc/", "504");
            String range = ec2.describeSubnets(r -> r.subnetIds(subnet))
                    .subnets()
                    .getFirst()
                    .cidrBlock();
            ec2.authorizeSecurityGroupIngress(r ->
                    r.groupId(servers).ipProtocol("tcp").fromPort(80).toPort(80).cidrIp(range));
            awaitInFront("$b wget -qO- http://vpc/", "vpc\n");

            gantry("kill", "w1", "w2");
            assertThat(inFront("$b wget -qO- http://vpc/ http://back/")).isEqualTo("vpc\none");
            gantry("up");
            String next = registerBridged("back", web("two", ""));
            List<Task> replaced = tasks("mixed-back");
            ecs.updateService(r -> r.cluster(cluster).service("mixed-back").taskDefinition(next));
            awaitDeployed("mixed-back");
            for (Task task :
                    names.stream().flatMap(name -> tasks(name).stream()).toList()) {
                front = task.containers().getFirst().runtimeId();
                assertThat(inFront("$b wget -qO- http://vpc/ http://front/ http://back/ http://back/"))
                        .as(task.group())
                        .isEqualTo("vpc\nself\ntwo\ntwo");
            }
            enter("mixed-front", "web");
            assertThat(inFront("$b cat /site/answers").lines().distinct()).containsExactly("one", "two");
            String filter =
                    "label=com.amazonaws.ecs.task-arn=" + replaced.getFirst().taskArn();
            Await.PROCESSES.until(
                    "the pause containers' removal",
                    () -> shared.run(REGION, shared.gantry.directory(), "docker", "ps", "-qf", filter)
                            .isBlank());
        } finally {
            gantry("up");
            for (Service service : ecs.describeServices(r -> r.cluster(cluster).services(names))
                    .services()) {
                ecs.deleteService(
                        r -> r.cluster(cluster).service(service.serviceArn()).force(true));
            }
        }
    }

    private String registerBridged(String name, ContainerDefinition... containers) {
        return ecs.registerTaskDefinition(
                        r -> r.family("mixed-" + name).memory("64").containerDefinitions(containers))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private void createBridged(String name, int count, ContainerDefinition... containers) {
        var endpoint = ServiceConnectService.builder()
                .portName("http")
                .discoveryName(name)
                .clientAliases(a -> a.dnsName(name).port(80))
                .timeout(t -> t.perRequestTimeoutSeconds(LONG_DRAIN_SECONDS))
                .build();
        ecs.createService(CreateServiceRequest.builder()
                .cluster(cluster)
                .serviceName("mixed-" + name)
                .taskDefinition(registerBridged(name, containers))
                .desiredCount(count)
                .launchType("EC2")
                .placementStrategy(s -> s.type("spread").field("instanceId"))
                .serviceConnectConfiguration(
                        c -> c.enabled(true).namespace(namespace).services(endpoint))
                .build());
    }

    private List<Task> tasks(String service) {
        var arns = ecs.listTasks(r -> r.cluster(cluster).serviceName(service)).taskArns();
        return ecs.describeTasks(r -> r.cluster(cluster).tasks(arns)).tasks();
    }

    /** Chooses the container in which scripts run. */
    private void enter(String service, String container) {
        front = tasks(service).getFirst().containers().stream()
                .filter(each -> each.name().equals(container))
                .findFirst()
                .orElseThrow()
                .runtimeId();
    }

    private void createNetwork() {
        var first = ec2.describeSubnets().subnets().getFirst();
        subnet = first.subnetId();
        clients = ec2.createSecurityGroup(
                        r -> r.vpcId(first.vpcId()).groupName("clients").description("clients"))
                .groupId();
        servers = ec2.createSecurityGroup(
                        r -> r.vpcId(first.vpcId()).groupName("servers").description("servers"))
                .groupId();
        admitClients(80);
    }

    private void admitClients(int port) {
        IpPermission rule = IpPermission.builder()
                .ipProtocol("tcp")
                .fromPort(port)
                .toPort(port)
                .userIdGroupPairs(UserIdGroupPair.builder().groupId(clients).build())
                .build();
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(servers).ipPermissions(rule));
    }

    /** Each task listens on port 80 of all its addresses, which is also the port of an alias. */
    private String register(String family, String version, String background) {
        ContainerDefinition web = web(version, background);
        return ecs.registerTaskDefinition(r -> r.family(family)
                        .networkMode("awsvpc")
                        .requiresCompatibilitiesWithStrings("FARGATE")
                        .cpu("256")
                        .memory("512")
                        .containerDefinitions(web))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private static ContainerDefinition web(String version, String background) {
        String script =
                "b=/bin/busybox; $b mkdir /site; echo %s >/site/index.html; %s $b httpd -f -p 80 -h /site & trap 'kill $!' TERM; wait"
                        .formatted(version, background);
        return ContainerDefinition.builder()
                .name("web")
                .image(SharedInstallation.IMAGE)
                .command("/bin/busybox", "sh", "-c", script)
                .portMappings(p -> p.name("http").containerPort(80).appProtocol("http"))
                .healthCheck(h -> h.command("CMD", "/bin/busybox", "wget", "-qO-", "http://127.0.0.1/")
                        .interval(5))
                .build();
    }

    private void create(
            String name, String definition, int count, String group, Consumer<ServiceConnectService.Builder> endpoint) {
        List<ServiceConnectService> endpoints = endpoint == null
                ? List.of()
                : List.of(ServiceConnectService.builder()
                        .portName("http")
                        .discoveryName(name)
                        .applyMutation(endpoint)
                        .build());
        ecs.createService(r -> r.cluster(cluster)
                .serviceName(name)
                .taskDefinition(definition)
                .desiredCount(count)
                .launchType("FARGATE")
                .networkConfiguration(
                        n -> n.awsvpcConfiguration(v -> v.subnets(subnet).securityGroups(group)))
                .serviceConnectConfiguration(
                        c -> c.enabled(true).namespace(namespace).services(endpoints)));
    }

    private Service service(String name) {
        return ecs.describeServices(r -> r.cluster(cluster).services(name))
                .services()
                .getFirst();
    }

    private void awaitDeployed(String name) {
        Await.PROCESSES.until("the deployment of " + name, () -> {
            var deployments = service(name).deployments();
            return deployments.size() == 1
                    && "COMPLETED".equals(deployments.getFirst().rolloutStateAsString());
        });
    }

    /** Its security group must admit the ingress port, not the container's. */
    private void aNewServiceBecomesVisible() {
        create(
                "late",
                register("late", "late", ""),
                1,
                servers,
                s -> s.ingressPortOverride(9000).clientAliases(a -> a.port(8000)));
        awaitDeployed("late");
        awaitInFront("$b wget -qO- http://late.shop:8000/", "504");
        admitClients(9000);
        awaitInFront("$b wget -qO- http://late.shop:8000/", "late\n");
    }

    private void aCanaryIsRolledBack() {
        ecs.updateService(r -> r.cluster(cluster)
                .service("back")
                .taskDefinition(register("back", "three", ""))
                .deploymentConfiguration(d -> d.strategy("CANARY")
                        .bakeTimeInMinutes(10)
                        .canaryConfiguration(c -> c.canaryPercent(25.0).canaryBakeTimeInMinutes(10))));
        awaitInFront("$b cat /site/answers", "three");
        assertThat(answers(20, "--header 'x-amzn-ecs-blue-green-test: 1'")).containsOnly("three");
        // Six standard deviations.
        assertThat(Collections.frequency(answers(400, ""), "three")).isBetween(48, 152);

        ecs.stopServiceDeployment(r -> r.serviceDeploymentArn(service("back").currentServiceDeployment())
                .stopType("ROLLBACK"));
        Await.PROCESSES.until("the rollback", () -> answers(50, "").stream().allMatch("two"::equals));
        awaitDeployed("back");
    }

    private void aKilledDataPlaneServesTheSameNames() throws IOException {
        String hosts = inFront("$b cat /etc/hosts");
        for (Path worker : workers()
                .filter(each -> Files.exists(each.resolve("data-plane/desired.json")))
                .toList()) {
            ProcessHandle.of(Long.parseLong(
                            Files.readString(worker.resolve("data-plane/lock")).strip()))
                    .orElseThrow()
                    .destroyForcibly();
        }
        awaitInFront("$b cat /site/answers", "failed");
        awaitInFront("$b wget -qO- http://back/ http://late.shop:8000/", "two\nlate");
        assertThat(inFront("$b cat /etc/hosts")).isEqualTo(hosts);
    }

    private Stream<Path> workers() {
        return Stream.of("w1", "w2").map(shared.gantry.home().resolve("data")::resolve);
    }

    private double countedRequests() {
        return new MetricReader(shared, REGION)
                .read(
                        "AWS/ECS",
                        "HTTPCode_Target_2XX_Count",
                        "Sum",
                        "TargetDiscoveryName",
                        "back",
                        "ClusterName",
                        cluster,
                        "ServiceName",
                        "front");
    }

    private List<String> answers(int count, String options) {
        return inFront("for i in $($b seq %d); do $b wget -qO- %s http://back/; done".formatted(count, options))
                .lines()
                .toList();
    }

    private void awaitInFront(String script, String text) {
        Await.PROCESSES.until(text + " from " + script, () -> (inFront(script) + '\n').contains(text));
    }

    private String inFront(String script) {
        try {
            Process exec = new ProcessBuilder(
                            "timeout",
                            "100",
                            "docker",
                            "exec",
                            front,
                            "/bin/busybox",
                            "sh",
                            "-c",
                            "b=/bin/busybox; " + script)
                    .redirectErrorStream(true)
                    .start();
            return new String(exec.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private void gantry(String... arguments) throws Exception {
        GantryScript.Result result = shared.gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
    }

    /**
     * Whether the desired state of a worker's data plane, a log of JSON merge patches, has the task {@link #client}.
     */
    private boolean hasProxy(Path worker) {
        try {
            ObjectNode state = JsonMapper.shared().createObjectNode();
            Files.readAllLines(worker.resolve("data-plane/desired.log")).stream()
                    .skip(2)
                    .filter(line -> line.endsWith("}"))
                    .forEach(line -> merge(state, JsonMapper.shared().readTree(line)));
            return state.toString().contains(client);
        } catch (IOException absent) {
            return false;
        }
    }

    private static void merge(ObjectNode state, JsonNode patch) {
        patch.forEachEntry((name, value) -> {
            if (value.isNull()) {
                state.remove(name);
            } else if (value.isObject()) {
                merge(state.withObjectProperty(name), value);
            } else {
                state.set(name, value);
            }
        });
    }
}
