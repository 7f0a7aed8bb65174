package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Fargate services in one VPC. Each has a target group, a DNS name in Cloud Map, and a security group that admits its
 * load balancer and the previous service. Ten share a load balancer, and every fourth uses Service Connect.
 */
final class FargateServices {
    /** What the two shared subnets hold. */
    static final int MAX_TASKS = 32_000;

    /** The first service has its own subnet, and only its addresses start like this. */
    static final String FIRST_SERVICE_PREFIX = "10.0.2";

    private static final int TASKS_PER_SERVICE = 100;
    private static final int SERVICES_PER_BALANCER = 10;
    private static final int SERVICE_CONNECT_STEP = 4;
    private static final int PORT = 8080;
    private static final Duration MAX_START_TIME = Duration.ofMinutes(20);

    private final Api api;
    private final AwsClient client;
    private final int tasks;
    private final int count;
    private final String vpc;
    private final List<String> subnets;
    private final String namespace;
    private final String balancerFirewall;
    private final List<String> firewalls = new ArrayList<>();
    private final List<String> targetGroups = new ArrayList<>();

    /** Creates services for so many tasks, with a desired count of 0. */
    FargateServices(Api api, int tasks) throws IOException, InterruptedException {
        this.api = api;
        this.tasks = tasks;
        client = new AwsClient(api);
        count = Math.ceilDiv(tasks, TASKS_PER_SERVICE);
        vpc = client.ec2("CreateVpc&CidrBlock=10.0.0.0/16", "vpcId").getFirst();
        subnets = List.of(subnet("10.0.64.0/18", "a"), subnet("10.0.128.0/18", "b"));
        client.cloudMap("CreatePrivateDnsNamespace", JsonObject.of("Name", "bench.internal", "Vpc", vpc));
        namespace = client.cloudMap("ListNamespaces", new JsonObject())
                .getJsonArray("Namespaces")
                .getJsonObject(0)
                .getString("Id");
        balancerFirewall = securityGroup("balancers");
        var port = Map.of("name", "http", "containerPort", PORT, "appProtocol", "http");
        var container = Map.of("name", "main", "image", "busybox", "portMappings", List.of(port));
        api.ask(new ApiRequest(
                "RegisterTaskDefinition",
                JsonObject.of("family", "app", "networkMode", "awsvpc", "cpu", "256", "memory", "512")
                        .put("requiresCompatibilities", List.of("FARGATE"))
                        .put("containerDefinitions", List.of(container))));
        String balancer = "";
        for (int i = 0; i < count; i++) {
            if (i % SERVICES_PER_BALANCER == 0) {
                balancer = balancer(i);
            }
            firewalls.add(
                    i == 0
                            ? securityGroup(name(i), balancerFirewall)
                            : securityGroup(name(i), balancerFirewall, firewalls.getLast()));
            targetGroups.add(targetGroup(i, balancer));
            createService(i, firewalls.getLast());
        }
    }

    private static String name(int service) {
        return "service-" + service;
    }

    private String subnet(String cidr, String zone) throws IOException, InterruptedException {
        return client.ec2(
                        "CreateSubnet&VpcId=%s&CidrBlock=%s&AvailabilityZone=us-east-1%s".formatted(vpc, cidr, zone),
                        "subnetId")
                .getFirst();
    }

    private String securityGroup(String name, String... admitted) throws IOException, InterruptedException {
        String id = client.ec2(
                        "CreateSecurityGroup&GroupDescription=bench&VpcId=%s&GroupName=%s".formatted(vpc, name),
                        "groupId")
                .getFirst();
        for (String other : admitted) {
            client.ec2(
                    String.join(
                            "&IpPermissions.1.",
                            "AuthorizeSecurityGroupIngress&GroupId=" + id,
                            "IpProtocol=tcp",
                            "FromPort=" + PORT,
                            "ToPort=" + PORT,
                            "Groups.1.GroupId=" + other),
                    "return");
        }
        return id;
    }

    private String balancer(int service) throws IOException, InterruptedException {
        return client.elb(
                        "CreateLoadBalancer&Name=%s&Subnets.member.1=%s&Subnets.member.2=%s&SecurityGroups.member.1=%s"
                                .formatted(name(service), subnets.get(0), subnets.get(1), balancerFirewall),
                        "LoadBalancerArn")
                .getFirst();
    }

