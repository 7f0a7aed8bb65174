package io.gantry.control.services.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.DefinitionCommand;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.engines.controller.ProbeTransport;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.ecs.model.KeyValuePair;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.CreateDbInstanceRequest;
import software.amazon.awssdk.services.rds.model.DBInstance;
import software.amazon.awssdk.services.rds.model.Tag;

/** Databases with Terraform's defaults, on workers with 8 GiB whose engines are healthy unless a test says so. */
final class SmallStandbyTest {
    private final TestNode node = new TestNode();
    private final RdsClient rds = node.client(RdsClient.builder());
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final FakeVolumeWorker.Site site = new FakeVolumeWorker.Site();
    private final List<FakeVolumeWorker> workers = new ArrayList<>();
    private final Map<String, String> stamps = new HashMap<>();

    /** The memory that each task had reserved when it was told to be the primary. */
    private final List<Integer> primarySizes = new ArrayList<>();

    private String crashed = "";

    SmallStandbyTest() {
        node.probes = this::probe;
        ecs.createCluster(r -> r.clusterName("default"));
    }

    private void addWorkers(int count, int capacityGib) {
        for (int i = 0; i < count; i++) {
            var worker = new FakeVolumeWorker(
                    node,
                    site,
                    capacityGib,
                    "ecs.capability.container-restart-policy",
                    "ecs.capability.container-ordering");
            workers.add(worker);
            node.submit(new InstanceCommand.PutAttributes(List.of(
                    new InstanceCommand.NamedAttribute(worker.id, VpcNetwork.MODE_ATTRIBUTE, "enforced"),
                    new InstanceCommand.NamedAttribute(
                            worker.id, VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2.1:" + workers.size()))));
        }
    }

    private FakeVolumeWorker addEncryptingWorker() {
        addWorkers(1, 100);
        node.submit(new InstanceCommand.PutAttributes(List.of(new InstanceCommand.NamedAttribute(
                workers.getLast().id, "gantry.capability.volume-encryption", "true"))));
        return workers.getLast();
    }

    private CompletableFuture<Report> probe(
            AccountRegion region, Task task, ProbeTransport.Update update, Duration timeout) {
        if (!ClusterState.of(node.log.state()).workers().get(task.worker()).connected()
                || task.group().equals(crashed)) {
            return CompletableFuture.failedFuture(new IOException("no answer"));
        }
        String member = task.group().substring(task.group().lastIndexOf('-'));
        if (update != null) {
            stamps.put(task.id().toString(), update.stamp());
            if (update.stamp().endsWith(member)) {
                primarySizes.add(task.footprint().resources().memoryMib());
            }
        }
        String stamp = stamps.getOrDefault(task.id().toString(), "");
        ServerCopy standby = server().standby();
        boolean streams = standby.task() != null && standby.worker().connected();
        String role = stamp.endsWith(member)
                ? "ready=true volume_used_bytes=100000000 streaming=%s synchronized=%1$s".formatted(streams)
                : stamp.isEmpty() ? "" : "following=true";
        return CompletableFuture.completedFuture(
                Report.parse("has_data=true received=%s accepted=%1$s configured=%1$s %s"
                        .formatted(stamp, role)
                        .replace(' ', '\n')));
    }

    private void create(Consumer<CreateDbInstanceRequest.Builder> more) {
        rds.createDBInstance(r -> more.accept(r.dbInstanceIdentifier("shop")
                .engine("mariadb")
                .dbInstanceClass("db.t4g.micro")
                .allocatedStorage(20)
                .backupRetentionPeriod(0)
                .publiclyAccessible(false)
                .masterUsername("app")
                .masterUserPassword("correct-horse")));
        pass(45);
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    private DBInstance database() {
        return rds.describeDBInstances().dbInstances().getFirst();
    }

    private ServerView server() {
        State state = node.log.state();
        return new ServerView(
                state, new DatabaseLifecycle().specs(state).findFirst().orElseThrow());
    }

    private void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    private FakeVolumeWorker workerOf(ServerCopy member) {
        return workers.stream()
                .filter(each -> each.id.equals(member.task().worker()))
                .findFirst()
                .orElseThrow();
    }

    private static int reservedMib(ServerCopy member) {
        return member.task().footprint().resources().memoryMib();
    }

    private int snapshots() {
        return rds.describeDBSnapshots().dbSnapshots().size();
    }

    @Test
    void bothCopiesOfAnEncryptedDatabaseAreOnWorkersThatEncrypt() {
        addWorkers(2, 100);
        assertThatThrownBy(() -> create(r -> r.storageEncrypted(true).kmsKeyId("alias/mine")))
                .hasMessageContaining("gantry waivers add volume-encryption rds:KmsKeyId");
        FakeVolumeWorker first = addEncryptingWorker();
        assertThatThrownBy(() -> create(r -> r.storageEncrypted(true).multiAZ(true)))
                .hasMessageContainingAll("two workers", "gantry waivers add volume-encryption");

        create(r -> r.storageEncrypted(true));
        FakeVolumeWorker second = addEncryptingWorker();
        pass(45);

        assertThat(workerOf(server().primary())).isSameAs(first);
        assertThat(workerOf(server().standby())).isSameAs(second);
        assertThat(workers.subList(0, 2)).allMatch(each -> each.disk.isEmpty());
    }

    @Test
    void aDatabaseThatIsPlainTextAlreadyIsReportedAndGetsAStandby() {
        addWorkers(1, 100);
        node.waive("volume-encryption");
        create(r -> r.storageEncrypted(true));
        rds.createDBSnapshot(r -> r.dbInstanceIdentifier("shop").dbSnapshotIdentifier("manual"));
        node.unwaive("volume-encryption");

        addWorkers(1, 100);
        pass(45);

        assertThat(workerOf(server().standby())).isSameAs(workers.getLast());
        assertThat(node.warnings())
                .anyMatch(line -> line.contains("stored unencrypted")
                        && line.contains(database().dbInstanceArn()));
        assertThatThrownBy(() -> rds.restoreDBInstanceFromDBSnapshot(r -> r.dbInstanceIdentifier("copy")
                        .dbSnapshotIdentifier("manual")
                        .publiclyAccessible(false)))
                .hasMessageContaining("gantry waivers add volume-encryption");
    }

    @ParameterizedTest
    @CsvSource({"postgres, 128", "mysql, 256", "mariadb, 256"})
    void aSmallStandbyTakesOverAtFullSizeOnceTheWorkerCountsAsLost(String engine, int mib) {
        addWorkers(3, 100);
        create(r -> r.engine(engine));
        assertThat(database().multiAZ()).isFalse();
        assertThat(database().statusInfos()).isEmpty();
        assertThat(reservedMib(server().standby())).isEqualTo(mib);
        FakeVolumeWorker first = workerOf(server().primary());
        FakeVolumeWorker second = workerOf(server().standby());

        first.crash();
        pass(50);
        assertThat(server().primary().worker().id()).isEqualTo(first.id);
        pass(45);

        assertThat(workerOf(server().primary())).isSameAs(second);
        assertThat(reservedMib(server().primary())).isEqualTo(1_024);
        assertThat(workerOf(server().standby())).isNotIn(first, second);
        assertThat(reservedMib(server().standby())).isEqualTo(mib);
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
        assertThat(database().statusInfos()).isEmpty();
        assertThat(snapshots()).isZero();
    }

    @Test
    void aStandbyOfMariaDbBeginsWithThePrimarysDataOnceASnapshotSucceeds() {
        addWorkers(1, 100);
        create(r -> r.backupRetentionPeriod(1));
        FakeVolumeWorker first = workers.getFirst();
        first.disk.replaceAll((_, _) -> "rows");
        first.failsJobs = true;
        addWorkers(1, 100);
        pass(45);
        assertThat(database().statusInfos().getFirst().message()).contains("snapshot", "the store is full");

        first.failsJobs = false;
        pass(320);

        assertThat(workers.getLast().disk.values()).containsExactly("rowsx");
        assertThat(database().statusInfos()).isEmpty();
        assertThat(node.log.state().get(EbsState.SNAPSHOTS.table()).size()).isEqualTo(snapshots());
    }

    @Test
    void aReplacedStandbyIsUsedIfThePrimaryIsLostBeforeItsSuccessorHasData() {
        addWorkers(2, 100);
        create(r -> r.engine("postgres"));
        FakeVolumeWorker first = workerOf(server().primary());
        FakeVolumeWorker second = workerOf(server().standby());
        second.crash();
        pass(90);
        assertThat(server().standby().number()).isEqualTo(3);

        first.crash();
        ecs.deregisterContainerInstance(
                r -> r.containerInstance(first.id.toString()).force(true));
        pass(10);
        second.connect();
        pass(60);
        assertThat(database().statusInfos().getFirst().message()).contains("--force-failover");
        rds.rebootDBInstance(r -> r.dbInstanceIdentifier("shop").forceFailover(true));
        pass(60);

        assertThat(server().primary().number()).isEqualTo(2);
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    @Test
    void theSnapshotOfANewStandbyIsPreferredToAnOlderStandby() {
        addWorkers(2, 100);
        create(_ -> {});
        FakeVolumeWorker first = workerOf(server().primary());
        first.disk.replaceAll((_, _) -> "newer");
        workerOf(server().standby()).crash();
        pass(90);

        first.crash();
        ecs.deregisterContainerInstance(
                r -> r.containerInstance(first.id.toString()).force(true));
        pass(30);
        assertThat(database().dbInstanceStatus()).isNotEqualTo("failed");
        assertThat(database().statusInfos().getFirst().message()).contains("waits for a worker");
        addWorkers(1, 100);
        pass(60);

        assertThat(workers.getLast().disk.values()).singleElement().asString().startsWith("newer");
    }

    @Test
    void aDrainMovesAPostgresWithoutAStandby() {
        addWorkers(2, 100);
        create(r -> r.engine("postgres")
                .tags(Tag.builder().key("gantry:standby").value("off").build()));
        FakeVolumeWorker first = workerOf(server().primary());

        ecs.updateContainerInstancesState(
                r -> r.containerInstances(first.id.toString()).status("DRAINING"));
        pass(120);

        assertThat(workerOf(server().primary())).isNotSameAs(first);
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    @Test
    void anEngineHasTimeToRestartBeforeItsStandbyTakesOver() {
        addWorkers(2, 100);
        create(_ -> {});
        crashed = server().primary().task().group();
        pass(100);
        assertThat(server().primary().number()).isEqualTo(1);
        pass(40);
        assertThat(server().primary().number()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"2", "3"})
    void aDrainHandsOverToAStandbyThatHasGrownBefore(int count) {
        addWorkers(count, 100);
        create(_ -> {});
        FakeVolumeWorker first = workerOf(server().primary());
        FakeVolumeWorker second = workerOf(server().standby());

        ecs.updateContainerInstancesState(
                r -> r.containerInstances(first.id.toString()).status("DRAINING"));
        pass(120);

        assertThat(workerOf(server().primary())).isSameAs(second);
        assertThat(primarySizes).containsOnly(1_024);
        assertThat(first.running()).isEmpty();
        assertThat(database().statusInfos()).isEmpty();
    }

    @Test
    void withoutRoomItServesSmallAndSaysSo() {
        addWorkers(2, 100);
        create(r -> r.dbInstanceClass("db.t4g.large"));
        FakeVolumeWorker second = workerOf(server().standby());
        rds.createDBInstance(r -> r.dbInstanceIdentifier("taker")
                .publiclyAccessible(false)
                .engine("postgres")
                .dbInstanceClass("db.t4g.micro")
                .allocatedStorage(20)
                .masterUsername("app")
                .masterUserPassword("correct-horse"));
        pass(30);

        workerOf(server().primary()).crash();
        pass(120);
        assertThat(workerOf(server().primary())).isSameAs(second);
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
        assertThat(database().statusInfos().toString()).contains("small buffers");

        rds.deleteDBInstance(r -> r.dbInstanceIdentifier("taker").skipFinalSnapshot(true));
        pass(60);
        assertThat(reservedMib(server().primary())).isEqualTo(8_192);
    }

    @Test
    void aSingleCopyIsBackedUpUntilItGetsAStandbyWithoutARestart() {
        addWorkers(1, 100);
        create(_ -> {});
        var task = server().primary().task().id();
        assertThat(snapshots()).isOne();
        assertThat(database().backupRetentionPeriod()).isZero();

        addWorkers(1, 100);
        for (int second = 0; second < 45; second++) {
            pass(1);
            assertThat(database().dbInstanceStatus()).isEqualTo("available");
        }

        assertThat(server().standby().task()).isNotNull();
        assertThat(server().primary().task().id()).isEqualTo(task);
        assertThat(snapshots()).isZero();
    }

    @Test
    void aStandbyWithoutAPlaceDelaysNothingAndIsReported() {
        addWorkers(1, 100);
        addWorkers(1, 5);
        create(_ -> {});
        assertThat(database().statusInfos().getFirst().message()).contains("second copy", "unable to place");
        assertThat(snapshots()).isOne();
    }

    @Test
    void withAStandbyARetentionOfZeroKeepsNothing() {
        addWorkers(2, 100);
        create(r -> r.engine("postgres"));
        assertThat(snapshots()).isZero();
        assertThatThrownBy(() -> rds.restoreDBInstanceToPointInTime(r -> r.sourceDBInstanceIdentifier("shop")
                        .targetDBInstanceIdentifier("copy")
                        .useLatestRestorableTime(true)))
                .hasMessageContaining("BackupRetentionPeriod of 0");
    }

    @Test
    void anEngineOfAnEarlierReleaseRestartsForItsStandbyOnlyInItsWindow() {
        addWorkers(1, 100);
        var window = DateTimeFormatter.ofPattern("EEE:HH:mm", Locale.ROOT).withZone(ZoneOffset.UTC);
        Instant begin = node.context.clock().now().plusSeconds(600);
        create(r -> r.preferredMaintenanceWindow(window.format(begin) + '-' + window.format(begin.plusSeconds(1_800))));
        useScriptWithoutReplication();
        var task = server().primary().task().id();

        addWorkers(1, 100);
        pass(300);
        assertThat(server().primary().task().id()).isEqualTo(task);
        assertThat(server().standby().task()).isNull();
        assertThatThrownBy(() ->
                        rds.modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true)))
                .hasMessageContaining("Reboot it first");

        pass(400);
        assertThat(server().standby().task()).isNotNull();
        assertThat(server().spec().intent().restarts()).isOne();
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    private void useScriptWithoutReplication() {
        TaskDefinitionRow row =
                node.log.ecs().taskDefinitions().get(server().primary().task().taskDefinition());
        var container = row.definition().containerDefinitions().getFirst().toBuilder()
                .environment(List.<KeyValuePair>of())
                .build();
        node.submit(Command.Atomic.of(List.of(
                new DefinitionCommand.RegisterTaskDefinition(
                        row.definition().toBuilder()
                                .containerDefinitions(container)
                                .build(),
                        List.of(),
                        row.footprint()),
                new DefinitionCommand.DeregisterTaskDefinition(row.key()))));
        pass(45);
    }

    @Test
    void aTagOptsOut() {
        addWorkers(2, 100);
        create(_ -> {});
        String arn = database().dbInstanceArn();
        assertThatThrownBy(() -> rds.addTagsToResource(r -> r.resourceName(arn)
                        .tags(Tag.builder().key("gantry:standby").value("no").build())))
                .hasMessageContaining("on or off");

        rds.addTagsToResource(r -> r.resourceName(arn)
                .tags(Tag.builder().key("gantry:standby").value("off").build()));
        pass(45);

        assertThat(workers.stream().flatMap(each -> each.disk.keySet().stream()))
                .hasSize(1);
        assertThat(snapshots()).isOne();
    }

    @Test
    void multiAzResizesOnlyTheStandby() {
        addWorkers(2, 100);
        create(_ -> {});
        var task = server().primary().task().id();
        for (boolean multiAz : List.of(true, false)) {
            rds.modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(multiAz));
            pass(45);
            assertThat(database().dbInstanceStatus()).isEqualTo("available");
            assertThat(reservedMib(server().standby())).isEqualTo(multiAz ? 1_024 : 256);
            assertThat(server().primary().task().id()).isEqualTo(task);
        }
    }
}
