package io.gantry.control.services.ebs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.acs.AcsMessage.GantryVolumeMessage;
import io.gantry.common.model.IdSource;
import io.gantry.common.model.Resources;
import io.gantry.common.model.WorkerId;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.wire.Identity;
import io.gantry.control.TestNode;
import io.gantry.control.admin.UnknownVolumeCalls;
import io.gantry.control.admin.WorkerKeyCalls;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.WorkerKeyCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.Resource;
import software.amazon.awssdk.services.ecs.model.ServiceVolumeConfiguration;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Workers return to a control plane that was restored from a backup older than their tasks and volumes. */
final class RestoredVolumesTest extends EbsFixture {
    private TestNode restored;
    private EcsClient restoredEcs;

    private static void create(EcsClient client, int count, String keep) {
        client.createService(r -> r.serviceName("db")
                .taskDefinition("db")
                .desiredCount(count)
                .volumeConfigurations(ServiceVolumeConfiguration.builder()
                        .name("data")
                        .managedEBSVolume(v -> v.roleArn(ROLE).sizeInGiB(1))
                        .build())
                .tags(
                        keep == null
                                ? List.of()
                                : List.of(Tag.builder()
                                        .key("gantry:volume")
                                        .value(keep)
                                        .build())));
    }

    private static String register(EcsClient client, String arn) {
        List<Resource> resources = Stream.of("CPU", "MEMORY")
                .map(name -> Resource.builder()
                        .name(name)
                        .type("INTEGER")
                        .integerValue(1_024)
                        .build())
                .toList();
        return client.registerContainerInstance(r -> r.containerInstanceArn(arn).totalResources(resources))
                .containerInstance()
                .containerInstanceArn();
    }

    private State backUp() {
        pass(45);
        State backup = node.log.state();
        pass(1);
        return backup;
    }

    private void replaceTask() {
        ecs.stopTask(r -> r.task(ecs.listTasks().taskArns().getFirst()));
        pass(60);
    }

    private void restore(State backup, FakeVolumeWorker... workers) {
        List.of(workers).forEach(FakeVolumeWorker::disconnect);
        restored = node.restoredFrom(backup);
        restoredEcs = restored.client(EcsClient.builder());
        for (FakeVolumeWorker worker : workers) {
            later(5);
            worker.connectTo(restored);
        }
        later(120);
    }

    private void later(int seconds) {
        restored.time.advance(Duration.ofSeconds(seconds));
    }

    private List<String> reportedRunning() {
        return restoredEcs.describeTasks(r -> r.tasks(restoredEcs.listTasks().taskArns())).tasks().stream()
                .filter(task -> task.lastStatus().equals("RUNNING"))
                .map(Task::taskArn)
                .toList();
    }

    private JsonNode call(String action, String name) {
        return new UnknownVolumeCalls(restored.log, restored.log)
                .byName()
                .get("unknown-volumes" + action)
                .answer(JsonNodeFactory.instance.objectNode().put("name", name));
    }

    private List<String> unknownVolumes() {
        return call("", "")
                .path("volumes")
                .valueStream()
                .map(each -> each.path("name").asString())
                .toList();
    }

    @Test
    void aReplacementGoesOnAndItsPredecessorIsStopped() {
        var worker = worker(10);
        create(ecs, 1, "keep");
        State backup = backUp();
        String first = worker.running().iterator().next();
        replaceTask();
        Set<String> replacement = Set.copyOf(worker.running());

        restore(backup, worker);

        assertThat(reportedRunning()).hasSameElementsAs(replacement).hasSameElementsAs(worker.running());
        assertThat(restoredEcs
                        .describeTasks(r -> r.tasks(first))
                        .tasks()
                        .getFirst()
                        .lastStatus())
                .isEqualTo("STOPPED");
        assertThat(worker.disk.values()).as("no third task has written").containsExactly("xx");
    }

    @Test
    void aReplacementKeepsAVolumeOfItsOwnWhichEndsWithIt() {
        var worker = worker(10);
        create(ecs, 1, null);
        State backup = backUp();
        replaceTask();
        Set<String> replacement = Set.copyOf(worker.running());

        restore(backup, worker);

        assertThat(reportedRunning()).hasSameElementsAs(replacement);
        assertThat(unknownVolumes()).isEmpty();
        restoredEcs.deleteService(r -> r.service("db").force(true));
        later(60);
        assertThat(worker.disk).isEmpty();
    }

