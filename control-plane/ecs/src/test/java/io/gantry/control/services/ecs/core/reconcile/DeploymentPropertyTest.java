package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand.CommitPlan;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.Staging;
import io.gantry.control.services.ecs.core.state.Staging.HookStatus;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook;
import software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHookStage;
import software.amazon.awssdk.services.ecs.model.DeploymentStrategy;

/** Checks that deployments keep their invariants and terminate, under random strategies and events. */
class DeploymentPropertyTest {
    private static final int STEPS = 250;
    private static final int MAX_PLANS = 30;

    /** So many tasks that each of the percentages here makes a difference. */
    private static final int ENOUGH = 2;

    private CoreFixture fixture = new CoreFixture(0);
    private final Set<TaskDefinitionKey> broken = new HashSet<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16})
    void deploymentsKeepTheRulesAndComeToAnEnd(long seed) {
        fixture = new CoreFixture(seed);
        for (int i = 0; i < 3; i++) {
            fixture.worker(8192, 8192, Map.of());
        }
        fixture.createService(
                fixture.definition("web", CoreFixture.SMALL),
                3,
                spec -> spec.deploymentConfiguration(configuration()),
                CoreFixture.WEB);
        for (int step = 0; step < STEPS; step++) {
            randomStep();
            planUntilQuiet();
            StateInvariants.check(fixture.state());
        }
        broken.clear();
        leaveRoom();
        settle();
        assertEnded();
        update(false);
        settle();
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(fixture.service().deployments()).hasSize(1);
        assertThat(fixture.service().steady()).isTrue();
        assertThat(fixture.service().primary().running())
                .isEqualTo(fixture.service().desiredCount());
    }

    /** With few tasks the percentages may leave no way on, as they do in ECS. */
    private void leaveRoom() {
        if (fixture.service().desiredCount() < ENOUGH) {
            fixture.updateService(fixture.service().primary().taskDefinition(), ENOUGH, false);
        }
    }

    private void assertEnded() {
        Service service = fixture.service();
        assertThat(service.ongoing())
                .as(
                        "%s %s",
                        service,
                        fixture.state().releases().deployments().values().toList())
                .isNull();
        if (service.primary().rollout() == Rollout.COMPLETED) {
            assertThat(service.deployments()).hasSize(1);
            assertThat(service.primary().running()).isEqualTo(service.desiredCount());
            assertThat(service.course().completed()).isEqualTo(service.primary().number());
        } else {
            assertThat(service.primary().stalled()).isTrue();
        }
    }

    private DeploymentConfiguration configuration() {
        var builder = DeploymentConfiguration.builder()
                .minimumHealthyPercent(any(List.of(0, 50, 100)))
                .maximumPercent(any(List.of(150, 200)));
        DeploymentStrategy strategy = any(List.of(
                DeploymentStrategy.ROLLING,
                DeploymentStrategy.ROLLING,
                DeploymentStrategy.BLUE_GREEN,
                DeploymentStrategy.LINEAR,
                DeploymentStrategy.CANARY));
        builder.strategy(strategy);
        if (strategy == DeploymentStrategy.ROLLING) {
            return builder.deploymentCircuitBreaker(
                            b -> b.enable(fixture.random.nextBoolean()).rollback(fixture.random.nextBoolean()))
                    .build();
        }
        return builder.bakeTimeInMinutes(fixture.random.nextInt(3))
                .linearConfiguration(l -> l.stepPercent(35.0).stepBakeTimeInMinutes(1))
                .canaryConfiguration(c -> c.canaryPercent(10.0).canaryBakeTimeInMinutes(1))
                .lifecycleHooks(hook(), hook())
                .build();
    }

    private DeploymentLifecycleHook hook() {
        boolean pause = fixture.random.nextInt(3) == 0;
        return DeploymentLifecycleHook.builder()
                .targetType(pause ? "PAUSE" : "AWS_LAMBDA")
                .hookTargetArn(pause ? null : "http://hook")
                .lifecycleStages(any(List.of(
                        DeploymentLifecycleHookStage.PRE_SCALE_UP,
                        DeploymentLifecycleHookStage.POST_SCALE_UP,
                        DeploymentLifecycleHookStage.POST_TEST_TRAFFIC_SHIFT,
                        DeploymentLifecycleHookStage.PRE_PRODUCTION_TRAFFIC_SHIFT)))
                .timeoutConfiguration(t -> t.timeoutInMinutes(20))
                .build();
    }

    private void randomStep() {
        switch (fixture.random.nextInt(14)) {
            case 0 -> update(fixture.random.nextInt(3) == 0);
            case 1 ->
                fixture.updateService(fixture.service().primary().taskDefinition(), fixture.random.nextInt(6), false);
            case 2 -> stop();
            case 3, 4 -> answer(any(List.of(HookStatus.values())));
            case 5 -> fixture.apply(new TaskCommand.StopTask(anyTask(), "UserInitiated", "enough"));
            case 6, 7, 8 -> fixture.pass(Duration.ofSeconds(fixture.random.nextInt(120)));
            default -> runAgents();
        }
    }

    private void update(boolean bad) {
        Service known = fixture.service();
        TaskDefinitionKey next = fixture.definition("web", CoreFixture.SMALL);
        if (bad) {
            broken.add(next);
        }
        fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB,
                known.version(),
                known.spec().toBuilder()
                        .taskDefinition(next.toString())
                        .deploymentConfiguration(configuration())
                        .build(),
                known.desiredCount(),
                next,
                fixture.ids.deployment()));
    }

    private void stop() {
        ServiceDeployment.Key ongoing = fixture.service().ongoing();
        if (ongoing != null && fixture.random.nextInt(3) == 0) {
            fixture.apply(new ServiceCommand.StopServiceDeployment(ongoing, fixture.random.nextBoolean()));
        }
    }

    private @Nullable Staging staging() {
        ServiceDeployment.Key key = fixture.service().ongoing();
        return key == null
                ? null
                : Check.present(fixture.state().releases().deployments().get(key), key)
                        .staging();
    }

    private void answer(HookStatus status) {
        Staging staging = staging();
        ServiceDeployment.Key key = fixture.service().ongoing();
        if (staging == null || key == null) {
            return;
        }
        for (Staging.Hook hook : staging.hooks()) {
            fixture.apply(
                    hook.pause()
                            ? new ServiceCommand.ContinueServiceDeployment(key, hook.id(), status == HookStatus.FAILED)
                            : new ServiceCommand.ReportHook(key, hook.id(), status, 1_000, null));
        }
    }

    private TaskId anyTask() {
        List<Task> tasks = fixture.state().aliveOf(CoreFixture.WEB).toList();
        return tasks.isEmpty() ? fixture.ids.task() : any(tasks).id();
    }

    private void runAgents() {
        fixture.state()
                .aliveOf(CoreFixture.WEB)
                .filter(_ -> fixture.random.nextBoolean())
                .toList()
                .forEach(this::runAgents);
    }

    private void runAgents(Task task) {
        if (!task.wanted() || task.last() == Status.PENDING) {
            boolean runs = task.wanted() && !broken.contains(task.taskDefinition());
            fixture.observe(task.id(), runs ? Status.RUNNING : Status.STOPPED, null);
        }
    }

    private void planUntilQuiet() {
        for (int plans = 0; plans < MAX_PLANS; plans++) {
            Service service = fixture.service();
            CommitPlan plan = Reconciler.next(fixture.state(), service, fixture.ids, fixture.random);
            if (plan == null) {
                return;
            }
            Service lane = service.byLanes() ? Check.present(Lanes.find(service, plan.lane()), plan) : service;
            ServiceTasks before = ServiceTasks.of(fixture.state(), lane);
            fixture.apply(plan);
            check(before);
        }
        throw new AssertionError(
                "plans without end: " + fixture.service().events().getFirst());
    }

    private void check(ServiceTasks before) {
        Service lane = before.service();
        ServiceTasks after = ServiceTasks.of(fixture.state(), lane);
        assertThat(after.alive()).isLessThanOrEqualTo(Math.max(before.alive(), lane.maximum()));
        int least = Math.min(lane.minimumHealthy(), lane.desiredCount());
        assertThat(after.healthy()).isGreaterThanOrEqualTo(Math.min(before.healthy(), least));
        if (lane.primary().stalled()) {
            assertThat(after.all()
                            .filter(task -> task.deployment() == lane.primary().number())
                            .map(Task::id))
                    .as("a failed one starts nothing")
                    .isSubsetOf(before.all().map(Task::id).toList());
        }
    }

    private void settle() {
        for (int i = 0; i < 400; i++) {
            planUntilQuiet();
            fixture.state().aliveOf(CoreFixture.WEB).toList().forEach(this::runAgents);
            answer(HookStatus.SUCCEEDED);
            fixture.pass(Duration.ofSeconds(30));
            StateInvariants.check(fixture.state());
        }
    }

    private <T> T any(List<T> all) {
        return all.get(fixture.random.nextInt(all.size()));
    }
}
