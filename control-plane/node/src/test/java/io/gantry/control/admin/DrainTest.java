package io.gantry.control.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.VpcNetwork;
import io.gantry.control.TestNode;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.operator.OperatorCall;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ecs.agent.FakeVolumeWorker;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.engines.core.Observation;
import io.gantry.control.services.engines.core.Report;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.engines.plan.ServerDrains;
import io.gantry.control.services.engines.plan.Supervision;
import io.gantry.control.services.rds.TestServers;
import io.gantry.control.services.rds.core.Backups;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import io.gantry.control.services.rds.core.RdsState;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.EcsClient;
import software.amazon.awssdk.services.rds.RdsClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/** Drains of workers with databases, in several regions. Each worker has 8 GiB. */
final class DrainTest {

    private static final String HOME = "us-east-1";
    private static final String WEST = "eu-west-1";

    private final TestNode node = new TestNode();
    private final EcsClient ecs = node.client(EcsClient.builder());
    private final FakeVolumeWorker.Site site = new FakeVolumeWorker.Site();
    private final DrainReport report =
            new DrainReport(new ServerDrains(List.of(new DatabaseLifecycle())), new Random(1));

    private int ports;

    DrainTest() {
        ecs.createCluster(r -> r.clusterName("default"));
    }

    private FakeVolumeWorker worker(int capacityGib, String architecture) {
        var worker = new FakeVolumeWorker(
                node,
                site,
                capacityGib,
                "ecs.capability.container-restart-policy",
                "ecs.capability.container-ordering");
        node.submit(new InstanceCommand.PutAttributes(List.of(
                new InstanceCommand.NamedAttribute(worker.id, VpcNetwork.MODE_ATTRIBUTE, "enforced"),
                new InstanceCommand.NamedAttribute(worker.id, VpcNetwork.TUNNEL_ATTRIBUTE, "192.0.2.1:" + ++ports),
                new InstanceCommand.NamedAttribute(worker.id, "ecs.cpu-architecture", architecture))));
        return worker;
    }

    private FakeVolumeWorker worker() {
        return worker(100, "x86_64");
    }

    private void enlarge(FakeVolumeWorker worker) {
        node.submit(new InstanceCommand.PutAttributes(
                List.of(new InstanceCommand.NamedAttribute(worker.id, "gantry.ebs.capacity-gib", "100"))));
    }

    private RdsClient rds(String region) {
        return node.client(RdsClient.builder(), region, TestNode.ACCOUNT);
    }

    private void create(String region, String name, String size, boolean multiAz) {
        rds(region)
                .createDBInstance(r -> r.dbInstanceIdentifier(name)
                        .engine("postgres")
                        .dbInstanceClass("db.t3." + size)
                        .allocatedStorage(20)
                        .multiAZ(multiAz)
                        .backupRetentionPeriod(0)
                        .publiclyAccessible(false)
                        .masterUsername("app")
                        .masterUserPassword("correct-horse"));
        pass(50);
    }

    private void pass(int seconds) {
        node.time.advance(Duration.ofSeconds(seconds));
    }

    private void drain(FakeVolumeWorker worker) {
        ecs.updateContainerInstancesState(
                r -> r.containerInstances(worker.id.toString()).status("DRAINING"));
    }

    private JsonNode ask(OperatorCall call, FakeVolumeWorker worker) {
        return call.answer(
                JsonNodeFactory.instance.objectNode().put("action", "drain").put("worker", worker.id.toString()));
    }

    private static List<String> sentences(JsonNode reply) {
        return reply.path("left")
                .valueStream()
                .map(each ->
                        each.path("name").asString() + " " + each.path("status").asString())
                .toList();
    }

    private List<String> left(FakeVolumeWorker worker) {
        return sentences(ask(new DrainStatus(node.context.replica(), report), worker));
    }

    private JsonNode plan(FakeVolumeWorker worker) {
        return ask(new PlanCall(node.context.replica(), node.context.ids(), report), worker);
    }

    private static List<String> planned(JsonNode plan, String what) {
        return plan.path("steps")
                .valueStream()
                .flatMap(step -> step.path(what).valueStream())
                .map(each -> each.path("name").asString())
                .toList();
    }

    private List<Task> running(FakeVolumeWorker worker) {
        return node.log
                .state()
                .everywhere()
                .flatMap(state -> ClusterState.of(state).aliveOn(worker.id))
                .filter(Task::wanted)
                .toList();
    }

    @Test
    void aDatabaseOfAnotherRegionStaysUntilItHasAPlaceAndIsThenWaitedFor() {
        var old = worker();
        create(WEST, "shop", "micro", false);
        List<Task> before = running(old);
        String name = "database shop (account " + TestNode.ACCOUNT + ", eu-west-1)";
        assertThat(sentences(plan(old))).singleElement().asString().startsWith(name + " keeps running");

        drain(old);
        pass(300);
        assertThat(running(old)).hasSize(1).isEqualTo(before);
        assertThat(left(old))
                .singleElement()
                .asString()
                .startsWith(name)
                .contains("no other container instance can take it");

        old.holdsJobs = true;
        var next = worker();
        pass(30);
        assertThat(left(old)).containsExactly("volume of " + name + " waits for a snapshot of its data.");

        old.holdsJobs = false;
        old.disconnect();
        old.connect();
        node.time.settle();
        assertThat(left(old)).isEmpty();
        old.crash();
        pass(30);
        assertThat(next.disk.values()).containsExactly("xx");
    }

