package io.gantry.control.services.ecs.agent.payload;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.acs.AcsContainer;
import io.gantry.common.acs.AcsTask;
import io.gantry.common.check.Check;
import io.gantry.common.model.Resources;
import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.ResourceRequirement;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

class PayloadsTest {
    private static final String DIGEST = "sha256:" + "a".repeat(64);

    private final CoreFixture fixture = new CoreFixture(21);

    private AcsTask payload(TaskId id) {
        Task task = fixture.task(id);
        var row = Check.present(fixture.state().taskDefinitions().get(task.taskDefinition()), "definition");
        var payloads = new Payloads(Check.present(fixture.state().realm(), "realm"));
        return payloads.run(task, row, fixture.state().imageDigests(task));
    }

    private TaskId placed() {
        var plan = Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
        return ((EcsReply.Started) fixture.apply(Check.present(plan, "plan")))
                .started()
                .getFirst();
    }

    private static ContainerDefinition container(String name, String image) {
        return ContainerDefinition.builder()
                .name(name)
                .image(image)
                .essential(true)
                .build();
    }

    @Test
    void laterTasksOfADeploymentGetTheContentThatTheFirstHasFound() {
        fixture.worker(4096, 4096, Map.of());
        var definition = TaskDefinition.builder()
                .family("web")
                .containerDefinitions(container("main", "registry:5000/team/web:latest"), container("side", "busybox"))
                .build();
        var key = fixture.definition(definition, CoreFixture.SMALL);
        fixture.createService(key, 1, 0, 200);
        TaskId first = placed();
        assertThat(payload(first).containers())
                .extracting(AcsContainer::image)
                .containsExactly("registry:5000/team/web:latest", "busybox");
        fixture.report(
                first,
                Status.PENDING,
                null,
                new ContainerSeen("main", Status.PENDING, null, null, null, DIGEST, null, null),
                new ContainerSeen("side", Status.PENDING, null, null, null, DIGEST, null, null));

        fixture.updateService(key, 2, false);
        assertThat(payload(placed()).containers())
                .extracting(AcsContainer::image)
                .containsExactly("registry:5000/team/web@" + DIGEST, "busybox@" + DIGEST);

        fixture.updateService(key, 3, true);
        assertThat(payload(placed()).containers())
                .as("a new deployment asks the registry again")
                .extracting(AcsContainer::image)
                .containsExactly("registry:5000/team/web:latest", "busybox");
    }

    @Test
    void gpusAreToldByIdToTheContainersThatHaveThem() {
        var worker = fixture.worker(4096, 4096, Map.of(), List.of("g0", "g1", "g2"));
        var definition = TaskDefinition.builder()
                .family("train")
                .containerDefinitions(container("log", "busybox"), gpus("a", "1"), gpus("b", "2"))
                .build();
        var footprint = new Footprint(new Resources(1, 1), List.of(), List.of(), 3);
        var key = fixture.definition(definition, footprint);
        TaskId task = fixture.started(fixture.apply(fixture.run(key, worker, null)));
        assertThat(payload(task).associations())
                .containsExactly(
                        new AcsTask.Association("g0", "gpu", null, List.of("a")),
                        new AcsTask.Association("g1", "gpu", null, List.of("b")),
                        new AcsTask.Association("g2", "gpu", null, List.of("b")));
    }

    private static ContainerDefinition gpus(String name, String count) {
        var need = ResourceRequirement.builder().type("GPU").value(count).build();
        return container(name, "cuda").toBuilder().resourceRequirements(need).build();
    }
}
