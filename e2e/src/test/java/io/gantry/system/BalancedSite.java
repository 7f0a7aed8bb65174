package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

/** A service behind a load balancer, and a client that sends it requests. */
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
abstract class BalancedSite {
    static final String NAME = "balanced";
    static final IpPermission FROM_LOOPBACK = IpPermission.builder()
            .ipProtocol("tcp")
            .fromPort(80)
            .toPort(80)
            .ipRanges(IpRange.builder().cidrIp("127.0.0.0/8").build())
            .build();

    SharedInstallation shared;
    EcsClient ecs;
    Ec2Client ec2;
    ElasticLoadBalancingV2Client elb;
    String front;
    String listener;
    String vpc;
    String address;

    /** The tasks admit only the balancer's security group. */
    LoadBalancer create(String region, String controller) throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, region);
        ec2 = shared.client(Ec2Client.builder(), 1, region);
        elb = shared.client(ElasticLoadBalancingV2Client.builder(), 1, region);
        return create(controller);
    }

    /** The same, with clients that the caller has set. */
    LoadBalancer create(String controller) {

        List<Subnet> all = ec2.describeSubnets().subnets();
        List<String> subnets = all.stream().map(Subnet::subnetId).limit(2).toList();
        vpc = all.getFirst().vpcId();
        front = ec2.createSecurityGroup(r -> r.vpcId(vpc).groupName("front").description("front"))
                .groupId();
        String back = ec2.createSecurityGroup(
                        r -> r.vpcId(vpc).groupName("back").description("back"))
                .groupId();
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(front).ipPermissions(FROM_LOOPBACK));
        IpPermission fromFront = IpPermission.builder()
                .ipProtocol("tcp")
                .fromPort(8080)
                .toPort(8080)
                .userIdGroupPairs(UserIdGroupPair.builder().groupId(front).build())
                .build();
        ec2.authorizeSecurityGroupIngress(r -> r.groupId(back).ipPermissions(fromFront));
        LoadBalancer balancer = elb.createLoadBalancer(
                        r -> r.name(NAME).subnets(subnets).securityGroups(front))
                .loadBalancers()
                .getFirst();
        address = balancer.dnsName();
        assertThat(address).startsWith("127.");
        String group = createGroup(NAME);
        listener = listen(balancer, 80, group);
        ecs.createCluster(r -> r.clusterName(NAME));
        ecs.createService(r -> r.cluster(NAME)
                .serviceName(NAME)
                .taskDefinition(register("one"))
                .desiredCount(2)
                .deploymentController(c -> c.type(controller))
                .launchType("FARGATE")
                .healthCheckGracePeriodSeconds(60)
                .networkConfiguration(
                        n -> n.awsvpcConfiguration(v -> v.subnets(subnets).securityGroups(back)))
                .loadBalancers(b -> b.targetGroupArn(group).containerName("web").containerPort(8080)));
        return balancer;
    }

    String register(String version) {
        return register(NAME, version, "");
    }

    /** The shell commands of {@code setUp} run before the web server. */
    String register(String family, String version, String setUp) {
        String script =
                "b=/bin/busybox; $b mkdir /site; echo %s >/site/index.html; %s $b httpd -f -p 8080 -h /site & trap 'kill $!' TERM; wait"
                        .formatted(version, setUp);
        ContainerDefinition web = ContainerDefinition.builder()
                .name("web")
                .image(SharedInstallation.IMAGE)
                .command("/bin/busybox", "sh", "-c", script)
                .portMappings(PortMapping.builder()
                        .name("http")
                        .appProtocol("http")
                        .containerPort(8080)
                        .build())
                .build();
        return ecs.registerTaskDefinition(r -> r.family(family)
                        .networkMode("awsvpc")
                        .requiresCompatibilitiesWithStrings("FARGATE")
                        .cpu("256")
                        .memory("512")
                        .containerDefinitions(web))
                .taskDefinition()
                .taskDefinitionArn();
    }

    void killLeader() throws Exception {
        Matcher leader = Pattern.compile("(?m)^(n\\d) +leader").matcher(gantry("status"));
        assertThat(leader.find()).isTrue();
        gantry("kill", leader.group(1));
        gantry("up");
    }

    interface Step {
        void run() throws Exception;
    }

    /** Sends at most 50 requests a second during a step, and at least 100 in all. */
    void underLoad(String what, Step step) throws Exception {
        Queue<String> answers = new ConcurrentLinkedQueue<>();
        Thread client = Thread.ofPlatform().start(() -> {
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
            Await.PROCESSES.until("more requests", () -> answers.size() >= sent + 100);
        } finally {
            client.interrupt();
            client.join();
        }
        System.out.println(answers.size() + " requests during " + what);
        assertThat(answers.stream()
                        .filter(answer -> !answer.matches("one|two|three"))
                        .toList())
                .as("failures among %d requests during %s", answers.size(), what)
                .isEmpty();
    }

    /** The body, or what failed. It uses a new connection and, unlike HTTP clients, never retries. */
    String get() {
        return get(80);
    }

    String get(int port) {
        return get(address, port);
    }

    static String get(String address, int port) {
        return get(address, port, "/");
    }

    static String get(String address, int port, String path) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(address, port), 10_000);
            socket.setSoTimeout(20_000);
            socket.getOutputStream()
                    .write("GET %s HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n"
                            .formatted(path)
                            .getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return response.startsWith("HTTP/1.1 200 ")
                    ? response.substring(response.indexOf("\r\n\r\n")).strip()
                    : "failed: " + response.lines().findFirst().orElse("closed");
        } catch (IOException failure) {
            return "failed: " + failure;
        }
    }

    String gantry(String... arguments) throws Exception {
        GantryScript.Result result = shared.gantry.run(arguments);
        assertThat(result.code()).as(result.output()).isZero();
        return result.output();
    }

    String createGroup(String name) {
        String group = elb.createTargetGroup(r -> r.name(name)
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
        elb.modifyTargetGroupAttributes(r -> r.targetGroupArn(group)
                .attributes(TargetGroupAttribute.builder()
                        .key("deregistration_delay.timeout_seconds")
                        .value("3")
                        .build()));
        return group;
    }

    String listen(LoadBalancer balancer, int port, String group) {
        return elb.createListener(r -> r.loadBalancerArn(balancer.loadBalancerArn())
                        .protocol("HTTP")
                        .port(port)
                        .defaultActions(Action.builder()
                                .type("forward")
                                .targetGroupArn(group)
                                .build()))
                .listeners()
                .getFirst()
                .listenerArn();
    }
}
