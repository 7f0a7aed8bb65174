package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Gpus;
import io.gantry.control.services.ecs.core.schedule.Plan;
import io.gantry.control.services.ecs.core.schedule.Planner;
import io.gantry.control.services.ecs.core.schedule.Refusal;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ContainerOverride;
import software.amazon.awssdk.services.ecs.model.ResourceRequirement;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;
import software.amazon.awssdk.services.ecs.model.TaskOverride;

class GpusTest {
    private final CoreFixture fixture = new CoreFixture(5);
    private final WorkerId worker = fixture.worker(4096, 4096, Map.of(), List.of("b", "a", "c"));

    /** A definition of containers main, c1, c2 and so on that need so many GPUs each. */
    static TaskDefinitionKey definition(CoreFixture fixture, String family, int... counts) {
        TaskDefinition definition = definition(family, counts);
        int all = Arrays.stream(counts).sum();
        return fixture.definition(definition, new Footprint(new Resources(16, 16), List.of(), List.of(), all));
    }

    private static TaskDefinition definition(String family, int... counts) {
        var containers = new ContainerDefinition[counts.length];
        for (int i = 0; i < counts.length; i++) {
            containers[i] = ContainerDefinition.builder()
                    .name(i == 0 ? "main" : "c" + i)
                    .image("cuda")
                    .essential(true)
                    .resourceRequirements(counts[i] == 0 ? List.of() : gpus(counts[i]))
                    .build();
        }
        return TaskDefinition.builder()
                .family(family)
                .containerDefinitions(containers)
                .build();
    }

    private static List<ResourceRequirement> gpus(int count) {
        return List.of(ResourceRequirement.builder()
                .type("GPU")
                .value(Integer.toString(count))
                .build());
    }

    private TaskId run(TaskDefinitionKey definition) {
        return fixture.started(fixture.apply(fixture.run(definition, worker, null)));
    }

    private List<TaskId> refused(TaskDefinitionKey definition) {
        Reply reply = fixture.apply(fixture.run(definition, worker, null));
        return ((EcsReply.Started) reply).refused();
    }

    private Plan plan(int gpus, int count) {
        var footprint = new Footprint(new Resources(16, 16), List.of(), List.of(), gpus);
        var demand = new Demand(CoreFixture.CLUSTER, footprint, count, "g", List.of(), List.of());
        return Planner.plan(fixture.state(), demand, fixture.random);
    }

    @Test
    void theFirstFreeOnesAreGivenToContainersInTheirOrder() {
        Task task = fixture.task(run(definition(fixture, "two", 1, 0, 1)));
        assertThat(task.gpus()).isEqualTo(Map.of("main", List.of("b"), "c2", List.of("a")));
        assertThat(fixture.machine(worker).freeGpus()).containsExactly("c");
        assertThat(fixture.task(run(definition(fixture, "one", 1))).gpus()).isEqualTo(Map.of("main", List.of("c")));
        StateInvariants.check(fixture.state());
    }

    @Test
    void whatIsTakenIsRefusedUntilItsTaskHasStopped() {
        TaskDefinitionKey definition = definition(fixture, "two", 2);
        TaskId first = run(definition);
        assertThat(refused(definition)).hasSize(1);
        fixture.observe(first, Status.RUNNING, null);
        fixture.apply(new TaskCommand.StopTask(first, "UserInitiated", "x"));
        assertThat(refused(definition)).as("it is still there").hasSize(1);
        fixture.observe(first, Status.STOPPED, 0);
        assertThat(fixture.task(run(definition)).origin().gpuIds()).containsExactly("b", "a");
        assertThat(fixture.task(first).origin().gpuIds())
                .as("what it had is still told")
                .containsExactly("b", "a");
    }

    @Test
    void plansCountThemAndSayWhatIsMissing() {
        fixture.worker(4096, 4096, Map.of());
        Plan plan = plan(1, 5);
        assertThat(plan.places()).hasSize(3).containsOnly(worker);
        assertThat(plan.refusals()).extracting(Refusal::reason).containsOnly(Refusal.Reason.GPU);
        assertThat(Refusal.Reason.GPU.code()).isEqualTo("RESOURCE:GPU");
        assertThat(plan(4, 1).places()).isEmpty();
        assertThat(plan(0, 5).unplaced()).as("others go anywhere").isZero();
    }

    @Test
    void aMachineThatComesBackWithFewerKeepsItsTasks() {
        TaskId task = run(definition(fixture, "two", 2));
        fixture.reregister(worker, List.of("c", "a"));
        assertThat(fixture.task(task).gpus()).isEqualTo(Map.of("main", List.of("b", "a")));
        assertThat(fixture.machine(worker).freeGpus()).containsExactly("c");
        StateInvariants.check(fixture.state());
        fixture.observe(task, Status.STOPPED, 0);
        assertThat(fixture.machine(worker).freeGpus()).containsExactly("c", "a");
        assertThat(fixture.machine(worker).usedGpus()).isEmpty();
        StateInvariants.check(fixture.state());
    }

    @Test
    void overridesReplaceWhatTheDefinitionSays() {
        var overrides = TaskOverride.builder()
                .containerOverrides(
                        ContainerOverride.builder()
                                .name("main")
                                .resourceRequirements(gpus(2))
                                .build(),
                        ContainerOverride.builder().name("c2").command("true").build())
                .build();
        TaskDefinition definition = definition("x", 0, 0, 1);
        assertThat(Gpus.needed(definition, null)).isEqualTo(1);
        assertThat(Gpus.needed(definition, overrides)).isEqualTo(3);
        assertThat(Gpus.assigned(definition, overrides, List.of("1", "2", "3", "4")))
                .isEqualTo(Map.of("main", List.of("1", "2"), "c2", List.of("3")));
        assertThat(Gpus.assigned(definition, overrides, List.of("1", "2"))).isNull();
    }

    @Test
    void aCountIsAWholeNumberAboveZero() {
        assertThat(List.of("1", "8", "9999")).allMatch(Gpus::isCount);
        assertThat(List.of("", "0", "-1", "1.5", "ALL", "01", "10000")).noneMatch(Gpus::isCount);
        assertThat(Gpus.isCount(null)).isFalse();
    }
}
