package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Health;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.DeploymentConfiguration;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

/** Rollouts with broken revisions, observed only through what DescribeTasks and events show. */
class AvailabilityTest {
    enum Program {
        HEALTHY,
        NEVER_HEALTHY,
        CRASHES,
        NEVER_STARTS,
        NEVER_STOPS,
        UNCHECKED
    }

    private final CoreFixture fixture = new CoreFixture(31);
    private final ServiceDriver driver = new ServiceDriver(fixture);
    private final Map<TaskDefinitionKey, Program> programs = new HashMap<>();
    private final TaskDefinitionKey good = revision(Program.HEALTHY);
    private long fewestHealthy = Long.MAX_VALUE;

    @BeforeEach
    void instances() {
        for (int i = 0; i < 4; i++) {
            fixture.worker(8_192, 8_192, Map.of());
        }
    }

    private TaskDefinitionKey revision(Program program) {
        var container = ContainerDefinition.builder().name("main").image("app").essential(true);
        if (program != Program.CRASHES && program != Program.UNCHECKED) {
            container.healthCheck(check -> check.command("CMD", "true"));
        }
        var definition = TaskDefinition.builder().family("web").containerDefinitions(container.build());
        TaskDefinitionKey key = fixture.definition(definition.build(), CoreFixture.SMALL);
        programs.put(key, program);
        return key;
    }

    private void create(String kind, int desired, Consumer<DeploymentConfiguration.Builder> more) {
        var configuration = DeploymentConfiguration.builder();
        if (!kind.equals("DAEMON")) {
            configuration.strategy(kind);
        }
        more.accept(configuration);
        fixture.createService(
                good,
                desired,
                spec -> spec.schedulingStrategy(kind.equals("DAEMON") ? kind : "REPLICA")
                        .deploymentConfiguration(configuration.build()),
                CoreFixture.WEB);
        run(20);
        fixture.pass(Duration.ofHours(1));
        for (int i = 0; i < 12; i++) {
            fixture.pass(Duration.ofHours(1));
            run(2);
        }
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        fewestHealthy = Long.MAX_VALUE;
    }

    private void create(String kind, int desired, int minimum, int maximum) {
        create(kind, desired, d -> d.minimumHealthyPercent(minimum).maximumPercent(maximum));
    }

    private TaskDefinitionKey deploy(Program program) {
        TaskDefinitionKey key = revision(program);
        fixture.updateService(key, fixture.service().desiredCount(), true);
        return key;
    }

    private void run(int seconds) {
        for (int i = 0; i < seconds; i += 2) {
            driver.reconcile();
            driver.reconcile();
            fewestHealthy = Math.min(
                    fewestHealthy,
                    alive().stream()
                            .filter(task -> task.wanted() && task.health() == Health.HEALTHY)
                            .count());
            alive().forEach(this::report);
            fixture.pass(Duration.ofSeconds(2));
            StateInvariants.check(fixture.state());
        }
    }

    private void report(Task task) {
        Program program = programs.get(task.taskDefinition());
        if (!task.wanted()) {
            if (program != Program.NEVER_STOPS) {
                fixture.observe(task.id(), Status.STOPPED, 143);
            }
        } else if (task.last() == Status.PENDING) {
            if (program != Program.NEVER_STARTS) {
                fixture.observe(task.id(), Status.RUNNING, null);
            }
        } else if (program == Program.CRASHES) {
            fixture.observe(task.id(), Status.STOPPED, 1);
        } else if (program == Program.HEALTHY || program == Program.NEVER_STOPS) {
            fixture.report(
                    task.id(),
                    Status.RUNNING,
                    null,
                    new ContainerSeen("main", null, null, null, null, null, null, Health.HEALTHY));
        }
    }

    private List<Task> alive() {
        return fixture.state().aliveOf(CoreFixture.WEB).toList();
    }

    private List<Task> running(TaskDefinitionKey revision) {
        return alive().stream()
                .filter(task -> task.taskDefinition().equals(revision) && task.last() == Status.RUNNING)
                .toList();
    }

    private void assertEvent(String part) {
        assertThat(fixture.service().events())
                .extracting(Service.Event::message)
                .anyMatch(each -> each.contains(part));
    }

    private void assertFixRollsOut() {
        TaskDefinitionKey fixed = deploy(Program.HEALTHY);
        run(60);
        assertThat(running(fixed)).hasSize(fixture.service().desiredCount()).isEqualTo(alive());
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
    }

    @ParameterizedTest
    @CsvSource({"ROLLING,1,100,200,1", "ROLLING,4,100,150,4", "ROLLING,4,50,100,2", "DAEMON,4,50,100,2"})
    void healthyTasksOutliveASupersededRevisionThatNeverPassed(
            String kind, int desired, int minimum, int maximum, int kept) {
        create(kind, desired, minimum, maximum);
        for (int i = 0; i < 3; i++) {
            deploy(Program.NEVER_HEALTHY);
            run(60);
        }
        assertThat(running(good)).hasSize(kept);
        assertFixRollsOut();
        assertThat(fewestHealthy).isEqualTo(kept);
    }

