package io.gantry.control.services.elasticache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.Supervision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.elasticache.ElastiCacheClient;
import software.amazon.awssdk.services.elasticache.model.CacheCluster;
import software.amazon.awssdk.services.elasticache.model.CreateReplicationGroupRequest;
import software.amazon.awssdk.services.elasticache.model.ReplicationGroup;

/** Replicas and snapshots on fake workers. The test gives the reports of the engines. */
final class ElastiCacheTest {
    private static final String SERVING = "ready=true keys=5";
    private static final String RECEIVING = SERVING + " following=true receiving=true reaches_primary=true";
    private static final String CUT_OFF = SERVING + " following=true";

    private final TestNode node = new TestNode();
    private final ElastiCacheClient caches = node.client(ElastiCacheClient.builder());
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final FakeVolumeWorker.Site site = new FakeVolumeWorker.Site();
    private final List<FakeVolumeWorker> workers = new ArrayList<>();
    private int ports;

    ElastiCacheTest() {
        ecs.createCluster(r -> r.clusterName("default"));
    }

    private void addWorkers(int count) {
        for (int i = 0; i < count; i++) {
            var worker = new FakeVolumeWorker(
                    node, site, 100, "ecs.capability.container-restart-policy", "ecs.capability.container-ordering");
            workers.add(worker);
            node.submit(new InstanceCommand.PutAttributes(List.of(
                    new InstanceCommand.NamedAttribute(worker.id, VpcNetwork.MODE_ATTRIBUTE, "enforced"),
                    new InstanceCommand.NamedAttribute(
                            worker.id, VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2.1:" + ++ports))));
        }
    }

    private void request(String name, Consumer<CreateReplicationGroupRequest.Builder> more) {
        caches.createReplicationGroup(r -> more.accept(
                r.replicationGroupId(name).replicationGroupDescription("d").cacheNodeType("cache.t3.micro")));
    }

    private void create(int workers, Consumer<CreateReplicationGroupRequest.Builder> more) {
        addWorkers(workers);
        request("c", more);
        settle();
    }

    private void settle() {
        for (int i = 0; i < 6; i++) {
            pass(20);
            round(0, SERVING, RECEIVING, RECEIVING, RECEIVING);
        }
        assertThat(group().status()).isEqualTo("available");
    }

    private void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    private ServerView server() {
        return TestCaches.servers(node).getFirst();
    }

    /** One round of probes, with the reports of the primary, the standby and further replicas. */
    private void round(int downSeconds, String... texts) {
        Roles roles = server().server().roles();
        var reports = new HashMap<Integer, Report>();
        for (int i = 0; i < roles.members().size(); i++) {
            reports.put(
                    roles.members().get(i),
                    texts[i].isEmpty()
                            ? Report.NONE
                            : Report.parse(texts[i].replace(' ', '\n') + "\nconfigured="
                                    + server().server().stamp()));
        }
        var seen = new Observation(
                reports.get(roles.primary()),
                reports.getOrDefault(roles.standby(), Report.NONE),
                downSeconds * 1_000L,
                0,
                reports);
        Command next = Supervision.next(server(), seen, null, node.time.nowMillis());
        if (next != null) {
            node.submit(next);
        }
    }

    private ReplicationGroup group() {
        return caches.describeReplicationGroups(r -> r.replicationGroupId("c"))
                .replicationGroups()
                .getFirst();
    }

    private List<String> roles() {
        return group().nodeGroups().getFirst().nodeGroupMembers().stream()
                .map(each -> each.cacheClusterId() + ' ' + each.currentRole())
                .toList();
    }

    private List<String> snapshots() {
        return caches.describeSnapshots().snapshots().stream()
                .map(each -> each.snapshotSource() + ' ' + each.snapshotStatus())
                .toList();
    }

    @Test
    void rejectsWhatCannotWork() {
        addWorkers(1);
        Map.<String, Consumer<CreateReplicationGroupRequest.Builder>>of(
                        "at least one replica", r -> r.automaticFailoverEnabled(true),
                        "needs AutomaticFailoverEnabled",
                                r -> r.numCacheClusters(2).multiAZEnabled(true),
                        "two workers",
                                r -> r.numCacheClusters(2)
                                        .automaticFailoverEnabled(true)
                                        .multiAZEnabled(true),
                        "0 to 5 replicas", r -> r.replicasPerNodeGroup(6),
                        "one more than", r -> r.numCacheClusters(2).replicasPerNodeGroup(2),
                        "0 to 35", r -> r.snapshotRetentionLimit(36),
                        "SnapshotWindow", r -> r.snapshotRetentionLimit(1).snapshotWindow("3am"),
                        "Snapshot missing not found", r -> r.snapshotName("missing"))
                .forEach((text, more) ->
                        assertThatThrownBy(() -> request("c", more)).hasMessageContaining(text));
        assertThat(caches.describeCacheClusters().cacheClusters()).isEmpty();
    }

    @Test
    void aSilentPrimaryIsReplacedUnlessItsStandbyReachesIt() {
        create(2, r -> r.numCacheClusters(2).automaticFailoverEnabled(true).multiAZEnabled(true));
        assertThat(server().standby().worker()).isNotEqualTo(server().primary().worker());

        round(60, "", RECEIVING);
        round(3, "", CUT_OFF);
        round(60, "", "ready=true keys=0");
        assertThat(roles()).containsExactly("c-001 primary", "c-002 replica");

        round(7, "", CUT_OFF);
        assertThat(roles()).containsExactly("c-001 replica", "c-002 primary");
    }

    @Test
    void anEmptyPrimaryWaitsForAReplicaWithData() {
        create(2, r -> r.numCacheClusters(3));
        round(60, "", CUT_OFF, CUT_OFF);
        round(60, "empty=true", "ready=true keys=0", "");
        assertThat(roles()).contains("c-001 primary");
        assertThat(caches.describeEvents().events().getFirst().message()).contains("waits for a replica");

        round(60, "empty=true", "ready=true keys=0 offset=9", SERVING);
        assertThat(roles()).contains("c-003 primary");
    }

    @Test
    void aStaleReplicaDoesNotWinWhileTheStandbyMayAnswer() {
        create(2, r -> r.numCacheClusters(3));
        round(1, "empty=true", "", CUT_OFF);
        assertThat(roles()).contains("c-001 primary");
        assertThat(group().status()).isNotEqualTo("available");
        round(3, "empty=true", CUT_OFF + " offset=9", CUT_OFF + " offset=1");
        assertThat(roles()).contains("c-002 primary");
    }

    @Test
    void aSnapshotThatHangsDelaysAFailoverOnlyForAsLongAsItMayFreeze() {
        create(2, r -> r.numCacheClusters(2).automaticFailoverEnabled(true));
        workers.forEach(worker -> worker.holdsJobs = true);
        caches.createSnapshot(r -> r.replicationGroupId("c").snapshotName("s"));
        pass(10);
        round(60, "", CUT_OFF);
        assertThat(roles()).contains("c-001 primary");
        round(91, "", CUT_OFF);
        assertThat(roles()).contains("c-002 primary");
    }

    @Test
    void aCacheStartsEmptyOnlyOnceItsReplicasWorkerIsAwayAndAnotherIsThere() {
        create(2, r -> r.numCacheClusters(2).automaticFailoverEnabled(true).multiAZEnabled(true));
        round(601, "empty=true", "");
        assertThat(server().server().roles().primary())
                .as("while the replica's worker is connected")
                .isEqualTo(1);
        workers.forEach(FakeVolumeWorker::disconnect);
        pass(700);
        round(700, "empty=true", "");
        assertThat(server().server().roles().primary()).as("while no worker is").isEqualTo(1);

        addWorkers(1);
        round(701, "empty=true", "");
        assertThat(server().server().roles().primary()).isEqualTo(3);
        assertThat(server().server().initialized()).isFalse();
    }

    @Test
    void aDrainHandsOverFirst() {
        create(3, r -> r.numCacheClusters(2));
        var task = server().primary().task().id();
        ecs.updateContainerInstancesState(
                r -> r.containerInstances(server().primary().worker().id().toString())
                        .status("DRAINING"));
        pass(60);
        assertThat(server().primary().task().id()).isEqualTo(task);
        assertThat(server().primary().task().wanted()).isTrue();

        round(0, SERVING, RECEIVING);
        assertThat(roles()).contains("c-002 primary");
    }

    @Test
    void nodesComeAndGoButThePrimaryStays() {
        create(1, r -> r.numCacheClusters(2).automaticFailoverEnabled(true));
        caches.testFailover(r -> r.replicationGroupId("c").nodeGroupId("0001"));
        settle();
        caches.increaseReplicaCount(
                r -> r.replicationGroupId("c").newReplicaCount(2).applyImmediately(true));
        settle();
        assertThat(roles()).containsExactly("c-001 replica", "c-002 primary", "c-003 replica");
        assertThatThrownBy(() -> caches.decreaseReplicaCount(
                        r -> r.replicationGroupId("c").replicasToRemove("c-002").applyImmediately(true)))
                .hasMessageContaining("not a replica");

        caches.modifyReplicationGroup(r -> r.replicationGroupId("c").automaticFailoverEnabled(false));
        caches.decreaseReplicaCount(
                r -> r.replicationGroupId("c").newReplicaCount(0).applyImmediately(true));
        settle();
        assertThat(roles()).containsExactly("c-002 primary");
        assertThat(server().server().roles().members()).containsExactly(2);

        caches.deleteReplicationGroup(r -> r.replicationGroupId("c"));
        pass(120);
        assertThat(caches.describeCacheClusters().cacheClusters()).isEmpty();
    }

    @Test
    void dailySnapshotsEndWithTheCacheAndAFinalOneIsRestored() {
        create(1, r -> r.cacheNodeType("cache.t3.small").snapshotRetentionLimit(1));
        pass(10);
        assertThat(snapshots()).containsExactly("automated available");

        TestCaches.makeAvailable(node);
        caches.deleteReplicationGroup(r -> r.replicationGroupId("c").finalSnapshotIdentifier("last"));
        assertThatThrownBy(() -> request("d", r -> r.snapshotName("last")))
                .hasMessageContaining("its status is creating");
        pass(120);
        assertThat(caches.describeCacheClusters().cacheClusters()).isEmpty();
        assertThat(snapshots()).containsExactly("manual available");

        assertThatThrownBy(() -> request("c", r -> r.snapshotName("last"))).hasMessageContaining("at least the memory");
        request("c", r -> r.snapshotName("last").cacheNodeType(null));
        pass(30);
        round(60, "empty=true");
        assertThat(group().status()).isEqualTo("create-failed");
        assertThat(server().server().roles().primary()).isEqualTo(1);
    }

    @Test
    void returnsTheMaintenanceWindowInLowerCase() {
        addWorkers(1);
        assertThat(caches.createCacheCluster(r -> r.cacheClusterId("c")
                                .engine("Redis")
                                .cacheNodeType("cache.t3.micro")
                                .numCacheNodes(1)
                                .preferredMaintenanceWindow("Sun:05:00-Sun:09:00"))
                        .cacheCluster())
                .extracting(CacheCluster::engine, CacheCluster::preferredMaintenanceWindow)
                .containsExactly("redis", "sun:05:00-sun:09:00");
    }
}
