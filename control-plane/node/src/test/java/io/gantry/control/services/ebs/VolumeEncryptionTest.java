package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.VolumePassphrase;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.HashMap;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Attribute;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;

class VolumeEncryptionTest extends EbsFixture {
    private static final String CAPABILITY = "gantry.capability.volume-encryption";

    private List<String> attributes(Task task) {
        return ecs.describeTasks(r -> r.tasks(task.taskArn())).tasks().getFirst().attributes().stream()
                .map(Attribute::name)
                .toList();
    }

    @Test
    void eachEncryptedVolumeHasAPassphraseOfItsOwnThatNoRowHolds() {
        var worker = new FakeVolumeWorker(node, site, 10, CAPABILITY);
        Task task =
                run(2, volume -> volume.sizeInGiB(1).encrypted(true)).tasks().getFirst();
        pass(2);
        List<String> passphrases = worker.desired.volumes().stream()
                .map(each -> each.passphrase().text())
                .toList();
        assertThat(passphrases).hasSize(2).doesNotHaveDuplicates().allMatch(each -> each.matches("[0-9a-f]{64}"));
        assertThat(attributes(task)).isEmpty();

        var text = new StringBuilder(worker.desired.toString());
        Schema.installed().tables().forEach(table -> table.forEachStored(node.log.state(), text::append));
        assertThat(text).contains("vol-").doesNotContain(passphrases);
    }

    @Test
    void theSnapshotOfADeletedVolumeStillGetsItsPassphrase() {
        var worker = new FakeVolumeWorker(node, site, 10, CAPABILITY);
        Task task =
                run(1, volume -> volume.sizeInGiB(1).encrypted(true)).tasks().getFirst();
        pass(2);
        VolumePassphrase passphrase = worker.desired.volumes().getFirst().passphrase();
        worker.holdsJobs = true;
        snapshot(onlyVolume().volumeId());
        assertThat(worker.desired.jobs().getFirst().passphrase()).isNotNull().isEqualTo(passphrase);

        ecs.stopTask(r -> r.task(task.taskArn()));
        pass(10);
        assertThat(volumes()).isEmpty();
        assertThat(worker.desired.jobs().getFirst().passphrase()).isEqualTo(passphrase);
    }

    private void createKeptVolume() {
        ecs.createService(r -> r.serviceName("db")
                .taskDefinition("db")
                .desiredCount(1)
                .tags(Tag.builder().key("gantry:volume").value("keep").build())
                .volumeConfigurations(ServiceVolumeConfiguration.builder()
                        .name("data")
                        .managedEBSVolume(v -> v.roleArn(ROLE).sizeInGiB(1).encrypted(true))
                        .build()));
        pass(45);
    }

    private void drain(FakeVolumeWorker worker) {
        ecs.updateContainerInstancesState(
                r -> r.containerInstances(worker.id.toString()).status("DRAINING"));
        pass(90);
    }

    private List<String> events() {
        return ecs.describeServices(r -> r.services("db")).services().getFirst().events().stream()
                .map(ServiceEvent::message)
                .toList();
    }

    @Test
    void aRequestIsRejectedIfNoWorkerEncrypts() {
        String source = ec2.createVolume(
                        r -> r.availabilityZone("us-east-1a").size(1).encrypted(true))
                .volumeId();
        String snapshot = snapshot(source).snapshotId();
        worker(10);

        assertThat(List.<ThrowingCallable>of(
                        () -> ec2.createVolume(
                                r -> r.availabilityZone("us-east-1a").size(1).encrypted(true)),
                        () -> ec2.createVolume(
                                r -> r.availabilityZone("us-east-1a").snapshotId(snapshot)),
                        () -> run(1, volume -> volume.sizeInGiB(1).encrypted(true)),
                        () -> run(1, volume -> volume.snapshotId(snapshot)),
                        this::createKeptVolume))
                .allSatisfy(call -> assertThatThrownBy(call)
                        .hasMessageContainingAll("dm-crypt", "gantry waivers add volume-encryption"));
        assertThat(run(1, volume -> volume.sizeInGiB(1)).tasks()).hasSize(1);
    }

    @Test
    void anEncryptedVolumeMovesOnlyToAWorkerThatEncrypts() {
        var plain = worker(10);
        var first = new FakeVolumeWorker(node, site, 10, CAPABILITY);
        createKeptVolume();

        drain(first);
        assertThat(first.running()).hasSize(1);
        assertThat(events()).anyMatch(event -> event.contains("gantry waivers add volume-encryption"));
        var second = new FakeVolumeWorker(node, site, 10, CAPABILITY);
        pass(90);

        assertThat(second.disk.values()).containsExactly("xx");
        assertThat(plain.disk).isEmpty();
        assertThat(node.warnings()).isEmpty();
    }

    @Test
    void aServiceFromBeforeTheFirstWorkerWaitsUntilItIsWaived() {
        createKeptVolume();
        var plain = worker(10);
        pass(45);
        assertThat(plain.disk).isEmpty();
        assertThat(events()).anyMatch(event -> event.contains("gantry waivers add volume-encryption"));

        node.waive("volume-encryption");
        pass(10);

        assertThat(plain.running()).hasSize(1);
    }

    @Test
    void aVolumeThatIsPlainTextAlreadyIsReportedAndStillMoves() {
        node.waive("volume-encryption");
        var first = worker(10);
        createKeptVolume();
        assertThat(node.warnings()).isEmpty();
        node.unwaive("volume-encryption");
        var second = worker(10);

        drain(first);

        assertThat(second.disk.values()).containsExactly("xx");
        assertThat(node.warnings())
                .singleElement()
                .asString()
                .contains("stored unencrypted", ":volume/" + onlyVolume().volumeId());
    }

    @Test
    void aVolumeThatIsNotEncryptedHasNoPassphrase() {
        var worker = new FakeVolumeWorker(node, site, 10, CAPABILITY);
        run(1, volume -> volume.sizeInGiB(1));
        assertThat(worker.desired.volumes())
                .singleElement()
                .extracting(DesiredVolume::passphrase)
                .isNull();
    }

    @Test
    void aVolumeThatWasStoredUnencryptedIsReportedAfterItsWorkerGainsTheCapability() {
        node.waive("volume-encryption");
        var worker = worker(10);
        Task task =
                run(1, volume -> volume.sizeInGiB(1).encrypted(true)).tasks().getFirst();
        var row = ClusterState.of(node.log.state()).workers().get(worker.id);
        var gained = new HashMap<>(row.attributes());
        gained.put(CAPABILITY, "");
        node.submit(new InstanceCommand.RegisterWorker(
                worker.id, true, "default", gained, List.of(), row.total(), List.of(), null, List.of()));
        pass(2);
        assertThat(ClusterState.of(node.log.state()).workers().get(worker.id).attributes())
                .containsKey(CAPABILITY);
        assertThat(worker.desired.volumes())
                .singleElement()
                .extracting(DesiredVolume::passphrase)
                .isNull();
        assertThat(attributes(task)).containsExactly("gantry.not-enforced.volume-encryption");
    }
}
