package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Policy;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ClusterCommand;
import io.gantry.control.services.ecs.core.command.ConfirmLease;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.DisconnectPolicy;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Taggable;
import io.gantry.control.services.ecs.core.state.Task;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which tasks are fenced, and how that changes while they run. */
class FencingTest {
    private static final Policy ALL = Policy.DEFAULT;
    private static final Policy AUTO = ALL.withSelectiveFencing(true);
    private static final Policy KEEP_RETURNED = new Policy(3_600_000, 15_000, 60_000, true);
    private static final Map<String, String> LEASES = Map.of("gantry.capability.lease", "");

    private CoreFixture fixture = new CoreFixture(5);
    private ServiceDriver driver = new ServiceDriver(fixture);
    private WorkerId first = fixture.worker(4096, 4096, LEASES);

    private void configure(Policy policy) {
        applyAtHome(new Command.SetPolicy(policy));
    }

    private void applyAtHome(Command command) {
        fixture.setState(
                ClusterState.of(Transitions.apply(fixture.globalState().state(), command, fixture.time.nowMillis())
                        .state()));
    }

    private void create(int count, int maximumPercent, Map<String, String> tags) {
        fixture.createService(
                fixture.definition("app", CoreFixture.SMALL),
                count,
                spec -> spec.deploymentConfiguration(
                        each -> each.minimumHealthyPercent(0).maximumPercent(maximumPercent)),
                CoreFixture.WEB,
                tags);
        driver.converge();
    }

    private void scale(int count) {
        fixture.updateService(fixture.service().primary().taskDefinition(), count, false);
        driver.converge();
    }

    private void tag(Taggable.Kind kind, String name, Map<String, String> tags) {
        fixture.apply(new ClusterCommand.TagResource(new Taggable(kind, name), CoreFixture.tags(tags)));
    }

    private static Map<String, String> tags(String text) {
        return text == null
                ? Map.of()
                : Arrays.stream(text.split(" "))
                        .map(each -> each.split("="))
                        .collect(Collectors.toMap(pair -> "gantry:" + pair[0], pair -> pair[1]));
    }

    private Task task() {
        return driver.wanted().getFirst();
    }

    private Reply confirm(long request) {
        return fixture.apply(
                new ConfirmLease(task().id(), request, fixture.machine(first).session()));
    }

    private void loseFirst() {
        long session = fixture.machine(first).session();
        fixture.apply(new InstanceCommand.DisconnectWorker(first, session, 15_000));
        fixture.apply(new InstanceCommand.LoseWorker(first, session, 60_000));
    }

    private void announceRestart() {
        registerAgain(Map.of("gantry.capability.lease", "", "gantry.restarting", ""));
    }

    private void registerAgain(Map<String, String> attributes) {
        fixture.apply(new InstanceCommand.RegisterWorker(
                first,
                true,
                fixture.machine(first).cluster(),
                attributes,
                List.of(),
                fixture.machine(first).total(),
                List.of(),
                null,
                List.of()));
    }

    @ParameterizedTest
    @CsvSource({
        "fencing=off, , 300",
        "fencing=on, , 60",
        "lost-after=10m fencing=off, , 600",
        "lost-after=10s fencing=off, , 10",
        "lost-after=60s fencing=off, , 60",
        "fencing=off, lost-after=1h, 300",
        "fencing=off, lost-after=never, 300",
        "fencing=off, lost-after=10s, 60"
    })
    void aRestartDelaysTheLossOfUnfencedTasks(String ownTags, String laterTags, long seconds) {
        configure(AUTO);
        create(2, 200, tags(ownTags));
        tag(Taggable.Kind.CLUSTER, fixture.machine(first).cluster(), tags(laterTags));
        announceRestart();
        assertThat(Losses.tasks(fixture.globalState(), fixture.machine(first), seconds * 1_000 - 1))
                .isEmpty();
        assertThat(Losses.tasks(fixture.globalState(), fixture.machine(first), seconds * 1_000))
                .hasSize(2);
    }

