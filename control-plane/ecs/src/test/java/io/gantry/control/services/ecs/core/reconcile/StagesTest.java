package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.ServiceDeployment.Status;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.Staging.HookStatus;
import io.gantry.control.services.ecs.core.state.Staging.Stage;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHookStage;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;

/** Tests staged deployments from their start to their completion or rollback. */
class StagesTest {
    private static final int DESIRED = 3;

    private final CoreFixture fixture = new CoreFixture(21);
    private final ServiceDriver driver = new ServiceDriver(fixture);
    private final TaskDefinitionKey first = fixture.definition("web", CoreFixture.SMALL);
    private final List<String> seen = new ArrayList<>();
    private long blue;
    private long green;

    private void begin(Consumer<DeploymentConfiguration.Builder> configuration) {
        fixture.worker(64 * 256, 64 * 128, Map.of());
        fixture.createService(first, DESIRED, 100, 200);
        driver.converge();
        blue = fixture.service().primary().number();
        Service known = fixture.service();
        var configured = DeploymentConfiguration.builder();
        configuration.accept(configured);
        green = fixture.ids.deployment();
        TaskDefinitionKey second = fixture.definition("web", CoreFixture.SMALL);
        fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB,
                known.version(),
                known.spec().toBuilder()
                        .taskDefinition(second.toString())
                        .deploymentConfiguration(configured.build())
                        .build(),
                DESIRED,
                second,
                green));
        recordStage();
    }

    private ServiceDeployment row() {
        return fixture.deploymentOf(green);
    }

    private Staging staging() {
        return Check.present(row().staging(), "staging");
    }

    private int tasks(long revision) {
        Deployment deployment = fixture.service().deployment(revision);
        return deployment == null ? 0 : deployment.running();
    }

    private void recordStage() {
        Staging staging = staging();
        String now = "%s%s %.1f".formatted(staging.back() ? "<" : "", staging.stage(), staging.production());
        if (seen.isEmpty() || !seen.getLast().equals(now)) {
            seen.add(now);
        }
        StateInvariants.check(fixture.state());
    }

    private void work() {
        while (driver.reconcile()) {
            recordStage();
        }
        driver.runAgents();
        recordStage();
    }

    /** Reconciles, reports and advances time until the deployment is over. */
    private void finish() {
        runUntil(null);
    }

    private void runUntil(@Nullable Stage stage) {
        for (int i = 0; i < 3_000 && !row().status().over(); i++) {
            work();
            if (staging().stage() == stage && !staging().back()) {
                return;
            }
            fixture.pass(Duration.ofSeconds(20));
            recordStage();
            if (staging().stage() == stage && !staging().back()) {
                return;
            }
        }
        assertThat(row().status().over()).as("%s", row()).isTrue();
    }

    private void assertAtGreen() {
        assertThat(row().status()).isEqualTo(Status.SUCCESSFUL);
        assertThat(fixture.service().primary().number()).isEqualTo(green);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(tasks(green)).isEqualTo(DESIRED);
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(fixture.service().ongoing()).isNull();
        driver.converge();
        assertThat(fixture.service().steady()).isTrue();
    }

    private void assertAtBlue() {
        assertThat(row().status()).isEqualTo(Status.ROLLBACK_SUCCESSFUL);
        assertThat(fixture.service().primary().number()).isEqualTo(blue);
        assertThat(fixture.service().spec().taskDefinition()).isEqualTo(first.toString());
        assertThat(tasks(blue)).isEqualTo(DESIRED);
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(staging().production()).isZero();
        assertThat(staging().test()).isZero();
        driver.converge();
        assertThat(fixture.service().steady()).isTrue();
    }

    @Test
    void blueGreenGoesThroughAllStagesAndServesAllTheTime() {
        begin(d -> d.strategy(DeploymentStrategy.BLUE_GREEN).bakeTimeInMinutes(10));
        runUntil(Stage.SCALE_UP);
        assertThat(tasks(blue)).isEqualTo(DESIRED);
        runUntil(Stage.BAKE_TIME);
        assertThat(tasks(blue)).isEqualTo(DESIRED);
        assertThat(tasks(green)).isEqualTo(DESIRED);
        long baking = fixture.state().nowMillis();
        runUntil(Stage.CLEAN_UP);
        assertThat(fixture.state().nowMillis() - baking).isBetween(600_000L, 620_000L);
        finish();
        assertAtGreen();
    }

    @ParameterizedTest
    @CsvSource({"LINEAR,4,24", "CANARY,2,12"})
    void trafficMovesInSteps(DeploymentStrategy strategy, int steps, int minutes) {
        begin(d -> {
            d.strategy(strategy);
            if (strategy == DeploymentStrategy.LINEAR) {
                d.linearConfiguration(l -> l.stepPercent(30.0).stepBakeTimeInMinutes(8));
            } else {
                d.canaryConfiguration(c -> c.canaryPercent(2.5).canaryBakeTimeInMinutes(12));
            }
        });
        long begun = fixture.state().nowMillis();
        finish();
        assertAtGreen();
        assertThat(staging().step()).isEqualTo(steps);
        assertThat(fixture.state().nowMillis() - begun).isGreaterThanOrEqualTo(minutes * 60_000L);
        assertThat(seen.stream().filter(each -> each.startsWith("PRODUCTION_TRAFFIC_SHIFT")))
                .containsAnyOf("PRODUCTION_TRAFFIC_SHIFT 30.0", "PRODUCTION_TRAFFIC_SHIFT 2.5");
    }

    private static DeploymentLifecycleHook hook(String type, Stage stage, String action) {
        return DeploymentLifecycleHook.builder()
                .targetType(type)
                .hookTargetArn(type.equals("PAUSE") ? null : "http://localhost/hook")
                .lifecycleStages(DeploymentLifecycleHookStage.fromValue(stage.name()))
                .timeoutConfiguration(t -> t.timeoutInMinutes(60).action(action))
                .build();
    }

    private void beginWith(DeploymentLifecycleHook hook) {
        begin(d -> d.strategy(DeploymentStrategy.CANARY)
                .canaryConfiguration(c -> c.canaryPercent(10.0).canaryBakeTimeInMinutes(1))
                .bakeTimeInMinutes(1)
                .lifecycleHooks(hook));
    }

    private Staging.Hook untilHook() {
        for (int i = 0; i < 500; i++) {
            if (!staging().hooks().isEmpty()) {
                return staging().hooks().getFirst();
            }
            work();
            fixture.pass(Duration.ofSeconds(10));
            recordStage();
        }
        throw new AssertionError("no hook: " + row());
    }

    private void answer(Staging.Hook hook, HookStatus status) {
        fixture.apply(new ServiceCommand.ReportHook(row().key(), hook.id(), status, 30_000, null));
        recordStage();
    }

    private static final String HOOKED = "PRE_SCALE_UP,POST_SCALE_UP,TEST_TRAFFIC_SHIFT,POST_TEST_TRAFFIC_SHIFT,"
            + "PRE_PRODUCTION_TRAFFIC_SHIFT,PRODUCTION_TRAFFIC_SHIFT,"
            + "POST_PRODUCTION_TRAFFIC_SHIFT";

    static List<Stage> hooked() {
        return List.of(HOOKED.split(",")).stream().map(Stage::valueOf).toList();
    }

    @ParameterizedTest
    @MethodSource("hooked")
    void aHookThatFailsBringsEverythingBack(Stage stage) {
        beginWith(hook("AWS_LAMBDA", stage, "ROLLBACK"));
        Staging.Hook hook = untilHook();
        assertThat(staging().stage()).isEqualTo(stage);
        answer(hook, HookStatus.FAILED);
        for (int i = 0; i < 200 && !row().status().over(); i++) {
            staging().hooks().stream()
                    .filter(each -> each.status() == HookStatus.IN_PROGRESS)
                    .forEach(each -> answer(each, HookStatus.SUCCEEDED));
            work();
            fixture.pass(Duration.ofSeconds(10));
        }
        assertAtBlue();
        assertThat(fixture.service().events())
                .anyMatch(event ->
                        event.message().equals("(service web) rolling back to deployment ecs-svc/" + blue + "."));
    }

    @ParameterizedTest
    @MethodSource("hooked")
    void aHookThatIsSatisfiedLetsItGoOn(Stage stage) {
        beginWith(hook("AWS_LAMBDA", stage, "ROLLBACK"));
        for (int i = 0; i < 600 && !row().status().over(); i++) {
            staging().hooks().stream()
                    .filter(each -> each.status() == HookStatus.IN_PROGRESS)
                    .forEach(each -> answer(each, HookStatus.SUCCEEDED));
            work();
            fixture.pass(Duration.ofSeconds(10));
        }
        assertAtGreen();
    }

    @Test
    void aHookThatIsNotDoneIsCalledAgainWithTheSameId() {
        beginWith(hook("AWS_LAMBDA", Stage.PRE_SCALE_UP, "ROLLBACK"));
        Staging.Hook hook = untilHook();
        assertThat(hook.isDue(fixture.state().nowMillis())).isTrue();
        answer(hook, HookStatus.IN_PROGRESS);
        Staging.Hook waiting = staging().hooks().getFirst();
        assertThat(waiting.id()).isEqualTo(hook.id());
        assertThat(waiting.isDue(fixture.state().nowMillis())).isFalse();
        fixture.pass(Duration.ofSeconds(30));
        assertThat(waiting.isDue(fixture.state().nowMillis())).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"AWS_LAMBDA,ROLLBACK", "AWS_LAMBDA,CONTINUE", "PAUSE,ROLLBACK", "PAUSE,CONTINUE"})
    void hooksTimeOut(String type, String action) {
        beginWith(hook(type, Stage.POST_SCALE_UP, action));
        Staging.Hook hook = untilHook();
        fixture.pass(Duration.ofMinutes(59));
        assertThat(staging().hooks()).containsExactly(hook);
        finish();
        if (action.equals("CONTINUE")) {
            assertAtGreen();
        } else {
            assertAtBlue();
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aPauseWaitsForADecision(boolean rollback) {
        beginWith(hook("PAUSE", Stage.POST_TEST_TRAFFIC_SHIFT, "ROLLBACK"));
        Staging.Hook hook = untilHook();
        assertThat(hook.status()).isEqualTo(HookStatus.AWAITING_ACTION);
        assertThat(hook.isDue(fixture.state().nowMillis())).isFalse();
        fixture.apply(new ServiceCommand.ContinueServiceDeployment(row().key(), hook.id(), rollback));
        finish();
        if (rollback) {
            assertAtBlue();
        } else {
            assertAtGreen();
        }
    }

    @ParameterizedTest
    @EnumSource(value = Stage.class, names = "RECONCILE_SERVICE", mode = EnumSource.Mode.EXCLUDE)
    void itCanBeStoppedInEachStage(Stage stage) {
        stopIn(stage);
        assertThat(fixture.apply(new ServiceCommand.StopServiceDeployment(row().key(), true)))
                .isInstanceOf(Reply.Done.class);
        finish();
        assertAtBlue();
    }

    private void stopIn(Stage stage) {
        if (hooked().contains(stage)) {
            beginWith(hook("AWS_LAMBDA", stage, "ROLLBACK").toBuilder()
                    .timeoutConfiguration(t -> t.timeoutInMinutes(5))
                    .build());
            untilHook();
        } else {
            begin(d -> d.strategy(DeploymentStrategy.BLUE_GREEN).bakeTimeInMinutes(5));
            runUntil(stage);
        }
        assertThat(staging().stage()).isEqualTo(stage);
    }

    @Test
    void oneThatIsAbortedBeforeItsScaleUpSaysWhyNoTaskStarts() {
        fixture.worker(64 * 256, 64 * 128, Map.of());
        fixture.createService(
                first,
                DESIRED,
                spec -> spec.deploymentConfiguration(d -> d.strategy(DeploymentStrategy.BLUE_GREEN)
                        .lifecycleHooks(hook("AWS_LAMBDA", Stage.PRE_SCALE_UP, "ROLLBACK"))),
                CoreFixture.WEB,
                Map.of());
        green = fixture.service().primary().number();
        untilHook();
        fixture.apply(new ServiceCommand.StopServiceDeployment(row().key(), false));
        fixture.pass(Duration.ofMinutes(1));
        driver.converge();

        assertThat(driver.wanted()).isEmpty();
        assertThat(fixture.service().events().getFirst().message())
                .contains("unable to start tasks", "ecs-svc/" + green + " was stopped");
    }

    @Test
    void anAbortedOneLeavesBothRevisionsAndTheNextOneBeginsByClearingUp() {
        begin(d -> d.strategy(DeploymentStrategy.BLUE_GREEN).bakeTimeInMinutes(5));
        runUntil(Stage.BAKE_TIME);
        fixture.apply(new ServiceCommand.StopServiceDeployment(row().key(), false));
        fixture.pass(Duration.ofMinutes(1));
        driver.converge();
        assertThat(row().status()).isEqualTo(Status.STOPPED);
        assertThat(tasks(blue)).isEqualTo(DESIRED);
        assertThat(tasks(green)).isEqualTo(DESIRED);
        Task victim = driver.wanted().getFirst();
        assertThat(victim.deployment()).isEqualTo(blue);
        fixture.observe(victim.id(), Task.Status.STOPPED, 1);
        driver.converge();
        assertThat(tasks(blue)).as("what serves is still looked after").isEqualTo(DESIRED);

        TaskDefinitionKey third = fixture.definition("web", CoreFixture.SMALL);
        fixture.updateService(third, DESIRED, true);
        green = fixture.service().primary().number();
        assertThat(staging().stage()).isEqualTo(Stage.RECONCILE_SERVICE);
        finish();
        assertAtGreen();
    }

    @Test
    void withoutAnythingToGoBackToItStallsWhereItIs() {
        fixture.worker(4096, 4096, Map.of());
        fixture.createService(
                first,
                DESIRED,
                d -> d.strategy(DeploymentStrategy.BLUE_GREEN)
                        .bakeTimeInMinutes(1)
                        .lifecycleHooks(hook("AWS_LAMBDA", Stage.POST_SCALE_UP, "ROLLBACK")));
        green = fixture.service().primary().number();
        answer(untilHook(), HookStatus.FAILED);
        assertThat(row().status()).isEqualTo(Status.STOPPED);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.FAILED);
        driver.converge();
        assertThat(tasks(green)).isEqualTo(DESIRED);
    }

    @Test
    void tasksThatNeverComeTimeOutAfterADay() {
        fixture.worker(4096, 4096, Map.of());
        fixture.createService(first, DESIRED, 100, 200);
        driver.converge();
        blue = fixture.service().primary().number();
        TaskDefinitionKey bad = fixture.definition("web", CoreFixture.SMALL);
        driver.breakDefinition(bad);
        Service known = fixture.service();
        green = fixture.ids.deployment();
        fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB,
                known.version(),
                known.spec().toBuilder()
                        .taskDefinition(bad.toString())
                        .deploymentConfiguration(d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(0))
                        .build(),
                DESIRED,
                bad,
                green));
        for (int i = 0; i < 300 && !row().status().over(); i++) {
            work();
            fixture.pass(Duration.ofMinutes(10));
        }
        assertAtBlue();
        assertThat(row().reason()).isEqualTo("The stage SCALE_UP has timed out.");
    }

    @Test
    void scalingReachesBothRevisions() {
        begin(d -> d.strategy(DeploymentStrategy.BLUE_GREEN).bakeTimeInMinutes(30));
        runUntil(Stage.BAKE_TIME);
        fixture.updateService(fixture.service().primary().taskDefinition(), 5, false);
        work();
        work();
        assertThat(tasks(blue)).isEqualTo(5);
        assertThat(tasks(green)).isEqualTo(5);
    }

    @Test
    void anotherDeploymentTakesItsPlace() {
        begin(d -> d.strategy(DeploymentStrategy.BLUE_GREEN).bakeTimeInMinutes(5));
        runUntil(Stage.BAKE_TIME);
        long superseded = green;
        fixture.updateService(fixture.definition("web", CoreFixture.SMALL), DESIRED, true);
        green = fixture.service().primary().number();
        assertThat(fixture.deploymentOf(superseded).status()).isEqualTo(Status.STOPPED);
        assertThat(staging().stage()).isEqualTo(Stage.RECONCILE_SERVICE);
        assertThat(staging().blue()).as("the revision with the traffic").isEqualTo(superseded);
        finish();
        assertAtGreen();
    }

    @Test
    void protectedTasksDelayItsEndButNeverTurnItBack() {
        begin(d -> d.strategy(DeploymentStrategy.BLUE_GREEN).bakeTimeInMinutes(5));
        runUntil(Stage.BAKE_TIME);
        List<TaskId> old = driver.wanted().stream()
                .filter(task -> task.deployment() == blue)
                .map(Task::id)
                .toList();
        fixture.apply(new TaskCommand.ProtectTasks(old, Duration.ofHours(40).toMillis()));
        runUntil(Stage.CLEAN_UP);
        for (int hour = 0; hour < 30; hour++) {
            work();
            fixture.pass(Duration.ofHours(1));
        }
        assertThat(staging().stage()).isEqualTo(Stage.CLEAN_UP);
        assertThat(tasks(blue)).isEqualTo(DESIRED);
        fixture.pass(Duration.ofHours(11));
        finish();
        assertAtGreen();
    }
}
