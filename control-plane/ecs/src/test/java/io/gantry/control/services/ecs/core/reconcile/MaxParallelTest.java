package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tag {@code gantry:max-parallel}. */
class MaxParallelTest {
    private final CoreFixture fixture = new CoreFixture(5);
    private final TaskDefinitionKey web = fixture.definition("web", CoreFixture.SMALL);
    private final ServiceDriver driver = new ServiceDriver(fixture);

    private void create(int desired, int min, int max, int parallel) {
        for (int i = 0; i < 3; i++) {
            fixture.worker(8192, 8192, Map.of());
        }
        fixture.createService(
                web,
                desired,
                spec -> spec.deploymentConfiguration(
                        c -> c.minimumHealthyPercent(min).maximumPercent(max)),
                CoreFixture.WEB,
                Map.of("gantry:max-parallel", Integer.toString(parallel)));
    }

    private int beginning() {
        ServiceTasks serviceTasks = ServiceTasks.of(fixture.state(), fixture.service());
        return (int) serviceTasks.current().stream()
                .filter(task -> !serviceTasks.healthy(task))
                .count();
    }

    @ParameterizedTest
    @CsvSource({"6,100,200,1", "6,0,100,2", "5,50,150,2", "7,0,200,3", "4,100,200,9", "1,0,100,1"})
    void noMoreThanSoManyAreBegunAndNotYetHealthy(int desired, int min, int max, int parallel) {
        create(desired, min, max, parallel);
        for (int round = 0; round < 2; round++) {
            if (round > 0) {
                fixture.updateService(fixture.definition("web", CoreFixture.SMALL), desired, true);
            }
            for (int step = 0; step < 400; step++) {
                while (driver.reconcile()) {
                    assertThat(beginning()).isLessThanOrEqualTo(parallel);
                    if (round > 0) {
                        assertThat(ServiceTasks.of(fixture.state(), fixture.service())
                                        .healthy())
                                .isGreaterThanOrEqualTo(desired - parallel);
                    }
                }
                driver.runAgents();
                fixture.pass(Duration.ofSeconds(fixture.random.nextInt(15)));
                StateInvariants.check(fixture.state());
            }
            assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
            assertThat(driver.wanted()).hasSize(desired);
        }
    }

    @Test
    void tasksThatAreLostWhenNothingIsDeployedAreReplacedAllAtOnce() {
        create(4, 100, 200, 1);
        for (int i = 0; i < 5; i++) {
            driver.converge();
        }
        driver.wanted().forEach(task -> fixture.observe(task.id(), Status.STOPPED, 1));
        driver.reconcile();
        assertThat(driver.wanted()).hasSize(4).allMatch(task -> task.last() == Status.PENDING);
    }

    @Test
    void anEventNamesTheExitOfAHealthyTaskOnlyDuringADeployment() {
        create(4, 100, 200, 1);
        driver.reconcile();
        driver.runAgents();
        fixture.pass(Duration.ofMinutes(1));
        fixture.observe(driver.wanted().getFirst().id(), Status.STOPPED, 1);
        for (int i = 0; i < 5; i++) {
            driver.converge();
        }
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        fixture.observe(driver.wanted().getFirst().id(), Status.STOPPED, 2);

        assertThat(fixture.service().events())
                .map(event -> event.message())
                .filteredOn(message -> message.contains("has tasks that stop"))
                .singleElement()
                .asString()
                .contains("before the deployment has completed", "exited with code 1");
    }

    @Test
    void aTaskThatNeverProvesHealthyHoldsUpTheOthers() {
        create(3, 100, 200, 1);
        driver.converge();
        driver.converge();
        TaskDefinitionKey bad = fixture.definition("web", CoreFixture.SMALL);
        fixture.updateService(bad, 3, true);
        driver.reconcile();
        fixture.pass(Duration.ofMinutes(30));
        driver.reconcile();
        assertThat(driver.wanted().stream().filter(task -> task.taskDefinition().equals(bad)))
                .hasSize(1);
        assertThat(driver.wanted()).filteredOn(Task::wanted).hasSize(4);
    }
}