    @Test
    void scalingInDuringASecondRolloutKeepsTheHealthyTasks() {
        create("ROLLING", 4, 100, 200);
        deploy(Program.NEVER_HEALTHY);
        run(10);
        fixture.updateService(revision(Program.NEVER_HEALTHY), 2, true);
        run(60);
        assertThat(running(good)).hasSize(2);
    }

    @Test
    void aRollbackDoesNotCountTheTasksThatNeverPassed() {
        create("ROLLING", 2, 100, 200);
        deploy(Program.NEVER_HEALTHY);
        run(10);
        fixture.apply(new ServiceCommand.StopServiceDeployment(
                fixture.latestDeployment().key(), true));
        run(20);
        assertThat(fewestHealthy).isEqualTo(2);
        assertThat(running(good)).hasSize(2).isEqualTo(alive());
    }

    @Test
    void youngTasksWithoutChecksAreNotTradedForTasksThatCrash() {
        TaskDefinitionKey first = revision(Program.UNCHECKED);
        fixture.createService(first, 2, 100, 200);
        run(4);
        List<Task> before = running(first);
        deploy(Program.CRASHES);
        run(60);
        assertThat(running(first)).hasSize(2).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource({
        "ROLLING,1,100,200,1,NEVER_HEALTHY", "ROLLING,2,100,200,2,CRASHES", "ROLLING,4,50,100,2,NEVER_HEALTHY",
        "ROLLING,2,100,150,2,NEVER_STARTS", "DAEMON,4,50,100,2,NEVER_HEALTHY", "DAEMON,4,50,100,2,CRASHES"
    })
    void anEndedTaskIsReplacedFromItsOwnRevision(
            String kind, int desired, int minimum, int maximum, int kept, Program broken) {
        create(kind, desired, minimum, maximum);
        deploy(broken);
        run(10);
        running(good).forEach(task -> fixture.observe(task.id(), Status.STOPPED, 1));
        run(10);
        List<Task> replacements = running(good);
        run(60);
        assertThat(running(good)).hasSize(kept).isEqualTo(replacements);
        assertFixRollsOut();
    }

    @Test
    void afterAFailedDeploymentEndedAndDrainedTasksAreReplaced() {
        create("ROLLING", 2, d -> d.deploymentCircuitBreaker(b -> b.enable(true).rollback(false)));
        deploy(Program.NEVER_HEALTHY);
        run(10);
        fixture.apply(new ServiceCommand.StopServiceDeployment(
                fixture.latestDeployment().key(), false));
        run(10);
        fixture.observe(running(good).getFirst().id(), Status.STOPPED, 1);
        run(10);
        assertThat(running(good)).hasSize(2);

        WorkerId drained = running(good).getFirst().worker();
        new DaemonDriver(fixture).set(drained, Worker.Status.DRAINING);
        fewestHealthy = Long.MAX_VALUE;
        run(30);
        assertThat(running(good)).hasSize(2).noneMatch(task -> task.worker().equals(drained));
        assertThat(fewestHealthy).isEqualTo(2);
    }

    @Test
    void anOldRevisionThatCrashesDoesNotBlockItsFix() {
        create("ROLLING", 4, 100, 125);
        programs.put(good, Program.CRASHES);
        run(10);
        assertFixRollsOut();
    }

    @ParameterizedTest
    @CsvSource({"ROLLING,100,200,4", "BLUE_GREEN,100,200,4", "LINEAR,100,200,4", "CANARY,100,200,4", "DAEMON,50,100,2"})
    void crashesTripTheCircuitBreaker(String kind, int minimum, int maximum, int kept) {
        create(
                kind,
                4,
                d -> d.minimumHealthyPercent(minimum)
                        .maximumPercent(maximum)
                        .deploymentCircuitBreaker(b -> b.enable(true).rollback(true)));
        deploy(Program.CRASHES);
        run(60);
        ServiceDeployment deployment = fixture.latestDeployment();
        assertThat(deployment.status()).isEqualTo(ServiceDeployment.Status.ROLLBACK_SUCCESSFUL);
        assertThat(deployment.trial()).isEqualTo(new ServiceDeployment.Trial(3, 3, true));
        assertThat(running(good)).hasSize(4).isEqualTo(alive());
        assertThat(fewestHealthy).isEqualTo(kept);
        assertEvent("main exited with code 1");
    }

    @ParameterizedTest
    @CsvSource({"ROLLING", "BLUE_GREEN"})
    void withoutRollbackCrashesFailTheDeploymentAndTheOldTasksStay(String kind) {
        create(kind, 1, d -> d.deploymentCircuitBreaker(b -> b.enable(true).rollback(false)));
        deploy(Program.CRASHES);
        run(60);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.FAILED);
        assertThat(fixture.service().primary().failed()).isEqualTo(3);
        assertThat(running(good)).hasSize(1).isEqualTo(alive());
        assertFixRollsOut();
    }

