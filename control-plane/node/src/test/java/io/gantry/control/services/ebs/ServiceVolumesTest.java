package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.TestNode;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Volume;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.EBSTagSpecification;
import software.amazon.awssdk.services.ecs.model.Service;
import software.amazon.awssdk.services.ecs.model.ServiceEvent;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;

/** The volumes of services. A fake volume has one "x" for each task that has used it. */
class ServiceVolumesTest extends EbsFixture {
    private static ServiceVolumeConfiguration sized(int gib) {
        return ServiceVolumeConfiguration.builder()
                .name("data")
                .managedEBSVolume(v -> v.roleArn(ROLE).sizeInGiB(gib))
                .build();
    }

    private static Tag tag(String key, String value) {
        return Tag.builder().key(key).value(value).build();
    }

    private void create(int count, Tag... tags) {
        ecs.createService(r -> r.serviceName("db")
                .taskDefinition("db")
                .desiredCount(count)
                .volumeConfigurations(sized(1))
                .tags(tags));
        pass(45);
    }

    private void createKeeping() {
        create(1, tag("gantry:volume", "keep"));
    }

    private void retag(String key, String value) {
        ecs.tagResource(r -> r.resourceArn(service().serviceArn()).tags(tag(key, value)));
    }

    private void deploy() {
        ecs.updateService(r -> r.service("db").forceNewDeployment(true));
        pass(200);
        assertThat(service().deployments())
                .singleElement()
                .satisfies(each -> assertThat(each.rolloutStateAsString()).isEqualTo("COMPLETED"));
    }

    private void setStatus(FakeVolumeWorker worker, String status) {
        ecs.updateContainerInstancesState(
                r -> r.containerInstances(worker.id.toString()).status(status));
    }

    private Service service() {
        return ecs.describeServices(r -> r.services("db")).services().getFirst();
    }

    private List<String> events() {
        return service().events().stream().map(ServiceEvent::message).toList();
    }

    @Test
    void withoutTheTagEachTaskGetsANewVolume() {
        var worker = worker(10);
        create(1);
        String first = onlyVolume().volumeId();
        ecs.updateService(r -> r.service("db").volumeConfigurations(sized(2)));
        assertThat(service().deployments())
                .extracting(each -> each.volumeConfigurations())
                .containsExactly(List.of(sized(2)), List.of(sized(1)));
        pass(60);
        assertThat(onlyVolume().volumeId()).isNotEqualTo(first);
        assertThat(worker.disk.values()).containsExactly("x");

        retag("gantry:volume", "keep");
        deploy();
        assertThat(worker.disk.values()).as("the tag keeps the volume in use").containsExactly("xx");
    }

    @Test
    void volumesSurviveDeploymentsStopsAndTheService() {
        var workers = List.of(worker(10), worker(10), worker(10));
        create(3, tag("gantry:volume", "keep"));
        deploy();
        ecs.listTasks().taskArns().forEach(task -> ecs.stopTask(r -> r.task(task)));
        pass(60);
        ecs.updateService(r -> r.service("db").volumeConfigurations(sized(4)));
        pass(200);
        ecs.deleteService(r -> r.service("db").force(true));
        pass(10);
        assertThat(workers.stream().flatMap(each -> each.disk.values().stream()))
                .containsExactly("xxxx", "xxxx", "xxxx");
        assertThat(volumes())
                .extracting(each -> each.stateAsString() + each.size())
                .containsExactly("available4", "available4", "available4");
    }

    @Test
    void aVolumeHasItsFileSystemAndTags() {
        var worker = worker(10);
        var tags = EBSTagSpecification.builder()
                .resourceType("volume")
                .propagateTags("SERVICE")
                .tags(tag("team", "own"))
                .build();
        ecs.createService(r -> r.serviceName("db")
                .taskDefinition("db")
                .desiredCount(1)
                .enableECSManagedTags(true)
                .tags(tag("team", "service"), tag("backup", "daily"))
                .volumeConfigurations(ServiceVolumeConfiguration.builder()
                        .name("data")
                        .managedEBSVolume(v -> v.roleArn(ROLE)
                                .sizeInGiB(3)
                                .filesystemType("ext4")
                                .tagSpecifications(tags))
                        .build()));
        pass(2);
        assertThat(onlyVolume().tags())
                .extracting(each -> each.key() + "=" + each.value())
                .contains("team=own", "backup=daily", "aws:ecs:serviceName=db");
        assertThat(worker.desired.volumes())
                .extracting(each -> each.fileSystemType() + " " + each.sizeBytes())
                .containsExactly("ext4 3221225472");
    }

