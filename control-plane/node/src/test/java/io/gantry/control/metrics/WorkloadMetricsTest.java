package io.gantry.control.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.gantry.common.acs.TcsMessage;
import io.gantry.common.acs.TcsMessage.*;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.cloudwatch.core.MetricSegments;
import io.gantry.control.services.ecs.agent.telemetry.Telemetry.Reporter;
import io.gantry.control.services.ecs.core.command.InstanceCommand.ConnectWorker;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.cloudwatch.CloudWatchClient;
import software.amazon.awssdk.services.cloudwatch.model.Datapoint;
import software.amazon.awssdk.services.cloudwatch.model.Dimension;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ClusterSetting;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.Resource;

/** Two tasks of 256 CPU units and 200 MiB, on a worker with 2,048 of each, in another account. */
final class WorkloadMetricsTest {
    private static final AccountRegion OTHER = new AccountRegion(TestNode.REGION, "210987654321");

    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder(), OTHER.region(), OTHER.account());
    private WorkerId worker;
    private List<String> tasks;
    private Instant start;

    @ParameterizedTest
    @ValueSource(ints = {1, 5, 20})
    void aMinuteHasOneSampleOfEachTaskHoweverOftenTheAgentReports(int seconds) {
        deploy("enhanced");
        report(seconds, 180);

        Datapoint cpu =
                minute("AWS/ECS", "CPUUtilization", "ServiceName", "web").getFirst();
        assertThat(cpu.sampleCount()).isEqualTo(2);
        assertThat(cpu.average()).isCloseTo(60, within(1e-3));
        assertThat(cpu.maximum()).isCloseTo(80, within(1e-3));
        assertThat(minute("AWS/ECS", "MemoryUtilization", "ServiceName", "web")
                        .getFirst()
                        .average())
                .isCloseTo(25, within(1e-3));
        assertThat(minute("AWS/ECS", "CPUUtilization").getFirst().average()).isCloseTo(15, within(1e-3));
        assertThat(minute("AWS/ECS", "CPUReservation").getFirst().average()).isCloseTo(25, within(1e-3));
        assertThat(minute("ECS/ContainerInsights", "MemoryUtilized", "ServiceName", "web")
                        .getFirst()
                        .sum())
                .isEqualTo(100);
        assertThat(minute("ECS/ContainerInsights", "RunningTaskCount", "ServiceName", "web")
                        .getFirst()
                        .sum())
                .isEqualTo(2);
        assertThat(minute(
                                "ECS/ContainerInsights",
                                "ContainerMemoryUtilization",
                                "ServiceName",
                                "web",
                                "ContainerName",
                                "app")
                        .getFirst()
                        .average())
                .isEqualTo(25);
    }

    @Test
    void aClusterWithoutContainerInsightsHasNone() {
        deploy("disabled");
        report(5, 180);

        assertThat(minute("AWS/ECS", "CPUUtilization")).hasSize(1);
        assertThat(minute("ECS/ContainerInsights", "MemoryUtilized")).isEmpty();
        assertThat(minute("ECS/ContainerInsights", "TaskCount")).isEmpty();
    }

    @Test
    void onlyTheOperatorSeesAnotherAccount() {
        deploy("disabled");
        report(5, 10);

        assertThat(scrape(Audience.of("token")))
                .contains(
                        "gantry_service_memory_used_bytes{account=\"210987654321\",region=\"us-east-1\",cluster=\"default\",service=\"web\",} 1.048576E8");
        assertThat(ScrapeTargets.tasks(node.log.state(), Audience.of("token")))
                .flatExtracting(ScrapeTargets.Group::targets)
                .containsExactly("192.0.2.1:9100", "192.0.2.1:9100");
        assertThat(scrape(Audience.of(""))).doesNotContain(OTHER.account());
        assertThat(ScrapeTargets.tasks(node.log.state(), Audience.of(""))).isEmpty();
    }

    @Test
    void anIdleWorkerOfAnUnusedClusterStoresNothing() {
        ecs.createCluster(r -> r.clusterName("default"));
        var size = Resource.builder().type("INTEGER").integerValue(2048);
        worker = WorkerId.parse(id(ecs.registerContainerInstance(r -> r.totalResources(
                        size.name("CPU").build(), size.name("MEMORY").build()))
                .containerInstance()
                .containerInstanceArn()));
        reportIdle();
        assertThat(node.log.state().get(MetricSegments.SEGMENTS).size()).isZero();

        ecs.registerTaskDefinition(r -> r.family("web")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image("app")
                        .memory(200)
                        .build()));
        ecs.createService(r -> r.serviceName("web").taskDefinition("web").desiredCount(0));
        start = node.time.now();
        reportIdle();
        assertThat(minute("AWS/ECS", "CPUReservation").getFirst().maximum()).isZero();
    }

    private void reportIdle() {
        for (int passed = 0; passed < 180; passed += 5) {
            node.submit(new Command.Within(
                    OTHER, new ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null))));
            var frame =
                    new PublishMetricsRequest(new MetricsMetadata(null, null, null, true, true), null, List.of(), 0);
            assertThat(node.logic.ecs().telemetry().answer(new Reporter(OTHER, worker), frame))
                    .isNotNull();
            node.time.advance(Duration.ofSeconds(5));
        }
    }

    private String scrape(Audience audience) {
        var metrics = new Metrics();
        metrics.workloads(
                new WorkloadCollector(node.log::state, node.logic.ecs().telemetry(), node.time, audience));
        return metrics.scrape();
    }

    private void deploy(String insights) {
        ecs.createCluster(r -> r.clusterName("default")
                .settings(ClusterSetting.builder()
                        .name("containerInsights")
                        .value(insights)
                        .build()));
        worker = WorkerId.parse(id(ecs.registerContainerInstance(r -> r.cluster("default")
                        .attributes(Attribute.builder()
                                .name("gantry.private-ip")
                                .value("192.0.2.1")
                                .build())
                        .totalResources(Stream.of("CPU", "MEMORY")
                                .map(name -> Resource.builder()
                                        .name(name)
                                        .type("INTEGER")
                                        .integerValue(2048)
                                        .build())
                                .toList()))
                .containerInstance()
                .containerInstanceArn()));
        node.submit(
                new Command.Within(OTHER, new ConnectWorker(worker, "n1", new Worker.AgentVersion(null, null, null))));
        ecs.registerTaskDefinition(r -> r.family("web")
                .networkMode("host")
                .containerDefinitions(ContainerDefinition.builder()
                        .name("app")
                        .image("app")
                        .cpu(256)
                        .memory(200)
                        .dockerLabels(Map.of("ECS_PROMETHEUS_EXPORTER_PORT", "9100"))
                        .build()));
        ecs.createService(r -> r.serviceName("web").taskDefinition("web").desiredCount(2));
        node.time.advance(Duration.ofSeconds(2));
        tasks = ecs.listTasks().taskArns();
        assertThat(tasks).hasSize(2);
        node.submit(new Command.Within(
                OTHER,
                new TaskCommand.ObserveTasks(tasks.stream()
                        .map(arn -> new TaskCommand.Observation(
                                TaskId.parse(id(arn)), Task.Status.RUNNING, null, List.of(), 0, 0, 0))
                        .toList())));
        start = node.time.now();
    }

    private static String id(String arn) {
        return arn.substring(arn.lastIndexOf('/') + 1);
    }

    /** The tasks use 10 % and 20 % of a core, and each is in a frame of its own. */
    private void report(int everySeconds, int seconds) {
        for (int passed = 0; passed < seconds; passed += everySeconds) {
            for (int i = 0; i < 2; i++) {
                double cpu = 10.0 * (i + 1);
                var container = new ContainerMetric(
                        null,
                        "app",
                        new StatsSet(cpu, cpu, 2, 2 * cpu),
                        new StatsSet(50, 50, 2, 100),
                        null,
                        new StorageStatsSet(null, null),
                        null);
                TcsMessage frame = new PublishMetricsRequest(
                        new MetricsMetadata(null, null, null, false, i == 1),
                        null,
                        List.of(new TaskMetric(tasks.get(i), null, null, null, List.of(container), null)),
                        0);
                assertThat(node.logic.ecs().telemetry().answer(new Reporter(OTHER, worker), frame))
                        .isNotNull();
            }
            node.time.advance(Duration.ofSeconds(everySeconds));
        }
    }

    /** The first whole minute. */
    private List<Datapoint> minute(String namespace, String name, String... more) {
        var dimensions = new ArrayList<>(
                List.of(Dimension.builder().name("ClusterName").value("default").build()));
        for (int i = 0; i < more.length; i += 2) {
            dimensions.add(Dimension.builder().name(more[i]).value(more[i + 1]).build());
        }
        Instant from = start.truncatedTo(ChronoUnit.MINUTES).plusSeconds(60);
        return node.client(CloudWatchClient.builder(), OTHER.region(), OTHER.account())
                .getMetricStatistics(r -> r.namespace(namespace)
                        .metricName(name)
                        .dimensions(dimensions)
                        .startTime(from)
                        .endTime(from.plusSeconds(60))
                        .period(60)
                        .statisticsWithStrings("SampleCount", "Average", "Sum", "Maximum"))
                .datapoints();
    }
}