    @Test
    void aVolumeThatHasMovedIsUsedWhereItIs() {
        var from = worker(10);
        create(ecs, 1, "keep");
        pass(5);
        var to = worker(10);
        State backup = backUp();
        ecs.updateContainerInstancesState(
                r -> r.containerInstances(from.id.toString()).status("DRAINING"));
        pass(120);
        Set<String> moved = Set.copyOf(to.running());
        assertThat(moved).hasSize(1);

        restore(backup, from, to);

        assertThat(reportedRunning()).hasSameElementsAs(moved);
        assertThat(unknownVolumes()).isEmpty();
        restoredEcs.stopTask(r -> r.task(moved.iterator().next()));
        later(60);
        assertThat(to.disk.values()).containsExactly("xxx");
        assertThat(from.disk).isEmpty();
    }

    @Test
    void aMovedVolumeNeedsNoWordFromItsFormerWorker() {
        var from = worker(10);
        create(ecs, 1, "keep");
        pass(5);
        var to = worker(10);
        State backup = backUp();
        ecs.updateContainerInstancesState(
                r -> r.containerInstances(from.id.toString()).status("DRAINING"));
        pass(120);
        Set<String> moved = Set.copyOf(to.running());

        restore(backup, to);

        assertThat(reportedRunning()).hasSameElementsAs(moved).hasSize(1);
    }

    @Test
    void aTaskOfANewerRevisionIsReplacedOnItsVolume() {
        var worker = worker(10);
        create(ecs, 1, "keep");
        State backup = backUp();
        var definition = ecs.describeTaskDefinition(r -> r.taskDefinition("db")).taskDefinition();
        ecs.registerTaskDefinition(r ->
                r.family("db").volumes(definition.volumes()).containerDefinitions(definition.containerDefinitions()));
        ecs.updateService(r -> r.service("db").taskDefinition("db:2"));
        pass(120);
        Set<String> newer = Set.copyOf(worker.running());

        restore(backup, worker);

        assertThat(reportedRunning())
                .hasSize(1)
                .hasSameElementsAs(worker.running())
                .doesNotContainAnyElementsOf(newer);
        assertThat(worker.disk.values()).containsExactly("xxx");
    }

    @Test
    void aVolumeOfAnUnknownServiceStaysAndCanBeUsed() {
        var worker = worker(10);
        State backup = backUp();
        create(ecs, 1, "keep");
        pass(45);
        VolumeKey key = worker.disk.keySet().iterator().next();

        restore(backup, worker);
        later(3_600);

        assertThat(worker.running()).isEmpty();
        assertThat(unknownVolumes()).containsExactly(key.id() + '.' + key.generation());
        assertThat(restored.client(Ec2Client.builder()).describeVolumes().volumes())
                .isEmpty();
        call("-adopt", key.id());
        create(restoredEcs, 1, key.id());
        later(45);
        assertThat(worker.disk.values()).containsExactly("xx");
        assertThat(unknownVolumes()).isEmpty();
    }

    private FakeVolumeWorker cephWorker() {
        return new FakeVolumeWorker(node, site, 10, GantryVolumeMessage.CEPH_POOL + "=fsid/pool");
    }

    @Test
    void unknownVolumesInCephAreListedOnceAndCanBeUsedOrDiscarded() {
        var first = cephWorker();
        var second = cephWorker();
        run(1, volume -> volume.sizeInGiB(1).terminationPolicy(policy -> policy.deleteOnTermination(false)));
        VolumeKey known = site.ceph.keySet().iterator().next();
        State backup = backUp();
        run(2, volume -> volume.sizeInGiB(1));
        pass(45);
        List<VolumeKey> later =
                site.ceph.keySet().stream().filter(key -> !key.equals(known)).toList();

        restore(backup, first, second);

        assertThat(unknownVolumes())
                .hasSize(2)
                .hasSameElementsAs(later.stream()
                        .map(key -> key.id() + '.' + key.generation())
                        .toList());
        assertThat(first.desired.poolRequest()).isNull();
        call("-adopt", later.getFirst().id());
        call("-discard", later.getLast().id());
        create(restoredEcs, 1, later.getFirst().id());
        later(45);
        assertThat(site.ceph).isEqualTo(Map.of(known, "x", later.getFirst(), "xx"));
        assertThat(unknownVolumes()).isEmpty();
    }

