package io.gantry.control.services.ebs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.volume.ResticRepository;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.wire.HttpRequest;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.metrics.Audience;
import io.gantry.control.metrics.WorkloadCollector;
import io.gantry.control.services.ebs.core.AutomaticSnapshots;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.model.Snapshot;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;

/** The hourly snapshots of kept volumes. */
class AutomaticSnapshotsTest extends EbsFixture {
    private final FakeVolumeWorker worker = worker(10);

    private String keptVolume() {
        run(1, v -> v.sizeInGiB(1).terminationPolicy(p -> p.deleteOnTermination(false)));
        return onlyVolume().volumeId();
    }

    private void write(String content) {
        worker.disk.replaceAll((VolumeKey _, String _) -> content);
    }

    /** A real worker reports every 10 s. */
    private void passMinutes(int minutes) {
        node.time.skip(Duration.ofMinutes(minutes));
        pass(3);
        worker.report();
        pass(25);
    }

    private void tag(String volume, String value) {
        var tag = software.amazon.awssdk.services.ec2.model.Tag.builder();
        tag.key("gantry:volume-snapshots").value(value);
        ec2.createTags(r -> r.resources(volume).tags(tag.build()));
    }

    private List<Snapshot> snapshots() {
        return ec2.describeSnapshots().snapshots();
    }

    private List<String> alerts() {
        return new WorkloadCollector(node.log::state, node.logic.ecs().telemetry(), node.time, Audience.OPERATOR)
                .collect().stream()
                        .filter(family -> family.name.equals("gantry_volume_snapshot_failed"))
                        .flatMap(family -> family.samples.stream())
                        .map(sample -> sample.labelValues.getLast())
                        .toList();
    }

    @Test
    void eachHourWithAChangeGetsOneAndThreeAreKept() {
        String volume = keptVolume();
        snapshot(volume);
        write("0");
        passMinutes(50);
        assertThat(site.snapshots.values()).containsExactly("x");
        for (String content : List.of("1", "2", "3", "4")) {
            write(content);
            passMinutes(60);
        }
        assertThat(site.snapshots.values()).containsExactlyInAnyOrder("x", "2", "3", "4");

        passMinutes(600);
        assertThat(site.snapshots.values()).containsExactlyInAnyOrder("x", "2", "3", "4");
    }

    @Test
    void aStoppedTasksVolumeGetsOneMoreAndTakesThemAlongWhenItIsDeleted() {
        String volume = keptVolume();
        String own = snapshot(volume).snapshotId();
        write("last");
        ecs.stopTask(r -> r.task(ecs.listTasks().taskArns().getFirst()));
        pass(10);
        passMinutes(60);
        passMinutes(60);
        assertThat(site.snapshots.values()).containsExactlyInAnyOrder("x", "last");

        ec2.deleteVolume(r -> r.volumeId(volume));
        pass(30);
        assertThat(snapshots()).extracting(Snapshot::snapshotId).containsExactly(own);
        assertThat(site.snapshots.values()).containsExactly("x");
        assertThat(worker.disk).isEmpty();
    }

    @Test
    void aPendingOneIsNotRepeatedAndDoesNotHoldItsVolume() {
        String volume = keptVolume();
        worker.holdsJobs = true;
        passMinutes(60);
        passMinutes(60);
        node.submit(new AutomaticSnapshots.Start("snap-0late", volume, null, node.time.nowMillis()));
        assertThat(snapshots()).extracting(Snapshot::stateAsString).containsExactly("pending");

        ecs.stopTask(r -> r.task(ecs.listTasks().taskArns().getFirst()));
        pass(10);
        ec2.deleteVolume(r -> r.volumeId(volume));
        pass(30);
        assertThat(snapshots()).isEmpty();
        assertThat(worker.disk).isEmpty();
    }

    @Test
    void temporaryAndManagedVolumesAndThoseOfOldWorkersGetNone() {
        worker.isPreviousRelease = true;
        String volume = keptVolume();
        passMinutes(61);
        var row = EbsState.VOLUMES.find(node.log.state(), volume);
        node.submit(new ResourceCommands.PutResource(row.plusTags(Managed.TAGS)));
        worker.isPreviousRelease = false;
        run(1, v -> v.sizeInGiB(1));
        passMinutes(61);
        assertThat(worker.disk).hasSize(2);
        assertThat(site.snapshots).isEmpty();
    }

