package io.gantry.control.services.engines;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.UnknownCopies;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.controller.ProbeTransport;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.core.Verification;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import io.gantry.control.services.route53.core.ServiceName;
import io.gantry.control.services.sqs.core.StoreLifecycle;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticache.ElastiCacheClient;
import software.amazon.awssdk.services.rds.RdsClient;
import software.amazon.awssdk.services.rds.model.DBInstance;

/** A database whose members have changed since the backup that the control plane is restored from. */
final class RestoredServersTest {
    private final FakeVolumeWorker.Site site = new FakeVolumeWorker.Site();

    /** The stamp on each member's volume. */
    private final Map<Integer, String> accepted = new HashMap<>();

    private TestNode node = new TestNode();
    private final FakeVolumeWorker first;
    private final FakeVolumeWorker second;
    private final State backup;
    private int ports;
    private boolean firstIsSilent;

    RestoredServersTest() {
        node.probes = this::probe;
        node.client(EcsClient.builder()).createCluster(r -> r.clusterName("default"));
        first = worker();
        createDatabase();
        pass();
        second = worker();
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
        backup = node.log.state();
        node.time.advance(Duration.ofSeconds(1));
    }

    private void createDatabase() {
        rds().createDBInstance(r -> r.dbInstanceIdentifier("shop")
                .engine("postgres")
                .dbInstanceClass("db.t3.micro")
                .allocatedStorage(20)
                .backupRetentionPeriod(0)
                .publiclyAccessible(false)
                .masterUsername("app")
                .masterUserPassword("correct-horse"));
    }

    private FakeVolumeWorker worker() {
        var worker = new FakeVolumeWorker(
                node, site, 100, "ecs.capability.container-restart-policy", "ecs.capability.container-ordering");
        node.submit(new InstanceCommand.PutAttributes(List.of(
                new InstanceCommand.NamedAttribute(worker.id, VpcNetwork.MODE_ATTRIBUTE, "enforced"),
                new InstanceCommand.NamedAttribute(worker.id, VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2.1:" + ++ports))));
        return worker;
    }

    private RdsClient rds() {
        return node.client(RdsClient.builder());
    }

    private DBInstance database() {
        return rds().describeDBInstances().dbInstances().getFirst();
    }

    private String message() {
        return database().statusInfos().getFirst().message();
    }

    private ServerView server() {
        State state = node.log.state();
        return new ServerView(
                state, new DatabaseLifecycle().specs(state).findFirst().orElseThrow());
    }

    private void pass() {
        node.time.advance(Duration.ofSeconds(60));
    }

    /** A healthy engine. */
    private CompletableFuture<Report> probe(
            AccountRegion region, Task task, ProbeTransport.Update update, Duration timeout) {
        if (!ClusterState.of(node.log.state()).workers().get(task.worker()).connected()) {
            return CompletableFuture.failedFuture(new IOException("not connected"));
        }
        int member = Integer.parseInt(task.group().substring(task.group().lastIndexOf('-') + 1));
        if (firstIsSilent && member == 1) {
            return CompletableFuture.failedFuture(new IOException("no answer"));
        }
        if (update != null) {
            accepted.merge(member, update.stamp(), BinaryOperator.maxBy(String::compareTo));
        }
        String stamp = accepted.getOrDefault(member, "");
        String role = stamp.endsWith("-" + member)
                ? "ready=true streaming=%s synchronized=%1$s".formatted(!firstIsSilent)
                : "following=true";
        return CompletableFuture.completedFuture(
                Report.parse("has_data=true received=%s accepted=%1$s configured=%1$s %s"
                        .formatted(stamp, role)
                        .replace(' ', '\n')));
    }

    private void addStandbyAndFailOver() {
        rds().modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true).applyImmediately(true));
        pass();
        forceFailover();
        assertThat(server().primary().worker().id()).isEqualTo(second.id);
    }

    /** The first member is silent meanwhile, so it neither hears of it nor follows the new primary. */
    private void failOverUnnoticed() {
        firstIsSilent = true;
        pass();
        firstIsSilent = false;
    }

    private void forceFailover() {
        rds().rebootDBInstance(r -> r.dbInstanceIdentifier("shop").forceFailover(true));
        pass();
    }

    private void restore(State from, FakeVolumeWorker... returning) {
        first.disconnect();
        second.disconnect();
        node = node.restoredFrom(from);
        node.probes = this::probe;
        for (FakeVolumeWorker worker : returning) {
            node.time.advance(Duration.ofSeconds(5));
            worker.connectTo(node);
        }
        pass();
        pass();
    }

    private void deregister(FakeVolumeWorker worker) {
        assertThat(message())
                .contains("run \"aws ecs deregister-container-instance --force --cluster default --container-instance "
                        + worker.id + '"');
        node.client(EcsClient.builder())
                .deregisterContainerInstance(
                        r -> r.containerInstance(worker.id.toString()).force(true));
        pass();
    }

    @Test
    void aPrimaryThatTheBackupDoesNotKnowStaysThePrimary() {
        addStandbyAndFailOver();
        var data = Map.copyOf(second.disk);

        restore(backup, first, second);

        assertThat(database().dbInstanceStatus()).isEqualTo("available");
        assertThat(server().primary().worker().id()).isEqualTo(second.id);
        assertThat(second.disk.keySet()).isEqualTo(data.keySet());
    }

    @Test
    void aFormerPrimaryThatMissedItsFailoverIsToldNothingWhileAWorkerIsSilent() {
        rds().modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true).applyImmediately(true));
        pass();
        String missed = accepted.get(1);
        failOverUnnoticed();

        restore(backup, first);
        node.time.advance(Duration.ofHours(1));
        pass();

        assertThat(accepted.get(1)).isEqualTo(missed);
        assertThat(message()).contains("waits for the worker " + second.id);
        assertThatThrownBy(this::forceFailover).hasMessageContaining("MultiAZ");
        second.connectTo(node);
        pass();
        assertThat(server().primary().worker().id()).isEqualTo(second.id);
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    @Test
    void aFormerPrimaryWhoseStandbyIsOnNoKnownWorkerWaitsForItsUser() {
        rds().modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true).applyImmediately(true));
        pass();
        String missed = accepted.get(1);
        failOverUnnoticed();
        restore(backup, first);