    @Test
    void aTaskThatKeepsRunningResetsTheCrashCount() {
        create("ROLLING", 1, d -> d.deploymentCircuitBreaker(b -> b.enable(true)));
        TaskDefinitionKey flaky = deploy(Program.CRASHES);
        run(8);
        programs.put(flaky, Program.UNCHECKED);
        run(30);
        assertThat(fixture.service().primary().failed()).isEqualTo(2);
        run(20);
        assertThat(fixture.service().primary().failed()).isZero();
    }

    @Test
    void aBlueGreenDeploymentKeepsTheRevisionThatIsHealthy() {
        fixture.createService(good, 2, d -> d.strategy("BLUE_GREEN").bakeTimeInMinutes(60));
        run(10);
        fewestHealthy = Long.MAX_VALUE;
        for (int i = 0; i < 2; i++) {
            deploy(Program.NEVER_HEALTHY);
            run(20);
        }
        assertThat(fewestHealthy).isEqualTo(2);
    }

    @Test
    void blueStaysWhileGreenHasLostItsHealthyTasks() {
        create("BLUE_GREEN", 2, d -> d.bakeTimeInMinutes(1));
        TaskDefinitionKey green = deploy(Program.HEALTHY);
        run(20);
        programs.put(green, Program.NEVER_HEALTHY);
        running(green).forEach(task -> fixture.observe(task.id(), Status.STOPPED, 1));
        run(120);
        assertThat(running(good)).hasSize(2);
        programs.put(green, Program.HEALTHY);
        run(10);
        assertThat(running(green)).hasSize(2).isEqualTo(alive());
    }

    @ParameterizedTest
    @CsvSource({"100,true", "150,true", "100,false"})
    void aSingletonStartsWhenItsPredecessorHasStopped(int maximum, boolean deploys) {
        create("ROLLING", 1, 0, maximum);
        programs.put(good, Program.NEVER_STOPS);
        Task old = alive().getFirst();
        if (deploys) {
            deploy(Program.HEALTHY);
        } else {
            fixture.apply(new TaskCommand.StopTask(old.id(), "UserInitiated", "test"));
        }
        run(60);
        assertThat(alive()).extracting(Task::id).containsExactly(old.id());
        fixture.observe(old.id(), Status.STOPPED, 0);
        run(4);
        assertThat(alive()).singleElement().matches(task -> task.last() == Status.RUNNING);
    }

    @Test
    void aMinimumAbove100PercentDoesNotKeepOldTasksForEver() {
        create("ROLLING", 2, 150, 200);
        assertFixRollsOut();
    }

    @ParameterizedTest
    @CsvSource({
        "ROLLING,100,200,HEALTHY,NEVER_HEALTHY,pass their health checks",
        "BLUE_GREEN,100,200,HEALTHY,NEVER_HEALTHY,pass their health checks",
        "DAEMON,50,100,HEALTHY,NEVER_HEALTHY,pass their health checks",
        "ROLLING,100,200,HEALTHY,NEVER_STARTS,still PENDING",
        "ROLLING,0,100,NEVER_STOPS,HEALTHY,to stop",
        "ROLLING,100,200,HEALTHY,CRASHES,exited with code 1",
        "DAEMON,90,100,HEALTHY,HEALTHY,deployment configuration",
        "ROLLING,0,50,HEALTHY,HEALTHY,deployment configuration"
    })
    void aRolloutThatCannotMoveSaysWhy(String kind, int minimum, int maximum, Program old, Program next, String why) {
        programs.put(good, old);
        fixture.createService(
                good,
                4,
                spec -> spec.schedulingStrategy(kind.equals("DAEMON") ? kind : "REPLICA")
                        .deploymentConfiguration(d -> d.strategy(kind.equals("DAEMON") ? "ROLLING" : kind)
                                .minimumHealthyPercent(minimum)
                                .maximumPercent(maximum)),
                CoreFixture.WEB);
        run(10);
        deploy(next);
        run(130);
        assertEvent(why);
    }

    @Test
    void aPauseHookIsNamedInAnEvent() {
        var hook = software.amazon.awssdk.services.ecs.model.DeploymentLifecycleHook.builder()
                .targetType("PAUSE")
                .lifecycleStagesWithStrings("POST_SCALE_UP");
        fixture.createService(good, 1, d -> d.strategy("BLUE_GREEN").lifecycleHooks(hook.build()));
        run(10);
        assertEvent("ContinueServiceDeployment");
    }
}