    @Test
    void aFencedTaskIsLostAloneDuringARestart() {
        configure(AUTO);
        create(1, 200, Map.of());
        Task unfenced = task();
        var single = new ServiceKey(CoreFixture.WEB.cluster(), "single");
        fixture.createService(fixture.definition("single", CoreFixture.SMALL), 1, _ -> {}, single, tags("fencing=on"));
        fixture.apply(
                Reconciler.next(fixture.state(), fixture.state().services().get(single), fixture.ids, fixture.random));
        assertThat(fixture.globalState().aliveOn(first)).hasSize(2);
        announceRestart();
        loseFirst();
        assertThat(fixture.globalState().aliveOn(first)).containsExactly(unfenced);
        assertThat(fixture.machine(first).lost()).isFalse();

        fixture.apply(
                new InstanceCommand.LoseWorker(first, fixture.machine(first).session(), 300_000));
        assertThat(fixture.globalState().aliveOn(first)).singleElement().matches(Task::lost);
        assertThat(fixture.machine(first).lost()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"299, false, false", "301, false, true", "299, true, false", "301, true, true"})
    void anAnnouncementWithoutARestartExpires(long seconds, boolean registers, boolean lost) {
        configure(AUTO);
        announceRestart();
        if (registers) {
            registerAgain(LEASES);
        }
        fixture.time.advance(Duration.ofSeconds(seconds));
        loseFirst();
        assertThat(fixture.machine(first).lost()).isEqualTo(lost);
    }

    @Test
    void aClustersTagLimitsARestart() {
        configure(AUTO);
        tag(Taggable.Kind.CLUSTER, fixture.machine(first).cluster(), tags("lost-after=60s"));
        announceRestart();
        loseFirst();
        assertThat(fixture.machine(first).lost()).isTrue();
    }

    @Test
    void aTaskKeepsItsExtraTimeUntilItsLeaseIsConfirmed() {
        configure(AUTO);
        create(1, 200, Map.of());
        announceRestart();
        tag(Taggable.Kind.CLUSTER, fixture.machine(first).cluster(), tags("fencing=on"));
        assertThat(task().loss().leaseRequest()).isPositive();
        loseFirst();
        assertThat(task().lost()).isFalse();
    }

    @Test
    void belowLevelThreeARestartDelaysNothing() {
        fixture = new CoreFixture(5, null, FeatureLevel.V2);
        first = fixture.worker(4096, 4096, LEASES);
        announceRestart();
        loseFirst();
        assertThat(fixture.machine(first).lost()).isTrue();
        registerAgain(LEASES);
        assertThat(fixture.machine(first).attributes()).isEqualTo(LEASES);
    }