        deregister(second);

        assertThat(accepted.get(1)).isEqualTo(missed);
        assertThat(message()).contains("may have taken over", "--force-failover");
        forceFailover();
        assertThat(accepted.get(1)).isGreaterThan(missed).endsWith("-1");
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    @Test
    void anUnchangedDatabaseWaitsForNoOtherWorker() {
        restore(backup, first);

        assertThat(server().server().roles()).isEqualTo(Roles.FIRST.withStandby(2));
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    @Test
    void withoutItsUnknownPrimaryItNamesTheCommandsThatMakeItServe() {
        addStandbyAndFailOver();
        restore(backup, first);

        deregister(second);

        assertThat(message()).contains("aws rds reboot-db-instance --db-instance-identifier shop --force-failover");
        forceFailover();
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
        assertThat(server().primary().worker().id()).isEqualTo(first.id);
    }

    @Test
    void aFailoverBetweenKnownMembersIsAdopted() {
        rds().modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true).applyImmediately(true));
        pass();
        State withStandby = node.log.state();
        forceFailover();

        restore(withStandby, first, second);

        assertThat(server().primary().worker().id()).isEqualTo(second.id);
        assertThat(server().server().roles().replication()).isEqualTo(Roles.Replication.IN_SYNC);
    }

    @Test
    void aDatabaseThatWasDeletedSinceSaysSoAndCanBeDeleted() {
        rds().deleteDBInstance(r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true));
        node.time.advance(Duration.ofMinutes(2));
        assertThat(first.disk).isEmpty();

        restore(backup, first, second);

        assertThat(database().dbInstanceStatus()).isEqualTo("failed");
        assertThat(message())
                .contains("aws rds delete-db-instance --db-instance-identifier shop --skip-final-snapshot");
        assertThatThrownBy(this::forceFailover).hasMessageContaining("needs a MultiAZ instance");
        rds().deleteDBInstance(r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true));
        node.time.advance(Duration.ofMinutes(2));
        assertThat(rds().describeDBInstances().dbInstances()).isEmpty();
    }

    private void deleteDatabase() {
        rds().deleteDBInstance(r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true));
        node.time.advance(Duration.ofMinutes(2));
        accepted.clear();
    }

    private State firstStateWhere(BooleanSupplier condition) {
        for (int step = 0; step < 1_000 && !condition.getAsBoolean(); step++) {
            node.time.advance(Duration.ofMillis(10));
        }
        assertThat(condition.getAsBoolean()).isTrue();
        return node.log.state();
    }

    /** Creates the database again, and returns a backup from before its volume was on any worker. */
    private State backupBeforePlacement() {
        deleteDatabase();
        createDatabase();
        State early = firstStateWhere(() -> server().row() != null);
        assertThat(server().primary().isEmpty()).isTrue();
        pass();
        return early;
    }

    private FakeVolumeWorker hostOf(ServerCopy member) {
        return member.worker().id().equals(first.id) ? first : second;
    }

    private FakeVolumeWorker otherThan(FakeVolumeWorker worker) {
        return worker == first ? second : first;
    }

    @Test
    void aBackupFromTheMiddleOfAnEarlierRestoreStillFindsThePrimary() {
        rds().modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true).applyImmediately(true));
        pass();
        failOverUnnoticed();
        restore(backup);
        second.connectTo(node);
        State middle =
                firstStateWhere(() -> node.log.state().get(UnknownCopies.TABLE).size() > 0);
        assertThat(server().server().roles().members()).containsExactly(1);
        accepted.put(1, "");
        first.connectTo(node);

        restore(middle, first, second);

        assertThat(server().primary().worker().id()).isEqualTo(second.id);
    }

    @Test
    void aMemberGetsNoEmptyVolumeWhileASilentWorkerMayHaveItsData() {
        State early = backupBeforePlacement();
        FakeVolumeWorker host = hostOf(server().primary());

        var ofStandby = List.copyOf(otherThan(host).disk.keySet());

        restore(early, otherThan(host));

        assertThat(otherThan(host).disk.keySet()).hasSameElementsAs(ofStandby);
        host.connectTo(node);
        pass();
        assertThat(hostOf(server().primary())).isSameAs(host);
        assertThat(database().dbInstanceStatus()).isEqualTo("available");
    }

    @Test
    void aStandbyIsOfferedIfThePrimaryWasPlacedAndLostSinceTheBackup() {
        State early = backupBeforePlacement();
        FakeVolumeWorker host = hostOf(server().primary());
        rds().modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true).applyImmediately(true));
        pass();
        host.crash();
        host.disk.clear();
        host.connect();

        restore(early, first, second);

        assertThat(message()).contains("--force-failover");
        forceFailover();
        assertThat(hostOf(server().primary())).isSameAs(otherThan(host));
    }

    @Test
    void aPrimaryWhoseVolumeIsEmptyAgainDoesNotHideItsStandby() {
        rds().modifyDBInstance(r -> r.dbInstanceIdentifier("shop").multiAZ(true).applyImmediately(true));
        pass();
        var seen = new Observation(
                Report.parse("accepted=\nhas_data=false"),
                Report.parse("accepted=000000001-999999999999999-1\nhas_data=true"),
                0,
                0);

        Roles next = new Verification(server(), seen).next().roles();

        assertThat(next.standby()).isEqualTo(2);
        assertThat(server().member(next.primary()).isLost(0)).isTrue();
    }

    @Test
    void aPrimaryWithoutAStampRulesOutNoOtherMember() {
        restore(backup);
        var seen = new Observation(Report.parse("accepted="), Report.NONE, 0, 0);

        assertThat(new Verification(server(), seen).awaitedWorker()).isPresent();
    }

    @Test
    void callsGoToNoMemberWhileTheRolesAreUnverified() {
        String id = server().spec().id();
        assertThat(StoreLifecycle.serving(node.log.state(), id).number()).isEqualTo(1);

        restore(backup);

        assertThat(StoreLifecycle.serving(node.log.state(), id)).isNull();
    }

    @Test
    void aCacheHasNoAddressWhileASilentWorkerMayHaveItsSuccessor() {
        deleteDatabase();
        node.client(ElastiCacheClient.builder())
                .createCacheCluster(r -> r.cacheClusterId("sessions")
                        .engine("redis")
                        .cacheNodeType("cache.t4g.micro")
                        .numCacheNodes(1));
        pass();
        State state = node.log.state();
        var cache =
                new ServerView(state, new CacheState().specs(state).findFirst().orElseThrow());
        Supplier<String> address = () -> ServiceName.TYPE
                .find(node.log.state(), cache.spec().id())
                .model()
                .address();
        String before = address.get();
        assertThat(before).isNotNull();

        first.disconnect();
        second.disconnect();
        node = node.restoredFrom(state);
        node.probes = this::probe;
        node.time.advance(Duration.ofSeconds(5));
        hostOf(cache.primary()).connectTo(node);
        node.time.advance(Duration.ofSeconds(30));
        assertThat(address.get()).isNull();

        pass();
        assertThat(address.get()).isEqualTo(before);
    }

    @Test
    void noSnapshotIsTakenOfACopyThatMayHaveBeenReplaced() {
        first.disconnect();
        second.disconnect();
        node = node.restoredFrom(backup);
        node.probes = this::probe;
        node.time.advance(Duration.ofSeconds(5));

        assertThatThrownBy(() -> rds().createDBSnapshot(
                                r -> r.dbInstanceIdentifier("shop").dbSnapshotIdentifier("early")))
                .hasMessageContaining("which copy has the newest data");
        assertThatThrownBy(() -> rds().deleteDBInstance(
                                r -> r.dbInstanceIdentifier("shop").finalDBSnapshotIdentifier("last")))
                .hasMessageContaining("There can be no final snapshot");

        first.connectTo(node);
        second.connectTo(node);
        pass();
        assertThat(rds().createDBSnapshot(r -> r.dbInstanceIdentifier("shop").dbSnapshotIdentifier("late"))
                        .dbSnapshot()
                        .status())
                .isIn("creating", "available");
    }

    @Test
    void aCacheKeepsItsDataWhileNoWorkerCouldStartItAnew() {
        deleteDatabase();
        node.client(ElastiCacheClient.builder())
                .createCacheCluster(r -> r.cacheClusterId("sessions")
                        .engine("redis")
                        .cacheNodeType("cache.t4g.micro")
                        .numCacheNodes(1));
        pass();
        Supplier<ServerCopy> primary = () -> new ServerView(
                        node.log.state(),
                        new CacheState().specs(node.log.state()).findFirst().orElseThrow())
                .primary();
        String volume = primary.get().volumeId();

        first.disconnect();
        second.disconnect();
        pass();
        pass();

        assertThat(primary.get().worker().lost()).isTrue();
        assertThat(primary.get().volumeId()).isEqualTo(volume);

        otherThan(hostOf(primary.get())).connectTo(node);
        node.time.advance(Duration.ofSeconds(40));
        assertThat(primary.get().volumeId()).isEqualTo(volume);
        pass();
        assertThat(primary.get().volumeId()).isNotEqualTo(volume);
    }

    @Test
    void aCacheGetsItsAddressOnceTheWorkerOfItsReplicaIsLost() {
        deleteDatabase();
        node.client(ElastiCacheClient.builder())
                .createReplicationGroup(r -> r.replicationGroupId("sessions")
                        .replicationGroupDescription("sessions")
                        .engine("valkey")
                        .cacheNodeType("cache.t4g.micro")
                        .numCacheClusters(2)
                        .automaticFailoverEnabled(true));
        pass();
        State state = node.log.state();
        var cache =
                new ServerView(state, new CacheState().specs(state).findFirst().orElseThrow());

        first.disconnect();
        second.disconnect();
        node = node.restoredFrom(state);
        node.probes = this::probe;
        node.time.advance(Duration.ofSeconds(5));
        hostOf(cache.primary()).connectTo(node);
        pass();
        pass();

        assertThat(ServiceName.TYPE
                        .find(node.log.state(), cache.spec().id())
                        .model()
                        .address())
                .isEqualTo(cache.primary().address());
    }

    @Test
    void aCacheThatWaitsForAReplicaNamesItsWorker() {
        deleteDatabase();
        ElastiCacheClient caches = node.client(ElastiCacheClient.builder());
        caches.createReplicationGroup(r -> r.replicationGroupId("sessions")
                .replicationGroupDescription("sessions")
                .engine("valkey")
                .cacheNodeType("cache.t4g.micro")
                .numCacheClusters(2)
                .automaticFailoverEnabled(true));
        pass();
        State state = node.log.state();
        FakeVolumeWorker host = hostOf(
                new ServerView(state, new CacheState().specs(state).findFirst().orElseThrow()).primary());

        otherThan(host).disconnect();
        host.disk.clear();
        host.report();
        pass();

        assertThat(caches.describeEvents().events().getFirst().message())
                .contains("--container-instance " + otherThan(host).id);
    }
}
