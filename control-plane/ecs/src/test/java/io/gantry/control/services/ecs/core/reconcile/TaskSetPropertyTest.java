package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.InstanceCommand;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Deployment;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that each task set converges to its share, under random changes to task sets and workers. */
class TaskSetPropertyTest {
    private static final int STEPS = 400;

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void setsNeverExceedWhatTheyShouldHaveAndReachItInTheEnd(long seed) {
        var run = new Run(seed);
        for (int i = 0; i < STEPS; i++) {
            run.step();
            StateInvariants.check(run.fixture.state());
        }
        run.calmDown();
        Service service = run.fixture.service();
        for (Deployment each : service.deployments()) {
            assertThat(each.set()).matches(set -> set != null && set.steady());
            assertThat(each.running()).isEqualTo(each.desired());
        }
        assertThat(service.steady()).isEqualTo(!service.deployments().isEmpty());
    }

    @ParameterizedTest
    @ValueSource(longs = {11, 12})
    void theSameHappensWithTheSameSeed(long seed) {
        ClusterState one = played(seed);
        ClusterState other = played(seed);
        assertThat(one.services().values().toList())
                .isEqualTo(other.services().values().toList());
        assertThat(one.tasks().values().toList())
                .isEqualTo(other.tasks().values().toList());
    }

    private static ClusterState played(long seed) {
        var run = new Run(seed);
        for (int i = 0; i < STEPS / 4; i++) {
            run.step();
        }
        return run.fixture.state();
    }

    private static final class Run {
        final CoreFixture fixture;
        private final TaskSetDriver sets;
        private final Random random;
        private final List<TaskDefinitionKey> definitions = new ArrayList<>();
        private final List<WorkerId> workers = new ArrayList<>();

        Run(long seed) {
            fixture = new CoreFixture(seed);
            sets = new TaskSetDriver(fixture);
            random = fixture.random;
            definitions.add(fixture.definition("a", CoreFixture.SMALL));
            definitions.add(fixture.definition("b", CoreFixture.SMALL));
            for (int i = 0; i < 4; i++) {
                workers.add(fixture.worker(32_768, 32_768, Map.of("ecs.availability-zone", "z" + i % 2)));
            }
            sets.service(8);
        }

        private <T> T any(List<T> all) {
            return all.get(random.nextInt(all.size()));
        }

        private long anySet() {
            List<Deployment> all = fixture.service().deployments();
            return all.isEmpty() ? 1 : any(all).number();
        }

        void step() {
            switch (random.nextInt(16)) {
                case 0 -> sets.tryCreate(any(definitions), random.nextInt(101), null);
                case 1 -> sets.scale(anySet(), random.nextInt(1_001) / 10.0);
                case 2 -> sets.makePrimary(anySet());
                case 3 -> sets.delete(anySet(), random.nextBoolean());
                case 4 -> sets.setDesiredCount(random.nextInt(12));
                case 5 -> moveMachine();
                case 6 -> stopSome();
                case 7 -> fixture.pass(Duration.ofSeconds(random.nextInt(60)));
                case 8, 9, 10 -> runAgents(false);
                default -> plan();
            }
        }

        private void moveMachine() {
            fixture.apply(new InstanceCommand.SetWorkerStatus(
                    List.of(any(workers)), random.nextBoolean() ? Worker.Status.ACTIVE : Worker.Status.DRAINING));
        }

        private void stopSome() {
            fixture.state()
                    .aliveOf(CoreFixture.WEB)
                    .filter(_ -> random.nextInt(5) == 0)
                    .map(Task::id)
                    .toList()
                    .forEach(id -> fixture.apply(new TaskCommand.StopTask(id, "UserInitiated", "enough")));
        }

        private void runAgents(boolean succeed) {
            fixture.state()
                    .aliveOf(CoreFixture.WEB)
                    .filter(task -> !task.wanted() || task.last() == Status.PENDING)
                    .filter(_ -> succeed || random.nextBoolean())
                    .toList()
                    .forEach(task -> fixture.observe(
                            task.id(),
                            task.wanted() && (succeed || random.nextInt(6) > 0) ? Status.RUNNING : Status.STOPPED,
                            task.wanted() ? null : 143));
        }

        /** Whether there was anything to do. No plan makes more of a set than it should have. */
        private boolean plan() {
            ClusterState before = fixture.state();
            ServiceCommand.CommitPlan plan = Reconciler.next(before, fixture.service(), fixture.ids, random);
            if (plan == null) {
                return false;
            }
            fixture.apply(plan);
            for (Deployment each : fixture.service().deployments()) {
                Service lane = fixture.service().lane(each);
                ServiceTasks after = ServiceTasks.of(fixture.state(), lane);
                int had = ServiceTasks.of(before, lane).viable().size();
                assertThat(after.viable().size()).isLessThanOrEqualTo(Math.max(had, each.desired()));
                assertThat(after.alive())
                        .isLessThanOrEqualTo(
                                Math.max(ServiceTasks.of(before, lane).alive(), lane.maximum()));
            }
            return true;
        }

        void calmDown() {
            fixture.apply(new InstanceCommand.SetWorkerStatus(workers, Worker.Status.ACTIVE));
            fixture.pass(Duration.ofMinutes(20));
            int quiet = 0;
            for (int i = 0; i < 300 && quiet < 6; i++) {
                boolean planned = plan();
                runAgents(true);
                fixture.pass(Duration.ofSeconds(10));
                StateInvariants.check(fixture.state());
                quiet = planned ? 0 : quiet + 1;
            }
            assertThat(quiet).as("converged").isEqualTo(6);
        }
    }
}
