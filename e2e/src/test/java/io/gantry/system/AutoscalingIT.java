package io.gantry.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.time.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.applicationautoscaling.ApplicationAutoScalingClient;
import software.amazon.awssdk.services.applicationautoscaling.model.ScalingActivity;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingMetricDataQuery;
import software.amazon.awssdk.services.applicationautoscaling.model.TargetTrackingScalingPolicyConfiguration;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.PortMapping;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.elasticloadbalancingv2.model.LoadBalancer;

/** Real load and a real Prometheus change the number of containers. */
@Tag("services")
@SuppressWarnings("unchecked") // The SDK takes several lambdas as an array.
final class AutoscalingIT extends BalancedSite {
    private static final String DIMENSION = "ecs:service:DesiredCount";

    private ApplicationAutoScalingClient scaling;
    private String cluster;
    private String name;

    @Test
    void loadScalesOutAndInThroughALeaderKillAndARequestStartsTheFirstTask() throws Exception {
        String region = "ap-south-2";
        LoadBalancer balancer = create(region, "ECS");
        try {
            Await.PROCESSES.until("the first tasks", () -> get().equals("one"));
            register(region, NAME, NAME, 0, 3);
            String group = service().loadBalancers().getFirst().targetGroupArn();
            String label = balancer.loadBalancerArn().split(":loadbalancer/", 2)[1]
                    + "/"
                    + group.substring(group.indexOf("targetgroup/"));
            track(c -> c.targetValue(60.0)
                    .scaleInCooldown(10)
                    .predefinedMetricSpecification(m ->
                            m.predefinedMetricType("ALBRequestCountPerTarget").resourceLabel(label)));

            underLoad("a scale-out and a leader kill", () -> {
                Await.PROCESSES.until("the scale-out", () -> service().desiredCount() == 3);
                killLeader();
                Await.PROCESSES.until("the third task", () -> service().runningCount() == 3);
            });
            assertThat(counts()).containsExactly(3);

            Await.PROCESSES.until("the scale-in", () -> service().desiredCount() < 3);
            Await.PROCESSES.until(
                    "no task", () -> service().desiredCount() + service().runningCount() == 0);
            assertThat(counts())
                    .doesNotHaveDuplicates()
                    .isSortedAccordingTo(Comparator.reverseOrder())
                    .endsWith(0);

            assertThat(get()).isEqualTo("one");
            assertThat(activities().getLast().cause()).contains("holds requests");
        } finally {
            gantry("up");
            ecs.deleteService(r -> r.cluster(NAME).service(NAME).force(true));
            elb.deleteLoadBalancer(r -> r.loadBalancerArn(balancer.loadBalancerArn()));
        }
        assertThat(scaling.describeScalableTargets(r -> r.serviceNamespace("ecs"))
                        .scalableTargets())
                .isEmpty();
    }

    @Test
    void aPolicyScalesOnAGaugeThatPrometheusScrapes(@TempDir Path files) throws Exception {
        shared = SharedInstallation.get();
        ecs = shared.client(EcsClient.builder(), 1, "us-east-1");
        String script =
                "b=/bin/busybox; $b mkdir /site; echo queue_length 30 >/site/metrics; $b httpd -f -p 8080 -h /site & trap 'kill $!' TERM; wait";
        ecs.registerTaskDefinition(r -> r.family("queue")
                .networkMode("bridge")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("consumer")
                        .image(SharedInstallation.IMAGE)
                        .memory(32)
                        .command("/bin/busybox", "sh", "-c", script)
                        .portMappings(PortMapping.builder().containerPort(8080).build())
                        .build()));
        ecs.createService(r -> r.serviceName("queue").taskDefinition("queue").desiredCount(1));
        Path targets = Files.writeString(files.resolve("targets.json"), "[]");
        Files.writeString(files.resolve("prometheus.yml"), """
                global: {scrape_interval: 1s}
                scrape_configs:
                  - job_name: queue
                    file_sd_configs: [{files: [targets.json], refresh_interval: 1s}]
                """);
        Process prometheus = new ProcessBuilder(
                        PrometheusServer.program("prometheus"),
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=" + shared.prometheusAddress())
                .directory(files.toFile())
                .redirectErrorStream(true)
                .redirectOutput(files.resolve("prometheus.log").toFile())
                .start();
        try {
            register("us-east-1", "default", "queue", 1, 8);
            var query = TargetTrackingMetricDataQuery.builder()
                    .id("backlog")
                    .expression("PROMQL('max(queue_length) / count(queue_length)')")
                    .build();
            track(c -> c.targetValue(10.0).customizedMetricSpecification(m -> m.metrics(query)));
            Await.PROCESSES.until("three tasks", () -> discover(targets) == 3);
            assertThat(counts()).containsExactly(3);
            assertThat(activities().getFirst().cause()).contains("the metric is 30 with 1 task");
        } finally {
            prometheus.destroyForcibly().waitFor();
            ecs.deleteService(r -> r.service("queue").force(true));
        }
    }

    /** Tells Prometheus the ports of the tasks, and returns their number. */
    private int discover(Path file) {
        List<String> arns = ecs.listTasks(r -> r.serviceName(name)).taskArns();
        List<String> addresses = arns.isEmpty()
                ? List.of()
                : ecs.describeTasks(r -> r.tasks(arns)).tasks().stream()
                        .flatMap(task -> task.containers().getFirst().networkBindings().stream())
                        .map(binding -> "\"127.0.0.1:" + binding.hostPort() + '"')
                        .distinct()
                        .toList();
        try {
            Files.move(
                    Files.writeString(file.resolveSibling("next"), "[{\"targets\": " + addresses + "}]"),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return addresses.size();
    }

    private void register(String region, String clusterName, String serviceName, int min, int max) {
        scaling = shared.client(ApplicationAutoScalingClient.builder(), 1, region);
        cluster = clusterName;
        name = serviceName;
        scaling.registerScalableTarget(r -> r.serviceNamespace("ecs")
                .scalableDimension(DIMENSION)
                .resourceId(resourceId())
                .minCapacity(min)
                .maxCapacity(max));
    }

    private void track(Consumer<TargetTrackingScalingPolicyConfiguration.Builder> configuration) {
        scaling.putScalingPolicy(r -> r.serviceNamespace("ecs")
                .scalableDimension(DIMENSION)
                .resourceId(resourceId())
                .policyName("load")
                .policyType("TargetTrackingScaling")
                .targetTrackingScalingPolicyConfiguration(configuration));
    }

    private String resourceId() {
        return "service/" + cluster + "/" + name;
    }

    private Service service() {
        return ecs.describeServices(r -> r.cluster(cluster).services(name))
                .services()
                .getFirst();
    }

    /** Oldest first. */
    private List<ScalingActivity> activities() {
        return scaling.describeScalingActivities(r -> r.serviceNamespace("ecs").resourceId(resourceId()))
                .scalingActivities()
                .reversed();
    }

    private List<Integer> counts() {
        return activities().stream()
                .map(each -> Integer.valueOf(each.description().replaceAll("\\D", "")))
                .toList();
    }
}
