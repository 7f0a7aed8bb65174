package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.IpPermission;
import software.amazon.awssdk.services.ec2.model.IpRange;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ec2.model.UserIdGroupPair;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.Action;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.TargetGroupAttribute;

/** A service behind a load balancer, under steady load, through deployments and failures. */
@Tag("full")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class LoadBalancerIT {
    private static final String REGION = "eu-north-1";
    private static final String NAME = "balanced";
    private static final IpPermission FROM_LOOPBACK =
            IpPermission.builder()
                    .ipProtocol("tcp")
                    .fromPort(80)
                    .toPort(80)
                    .ipRanges(IpRange.builder().cidrIp("127.0.0.0/8").build())
                    .build();

    private SharedInstallation shared;
    private EcsClient ecs;
    private Ec2Client ec2;
    private ElasticLoadBalancingV2Client elb;
    private String front;
    private String address;

    @Test
    void noRequestFailsThroughDeploymentsAndKills() throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        ec2 = shared.client(Ec2Client.builder(), 1, REGION);
        elb = shared.client(ElasticLoadBalancingV2Client.builder(), 1, REGION);
        LoadBalancer balancer = create();
        try {
            awaitDeployed("one");
            assertThat(Files.getPosixFilePermissions(file("w1", "desired.json")))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            underLoad("a rolling deployment", () -> deploy("two"));
            underLoad("a worker restart", this::restartWorkers);
            underLoad("a leader kill", this::killLeader);
            aStaleNodeStopsListening();
            aKilledDataPlaneIsRestarted();
            ec2.revokeSecurityGroupIngress(r -> r.groupId(front).ipPermissions(FROM_LOOPBACK));
            Patiently.awaitTrue("the revoked rule", () -> get().startsWith("failed"));
        } finally {
            gantry("up");
            ecs.deleteService(r -> r.cluster(NAME).service(NAME).force(true));
            elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        }
        Patiently.awaitTrue(
                "the nodes' removal",
                () ->
                        !(read(file("w1", "desired.json")) + read(file("w2", "desired.json")))
                                .contains(balancer.loadBalancerArn()));
        Patiently.awaitTrue(
                "the interfaces' release",
                () -> ec2.describeNetworkInterfaces().networkInterfaces().isEmpty());
    }

    /** The tasks admit only the balancer's security group. */
    private LoadBalancer create() {
        List<Subnet> all = ec2.describeSubnets().subnets();
        List<String> subnets = all.stream().map(Subnet::subnetId).limit(2).toList();
        String vpc = all.getFirst().vpcId();
        front =
                ec2.createSecurityGroup(r -> r.vpcId(vpc).groupName("front").description("front"))
                        .groupId();
        String back =
                ec2.createSecurityGroup(r -> r.vpcId(vpc).groupName("back").description("back"))
                        .groupId();
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(front).ipPermissions(FROM_LOOPBACK));
        IpPermission fromFront =
                IpPermission.builder()
                        .ipProtocol("tcp")
                        .fromPort(8080)
                        .toPort(8080)
                        .userIdGroupPairs(UserIdGroupPair.builder().groupId(front).build())
                        .build();
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(back).ipPermissions(fromFront));
        LoadBalancer balancer =
                elb.createLoadBalancer(r -> r.name(NAME).subnets(subnets).securityGroups(front))
                        .loadBalancers()
                        .getFirst();
        address = balancer.dnsName();
        assertThat(address).startsWith("127.");
        String group =
                elb.createTargetGroup(
                                r ->
                                        r.name(NAME)
                                                .vpcId(vpc)
                                                .targetType("ip")
                                                .protocol("HTTP")
                                                .port(8080)
                                                .healthCheckIntervalSeconds(5)
                                                .healthCheckTimeoutSeconds(4)
                                                .healthyThresholdCount(2))
                        .targetGroups()
                        .getFirst()
                        .targetGroupArn();
        elb.modifyTargetGroupAttributes(
                r ->
                        r.targetGroupArn(group)
                                .attributes(
                                        TargetGroupAttribute.builder()
                                                .key("deregistration_delay.timeout_seconds")
                                                .value("3")
                                                .build()));
        elb.createListener(
                r ->
                        r.loadBalancerArn(balancer.loadBalancerArn())
                                .protocol("HTTP")
                                .port(80)
                                .defaultActions(
                                        Action.builder()
                                                .type("forward")
                                                .targetGroupArn(group)
                                                .build()));
        ecs.createCluster(r -> r.clusterName(NAME));
        ecs.createService(
                r ->
                        r.cluster(NAME)
                                .serviceName(NAME)
                                .taskDefinition(register("one"))
                                .desiredCount(2)
                                .launchType("FARGATE")
                                .healthCheckGracePeriodSeconds(60)
                                .networkConfiguration(
                                        n ->
                                                n.awsvpcConfiguration(
                                                        v ->
                                                                v.subnets(subnets)
                                                                        .securityGroups(back)))
                                .loadBalancers(
                                        b ->
                                                b.targetGroupArn(group)
                                                        .containerName("web")
                                                        .containerPort(8080)));
        return balancer;
    }

    private String register(String version) {
        String script =
                "b=/bin/busybox; $b mkdir /site; echo %s >/site/index.html; $b httpd -f -p 8080 -h /site & trap 'kill $!' TERM; wait"
                        .formatted(version);
        ContainerDefinition web =
                ContainerDefinition.builder()
                        .name("web")
                        .image(SharedInstallation.IMAGE)
                        .command("/bin/busybox", "sh", "-c", script)
                        .portMappings(PortMapping.builder().containerPort(8080).build())
                        .build();
        return ecs.registerTaskDefinition(
                        r ->
                                r.family(NAME)
                                        .networkMode("awsvpc")
                                        .requiresCompatibilitiesWithStrings("FARGATE")
                                        .cpu("256")
                                        .memory("512")
                                        .containerDefinitions(web))
                .taskDefinition()
                .taskDefinitionArn();
    }

    private void deploy(String version) {
        ecs.updateService(r -> r.cluster(NAME).service(NAME).taskDefinition(register(version)));
        awaitDeployed(version);
    }

    private void awaitDeployed(String version) {
        Patiently.awaitTrue(
                "version " + version,
                () -> {
                    var deployments =
                            ecs.describeServices(r -> r.cluster(NAME).services(NAME))
                                    .services()
                                    .getFirst()
                                    .deployments();
                    return deployments.size() == 1
                            && "COMPLETED".equals(deployments.getFirst().rolloutStateAsString())
                            && get().equals(version);
                });
    }

    private void restartWorkers() throws Exception {
        List<Long> before = List.of(pid("w1"), pid("w2"));
        gantry("kill", "w1", "w2");
        gantry("up");
        deploy("three");
        assertThat(List.of(pid("w1"), pid("w2"))).isEqualTo(before);
    }

    private void killLeader() throws Exception {
        Matcher leader = Pattern.compile("(?m)^(n\\d) +leader").matcher(gantry("status"));
        assertThat(leader.find()).isTrue();
        gantry("kill", leader.group(1));
        gantry("up");
    }

    /** The node without a worker misses a change, and leaves all connections to the other. */
    private void aStaleNodeStopsListening() throws Exception {
        String listener =
                elb.describeListeners(
                                r ->
                                        r.loadBalancerArn(
                                                elb.describeLoadBalancers(d -> d.names(NAME))
                                                        .loadBalancers()
                                                        .getFirst()
                                                        .loadBalancerArn()))
                        .listeners()
                        .getFirst()
                        .listenerArn();
        List<Action> forward =
                elb.describeListeners(r -> r.listenerArns(listener))
                        .listeners()
                        .getFirst()
                        .defaultActions();
        gantry("kill", "w2");
        Action fixed =
                Action.builder()
                        .type("fixed-response")
                        .fixedResponseConfig(
                                f ->
                                        f.statusCode("200")
                                                .contentType("text/plain")
                                                .messageBody("fixed"))
                        .build();
        elb.modifyListener(r -> r.listenerArn(listener).defaultActions(fixed));
        awaitOnly("fixed");
        gantry("up");
        elb.modifyListener(r -> r.listenerArn(listener).defaultActions(forward));
        awaitOnly("three");
    }

    private void awaitOnly(String body) {
        var streak = new AtomicInteger();
        Patiently.awaitTrue(
                "30 answers in a row with " + body,
                () -> streak.updateAndGet(count -> get().equals(body) ? count + 1 : 0) >= 30);
    }

    private void aKilledDataPlaneIsRestarted() throws Exception {
        long killed = pid("w1");
        ProcessHandle.of(killed).orElseThrow().destroyForcibly();
        Patiently.awaitTrue(
                "the kill", () -> !Files.exists(Path.of("/proc/" + killed)) || pid("w1") != killed);
        underLoad(
                "the restart of a data plane",
                () ->
                        Patiently.awaitTrue(
                                "a new data plane",
                                () ->
                                        pid("w1") != killed
                                                && Files.exists(file("w1", "status.json"))));
    }

    private interface Step {
        void run() throws Exception;
    }

    /** Sends at most 50 requests a second during a step, and at least 100 in all. */
    private void underLoad(String what, Step step) throws Exception {
        Queue<String> answers = new ConcurrentLinkedQueue<>();
        Thread client =
                Thread.ofPlatform()
                        .start(
                                () -> {
                                    try {
                                        while (true) {
                                            answers.add(get());
                                            Thread.sleep(20);
                                        }
                                    } catch (InterruptedException done) {
                                        Thread.currentThread().interrupt();
                                    }
                                });
        try {
            step.run();
            int sent = answers.size();
            Patiently.awaitTrue("more requests", () -> answers.size() >= sent + 100);
        } finally {
            client.interrupt();
            client.join();
        }
        System.out.println(answers.size() + " requests during " + what);
        assertThat(answers.stream().filter(answer -> !answer.matches("one|two|three")).toList())
                .as("failures among %d requests during %s", answers.size(), what)
                .isEmpty();
    }

    /**
     * The body, or what failed. It uses a new connection and, unlike HTTP clients, never retries.
     */
    private String get() {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, 80), 10_000);
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write(
                            "GET / HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n"
                                    .getBytes(StandardCharsets.US_ASCII));
            String response =
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return response.startsWith("HTTP/1.1 200 ")
                    ? response.substring(response.indexOf("\r\n\r\n")).strip()
                    : "failed: " + response.lines().findFirst().orElse("closed");
        } catch (IOException failure) {
            return "failed: " + failure;
        }
    }

    private String gantry(String... arguments) throws Exception {
        GantryScript.Result result = shared.gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    private Path file(String worker, String name) {
        return shared.gantry
                .home()
                .resolve("data")
                .resolve(worker)
                .resolve("data-plane")
                .resolve(name);
    }

    /** 0 while a new process writes the file. */
    private long pid(String worker) {
        return Long.parseLong("0" + read(file(worker, "lock")).strip());
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException absent) {
            return "";
        }
    }
}
