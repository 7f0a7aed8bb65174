package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What began while the log's time was a year ahead goes on after it is set back. */
@ParameterizedClass
@ValueSource(strings = {"us-east-1", "eu-west-1"})
class RewindTest {
    private final CoreFixture fixture;
    private final ServiceDriver driver;
    private final TaskDefinitionKey web;

    RewindTest(String region) {
        fixture = new CoreFixture(1, new AccountRegion(region, "123456789012"));
        driver = new ServiceDriver(fixture);
        web = fixture.definition("web", CoreFixture.SMALL);
        fixture.worker(8192, 8192, Map.of());
        fixture.pass(Duration.ofDays(730));
    }

    private State rewound() {
        long to = fixture.time.nowMillis() - Duration.ofDays(365).toMillis();
        State state = Transitions.apply(fixture.globalState().state(), new Command.RewindTime(), to)
                .state();
        assertThat(state.nowMillis()).isEqualTo(to);
        return state;
    }

    private ClusterState in(State state) {
        return ClusterState.of(state.in(fixture.state().realm().home()));
    }

    @Test
    void aTaskKeepsItsAge() {
        fixture.createService(web, 1, 100, 200);
        driver.converge();
        fixture.pass(Duration.ofMinutes(7));
        Task task = driver.wanted().getFirst();
        long age = fixture.time.nowMillis() - task.times().startedAt();
        ClusterState after = in(rewound());
        assertThat(after.nowMillis() - after.tasks().get(task.id()).times().startedAt())
                .isEqualTo(age);
    }

    @Test
    void aServiceKeepsTheRestOfItsBackoff() {
        driver.breakDefinition(web);
        fixture.createService(web, 1, 100, 200);
        for (int i = 0; i < 10; i++) {
            driver.reconcile();
            driver.runAgents();
        }
        long left = fixture.service().primary().notBeforeMillis() - fixture.time.nowMillis();
        assertThat(left).isPositive();
        ClusterState after = in(rewound());
        assertThat(after.services().get(CoreFixture.WEB).primary().notBeforeMillis() - after.nowMillis())
                .isEqualTo(left);
    }

    @Test
    void aDeadlineFiresAfterItsRemainingTime() {
        fixture.createService(web, 1, 100, 200);
        driver.converge();
        Task task = driver.wanted().getFirst();
        fixture.observe(task.id(), Task.Status.STOPPED, 0);
        State state = rewound();
        var tick = new Command.Within(fixture.state().realm().home(), new Command.Tick());
        State soon = Transitions.apply(state, tick, state.nowMillis() + 60_000).state();
        assertThat(in(soon).tasks().get(task.id())).isNotNull();
        State later = Transitions.apply(
                        soon, tick, state.nowMillis() + Duration.ofDays(1).toMillis())
                .state();
        assertThat(in(later).tasks().get(task.id())).isNull();
    }
}