    @Test
    void theTagSetsIntervalAndGenerations() {
        String volume = keptVolume();
        tag(volume, "10m/1");
        for (String content : List.of("1", "2")) {
            write(content);
            passMinutes(10);
            assertThat(site.snapshots.values()).containsExactly(content);
        }
        tag(volume, "off");
        write("3");
        passMinutes(120);
        assertThat(site.snapshots.values()).containsExactly("2");

        for (String invalid : List.of("", "hourly", "4m", "31d", "1h/0", "1h/101", "1h/")) {
            assertThatThrownBy(() -> tag(volume, invalid)).hasMessageContaining("must be off, or an interval");
        }
    }

    @Test
    void theyAreOutsideTheQuota() {
        String volume = keptVolume();
        passMinutes(60);
        String first = snapshots().getFirst().snapshotId();
        node.submit(new Command.SetPolicy(Policy.DEFAULT.withQuotas(Map.of("ebs.snapshots", 1))));
        ec2.createSnapshot(r -> r.volumeId(volume));
        node.submit(new AutomaticSnapshots.Start("snap-0next", volume, first, node.time.nowMillis()));
        assertThatThrownBy(() -> ec2.createSnapshot(r -> r.volumeId(volume)))
                .hasMessageContaining("The quota of 1 ebs.snapshots");
        assertThat(snapshots()).hasSize(3);
    }

    @Test
    void aFullStoreRaisesTheAlertAndCostsNoGeneration() {
        String volume = keptVolume();
        tag(volume, "1h/1");
        passMinutes(60);
        worker.failsJobs = true;
        write("2");
        passMinutes(60);
        passMinutes(15);
        passMinutes(15);
        assertThat(snapshots()).extracting(Snapshot::stateMessage).containsExactlyInAnyOrder(null, "the store is full");
        assertThat(site.snapshots.values()).containsExactly("x");
        assertThat(alerts()).containsExactly(volume);

        worker.failsJobs = false;
        passMinutes(15);
        assertThat(snapshots()).extracting(Snapshot::stateAsString).containsExactly("completed");
        assertThat(site.snapshots.values()).containsExactly("2");
        assertThat(alerts()).isEmpty();
    }

    @Test
    void theyLeaveAFifthOfTheStoreToOthers() {
        String volume = keptVolume();
        worker.holdsJobs = true;
        passMinutes(60);
        assertThat(uploadWithStoreAt(79)).isEqualTo(200);
        assertThat(uploadWithStoreAt(81)).isEqualTo(507);
        snapshot(volume);
        assertThat(uploadWithStoreAt(81)).isEqualTo(200);
    }

    private int uploadWithStoreAt(int percent) {
        var limits = node.context.storage().limits();
        limits.measured(Map.of(TestNode.ACCOUNT, limits.quotaBytes() / 100 * percent));
        ResticRepository repository = worker.desired.jobs().getFirst().repository();
        String pair = repository.username() + ":" + repository.secret();
        var headers = Map.of("authorization", "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8)));
        // The SHA-256 of "abc", from FIPS 180.
        String file = "data/ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
        return node.transfer(
                        new HttpRequest("POST", repository.path() + file, null, headers::get, "abc".getBytes(UTF_8)))
                .status();
    }

    @Test
    void oneFromAClockThatWasAheadNeitherDelaysNorOutlivesTheNext() {
        String volume = keptVolume();
        tag(volume, "1h/1");
        long ahead = node.time.nowMillis() + Duration.ofDays(1_000).toMillis();
        node.submit(new AutomaticSnapshots.Start("snap-0ahead", volume, null, ahead));
        pass(1);
        assertThat(site.snapshots.values()).containsExactly("x");
        write("2");
        passMinutes(1);
        write("3");
        passMinutes(1);
        assertThat(site.snapshots.values()).containsExactly("2");
    }

    @Test
    void aServiceWhoseWorkerIsLostStartsFromTheLastOne() {
        String service = ecs.createService(r -> r.serviceName("db")
                        .taskDefinition("db")
                        .desiredCount(1)
                        .volumeConfigurations(ServiceVolumeConfiguration.builder()
                                .name("data")
                                .managedEBSVolume(v -> v.roleArn(ROLE).sizeInGiB(1))
                                .build()))
                .service()
                .serviceArn();
        pass(45);
        ecs.tagResource(r -> r.resourceArn(service)
                .tags(
                        Tag.builder().key("gantry:volume").value("keep").build(),
                        Tag.builder()
                                .key("gantry:volume-lost")
                                .value("latest-snapshot")
                                .build()));
        for (String content : List.of("1", "2")) {
            write(content);
            passMinutes(60);
        }
        write("lost");
        var other = worker(10);
        worker.crash();
        pass(300);
        assertThat(other.disk.values()).containsExactly("2x");
    }
}