    @ParameterizedTest
    @CsvSource({"medium,100", "micro,30"})
    void ofDatabasesInTwoRegionsOnlyAsManyStopAsHaveRoom(String size, int capacityGib) {
        var old = worker();
        create(HOME, "first", size, false);
        create(WEST, "second", size, false);
        var next = worker(capacityGib, "x86_64");
        if (size.equals("medium")) {
            create(HOME, "third", size, false);
        }
        int before = running(next).size();
        assertThat(sentences(plan(old))).hasSize(1);

        drain(old);
        pass(120);

        assertThat(running(old)).hasSize(1);
        assertThat(old.disk.values()).as("it has never stopped").containsExactly("x");
        assertThat(running(next)).hasSize(before + 1);
        assertThat(node.log.ecs().workers().get(next.id).claims()).isEmpty();
    }

    @Test
    void noOtherTaskTakesTheRoomOfAMovingDatabaseUntilThatIsDeleted() {
        var old = worker();
        create(WEST, "shop", "large", false);
        var next = worker();
        old.holdsJobs = true;
        drain(old);
        pass(30);

        create(HOME, "late", "micro", false);
        assertThat(running(next)).isEmpty();

        rds(WEST).deleteDBInstance(r -> r.dbInstanceIdentifier("shop").skipFinalSnapshot(true));
        pass(30);
        assertThat(running(next)).hasSize(1);
    }

    @Test
    void aDeadlineOrAnInterruptionSavesAVolumeThatHasNoPlace() {
        var old = worker();
        create(HOME, "shop", "micro", false);
        node.submit(new InstanceCommand.DrainWorker(old.id, 60_000, null));
        pass(50);
        assertThat(running(old)).hasSize(1);
        pass(30);
        assertThat(left(old)).isEmpty();

        var spot = worker();
        pass(60);
        node.submit(new InstanceCommand.InterruptWorker(spot.id, 120_000));
        pass(20);
        assertThat(left(spot)).isEmpty();
        assertThat(site.snapshots.values()).contains("xx");
    }

    @Test
    void aDatabaseAndItsSnapshotsStayOnOneArchitecture() {
        var old = worker(100, "arm64");
        create(HOME, "shop", "micro", false);
        TestServers.initialize(node);
        node.submit(Backups.SNAPSHOTS.start(
                server(), Backups.row(RdsState.DATABASES.find(node.log.state(), "rds:db:shop"), "manual", "copy", 1)));
        var other = worker();
        drain(old);
        pass(120);

        assertThat(other.disk).isEmpty();
        assertThat(running(old)).hasSize(1);
        assertThat(EbsState.snapshotsOf(node.log.state(), server().primary().volumeId()))
                .singleElement()
                .satisfies(row -> assertThat(row.tags()).containsValue("arm64"));

        var same = worker(100, "arm64");
        pass(60);
        assertThat(same.disk.values()).containsExactly("xx");
    }

    @Test
    void aPrimaryWaitsForItsStandbyHandsOverAndThenMoves() {
        var first = worker();
        var second = worker(1, "x86_64");
        create(HOME, "shop", "micro", true);
        enlarge(second);
        supervise("");
        pass(50);
        var third = worker();
        JsonNode plan = plan(first);
        assertThat(planned(plan, "stopped")).containsExactly("the standby of database shop");
        assertThat(planned(plan, "started")).containsExactly("the standby of database shop");
        assertThat(sentences(plan)).isEmpty();

        drain(first);
        pass(60);
        supervise("streaming=true");
        assertThat(left(first)).containsExactly("database shop waits for a standby that is in sync.");
        assertThat(first.disk.values()).containsExactly("x");

        supervise("streaming=true synchronized=true");
        supervise("streaming=true synchronized=true");
        assertThat(server().primary().worker().id()).isEqualTo(second.id);
        pass(30);
        assertThat(left(first)).isEmpty();
        assertThat(second.disk.values()).containsExactly("x");
        assertThat(third.disk.values()).containsExactly("xx");
    }

    @Test
    void commitsDoNotWaitForAStandbyThatMoves() {
        worker();
        var second = worker(1, "x86_64");
        create(HOME, "shop", "micro", true);
        enlarge(second);
        supervise("");
        pass(50);
        supervise("streaming=true");
        supervise("streaming=true synchronized=true");
        assertThat(server().server().roles().replication()).isEqualTo(Roles.Replication.IN_SYNC);

        worker();
        drain(second);
        pass(1);
        supervise("streaming=true synchronized=true");

        assertThat(server().server().roles()).isEqualTo(new Roles(1, 1, 2, 2, Roles.Replication.ASYNCHRONOUS));
    }

    private ServerView server() {
        State state = node.log.state();
        return new ServerView(
                state, new DatabaseLifecycle().specs(state).findFirst().orElseThrow());
    }

    /** Stands in for one round of probes, which fake workers do not answer. */
    private void supervise(String replication) {
        String configured = "\nconfigured=" + server().server().stamp();
        var seen = new Observation(
                Report.parse("ready=true\n" + replication.replace(' ', '\n') + configured),
                Report.parse("following=true" + configured),
                0,
                0);
        Command next = Supervision.next(server(), seen, null, node.time.nowMillis());
        if (next != null) {
            node.submit(next);
        }
    }
}
