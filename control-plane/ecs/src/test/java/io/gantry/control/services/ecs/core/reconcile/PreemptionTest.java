package io.gantry.control.services.ecs.core.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.Eviction;
import io.gantry.control.services.ecs.core.command.TaskCommand.Launch;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Priority;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.ecs.model.SchedulingStrategy;

/** Tests the tag {@code gantry:priority}: tasks preempt those of lower priority. */
class PreemptionTest {
    private static final ServiceKey HIGH = new ServiceKey(CoreFixture.CLUSTER, "high");
    private static final ServiceKey LOW = new ServiceKey(CoreFixture.CLUSTER, "low");

    private CoreFixture fixture = new CoreFixture(4);
    private MultiServiceDriver driver = new MultiServiceDriver(fixture);

    private TaskDefinitionKey definition(String family, int cpu) {
        return fixture.definition(family, new Footprint(new Resources(cpu, 1), List.of(), List.of()));
    }

    private void service(ServiceKey key, int desired, int cpu, int priority) {
        fixture.createService(
                definition(key.name(), cpu),
                desired,
                spec -> {},
                key,
                Map.of("gantry:priority", Integer.toString(priority)));
    }

    private Service service(ServiceKey key) {
        return Check.present(fixture.state().services().get(key), key);
    }

    @Test
    void aTaskThatDoesNotFitTakesTheRoomOfALessImportantOne() {
        fixture.worker(1024, 1024, Map.of());
        service(LOW, 4, 256, 10);
        driver.converge();
        service(HIGH, 1, 512, 60);
        driver.reconcile(HIGH);
        List<Task> victims =
                fixture.state().aliveOf(LOW).filter(task -> !task.wanted()).toList();
        assertThat(victims).hasSize(2);
        assertThat(victims.getFirst().stopCode()).isEqualTo("ServiceSchedulerInitiated");
        assertThat(victims.getFirst().stoppedReason())
                .isEqualTo("Task preempted by service:high of priority 60; its own is 10.");
        assertThat(driver.wanted(HIGH)).as("there is no room yet").isEmpty();
        assertThat(service(HIGH).events().getFirst().message())
                .startsWith("(service high) has preempted 2 running tasks: (task ");
        driver.converge();
        assertThat(driver.wanted(HIGH)).hasSize(1);
        assertThat(driver.wanted(LOW)).hasSize(2);
    }

    @Test
    void roomThatIsMadeIsKeptFromTheVictimsReplacements() {
        fixture.worker(512, 1024, Map.of());
        service(LOW, 2, 256, 10);
        driver.converge();
        service(HIGH, 1, 512, 60);
        driver.reconcile(HIGH);
        driver.runAgents();
        driver.reconcile(LOW);
        assertThat(driver.wanted(LOW)).isEmpty();
        driver.reconcile(HIGH);
        assertThat(driver.wanted(HIGH)).hasSize(1);
    }

    @Test
    void roomIsNotKeptForEverIfNobodyComes() {
        fixture.worker(512, 1024, Map.of());
        service(LOW, 2, 256, 10);
        driver.converge();
        service(HIGH, 1, 512, 60);
        driver.reconcile(HIGH);
        driver.runAgents();
        fixture.apply(new ServiceCommand.DeleteService(HIGH, true));
        driver.reconcile(LOW);
        assertThat(driver.wanted(LOW)).isEmpty();
        fixture.pass(Duration.ofMinutes(2));
        driver.reconcile(LOW);
        assertThat(driver.wanted(LOW)).hasSize(2);
    }

    @Test
    void victimsAreReplacedElsewhereIfThereIsRoom() {
        WorkerId big = fixture.worker(1024, 1024, Map.of());
        service(LOW, 2, 512, 10);
        driver.converge();
        fixture.worker(512, 1024, Map.of());
        fixture.worker(512, 1024, Map.of());
        service(HIGH, 1, 1024, 60);
        driver.converge();
        assertThat(driver.wanted(HIGH)).extracting(Task::worker).containsExactly(big);
        assertThat(driver.wanted(LOW))
                .hasSize(2)
                .noneMatch(task -> task.worker().equals(big));
    }

