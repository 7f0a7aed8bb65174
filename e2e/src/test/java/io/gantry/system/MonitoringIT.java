package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Subnet;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.elasticloadbalancingv2.ElasticLoadBalancingV2Client;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/** The metrics of real containers and requests, in CloudWatch and in Debian's Prometheus. */
@Tag("services")
final class MonitoringIT {
    private static final String REGION = "us-east-1";

    @Test
    void theShippedFilesPassPromtool(@TempDir Path directory) throws Exception {
        for (String arguments : List.of(
                "check config ../deploy/monitoring/prometheus.yml",
                "test rules src/test/resources/monitoring/rules-test.yml")) {
            Path output = directory.resolve("output");
            Process promtool = new ProcessBuilder(Stream.concat(
                                    Stream.of(PrometheusServer.program("promtool")),
                                    Stream.of(arguments.split(" ", -1)))
                            .toList())
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            assertThat(promtool.waitFor(1, TimeUnit.MINUTES) && promtool.exitValue() == 0)
                    .as(Files.readString(output))
                    .isTrue();
        }
    }

    @Test
    void requestsUsageAndATasksOwnGaugeAreMeasured(@TempDir Path directory) throws Exception {
        SharedInstallation shared = SharedInstallation.get();
        var cloudWatch = new MetricReader(shared, REGION);
        LoadBalancer sample = shared.client(ElasticLoadBalancingV2Client.builder(), 1, REGION)
                .describeLoadBalancers(r -> r.names("gantry-sample"))
                .loadBalancers()
                .getFirst();
        String[] balancer = {"LoadBalancer", sample.loadBalancerArn().split(":loadbalancer/", -1)[1]};
        EcsClient ecs = shared.client(EcsClient.builder(), 1, REGION);
        createExporter(ecs, shared.client(Ec2Client.builder(), 1, REGION));
        try (var prometheus = PrometheusServer.start(directory, shared.endpoint(1))) {
            shared.run(
                    REGION, directory, "curl", "-s", "--noproxy", "*", "http://" + sample.dnsName() + "/missing[1-20]");

            Await.PROCESSES.until("the task's gauge", () -> prometheus.query("queue_length{service='exporter'}") == 42);
            Await.PROCESSES.until("nodes and workers", () -> prometheus.query("sum(up{job=~'gantry-.*'})") == 5);
            Await.PROCESSES.until(
                    "the worker's reading",
                    () -> prometheus.query("gantry_container_memory_bytes{cluster='default',service='exporter'}") > 0);
            Await.PROCESSES.until(
                    "the requests in Prometheus",
                    () -> prometheus.query(
                                    "sum(gantry_target_group_responses_total{code='4xx',target_group=~'.*/gantry-sample/.*'})")
                            == 20);
            Await.PROCESSES.until(
                    "the requests in CloudWatch",
                    () -> cloudWatch.read("AWS/ApplicationELB", "HTTPCode_Target_4XX_Count", "Sum", balancer) == 20);
            assertThat(cloudWatch.read("AWS/ApplicationELB", "TargetResponseTime", "p50", balancer))
                    .isBetween(1e-5, 5.0);
            Await.PROCESSES.until(
                    "CPU utilization",
                    () -> cloudWatch.read(
                                    "AWS/ECS",
                                    "CPUUtilization",
                                    "Maximum",
                                    "ClusterName",
                                    "default",
                                    "ServiceName",
                                    "exporter")
                            >= 0);
            assertThat(shared.gantry.run("advise").output()).containsPattern("exporter .* too little data");
            assertThat(shared.gantry.run("advise", "--min-minutes", "1").output())
                    .containsPattern("exporter .* 256 / 512\n")
                    .contains("Workers: 2 registered");
        } finally {
            ecs.deleteService(r -> r.service("exporter").force(true));
        }
    }

    private static void createExporter(EcsClient ecs, Ec2Client ec2) {
        Subnet subnet = ec2.describeSubnets().subnets().stream()
                .filter(Subnet::defaultForAz)
                .findFirst()
                .orElseThrow();
        String group = ec2.createSecurityGroup(
                        r -> r.groupName("exporter").description("exporter").vpcId(subnet.vpcId()))
                .groupId();
        ec2.authorizeSecurityGroupIngress(r ->
                r.groupId(group).ipProtocol("tcp").fromPort(9100).toPort(9100).cidrIp("169.254.64.0/18"));
        String script =
                "b=/bin/busybox; $b mkdir /site; echo queue_length 42 >/site/metrics.txt; $b httpd -f -p 9100 -h /site & trap 'kill $!' TERM; wait";
        ecs.registerTaskDefinition(r -> r.family("exporter")
                .networkMode("awsvpc")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .cpu("256")
                .memory("512")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image(SharedInstallation.IMAGE)
                        .command("/bin/busybox", "sh", "-c", script)
                        .dockerLabels(Map.of(
                                "ECS_PROMETHEUS_EXPORTER_PORT", "9100", "ECS_PROMETHEUS_METRICS_PATH", "/metrics.txt"))
                        .build()));
        ecs.createService(r -> r.serviceName("exporter")
                .taskDefinition("exporter")
                .desiredCount(1)
                .launchType("FARGATE")
                .networkConfiguration(n -> n.awsvpcConfiguration(
                        v -> v.subnets(subnet.subnetId()).securityGroups(group).assignPublicIp("ENABLED"))));
    }
}