    @Test
    void aRollbackGetsTheVolumeBack() {
        var worker = worker(10);
        createKeeping();
        ecs.updateService(r -> r.service("db").forceNewDeployment(true));
        pass(10);
        ecs.stopServiceDeployment(r ->
                r.serviceDeploymentArn(service().currentServiceDeployment()).stopType("ROLLBACK"));
        pass(100);
        assertThat(service().runningCount()).isEqualTo(1);
        assertThat(worker.disk.values()).containsExactly("xxx");
    }

    @Test
    void aDrainMovesTheVolumeThroughAFinalSnapshot() {
        var old = worker(10);
        createKeeping();
        String id = onlyVolume().volumeId();
        var next = worker(10);
        old.holdsJobs = true;
        setStatus(old, "DRAINING");
        pass(15);
        assertThat(old.desired.jobs()).singleElement().matches(job -> job.whenUnused());
        old.holdsJobs = false;
        old.failsJobs = true;
        old.disconnect();
        old.connect();
        pass(15);
        assertThat(Volumes.unsavedOn(node.log.state(), old.id))
                .as("it holds up a scale-in")
                .hasSize(1);
        assertThat(next.disk).isEmpty();
        assertThat(events()).anyMatch(each -> each.contains("final snapshot, which has failed: the store is full"));
        old.failsJobs = false;
        pass(90);
        assertThat(next.disk.values()).containsExactly("xx");
        assertThat(old.disk).isEmpty();
        assertThat(onlyVolume().volumeId()).isEqualTo(id);
        assertThat(ec2.describeSnapshots().snapshots()).hasSize(1);
    }

    @Test
    void theOnlyWorkerKeepsTheVolumeThroughADrain() {
        var worker = worker(1);
        createKeeping();
        setStatus(worker, "DRAINING");
        pass(30);
        assertThat(service().runningCount()).isOne();
        assertThat(events().getFirst()).contains("keeps running on the draining");
        ecs.stopTask(r -> r.task(ecs.listTasks().taskArns().getFirst()));
        pass(30);
        assertThat(Volumes.unsavedOn(node.log.state(), worker.id)).isEmpty();
        setStatus(worker, "ACTIVE");
        pass(10);
        assertThat(worker.disk.values()).containsExactly("xx");
    }

    @Test
    void aTaskWaitsForItsLostWorker() {
        var lost = worker(10);
        createKeeping();
        snapshot(onlyVolume().volumeId());
        var other = worker(10);
        lost.crash();
        pass(300);
        assertThat(other.disk).isEmpty();
        assertThat(events().getFirst())
                .contains("is waiting for (volume vol-", lost.id + ") is lost", "gantry:volume-lost=latest-snapshot");
        lost.connect();
        pass(10);
        assertThat(lost.disk.values()).containsExactly("xx");
    }

    @Test
    void aServiceThatWaitsStartsFromTheSnapshotOnceItIsTagged() {
        var lost = worker(10);
        createKeeping();
        snapshot(onlyVolume().volumeId());
        var other = worker(10);
        lost.crash();
        pass(300);
        assertThat(events().getFirst()).contains("is not fenced and may still run");

        retag("gantry:volume-lost", "latest-snapshot");
        pass(10);
        assertThat(other.disk.values()).containsExactly("xx");
    }