    @Test
    void whatAServiceStopsItselfNobodyElseHasToMakeRoomFor() {
        fixture.worker(1024, 1024, Map.of());
        service(LOW, 2, 256, 10);
        fixture.createService(
                definition("web", 256),
                2,
                spec -> spec.deploymentConfiguration(
                        c -> c.minimumHealthyPercent(0).maximumPercent(100)),
                CoreFixture.WEB);
        driver.converge();
        fixture.updateService(definition("web", 256), 2, true);
        for (int i = 0; i < 4; i++) {
            driver.reconcile();
        }
        assertThat(driver.wanted(CoreFixture.WEB)).isEmpty();
        assertThat(driver.wanted(LOW)).hasSize(2);
        driver.converge();
        assertThat(driver.wanted(CoreFixture.WEB)).hasSize(2);
        assertThat(driver.wanted(LOW)).hasSize(2);
    }

    @Test
    void equalImportanceNeverDisplacesAnybody() {
        fixture.worker(512, 1024, Map.of());
        service(LOW, 2, 256, 60);
        driver.converge();
        service(HIGH, 1, 512, 60);
        driver.converge();
        assertThat(driver.wanted(LOW)).hasSize(2);
        assertThat(driver.wanted(HIGH)).isEmpty();
        assertThat(service(HIGH).events().getFirst().message()).contains("was unable to place a task");
    }

    @Test
    void protectedTasksAndDaemonsStay() {
        fixture.worker(768, 1024, Map.of());
        fixture.createService(
                definition("daemon", 256),
                0,
                spec -> spec.schedulingStrategy(SchedulingStrategy.DAEMON),
                new ServiceKey(CoreFixture.CLUSTER, "daemon"),
                Map.of("gantry:priority", "0"));
        service(LOW, 2, 256, 10);
        driver.converge();
        TaskId busy = driver.wanted(LOW).getFirst().id();
        fixture.apply(
                new TaskCommand.ProtectTasks(List.of(busy), Duration.ofHours(9).toMillis()));
        service(HIGH, 2, 256, 60);
        driver.converge();
        assertThat(driver.wanted(HIGH)).hasSize(1);
        assertThat(driver.wanted(LOW)).extracting(Task::id).containsExactly(busy);
        assertThat(driver.wanted(new ServiceKey(CoreFixture.CLUSTER, "daemon"))).hasSize(1);
    }

    @Test
    void ofSeveralMachinesTheOneIsTakenWhereTheLeastIsLost() {
        WorkerId one = fixture.worker(512, 1024, Map.of("n", "1"));
        WorkerId two = fixture.worker(512, 1024, Map.of("n", "2"));
        TaskDefinitionKey small = definition("small", 256);
        for (WorkerId worker : List.of(one, one, two, two)) {
            fixture.started(fixture.apply(tagged(small, worker, worker.equals(one) ? 20 : 10)));
        }
        driver.runAgents();
        service(HIGH, 1, 512, 60);
        driver.converge();
        assertThat(driver.wanted(HIGH)).extracting(Task::worker).containsExactly(two);
    }

    private TaskCommand.RunTasks tagged(TaskDefinitionKey definition, WorkerId worker, int priority) {
        TaskCommand.RunTasks run = fixture.run(definition, worker, null);
        Launch plain = run.launch();
        var launch = new Launch(
                plain.group(),
                null,
                "EC2",
                null,
                false,
                CoreFixture.tags(Map.of("gantry:priority", Integer.toString(priority))),
                false,
                plain.footprint());
        return new TaskCommand.RunTasks(run.cluster(), definition, null, "", false, launch, run.starts());
    }

    @Test
    void whatIsProposedWithoutReasonIsNotDone() {
        WorkerId worker = fixture.worker(1024, 1024, Map.of());
        TaskDefinitionKey small = definition("small", 256);
        TaskId equal = fixture.started(fixture.apply(tagged(small, worker, 60)));
        TaskId lower = fixture.started(fixture.apply(tagged(small, worker, 10)));
        Launch launch = tagged(definition("huge", 2048), worker, 60).launch();
        for (Eviction forged : List.of(
                new Eviction(worker, List.of(equal)),
                new Eviction(worker, List.of(lower)),
                new Eviction(worker, List.of(fixture.ids.task())),
                new Eviction(fixture.ids.worker(), List.of(lower)))) {
            fixture.apply(new TaskCommand.MakeRoom(CoreFixture.CLUSTER, launch, 1, List.of(forged)));
        }
        assertThat(fixture.task(equal).wanted()).isTrue();
        assertThat(fixture.task(lower).wanted()).as("would not suffice").isTrue();
        assertThat(fixture.machine(worker).claims()).isEmpty();
    }

