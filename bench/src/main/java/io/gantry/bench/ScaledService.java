package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/** A service behind its own balancer that scales on requests. A task serves five a second. */
record ScaledService(Api api, String name, String groupArn, URI url) implements AutoCloseable {
    /** For ten requests a second, at the policy's target of three for each task. */
    static final int NEEDED_TASKS = 4;

    /** A request takes the only token for 200 ms, and fails after waiting 2 s for it. */
    private static final String SCRIPT = """
            b=/bin/busybox
            $b mkdir -p /www/cgi-bin; echo ok >/www/index.html
            $b mkfifo /token; exec 3<>/token; echo >&3
            $b cat >/www/cgi-bin/work <<'END'
            #!/bin/busybox sh
            read -t 2 token </token || { printf 'Status: 503 Busy\\r\\n\\r\\n'; exit; }
            /bin/busybox usleep 200000; echo >/token
            printf 'Content-Type: text/plain\\r\\n\\r\\ndone'
            END
            $b chmod +x /www/cgi-bin/work
            trap 'exit 0' TERM; $b httpd -f -p 8080 -h /www & wait
            """;

    static ScaledService create(Api api, String name, String timing) throws IOException, InterruptedException {
        var client = new AwsClient(api);
        List<String> subnets = client.ec2("DescribeSubnets", "subnetId");
        String vpc = client.ec2("DescribeSubnets", "vpcId").getFirst();
        String firewall = client.ec2("CreateSecurityGroup&GroupDescription=bench&GroupName=" + name, "groupId")
                .getFirst();
        client.ec2(
                "AuthorizeSecurityGroupIngress&GroupId="
                        + firewall
                        + "&IpPermissions.1.IpProtocol=-1&IpPermissions.1.IpRanges.1.CidrIp=127.0.0.0/8&IpPermissions.1.Groups.1.GroupId="
                        + firewall,
                "return");
        String balancer = client.elb(
                        "CreateLoadBalancer&Name=%s&Subnets.member.1=%s&Subnets.member.2=%s&SecurityGroups.member.1=%s"
                                .formatted(name, subnets.get(0), subnets.get(1), firewall),
                        "LoadBalancerArn")
                .getFirst();
        String group = client.elb(
                        "CreateTargetGroup&Name=%s&VpcId=%s&TargetType=ip&Protocol=HTTP&Port=8080&HealthCheckIntervalSeconds=5&HealthCheckTimeoutSeconds=4"
                                .formatted(name, vpc),
                        "TargetGroupArn")
                .getFirst();
        client.elb(
                "ModifyTargetGroupAttributes&Attributes.member.1.Key=deregistration_delay.timeout_seconds&Attributes.member.1.Value=0&TargetGroupArn="
                        + group,
                "Key");
        client.elb(
                "CreateListener&LoadBalancerArn=%s&Protocol=HTTP&Port=80&DefaultActions.member.1.Type=forward&DefaultActions.member.1.TargetGroupArn=%s"
                        .formatted(balancer, group),
                "ListenerArn");
        createService(api, name, subnets, firewall, group);
        addPolicy(
                client,
                name,
                timing,
                balancer.substring(balancer.indexOf("/app/") + 1) + "/" + group.substring(group.lastIndexOf(':') + 1));
        String address = client.elb("DescribeLoadBalancers&LoadBalancerArns.member.1=" + balancer, "DNSName")
                .getFirst();
        return new ScaledService(api, name, group, URI.create("http://" + address + "/cgi-bin/work"));
    }

    private static void createService(Api api, String name, List<String> subnets, String firewall, String group)
            throws IOException, InterruptedException {
        JsonObject container = JsonObject.of(
                "image",
                "gantry-sample:latest",
                "command",
                List.of("/bin/busybox", "sh", "-c", SCRIPT),
                "portMappings",
                List.of(Map.of("containerPort", 8080)));
        new Tasks(api).register(name, "awsvpc", container);
        var network = Map.of("awsvpcConfiguration", Map.of("subnets", subnets, "securityGroups", List.of(firewall)));
        var loadBalancers = List.of(Map.of("targetGroupArn", group, "containerName", "main", "containerPort", 8080));
        api.ask(new ApiRequest(
                "CreateService",
                JsonObject.of("serviceName", name, "taskDefinition", name, "desiredCount", 1)
                        .put("networkConfiguration", network)
                        .put("loadBalancers", loadBalancers)));
    }

    private static void addPolicy(AwsClient client, String name, String timing, String label)
            throws IOException, InterruptedException {
        var target = JsonObject.of(
                "ServiceNamespace",
                "ecs",
                "ScalableDimension",
                "ecs:service:DesiredCount",
                "ResourceId",
                "service/default/" + name);
        client.scaling(
                "RegisterScalableTarget",
                target.copy()
                        .put("MinCapacity", 1)
                        .put("MaxCapacity", 8)
                        .put("Tags", Map.of("gantry:scaling-timing", timing)));
        Map<String, String> metric = Map.of("PredefinedMetricType", "ALBRequestCountPerTarget", "ResourceLabel", label);
        Map<String, Object> tracking =
                Map.of("TargetValue", 180, "ScaleOutCooldown", 10, "PredefinedMetricSpecification", metric);
        client.scaling(
                "PutScalingPolicy",
                target.put("PolicyName", "requests")
                        .put("PolicyType", "TargetTrackingScaling")
                        .put("TargetTrackingScalingPolicyConfiguration", tracking));
    }

    int desired() throws IOException {
        return api.ask(new ApiRequest("DescribeServices", JsonObject.of("services", List.of(name))))
                .getJsonArray("services")
                .getJsonObject(0)
                .getInteger("desiredCount");
    }

    int healthy() throws IOException, InterruptedException {
        return Collections.frequency(
                new AwsClient(api).elb("DescribeTargetHealth&TargetGroupArn=" + groupArn, "State"), "healthy");
    }

    @Override
    public void close() throws IOException {
        api.ask(new ApiRequest("DeleteService", JsonObject.of("service", name, "force", true)));
    }
}
