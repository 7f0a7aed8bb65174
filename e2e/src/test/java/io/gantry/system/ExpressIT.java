package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ECSExpressGatewayService;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;

/** Express services answer at their endpoints, from the machine and from tasks. */
@Tag("services")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class ExpressIT {
    private static final String REGION = "eu-central-2";

    private EcsClient ecs;

    @Test
    void aServiceCallsOthersThroughTheirBalancers() throws Exception {
        SharedInstallation shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, REGION);
        var ec2 = shared.client(Ec2Client.builder(), 1, REGION);
        var elb = shared.client(ElasticLoadBalancingV2Client.builder(), 1, REGION);
        ecs.createCluster(r -> r.clusterName("express"));
        List<String> defaults =
                ec2.describeSubnets().subnets().stream().map(Subnet::subnetId).toList();
        // The same range as the default VPC's.
        String vpc = ec2.createVpc(r -> r.cidrBlock("172.31.0.0/16")).vpc().vpcId();
        String isolated = ec2.createSubnet(r -> r.vpcId(vpc).cidrBlock("172.31.0.0/20"))
                .subnet()
                .subnetId();

        var back = create("back", defaults, "echo back >/site/index.html");
        var inner = create("inner", List.of(isolated), "echo inner >/site/index.html");
        var sibling = create("sibling", List.of(isolated), fetch(inner));
        var front = create("front", defaults, fetch(back));
        try (HttpClient http = HttpClient.newHttpClient()) {
            Await.PROCESSES.until("the public services", () -> get(http, front).contains("back"));
            assertThat(get(http, inner))
                    .as("an internal service, from outside its VPC")
                    .isEmpty();
            for (var balancer : elb.describeLoadBalancers().loadBalancers()) {
                ec2.authorizeSecurityGroupIngress(
                        r -> r.groupId(balancer.securityGroups().getFirst())
                                .ipProtocol("tcp")
                                .fromPort(80)
                                .toPort(80)
                                .cidrIp("127.0.0.0/8"));
            }
            Await.PROCESSES.until(
                    "the internal services", () -> get(http, sibling).contains("inner"));
        } finally {
            for (var each : List.of(front, sibling, inner, back)) {
                ecs.deleteExpressGatewayService(r -> r.serviceArn(each.serviceArn()));
            }
        }
        Await.PROCESSES.until(
                "the balancers' deletion",
                () -> elb.describeLoadBalancers().loadBalancers().isEmpty());
        assertThat(elb.describeTargetGroups().targetGroups()).isEmpty();
        assertThat(ec2.describeSecurityGroups().securityGroups())
                .allMatch(group -> group.groupName().equals("default"));
    }

    private static String fetch(ECSExpressGatewayService service) {
        return "until printf 'GET / HTTP/1.1\\r\\nHost: a\\r\\nConnection: close\\r\\n\\r\\n' >/get && $b nc -w 2 %s 80 -e $b sh -c \"$b cat /get; $b cat >/site/index.html\" && $b grep -q ' 200 ' /site/index.html; do $b sleep 1; done"
                .formatted(endpoint(service).getHost());
    }

    private ECSExpressGatewayService create(String name, List<String> subnets, String prepare) {
        String script = "b=/bin/busybox; $b mkdir /site; %s; $b httpd -f -p 8080 -h /site & trap 'kill $!' TERM; wait"
                .formatted(prepare);
        return ecs.createExpressGatewayService(r -> r.cluster("express")
                        .serviceName(name)
                        .infrastructureRoleArn("infrastructure")
                        .executionRoleArn("execution")
                        .networkConfiguration(n -> n.subnets(subnets))
                        .primaryContainer(c -> c.image(SharedInstallation.IMAGE)
                                .containerPort(8080)
                                .command("/bin/busybox", "sh", "-c", script)))
                .service();
    }

    private static URI endpoint(ECSExpressGatewayService service) {
        return URI.create(service.activeConfigurations()
                .getFirst()
                .ingressPaths()
                .getFirst()
                .endpoint());
    }

    private static String get(HttpClient http, ECSExpressGatewayService service) {
        try {
            return http.send(
                            HttpRequest.newBuilder(endpoint(service))
                                    .timeout(Duration.ofSeconds(5))
                                    .build(),
                            BodyHandlers.ofString())
                    .body();
        } catch (IOException | InterruptedException failure) {
            return "";
        }
    }
}
