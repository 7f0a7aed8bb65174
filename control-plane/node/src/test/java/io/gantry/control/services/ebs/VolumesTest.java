package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ebs.core.Volumes;
import java.io.IOException;
import java.util.ArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Ec2Exception;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Snapshot;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ecs.model.EBSTagSpecification;
import software.amazon.awssdk.services.ecs.model.Failure;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.ecs.model.TaskVolumeConfiguration;

/** The EC2 operations, and the volumes of standalone tasks. */
class VolumesTest extends EbsFixture {
    private static void assertFails(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        Ec2Exception.class,
                        error -> assertThat(error.awsErrorDetails().errorCode()).isEqualTo(code));
    }

    @Test
    void aVolumeAndItsSnapshotNeedNoWorker() throws IOException {
        String id = ec2.createVolume(r -> r.availabilityZone("us-east-1b")
                        .size(5)
                        .volumeType("gp3")
                        .encrypted(true))
                .volumeId();
        ec2.createTags(
                r -> r.resources(id).tags(Tag.builder().key("team").value("a").build()));
        assertThat(ec2.modifyVolume(r -> r.volumeId(id).size(8))
                        .volumeModification()
                        .modificationStateAsString())
                .isEqualTo("completed");
        Snapshot snapshot = snapshot(id);
        String copy = ec2.createVolume(r -> r.availabilityZone("us-east-1a").snapshotId(snapshot.snapshotId()))
                .volumeId();

        Ec2Client restored = node.restored().client(Ec2Client.builder());
        assertThat(restored.describeVolumes(r -> r.filters(
                                Filter.builder().name("tag:team").values("a").build()))
                        .volumes())
                .singleElement()
                .extracting(Volume::volumeId, Volume::size, Volume::iops, Volume::stateAsString)
                .containsExactly(id, 8, 3000, "available");
        assertThat(restored.describeVolumes(r -> r.volumeIds(copy)).volumes().getFirst())
                .extracting(Volume::size, Volume::encrypted)
                .containsExactly(8, true);
        assertThat(restored.describeSnapshots(r -> r.ownerIds("self")).snapshots())
                .singleElement()
                .extracting(Snapshot::stateAsString)
                .isEqualTo("completed");
        assertThat(restored.describeSnapshots(r -> r.ownerIds("amazon")).snapshots())
                .isEmpty();

        assertFails(
                "InvalidParameterValue",
                () -> ec2.modifyVolume(r -> r.volumeId(id).size(7)));
        assertFails(
                "InvalidParameterValue",
                () -> ec2.createVolume(r -> r.availabilityZone("us-east-1a")
                        .snapshotId(snapshot.snapshotId())
                        .size(7)));
        assertFails("InvalidParameterValue", () -> ec2.createVolume(r -> r.availabilityZone("us-east-1a")));
        assertFails(
                "InvalidParameterValue",
                () -> ec2.createVolume(r -> r.availabilityZone("mars").size(1)));
        assertFails(
                "UnsupportedOperation",
                () -> ec2.createVolume(
                        r -> r.availabilityZone("us-east-1a").size(1).multiAttachEnabled(true)));
        ec2.deleteVolume(r -> r.volumeId(id));
        assertFails("InvalidVolume.NotFound", () -> ec2.describeVolumes(r -> r.volumeIds(id)));
        ec2.deleteSnapshot(r -> r.snapshotId(snapshot.snapshotId()));
        assertFails("InvalidSnapshot.NotFound", () -> ec2.deleteSnapshot(r -> r.snapshotId(snapshot.snapshotId())));
    }

    @Test
    void aTasksVolumeIsDeletedWithItUnlessItsPolicySaysOtherwise() {
        var worker = worker(10);
        var deleted = run(
                        1,
                        v -> v.sizeInGiB(2)
                                .tagSpecifications(EBSTagSpecification.builder()
                                        .resourceType("volume")
                                        .tags(software.amazon.awssdk.services.ecs.model.Tag.builder()
                                                .key("a")
                                                .value("b")
                                                .build())
                                        .build()))
                .tasks()
                .getFirst();
        Volume volume = onlyVolume();
        assertThat(volume.tags())
                .extracting(Tag::key, Tag::value)
                .containsExactly(
                        tuple("AmazonECSCreated", deleted.taskArn()),
                        tuple("AmazonECSManaged", "true"),
                        tuple("a", "b"));
        var attachment = ecs.describeTasks(r -> r.tasks(deleted.taskArn()))
                .tasks()
                .getFirst()
                .attachments()
                .getFirst();
        assertThat(attachment.status()).isEqualTo("ATTACHED");
        assertThat(attachment.details())
                .contains(KeyValuePair.builder()
                        .name("volumeId")
                        .value(volume.volumeId())
                        .build());
        assertFails("VolumeInUse", () -> ec2.deleteVolume(r -> r.volumeId(volume.volumeId())));
        var retained = run(1, v -> v.sizeInGiB(3).terminationPolicy(p -> p.deleteOnTermination(false)))
                .tasks()
                .getFirst();

        ecs.stopTask(r -> r.task(deleted.taskArn()));
        ecs.stopTask(r -> r.task(retained.taskArn()));
        pass(5);
        assertThat(onlyVolume()).extracting(Volume::size, Volume::stateAsString).containsExactly(3, "available");
        assertThat(worker.disk).hasSize(1);
        assertThat(run(1, v -> v.sizeInGiB(7)).failures()).isEmpty();
    }

    @Test
    void tasksGoOnlyWhereVolumesAreOfferedAndHaveRoom() {
        worker(0);
        assertThat(run(1, v -> v.sizeInGiB(4)).failures())
                .extracting(Failure::reason)
                .containsExactly("ATTRIBUTE");
        worker(10);
        var response = run(3, v -> v.sizeInGiB(4));
        assertThat(response.tasks()).hasSize(2);
        assertThat(response.failures()).extracting(Failure::reason).contains("RESOURCE:EBS");
        String id = volumes().getFirst().volumeId();
        assertFails(
                "InsufficientVolumeCapacity",
                () -> ec2.modifyVolume(r -> r.volumeId(id).size(7)));
        assertThat(ec2.modifyVolume(r -> r.volumeId(id).size(6))
                        .volumeModification()
                        .modificationStateAsString())
                .isEqualTo("modifying");
        pass(1);
        assertThat(ec2.describeVolumesModifications()
                        .volumesModifications()
                        .getFirst()
                        .modificationStateAsString())
                .isEqualTo("completed");
    }

    @Test
    void aSnapshotRestoresOnAnotherWorkerAndItsDataGoesWithIt() {
        var events = new ArrayList<String>();
        node.context.calls().events().bindOnce((event, _, commands, completion) -> {
            events.add(event.detailType()
                    + " "
                    + event.detail().get().get("result").asString());
            return commands.submit(completion);
        });
        var first = worker(1);
        String task = run(1, v -> v.sizeInGiB(1)).tasks().getFirst().taskArn();
        String id = onlyVolume().volumeId();
        Snapshot snapshot = snapshot(id);
        first.failsJobs = true;
        Snapshot failed = snapshot(id);
        first.failsJobs = false;
        assertThat(failed)
                .extracting(Snapshot::stateAsString, Snapshot::stateMessage)
                .containsExactly("error", "the store is full");
        assertThat(events).containsExactly("EBS Snapshot Notification succeeded", "EBS Snapshot Notification failed");
        assertThatThrownBy(() -> run(1, v -> v.snapshotId(failed.snapshotId())))
                .hasMessageContaining("is not completed");

        var second = worker(1);
        run(1, v -> v.snapshotId(snapshot.snapshotId()));
        assertThat(second.disk.values()).containsExactly("xx");

        String unplaced = ec2.createVolume(r -> r.availabilityZone("us-east-1a").snapshotId(snapshot.snapshotId()))
                .volumeId();
        ec2.deleteSnapshot(r -> r.snapshotId(snapshot.snapshotId()));
        pass(1);
        assertThat(site.snapshots).as("a volume still needs the data").hasSize(1);
        ec2.deleteVolume(r -> r.volumeId(unplaced));
        pass(1);
        assertThat(site.snapshots).isEmpty();
        ec2.deleteSnapshot(r -> r.snapshotId(failed.snapshotId()));
        ecs.stopTask(r -> r.task(task));
        pass(5);
        assertThat(node.log.state().get(ResticState.REPOSITORIES).size()).isZero();
    }

    @Test
    void aPendingSnapshotFailsWithItsWorker() {
        var worker = worker(1);
        run(1, v -> v.sizeInGiB(1));
        worker.crash();
        assertThat(snapshot(onlyVolume().volumeId()).stateAsString()).isEqualTo("pending");
        pass(120);
        assertThat(ec2.describeSnapshots().snapshots().getFirst().stateMessage())
                .isEqualTo("The worker of the volume is lost.");
    }

    @Test
    void configurationsMustMatchTheDefinition() {
        assertThatThrownBy(() -> ecs.runTask(r -> r.taskDefinition("db")))
                .hasMessageContaining("needs a volume configuration");
        assertThatThrownBy(() -> ecs.runTask(r -> r.taskDefinition("db")
                        .volumeConfigurations(
                                TaskVolumeConfiguration.builder().name("other").build())))
                .hasMessageContaining("no volume 'other'");
        assertThatThrownBy(() -> run(1, _ -> {})).hasMessageContaining("needs a size or a snapshot");
        assertThatThrownBy(() -> run(1, v -> v.sizeInGiB(-1))).hasMessageContaining("1 to 65536 GiB");
        assertThatThrownBy(() -> run(1, v -> v.sizeInGiB(1).filesystemType("ntfs")))
                .hasMessageContaining("ntfs");
        assertThatThrownBy(() -> run(1, v -> v.sizeInGiB(1).filesystemType("zfs")))
                .hasMessageContaining("zfs");
    }

    @Test
    void aPendingSnapshotDelaysTheTerminationOfItsMachine() {
        var worker = worker(1);
        String task = run(1, v -> v.sizeInGiB(1)).tasks().getFirst().taskArn();
        worker.holdsJobs = true;
        snapshot(onlyVolume().volumeId());
        ecs.stopTask(r -> r.task(task));
        pass(5);
        assertThat(volumes()).isEmpty();
        assertThat(Volumes.unsavedOn(node.log.state(), worker.id)).hasSize(1);

        worker.holdsJobs = false;
        worker.crash();
        worker.connect();
        pass(5);
        assertThat(ec2.describeSnapshots().snapshots().getFirst().stateAsString())
                .isEqualTo("completed");
        assertThat(Volumes.unsavedOn(node.log.state(), worker.id)).isEmpty();
    }

    @Test
    void failedAndCancelledSnapshotsArePruned() {
        var worker = worker(1);
        run(1, v -> v.sizeInGiB(1));
        String volume = onlyVolume().volumeId();
        worker.holdsJobs = true;
        String cancelled = snapshot(volume).snapshotId();
        ec2.deleteSnapshot(r -> r.snapshotId(cancelled));
        String failed = snapshot(volume).snapshotId();
        node.submit(new Snapshots.End(failed, null, "the store is full"));
        pass(5);
        assertThat(worker.desired.jobs())
                .extracting(job -> job.kind() + " " + job.snapshotId())
                .containsExactlyInAnyOrder("FORGET_SNAPSHOT " + cancelled, "FORGET_SNAPSHOT " + failed);

        worker.holdsJobs = false;
        worker.crash();
        worker.connect();
        pass(5);
        assertThat(worker.desired.jobs()).isEmpty();
    }
}