    @Test
    void roomIsMadeOnceHoweverOftenItIsAskedFor() {
        WorkerId worker = fixture.worker(1024, 1024, Map.of());
        TaskDefinitionKey small = definition("small", 512);
        TaskId first = fixture.started(fixture.apply(tagged(small, worker, 10)));
        TaskId second = fixture.started(fixture.apply(tagged(small, worker, 10)));
        Launch launch = tagged(definition("other", 512), worker, 60).launch();
        for (TaskId victim : List.of(first, second)) {
            fixture.apply(new TaskCommand.MakeRoom(
                    CoreFixture.CLUSTER, launch, 1, List.of(new Eviction(worker, List.of(victim)))));
        }
        assertThat(fixture.task(first).wanted()).isFalse();
        assertThat(fixture.task(second).wanted()).isTrue();
    }

    /** However many services of whatever importance there are, all comes to rest, and well. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void importantServicesHaveWhatTheyNeedAndNothingMovesForEver(long seed) {
        fixture = new CoreFixture(seed);
        driver = new MultiServiceDriver(fixture);
        for (int i = 0; i < 4; i++) {
            fixture.worker(1024, 1024, Map.of());
        }
        var keys = new ArrayList<ServiceKey>();
        var seen = new HashMap<TaskId, Task>();
        for (int i = 0; i < 6; i++) {
            var key = new ServiceKey(CoreFixture.CLUSTER, "s" + i);
            keys.add(key);
            service(
                    key,
                    1 + fixture.random.nextInt(6),
                    128 * (1 + fixture.random.nextInt(4)),
                    fixture.random.nextInt(5) * 20);
            for (int step = fixture.random.nextInt(30); step > 0; step--) {
                driver.reconcile();
                remember(seen);
                if (fixture.random.nextBoolean()) {
                    driver.runAgents();
                }
                fixture.pass(Duration.ofSeconds(fixture.random.nextInt(20)));
                StateInvariants.check(fixture.state());
            }
        }
        driver.converge();
        remember(seen);
        seen.values().stream()
                .filter(task -> String.valueOf(task.stoppedReason()).startsWith("Task preempted"))
                .forEach(task -> assertThat(priority(task))
                        .as("only for a more important one")
                        .isLessThan(80));
        for (ServiceKey key : keys) {
            Service service = service(key);
            if (Priority.of(fixture.state(), service) == 80 && fewImportant(keys)) {
                assertThat(driver.wanted(key)).hasSize(service.desiredCount());
            }
        }
    }

    /** Whether what is most important fits whatever is packed how. */
    private boolean fewImportant(List<ServiceKey> keys) {
        int cpu = keys.stream()
                .map(this::service)
                .filter(service -> Priority.of(fixture.state(), service) == 80)
                .mapToInt(service -> 512 * service.desiredCount())
                .sum();
        return cpu <= 2048;
    }

    private int priority(Task task) {
        return Priority.of(fixture.state(), task);
    }

    private void remember(Map<TaskId, Task> seen) {
        fixture.state().tasks().forEach(seen::put);
    }

    @Test
    void tasksOfNobodyAreAsImportantAsTheirTagOrTheirClusterSays() {
        WorkerId worker = fixture.worker(1024, 1024, Map.of());
        TaskDefinitionKey small = definition("small", 256);
        TaskId tagged = fixture.started(fixture.apply(tagged(small, worker, 7)));
        TaskId plain = fixture.started(fixture.apply(fixture.run(small, worker, null)));
        assertThat(Priority.of(fixture.state(), fixture.task(tagged))).isEqualTo(7);
        assertThat(Priority.of(fixture.state(), fixture.task(plain))).isEqualTo(Priority.DEFAULT_PRIORITY);
        fixture.observe(tagged, Status.STOPPED, 0);
    }
}
