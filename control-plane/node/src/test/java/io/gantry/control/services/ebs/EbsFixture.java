package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.TestNode;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Snapshot;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.MountPoint;
import software.amazon.awssdk.services.ecs.model.RunTaskResponse;
import software.amazon.awssdk.services.ecs.model.TaskManagedEBSVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.TaskVolumeConfiguration;

/** A node with a cluster and the task definition {@code db}, whose volume is configured at launch. */
abstract class EbsFixture {
    static final String ROLE = "arn:aws:iam::123456789012:role/ecsInfrastructureRole";

    static final software.amazon.awssdk.services.ecs.model.Volume AT_LAUNCH =
            software.amazon.awssdk.services.ecs.model.Volume.builder()
                    .name("data")
                    .configuredAtLaunch(true)
                    .build();

    final TestNode node = new TestNode();
    final Ec2Client ec2 = node.client(Ec2Client.builder());
    final EcsClient ecs = node.client(EcsClient.builder());
    final FakeVolumeWorker.Site site = new FakeVolumeWorker.Site();

    EbsFixture() {
        ecs.createCluster(r -> r.clusterName("default"));
        ecs.registerTaskDefinition(r -> r.family("db")
                .volumes(AT_LAUNCH)
                .containerDefinitions(ContainerDefinition.builder()
                        .name("db")
                        .image("db")
                        .memory(64)
                        .mountPoints(MountPoint.builder()
                                .sourceVolume("data")
                                .containerPath("/data")
                                .build())
                        .build()));
    }

    @AfterEach
    void noVolumeHadTwoWriters() {
        assertThat(site.violations).isEmpty();
    }

    FakeVolumeWorker worker(int capacityGib) {
        return new FakeVolumeWorker(node, site, capacityGib);
    }

    void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    RunTaskResponse run(int count, Consumer<TaskManagedEBSVolumeConfiguration.Builder> volume) {
        RunTaskResponse response = ecs.runTask(r -> r.taskDefinition("db")
                .count(count)
                .volumeConfigurations(TaskVolumeConfiguration.builder()
                        .name("data")
                        .managedEBSVolume(v -> volume.accept(v.roleArn(ROLE)))
                        .build()));
        pass(1);
        return response;
    }

    List<Volume> volumes() {
        return ec2.describeVolumes().volumes();
    }

    Volume onlyVolume() {
        assertThat(volumes()).hasSize(1);
        return volumes().getFirst();
    }

    Snapshot snapshot(String volumeId) {
        String id = ec2.createSnapshot(r -> r.volumeId(volumeId)).snapshotId();
        pass(1);
        return ec2.describeSnapshots(r -> r.snapshotIds(id)).snapshots().getFirst();
    }
}