    @Test
    void anUnknownVolumeTakesSpaceUntilItIsDiscarded() {
        var worker = worker(1);
        State backup = backUp();
        create(ecs, 1, "keep");
        pass(45);
        restore(backup, worker);
        create(restoredEcs, 1, "keep");
        later(45);
        assertThat(worker.running()).isEmpty();

        assertThatThrownBy(() -> call("-discard", "vol-0")).hasMessageContaining("not the name of one unknown volume");
        call("-discard", unknownVolumes().getFirst());
        later(45);

        assertThat(worker.running()).hasSize(1);
        assertThat(worker.disk).hasSize(1);
        assertThat(unknownVolumes()).isEmpty();
    }

    @Test
    void aWorkerThatJoinedLaterGetsItsIdAgain() {
        State backup = backUp();
        String arn = register(ecs, null);
        pass(1);

        restore(backup);

        assertThat(register(restoredEcs, arn)).isEqualTo(arn);
        String older = arn.substring(0, arn.lastIndexOf('/') + 1) + "0".repeat(31) + '1';
        assertThatThrownBy(() -> register(restoredEcs, older)).hasMessageContaining("not registered");
    }

    @Test
    void aWorkerThatJoinedWhileTheClockWasAheadGetsItsIdAgain() {
        String arn = register(ecs, null);
        restore(backUp());
        long ahead = restored.time.nowMillis() + Duration.ofDays(40).toMillis();
        String later = arn.substring(0, arn.lastIndexOf('/') + 1) + IdSource.notBefore(new WorkerId(1, 1), ahead);

        assertThat(later).contains(Long.toHexString(ahead));
        assertThat(register(restoredEcs, later)).isEqualTo(later);
    }

    @Test
    void onlyAKeyThatWasMadeForItLetsSuchAWorkerReturn() {
        State backup = backUp();
        String arn = register(ecs, null);
        var id = WorkerId.parse(arn.substring(arn.lastIndexOf('/') + 1));
        restore(backup);
        var registration = new InstanceCommand.RegisterWorker(
                id, true, "default", Map.of(), List.of(), new Resources(1, 1), List.of(), null, List.of());

        assertThat(restored.submit(new WorkerKeyCommand.Register(createKey(""), registration)))
                .isInstanceOf(Reply.Refused.class);
        assertThat(restored.submit(new WorkerKeyCommand.Register(createKey(id.toString()), registration)))
                .isEqualTo(new EcsReply.WorkerRegistered(id));
    }

    private String createKey(String instance) {
        return new WorkerKeyCalls(restored.log, restored.log, restored.context.random())
                .byName()
                .get("create-worker-key")
                .answer(
                        JsonNodeFactory.instance.objectNode().put("name", "w").put("instance", instance),
                        Identity.ANONYMOUS)
                .path("id")
                .asString();
    }

    @Test
    void theRestoredControlPlaneHasThePassphraseOfALaterVolume() {
        State backup = backUp();
        var home = new AccountRegion(TestNode.REGION, TestNode.ACCOUNT);
        var other = new AccountRegion(TestNode.REGION, "210987654321");
        String passphrase = passphrase(node, home, "vol-1");

        restore(backup);

        assertThat(passphrase(restored, home, "vol-1")).isEqualTo(passphrase);
        assertThat(List.of(passphrase(restored, home, "vol-2"), passphrase(restored, other, "vol-1")))
                .doesNotContain(passphrase);
        assertThat(passphrase(new TestNode(), home, "vol-1")).isNotEqualTo(passphrase);
    }

    private static String passphrase(TestNode at, AccountRegion region, String volume) {
        var repositories = new ResticRepositories(at.context);
        State root = at.log.state();
        State with = Transitions.apply(root, new Command.Within(region, repositories.creation(root, region, volume)), 0)
                .state();
        return repositories.volumePassphrase(with.in(region), region, volume).text();
    }
}
