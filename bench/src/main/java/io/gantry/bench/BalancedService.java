package io.gantry.bench;

import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;

/**
 * A service in the default VPC behind a load balancer, with AWS's defaults for its target group and its deployments.
 */
final class BalancedService {
    static final String IMAGE = "gantry-sample:latest";
    static final int MEMORY_MIB = 16;
    static final int PORT = 8080;

    /** Listens after 2 s, and answers with its revision. */
    static final List<String> COMMAND = List.of("/bin/busybox", "sh", "-c", """
        trap 'exit 0' TERM
        /bin/busybox mkdir -p /site; echo "$REVISION" >/site/index.html; /bin/busybox sleep 2
        /bin/busybox httpd -f -p %d -h /site & wait\
        """.formatted(PORT));

    private static final String NAME = "deployed";

    final URI url;
    private final Api api;
    private int revision;

    /** Creates it without tasks. */
    BalancedService(Api api) throws Exception {
        this.api = api;
        var client = new AwsClient(api);
        String vpc = client.ec2("DescribeVpcs", "vpcId").getFirst();
        List<String> subnets = client.ec2("DescribeSubnets", "subnetId").subList(0, 2);
        String firewall = client.ec2("CreateSecurityGroup&GroupName=%s&GroupDescription=%<s".formatted(NAME), "groupId")
                .getFirst();
        client.ec2(
                "AuthorizeSecurityGroupIngress&GroupId=%s&IpProtocol=-1&CidrIp=0.0.0.0/0".formatted(firewall),
                "return");
        String balancer = client.elb(
                        "CreateLoadBalancer&Name=%s&SecurityGroups.member.1=%s&Subnets.member.1=%s&Subnets.member.2=%s"
                                .formatted(NAME, firewall, subnets.getFirst(), subnets.getLast()),
                        "LoadBalancerArn")
                .getFirst();
        String group = client.elb(
                        "CreateTargetGroup&Name=%s&VpcId=%s&TargetType=ip&Protocol=HTTP&Port=%d"
                                .formatted(NAME, vpc, PORT),
                        "TargetGroupArn")
                .getFirst();
        client.elb(
                "CreateListener&LoadBalancerArn=%s&Protocol=HTTP&Port=80&DefaultActions.member.1.Type=forward&DefaultActions.member.1.TargetGroupArn=%s"
                        .formatted(balancer, group),
                "ListenerArn");
        String describe = "DescribeLoadBalancers&Names.member.1=" + NAME;
        Poll.until("the load balancer", () -> client.elb(describe, "Code").contains("active"));
        url = URI.create("http://" + client.elb(describe, "DNSName").getFirst());
        api.ask(new ApiRequest(
                "CreateService",
                JsonObject.of("serviceName", NAME, "taskDefinition", register(IMAGE), "desiredCount", 0)
                        .put(
                                "loadBalancers",
                                List.of(Map.of(
                                        "targetGroupArn", group, "containerName", "main", "containerPort", PORT)))
                        .put(
                                "networkConfiguration",
                                Map.of(
                                        "awsvpcConfiguration",
                                        Map.of("subnets", subnets, "securityGroups", List.of(firewall))))));
    }

    private String register(String image) throws IOException {
        var container = JsonObject.of("name", "main", "image", image, "command", COMMAND, "memory", MEMORY_MIB)
                .put("environment", List.of(Map.of("name", "REVISION", "value", Integer.toString(++revision))))
                .put("portMappings", List.of(Map.of("containerPort", PORT)))
                .put("dockerLabels", ContainerEngine.LABEL);
        api.ask(new ApiRequest(
                "RegisterTaskDefinition",
                JsonObject.of("family", NAME, "networkMode", "awsvpc", "containerDefinitions", List.of(container))));
        return NAME + ':' + revision;
    }

    void scale(int count) throws IOException {
        api.ask(new ApiRequest("UpdateService", JsonObject.of("service", NAME, "desiredCount", count)));
    }

    /** Begins to deploy a new revision, and returns what its tasks answer. */
    String deploy(String image) throws IOException {
        api.ask(new ApiRequest("UpdateService", JsonObject.of("service", NAME, "taskDefinition", register(image))));
        return Integer.toString(revision);
    }

    /** Whether its deployment is complete, with all its tasks. */
    boolean isDeployed() throws IOException {
        JsonObject service = api.ask(new ApiRequest("DescribeServices", JsonObject.of("services", List.of(NAME))))
                .getJsonArray("services")
                .getJsonObject(0);
        return service.getJsonArray("deployments")
                        .getJsonObject(0)
                        .getString("rolloutState")
                        .equals("COMPLETED")
                && service.getInteger("runningCount").equals(service.getInteger("desiredCount"))
                && service.getJsonArray("events").stream()
                        .limit(1)
                        .allMatch(event -> event.toString().contains("steady state"));
    }
}