    @Test
    void orStartsFromTheLatestSnapshotAndLeavesTheOldCopy() {
        var lost = worker(10);
        create(
                1,
                tag("gantry:volume", "keep"),
                tag("gantry:volume-lost", "latest-snapshot"),
                tag("gantry:lost-after", "10s"));
        String id = onlyVolume().volumeId();
        snapshot(id);
        lost.disk.replaceAll((_, _) -> "latest:");
        snapshot(id);
        lost.disk.replaceAll((_, _) -> "unsaved");
        var other = worker(10);
        pass(120);
        lost.crash();
        pass(8);
        assertThat(other.disk).as("the lease has not expired").isEmpty();
        pass(12);
        assertThat(other.disk.values()).containsExactly("latest:x");
        assertThat(events()).anyMatch(each -> each.matches(".*restoring the lost .* which is 0h 2m 1\\ds old.*"));
        lost.connect();
        deploy();
        assertThat(other.disk.values()).containsExactly("latest:xx");
        assertThat(lost.disk.values()).containsExactly("unsaved");
        ecs.deleteService(r -> r.service("db").force(true));
        pass(5);
        ec2.deleteVolume(r -> r.volumeId(id));
        pass(1);
        assertThat(lost.disk).isEmpty();
        assertThat(other.disk).isEmpty();
    }

    @Test
    void aWipedWorkerNeverGivesAnEmptyVolume() {
        var worker = worker(1);
        createKeeping();
        snapshot(onlyVolume().volumeId());
        worker.crash();
        worker.disk.clear();
        worker.connect();
        pass(100);
        assertThat(worker.disk).isEmpty();
        assertThat(onlyVolume().stateAsString()).isEqualTo("error");
        assertThat(events().getFirst()).contains("no longer has it");
        retag("gantry:volume-lost", "latest-snapshot");
        pass(60);
        assertThat(worker.disk.values()).containsExactly("xx");
    }

    @Test
    void aServiceUsesTheVolumeThatItsTagNames() {
        var worker = worker(10);
        createKeeping();
        String snapshot = snapshot(onlyVolume().volumeId()).snapshotId();
        deploy();
        deploy();
        String restored = ec2.createVolume(r -> r.availabilityZone("us-east-1a").snapshotId(snapshot))
                .volumeId();
        retag("gantry:volume", restored);
        deploy();
        assertThat(worker.disk.values()).containsExactlyInAnyOrder("xxx", "xx");
        assertThat(volumes())
                .filteredOn(each -> !each.attachments().isEmpty())
                .extracting(Volume::volumeId)
                .containsExactly(restored);

        ecs.createService(r -> r.serviceName("other")
                .taskDefinition("db")
                .desiredCount(1)
                .volumeConfigurations(sized(1))
                .tags(tag("gantry:volume", restored)));
        pass(5);
        assertThat(ecs.describeServices(r -> r.services("other"))
                        .services()
                        .getFirst()
                        .events()
                        .getFirst()
                        .message())
                .contains("which is attached to (task ");
    }

    @Test
    void otherRegionsShareTheSpaceOfTheFargatePool() {
        var worker = worker(1);
        EcsClient west = node.client(EcsClient.builder(), "eu-west-1", TestNode.ACCOUNT);
        Ec2Client westEc2 = node.client(Ec2Client.builder(), "eu-west-1", TestNode.ACCOUNT);
        node.submit(new InstanceCommand.PutAttributes(
                List.of(new InstanceCommand.NamedAttribute(worker.id, VpcNetwork.MODE_ATTRIBUTE, "emulated"))));
        west.createCluster(r -> r.clusterName("default"));
        west.registerTaskDefinition(r -> r.family("db")
                .networkMode("awsvpc")
                .cpu("256")
                .memory("512")
                .requiresCompatibilitiesWithStrings("FARGATE")
                .volumes(AT_LAUNCH)
                .containerDefinitions(
                        ContainerDefinition.builder().name("db").image("db").build()));
        String subnet = westEc2.describeSubnets().subnets().getFirst().subnetId();
        west.createService(r -> r.serviceName("db")
                .taskDefinition("db")
                .desiredCount(1)
                .launchType("FARGATE")
                .volumeConfigurations(sized(1))
                .networkConfiguration(n -> n.awsvpcConfiguration(a -> a.subnets(subnet))));
        pass(5);
        assertThat(worker.disk.values()).containsExactly("x");
        assertThat(westEc2.describeVolumes().volumes().getFirst().availabilityZone())
                .isEqualTo(westEc2.describeSubnets().subnets().getFirst().availabilityZone());
        westEc2.createSnapshot(
                r -> r.volumeId(westEc2.describeVolumes().volumes().getFirst().volumeId()));
        assertThat(run(1, v -> v.sizeInGiB(1)).tasks()).isEmpty();
        assertThat(westEc2.describeSnapshots().snapshots().getFirst().stateAsString())
                .isEqualTo("completed");
        west.deleteService(r -> r.service("db").force(true));
        pass(5);
        assertThat(run(1, v -> v.sizeInGiB(1)).tasks()).hasSize(1);
    }