    @Test
    void aRestartIsOverdueAfterTheUsualDelay() {
        configure(AUTO);
        WorkerId id = fixture.worker(1, 1, Map.of("gantry.capability.lease", "", "gantry.restarting", ""));
        long due = fixture.time.nowMillis() + 60_000;
        assertThat(Losses.isRestartOverdue(fixture.globalState(), fixture.machine(id), due))
                .isFalse();
        fixture.apply(
                new InstanceCommand.DisconnectWorker(id, fixture.machine(id).session()));
        assertThat(Losses.isRestartOverdue(fixture.globalState(), fixture.machine(id), due - 1_000))
                .isFalse();
        assertThat(Losses.isRestartOverdue(fixture.globalState(), fixture.machine(id), due + 1_000))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "auto, 1, 200, , , false",
        "auto, 1, 199, , , true",
        "auto, 2, 100, , , false",
        "auto, 2, 200, volume-lost=latest-snapshot, , true",
        "auto, 2, 200, volume-lost=wait, , false",
        "auto, 2, 200, lost-after=30s, , true",
        "auto, 2, 200, , lost-after=30s, true",
        "auto, 2, 200, lost-after=30s fencing=off, , false",
        "auto, 1, 100, fencing=off, , false",
        "auto, 2, 200, fencing=on, , true",
        "auto, 2, 200, , fencing=on, true",
        "auto, 2, 200, fencing=off, fencing=on, false",
        "all, 2, 200, , , true",
        "all, 2, 200, fencing=off, , false",
        "keep-returned, 1, 100, lost-after=30s, , false",
        "keep-returned, 2, 200, volume-lost=latest-snapshot, , true",
        "keep-returned, 2, 200, fencing=on, , true"
    })
    void onlyTheListedCasesAreFenced(
            String mode, int count, int maximumPercent, String ownTags, String clusterTags, boolean fenced) {
        configure(
                Map.of("auto", AUTO, "all", ALL, "keep-returned", KEEP_RETURNED).get(mode));
        tag(Taggable.Kind.CLUSTER, CoreFixture.CLUSTER, tags(clusterTags));
        create(count, maximumPercent, tags(ownTags));

        assertThat(driver.wanted())
                .hasSize(count)
                .allMatch(task -> task.loss().kept() != fenced && task.loss().wantsLease() == fenced);
    }

    @Test
    void tasksThatCanStillBeLostKeepTheirLeasesWhenTheDelayBecomesNever() {
        configure(AUTO);
        tag(Taggable.Kind.CLUSTER, CoreFixture.CLUSTER, tags("lost-after=30s"));
        create(2, 200, Map.of());

        tag(Taggable.Kind.CLUSTER, CoreFixture.CLUSTER, tags("lost-after=never"));
        assertThat(driver.wanted()).hasSize(2).noneMatch(task -> task.loss().kept());

        tag(Taggable.Kind.CLUSTER, CoreFixture.CLUSTER, tags("fencing=off"));
        assertThat(driver.wanted()).noneMatch(task -> task.loss().wantsLease());
    }

    @Test
    void aDaemonOnOneWorkerIsNotFenced() {
        configure(AUTO);
        fixture.createService(
                fixture.definition("app", CoreFixture.SMALL),
                0,
                spec -> spec.schedulingStrategy("DAEMON")
                        .deploymentConfiguration(
                                each -> each.minimumHealthyPercent(0).maximumPercent(100)),
                CoreFixture.WEB);
        driver.converge();

        assertThat(task().loss().wantsLease()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradeTakesTheLeasesOfRunningTasksAway(boolean otherRegion) {
        fixture = new CoreFixture(
                5, otherRegion ? new AccountRegion("123456789012", "eu-west-1") : null, FeatureLevel.V2);
        driver = new ServiceDriver(fixture);
        first = fixture.worker(4096, 4096, LEASES);
        create(2, 200, Map.of());
        List<TaskId> before = driver.wanted().stream().map(Task::id).toList();
        assertThat(driver.wanted()).allMatch(task -> task.loss().wantsLease());

        applyAtHome(new Command.RaiseLevel(FeatureLevel.LATEST.number()));
        configure(AUTO);
        driver.converge();

        assertThat(driver.wanted())
                .noneMatch(task -> task.loss().wantsLease())
                .map(Task::id)
                .isEqualTo(before);
    }

    @Test
    void aServiceThatShrinksToOneTaskIsFencedOnceItsWorkerConfirms() {
        configure(AUTO);
        create(2, 100, Map.of());
        scale(1);
        assertThat(task().loss().wantsLease()).isTrue();
        assertThat(task().loss().kept()).isTrue();

        confirm(task().loss().leaseRequest());
        assertThat(task().loss()).isEqualTo(new DisconnectPolicy(60_000, false));

        scale(2);
        assertThat(driver.wanted()).noneMatch(task -> task.loss().wantsLease());
    }

    @Test
    void aConfirmationOfAnEarlierRequestOrSessionIsRejected() {
        configure(AUTO);
        create(1, 200, Map.of());
        tag(Taggable.Kind.CLUSTER, CoreFixture.CLUSTER, tags("fencing=on"));
        long earlier = task().loss().leaseRequest();
        tag(Taggable.Kind.SERVICE, CoreFixture.WEB.toString(), tags("fencing=off"));
        tag(Taggable.Kind.SERVICE, CoreFixture.WEB.toString(), tags("fencing=on"));
        assertThat(confirm(earlier)).isInstanceOf(Reply.Refused.class);

        fixture.apply(new InstanceCommand.DisconnectWorker(
                first, fixture.machine(first).session()));
        assertThat(confirm(task().loss().leaseRequest())).isInstanceOf(Reply.Refused.class);
        assertThat(task().loss().kept()).isTrue();
    }

    @Test
    void lostTasksAreReplacedAndStayStoppedWhenTheirWorkerReturns() {
        configure(AUTO);
        create(2, 100, Map.of());
        WorkerId second = fixture.worker(4096, 4096, LEASES);

        loseFirst();
        driver.converge();
        fixture.connect(first);

        assertThat(driver.wanted()).hasSize(2).allMatch(task -> task.worker().equals(second));
        assertThat(fixture.state().aliveOn(first)).isEmpty();
    }

    @Test
    void aLostTaskThatIsNoLongerNeededDoesNotWaitForItsWorker() {
        configure(AUTO);
        create(3, 200, Map.of());
        loseFirst();
        driver.converge();
        assertThat(driver.wanted()).hasSize(3).allMatch(Task::lost);

        scale(2);
        assertThat(fixture.state().aliveOn(first)).hasSize(2);
        fixture.apply(new TaskCommand.StopTask(task().id(), "UserInitiated", "test"));
        assertThat(fixture.state().aliveOn(first)).hasSize(1);
        fixture.apply(new ServiceCommand.DeleteService(CoreFixture.WEB, true));
        assertThat(fixture.state().aliveOn(first)).isEmpty();
        assertThat(fixture.service().status()).isEqualTo(Service.LifeStatus.INACTIVE);
        StateInvariants.check(fixture.state());
    }
}
