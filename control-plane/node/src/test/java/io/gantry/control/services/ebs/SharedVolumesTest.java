package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;

/** Volumes in Ceph. A fake volume has one "x" for each task that has used it. */
@SuppressWarnings("unchecked") // Builders of the SDK take several lambdas as an array.
final class SharedVolumesTest extends EbsFixture {

    private FakeVolumeWorker cephWorker(String pool) {
        var worker = worker(1);
        node.submit(new InstanceCommand.PutAttributes(
                List.of(new InstanceCommand.NamedAttribute(worker.id, "gantry.capability.ceph", pool))));
        return worker;
    }

    private FakeVolumeWorker cephWorker() {
        return cephWorker("cluster/pool");
    }

    private void create(int sizeGib, String storage) {
        ecs.createService(r -> r.serviceName("db")
                .taskDefinition("db")
                .desiredCount(1)
                .tags(t -> t.key("gantry:volume").value("keep"))
                .volumeConfigurations(v -> v.name("data")
                        .managedEBSVolume(ebs -> ebs.roleArn(ROLE)
                                .sizeInGiB(sizeGib)
                                .tagSpecifications(s -> s.resourceType("volume")
                                        .tags(t -> t.key(storage == null ? "team" : "gantry:volume-storage")
                                                .value(String.valueOf(storage)))))));
        pass(45);
    }

    private void move(String storage) {
        ec2.createTags(r -> r.resources(onlyVolume().volumeId())
                .tags(t -> t.key("gantry:volume-storage").value(storage)));
        ecs.updateService(r -> r.service("db").forceNewDeployment(true));
        pass(60);
    }

    private Service service() {
        return ecs.describeServices(r -> r.services("db")).services().getFirst();
    }

    private List<String> events() {
        return service().events().stream().map(ServiceEvent::message).toList();
    }

    private boolean runsOn(FakeVolumeWorker worker) {
        return node.log.ecs().aliveOn(worker.id).anyMatch(task -> task.wanted() && !task.lost());
    }

    @Test
    void aLostWorkersVolumeMovesToAWorkerOfTheSamePool() {
        var lost = cephWorker();
        create(500, null);
        var strangers = List.of(worker(1_000), cephWorker("cluster/other"));
        lost.disconnect();
        pass(120);
        assertThat(strangers).noneMatch(this::runsOn);

        var next = cephWorker();
        pass(5);
        assertThat(runsOn(next)).isTrue();
        assertThat(site.ceph.values()).containsExactly("xx");
        assertThat(site.snapshots).isEmpty();

        lost.connect();
        pass(30);
        assertThat(lost.desired.volumes()).isEmpty();
        assertThat(site.ceph.values()).containsExactly("xx");
    }

    @Test
    void aDrainWaitsForASnapshotAndTheUnmountAndCopiesNothing() {
        var old = cephWorker();
        create(500, null);
        var next = cephWorker();
        old.holdsJobs = true;
        old.holdsUnmounts = true;
        ec2.createSnapshot(r -> r.volumeId(onlyVolume().volumeId()));
        node.submit(new InstanceCommand.DrainWorker(old.id, 0, null));
        pass(30);
        assertThat(runsOn(old)).isTrue();
        assertThat(events().getFirst()).contains("a snapshot of its volume is in progress");

        old.holdsJobs = false;
        old.report();
        pass(30);
        assertThat(events().getFirst()).contains("has unmounted it");
        assertThat(Volumes.unsavedOn(node.log.state(), old.id)).hasSize(1);

        old.holdsUnmounts = false;
        old.report();
        pass(5);
        assertThat(runsOn(next)).isTrue();
        assertThat(Volumes.unsavedOn(node.log.state(), old.id)).isEmpty();
        assertThat(site.snapshots).hasSize(1);
        assertThat(site.ceph.values()).containsExactly("xx");
    }

    @Test
    void aTagMovesAVolumeToCephAndBackUnderItsId() {
        var worker = cephWorker();
        create(1, "local");
        String id = onlyVolume().volumeId();
        assertThat(worker.disk.values()).containsExactly("x");

        move("ceph");
        assertThat(site.ceph.values()).containsExactly("xx");
        assertThat(worker.disk).isEmpty();

        move("local");
        assertThat(worker.disk.values()).containsExactly("xxx");
        assertThat(site.ceph).isEmpty();
        assertThat(onlyVolume().volumeId()).isEqualTo(id);
        assertThatThrownBy(() -> move("Ceph")).hasMessageContaining("must be local or ceph");
    }

    @Test
    void aTagForCephStopsNothingWhileNoWorkerHasAPool() {
        var worker = worker(1);
        assertThatThrownBy(() -> create(1, "rbd")).hasMessageContaining("must be local or ceph");
        create(1, null);
        move("ceph");
        assertThat(worker.disk.values()).containsExactly("xx");
    }

    @Test
    void anotherWorkerTakesTheSnapshotsOfADetachedVolumeAndDeletesIt() {
        var first = cephWorker();
        create(1, null);
        ecs.deleteService(r -> r.service("db").force(true));
        pass(10);
        var second = cephWorker();
        first.crash();
        ecs.deregisterContainerInstance(r -> r.containerInstance(first.id.toString()));
        String id = onlyVolume().volumeId();
        ec2.createSnapshot(r -> r.volumeId(id));
        pass(10);
        assertThat(site.snapshots.values()).containsExactly("x");

        cephWorker();
        second.crash();
        ec2.deleteVolume(r -> r.volumeId(id));
        pass(90);
        assertThat(site.ceph).isEmpty();
        assertThat(node.log.state().get(EbsState.COPIES).size()).isZero();
    }

    @Test
    void aProblemOfCephIsAServiceEventAndReplacesNothing() {
        var worker = cephWorker();
        create(1, null);
        worker.cephProblem = "Ceph is full";
        worker.report();
        pass(600);
        assertThat(events().getFirst())
                .endsWith("is waiting for (volume " + onlyVolume().volumeId() + "), because Ceph is full.");

        worker.cephProblem = null;
        worker.report();
        pass(1);
        assertThat(events().getFirst()).contains("no longer waits");
        assertThat(site.ceph.values()).containsExactly("x");
    }

    @Test
    void anImageThatIsGoneIsNotReplacedByAnEmptyOne() {
        var worker = cephWorker();
        create(1, null);
        worker.crash();
        site.ceph.clear();
        cephWorker();
        pass(300);

        assertThat(site.ceph).isEmpty();
        assertThat(onlyVolume().stateAsString()).isEqualTo("error");
        assertThat(events().getFirst()).contains("no longer has it");
    }
}