    @Test
    void servicesThatWouldNeedTwoWritersAreRejected() {
        worker(10);
        createKeeping();
        assertThatThrownBy(() -> ecs.updateService(r -> r.service("db")
                        .deploymentConfiguration(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(1))))
                .hasMessageContaining("needs the ROLLING");
        assertThatThrownBy(() -> retag("gantry:volume", "yes")).hasMessageContaining("keep, or up to 20 ids");
        assertThatThrownBy(() -> ecs.createService(r -> r.serviceName("d")
                        .taskDefinition("db")
                        .schedulingStrategy("DAEMON")
                        .volumeConfigurations(sized(1))))
                .hasMessageContaining("REPLICA");
    }

    @Test
    void aServiceWaitsForAVolumeThatAnotherKeeps() {
        var worker = worker(10);
        createKeeping();
        String id = onlyVolume().volumeId();
        ecs.updateService(r -> r.service("db").desiredCount(0));
        pass(10);
        ecs.createService(r -> r.serviceName("other")
                .taskDefinition("db")
                .desiredCount(1)
                .volumeConfigurations(sized(1))
                .tags(tag("gantry:volume", id)));
        pass(60);
        assertThat(ecs.describeServices(r -> r.services("other"))
                        .services()
                        .getFirst()
                        .events())
                .anyMatch(each -> each.message().contains(id + "), which (service default/db) keeps"));

        ecs.updateService(r -> r.service("db").desiredCount(1));
        pass(60);
        assertThat(service().runningCount()).isOne();
        assertThat(worker.disk.values()).containsExactly("xx");

        ecs.deleteService(r -> r.service("db").force(true));
        pass(90);
        assertThat(worker.disk.values()).containsExactly("xxx");
    }

    @Test
    void aVolumeWhoseTaskHasNoLeaseIsNotRestoredAutomatically() {
        var partitioned = worker(10);
        create(
                1,
                tag("gantry:volume", "keep"),
                tag("gantry:volume-lost", "latest-snapshot"),
                tag("gantry:lost-after", "never"));
        String snapshot = snapshot(onlyVolume().volumeId()).snapshotId();
        var other = worker(10);
        partitioned.disconnect();
        ecs.deregisterContainerInstance(
                r -> r.containerInstance(partitioned.id.toString()).force(true));
        pass(300);
        assertThat(other.disk).isEmpty();
        assertThat(events().getFirst()).contains("has no lease and may still run");

        retag(
                "gantry:volume",
                ec2.createVolume(r -> r.availabilityZone("us-east-1a").snapshotId(snapshot))
                        .volumeId());
        pass(60);
        assertThat(other.disk.values()).containsExactly("xx");
    }

    @Test
    void deregistrationIsRejectedUntilASnapshotHasTheVolumesData() {
        var worker = worker(10);
        createKeeping();
        ThrowingCallable deregister =
                () -> ecs.deregisterContainerInstance(r -> r.containerInstance(worker.id.toString()));
        ecs.updateService(r -> r.service("db").desiredCount(0));
        pass(1);
        assertThatThrownBy(deregister).as("while the task stops").hasMessageContaining("running tasks");
        pass(10);
        assertThatThrownBy(deregister).hasMessageContaining("volumes whose data is in no snapshot");

        setStatus(worker, "DRAINING");
        pass(10);
        assertThatCode(deregister).doesNotThrowAnyException();
        var next = worker(10);
        ecs.updateService(r -> r.service("db").desiredCount(1));
        pass(10);
        assertThat(next.disk.values()).containsExactly("xx");
    }
}
