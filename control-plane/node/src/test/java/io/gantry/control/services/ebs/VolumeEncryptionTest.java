package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.VolumePassphrase;
import io.gantry.control.kernel.state.Schema;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Attribute;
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