    private String targetGroup(int service, String balancer) throws IOException, InterruptedException {
        String group = client.elb(
                        "CreateTargetGroup&Name=%s&VpcId=%s&TargetType=ip&Protocol=HTTP&Port=%d"
                                .formatted(name(service), vpc, PORT),
                        "TargetGroupArn")
                .getFirst();
        client.elb(
                "ModifyTargetGroupAttributes&Attributes.member.1.Key=deregistration_delay.timeout_seconds&Attributes.member.1.Value=1&TargetGroupArn="
                        + group,
                "Key");
        client.elb(
                "CreateListener&LoadBalancerArn=%s&Protocol=HTTP&Port=%d&DefaultActions.member.1.Type=forward&DefaultActions.member.1.TargetGroupArn=%s"
                        .formatted(balancer, PORT + service % SERVICES_PER_BALANCER, group),
                "ListenerArn");
        return group;
    }

    private void createService(int service, String firewall) throws IOException, InterruptedException {
        String name = name(service);
        var dns = Map.of("DnsRecords", List.of(Map.of("Type", "A", "TTL", 10)));
        String registry = client.cloudMap(
                        "CreateService", JsonObject.of("Name", name, "NamespaceId", namespace, "DnsConfig", dns))
                .getJsonObject("Service")
                .getString("Arn");
        var target =
                Map.of("targetGroupArn", targetGroups.get(service), "containerName", "main", "containerPort", PORT);
        JsonObject request = request(
                        name, "app", service == 0 ? List.of(subnet("10.0.224.0/19", "a")) : subnets, firewall)
                .put("launchType", "FARGATE")
                .put("desiredCount", 0)
                .put("loadBalancers", List.of(target))
                .put("serviceRegistries", List.of(Map.of("registryArn", registry)));
        if (service % SERVICE_CONNECT_STEP == 0) {
            JsonObject endpoint = JsonObject.of("portName", "http", "discoveryName", "connect-" + service)
                    .put("clientAliases", List.of(Map.of("dnsName", name, "port", PORT)))
                    .put("timeout", Map.of("perRequestTimeoutSeconds", 1));
            request.put("serviceConnectConfiguration", serviceConnect().put("services", List.of(endpoint)));
        }
        api.ask(new ApiRequest("CreateService", request));
    }

    private static JsonObject request(String name, String definition, List<String> subnets, String firewall) {
        var network = Map.of("awsvpcConfiguration", Map.of("subnets", subnets, "securityGroups", List.of(firewall)));
        return JsonObject.of("serviceName", name, "taskDefinition", definition, "networkConfiguration", network);
    }

    private static JsonObject serviceConnect() {
        return JsonObject.of("enabled", true, "namespace", "bench.internal");
    }

    /** Runs a Service Connect client that admits the first service, in the cluster of its definition's name. */
    void createClient(String definition) throws Exception {
        api.ask(new ApiRequest(
                "CreateService",
                request(definition, definition, subnets, securityGroup(definition, firewalls.getFirst()))
                        .put("cluster", definition)
                        .put("launchType", "EC2")
                        .put("desiredCount", 1)
                        .put("serviceConnectConfiguration", serviceConnect())));
        Poll.until(
                "the real worker's task", () -> describe(definition, definition).getInteger("runningCount") == 1);
    }

    int count() {
        return count;
    }

    /** A service's share of the tasks. */
    int tasksOf(int service) {
        return tasks / count + (service < tasks % count ? 1 : 0);
    }

    /** Scales a range of the services to their shares, and returns when all their targets are healthy. */
    void start(int first, int end) throws Exception {
        api.askAll(end - first, i -> scaling(first + i, tasksOf(first + i)), _ -> {});
        for (int i = first; i < end; i++) {
            awaitTargets(i, tasksOf(i));
        }
    }

    void scale(int service, int desired) throws IOException {
        api.ask(scaling(service, desired));
    }

    private static ApiRequest scaling(int service, int desired) {
        return new ApiRequest("UpdateService", JsonObject.of("service", name(service), "desiredCount", desired));
    }

    void awaitTargets(int service, int desired) throws Exception {
        long began = System.nanoTime();
        while (!hasTargets(service, desired)) {
            if (Measured.millisSince(began) > MAX_START_TIME.toMillis()) {
                throw new IllegalStateException(
                        "timed out waiting for the targets of " + describe("default", name(service)));
            }
            Thread.sleep(100);
        }
    }

    /** Whether a service has exactly so many targets, and all are healthy. */
    boolean hasTargets(int service, int desired) throws IOException, InterruptedException {
        try {
            return client.elb("DescribeTargetHealth&TargetGroupArn=" + targetGroups.get(service), "State")
                    .equals(Collections.nCopies(desired, "healthy"));
        } catch (HttpConnection.BusyException overloaded) {
            return false;
        }
    }

    private JsonObject describe(String cluster, String service) throws IOException {
        return api.ask(new ApiRequest(
                        "DescribeServices", JsonObject.of("cluster", cluster, "services", List.of(service))))
                .getJsonArray("services")
                .getJsonObject(0);
    }
}
