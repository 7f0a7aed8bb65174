package io.gantry.worker.endpoints;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsNetworkInterface;
import io.gantry.common.acs.AcsTask;
import io.gantry.worker.core.LocalTask;
import io.gantry.worker.core.TaskStatus;
import io.gantry.worker.endpoints.document.ContainerDocument;
import io.gantry.worker.endpoints.document.HostFacts;
import io.gantry.worker.endpoints.document.TaskDocument;
import io.gantry.worker.linux.ClockAccuracy;
import io.gantry.worker.linux.NetworkCounters;
import io.gantry.worker.runtime.ContainerRuntime.Storage;
import io.gantry.worker.runtime.TaskNetworks.TaskVpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The members of AWS's documented examples that come from the machine or depend on the launch type. */
final class HostMetadataTest {
    private static final String CLUSTER = "arn:aws:ecs:us-east-1:123456789012:cluster/demo";
    private static final HostFacts FACTS = new HostFacts(
            new TaskVpc("vpc-1", "10.0.0.2"),
            new Storage("overlayfs", 3 << 20),
            new ClockAccuracy(true, 1_500, Instant.parse("2026-11-22T07:00:00.500Z")));

    private static JsonNode document(String launchType) {
        var eni = new AcsNetworkInterface(
                null,
                "02:00:00:00:00:01",
                null,
                "eni-1",
                0,
                "default",
                null,
                null,
                null,
                List.of(new AcsNetworkInterface.Ipv4Address("10.0.1.4", true)),
                List.of(),
                List.of(),
                List.of(),
                "ip-10-0-1-4.ec2.internal",
                "10.0.1.1/24",
                null);
        AcsTask spec = AcsTask.run(CapturedTask.ARN, "webapp", "7")
                .taskClusterArn(CLUSTER)
                .launchType(launchType)
                .networkMode("awsvpc")
                .elasticNetworkInterfaces(List.of(eni))
                .ephemeralStorageMib(20_480)
                .build();
        LocalTask captured = CapturedTask.state().tasks().get(CapturedTask.ARN);
        var task = new LocalTask(
                spec,
                false,
                null,
                captured.containers(),
                new LocalTask.Times(null, null, null, null),
                new LocalTask.Reports(0, null, TaskStatus.RUNNING, null),
                false);
        return new TaskDocument("demo", "us-east-1a", new ContainerDocument("demo", _ -> FACTS), _ -> FACTS)
                .version4(task, TaskDocument.Tags.NONE);
    }

    @Test
    void fargateHasTheClustersArnTheClockAndTheStorage() {
        JsonNode task = document("FARGATE");
        assertThat(task.path("Cluster").asString()).isEqualTo(CLUSTER);
        assertThat(task.at("/Containers/0/Labels/com.amazonaws.ecs.cluster").asString())
                .isEqualTo(CLUSTER);
        assertThat(task.at("/Containers/0/Snapshotter").asString()).isEqualTo("overlayfs");
        assertThat(task.path("ClockDrift")).hasToString("""
                    {"ClockErrorBound":1.5,"ReferenceTimestamp":"2026-11-22T07:00:00Z","ClockSynchronizationStatus":"SYNCHRONIZED"}""");
        assertThat(task.path("EphemeralStorageMetrics").toString()).isEqualTo("{\"Utilized\":3,\"Reserved\":20480}");
        assertThat(task.has("VPCID")).isFalse();
    }

    @Test
    void ec2HasTheClustersNameAndTheVpc() {
        JsonNode task = document("EC2");
        assertThat(task.path("Cluster").asString()).isEqualTo("demo");
        assertThat(task.path("VPCID").asString()).isEqualTo("vpc-1");
        assertThat(task.at("/Containers/0/Networks/0/DomainNameServers/0").asString())
                .isEqualTo("10.0.0.2");
        assertThat(task.at("/Containers/0/Networks/0/DomainNameSearchList/0").asString())
                .isEqualTo("ec2.internal");
        assertThat(task.propertyNames()).doesNotContain("ClockDrift", "EphemeralStorageMetrics");
    }

    @Test
    void theCountersOfAnInterfaceHaveDockersNames(@TempDir Path proc) throws IOException {
        Files.writeString(Files.createDirectories(proc.resolve("7/net")).resolve("dev"), """
                Inter-|   Receive                                                |  Transmit
                 face |bytes    packets errs drop fifo frame compressed multicast|bytes    packets errs drop fifo colls carrier compressed
                    lo: 9 9 0 0 0 0 0 0 9 9 0 0 0 0 0 0
                  eth1: 100 2 3 4 0 0 0 0 500 6 7 8 0 0 0 0
                """);
        assertThat(NetworkCounters.of(proc.resolve("7")))
                .isEqualTo(Map.of(
                        "eth1",
                        Map.of(
                                "rx_bytes",
                                100L,
                                "rx_packets",
                                2L,
                                "rx_errors",
                                3L,
                                "rx_dropped",
                                4L,
                                "tx_bytes",
                                500L,
                                "tx_packets",
                                6L,
                                "tx_errors",
                                7L,
                                "tx_dropped",
                                8L)));
    }
}
