package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.state.Deployment.Rollout;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceDeployment;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.TaskSet;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests services that switch between the ECS deployment controller and an external one. */
class ControllersTest {
    private final CoreFixture fixture = new CoreFixture(9);
    private final TaskDefinitionKey app = fixture.definition("app", CoreFixture.SMALL);
    private final ServiceDriver driver = new ServiceDriver(fixture);
    private final TaskSetDriver sets = new TaskSetDriver(fixture);

    @BeforeEach
    void addWorker() {
        fixture.worker(8192, 8192, Map.of());
    }

    private Reply change(String controller, @Nullable TaskDefinitionKey definition) {
        Service service = fixture.service();
        return fixture.apply(new ServiceCommand.UpdateService(
                CoreFixture.WEB,
                service.version(),
                service.spec().toBuilder()
                        .deploymentController(d -> d.type(controller))
                        .build(),
                service.desiredCount(),
                definition,
                definition == null ? 0 : fixture.ids.deployment()));
    }

    private static String message(Reply reply) {
        assertThat(reply).isInstanceOf(Reply.Refused.class);
        return ((Reply.Refused) reply).message();
    }

    @Test
    void whatEcsHasDeployedBecomesASetThatCanBeDeleted() {
        fixture.createService(app, 3, 100, 200);
        driver.converge();
        List<Task> before = driver.wanted();
        long number = fixture.service().primary().number();
        assertThat(change("EXTERNAL", null)).isInstanceOf(Reply.Done.class);
        driver.converge();
        assertThat(driver.wanted()).extracting(Task::id).isEqualTo(ids(before));
        assertThat(sets.of(number).status()).isEqualTo(TaskSet.Status.ACTIVE);
        assertThat(sets.of(number).steady()).isTrue();
        assertThat(sets.of(number).spec().scale().value()).isEqualTo(100);
        long next = sets.create(app, 100);
        sets.makePrimary(next);
        sets.delete(number, true);
        driver.converge();
        assertThat(fixture.service().deployments())
                .extracting(each -> each.number())
                .containsOnly(next);
    }

    private static List<?> ids(List<Task> tasks) {
        return tasks.stream().map(Task::id).toList();
    }

    @Test
    void theSetThatServesIsReplacedByADeploymentOfEcs() {
        sets.service(4);
        long set = sets.create(app, 100);
        sets.makePrimary(set);
        driver.converge();
        TaskDefinitionKey next = fixture.definition("app", CoreFixture.SMALL);
        driver.resetBounds();
        assertThat(change("ECS", next)).isInstanceOf(Reply.Done.class);
        assertThat(fixture.service().external()).isFalse();
        assertThat(fixture.service().deployments()).hasSize(2).allMatch(each -> each.set() == null);
        driver.converge();
        assertThat(driver.minHealthy()).isGreaterThanOrEqualTo(4);
        assertThat(fixture.service().primary().taskDefinition()).isEqualTo(next);
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(fixture.latestDeployment().sources()).containsExactly(set);
        assertThat(fixture.latestDeployment().status()).isEqualTo(ServiceDeployment.Status.SUCCESSFUL);
    }

    @Test
    void aFailedDeploymentAfterwardsGoesBackToWhatTheSetWas() {
        sets.service(2);
        long set = sets.create(app, 100);
        sets.makePrimary(set);
        driver.converge();
        TaskDefinitionKey bad = fixture.definition("bad", CoreFixture.SMALL);
        driver.breakDefinition(bad);
        change("ECS", bad);
        fixture.apply(new ServiceCommand.StopServiceDeployment(
                fixture.latestDeployment().key(), true));
        fixture.pass(Duration.ofSeconds(1));
        driver.converge();
        assertThat(fixture.service().primary().number()).isEqualTo(set);
        assertThat(driver.wanted()).hasSize(2).allMatch(task -> task.deployment() == set);
    }

    @Test
    void thereAndBackAgain() {
        fixture.createService(app, 2, 100, 200);
        driver.converge();
        long number = fixture.service().primary().number();
        change("EXTERNAL", null);
        sets.makePrimary(number);
        assertThat(change("ECS", app)).isInstanceOf(Reply.Done.class);
        driver.converge();
        assertThat(fixture.service().primary().rollout()).isEqualTo(Rollout.COMPLETED);
        assertThat(fixture.service().primary().number()).isNotEqualTo(number);
        assertThat(Check.present(
                                fixture.service()
                                        .deployment(fixture.service().primary().number()),
                                0)
                        .set())
                .isNull();
    }

    @Test
    void handsAreChangedOnlyInQuietTimes() {
        fixture.createService(app, 2, 100, 200);
        assertThat(message(change("EXTERNAL", null))).contains("ongoing service deployment");
        driver.converge();
        assertThat(change("EXTERNAL", null)).isInstanceOf(Reply.Done.class);
        assertThat(message(change("ECS", app))).contains("requires a primary taskset");
        long second = sets.create(app, 0);
        sets.makePrimary(second);
        assertThat(message(change("ECS", app))).contains("multiple tasksets");
    }

    @Test
    void daemonsStayWithEcs() {
        fixture.createService(app, 0, spec -> spec.schedulingStrategy("DAEMON"), CoreFixture.WEB);
        driver.converge();
        assertThat(message(change("EXTERNAL", null))).contains("DAEMON");
    }
}
