package io.gantry.control.services.ecs.core.transition;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.model.TaskId;
import io.gantry.control.services.ecs.core.CoreFixture;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.command.EcsReply;
import io.gantry.control.services.ecs.core.command.ServiceCommand;
import io.gantry.control.services.ecs.core.command.TaskCommand.ContainerSeen;
import io.gantry.control.services.ecs.core.reconcile.Reconciler;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Task.Status;
import io.gantry.control.services.ecs.core.state.TaskDefinitionKey;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ContainerDefinition;
import software.amazon.awssdk.services.ecs.model.TaskDefinition;

class ImagePinsTest {
    private static final String ONE = "sha256:" + "1".repeat(64);
    private static final String TWO = "sha256:" + "2".repeat(64);

    private final CoreFixture fixture = new CoreFixture(9);

    @BeforeEach
    void machine() {
        fixture.worker(16_384, 16_384, Map.of());
    }

    private static ContainerDefinition.Builder container(String name, String image) {
        return ContainerDefinition.builder().name(name).image(image).essential(true);
    }

    private TaskDefinitionKey definition(ContainerDefinition.Builder... containers) {
        List<ContainerDefinition> all = List.of(containers).stream()
                .map(ContainerDefinition.Builder::build)
                .toList();
        return fixture.definition(
                TaskDefinition.builder().family("web").containerDefinitions(all).build(), CoreFixture.SMALL);
    }

    /** Lets the scheduler place what the service lacks; the tasks that have come. */
    private List<TaskId> place() {
        var plan = Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
        return plan == null ? List.of() : ((EcsReply.Started) fixture.apply(plan)).started();
    }

    private void resolved(TaskId task, String container, @Nullable String digest) {
        fixture.report(
                task, Status.PENDING, null, new ContainerSeen(container, null, null, null, null, digest, null, null));
    }

    private Map<String, String> pins(TaskId task) {
        return fixture.state().imageDigests(fixture.task(task));
    }

    @Test
    void theFirstDigestOfAContainerIsThatOfItsDeployment() {
        TaskDefinitionKey definition = definition(container("main", "web:latest"), container("side", "log"));
        fixture.createService(definition, 2, 0, 200);
        List<TaskId> tasks = place();
        assertThat(pins(tasks.getFirst())).isEmpty();
        long version = fixture.task(tasks.getFirst()).version();

        resolved(tasks.getFirst(), "main", ONE);
        resolved(tasks.getLast(), "main", TWO);
        resolved(tasks.getLast(), "side", TWO);

        assertThat(pins(tasks.getFirst())).isEqualTo(Map.of("main", ONE, "side", TWO));
        Task first = fixture.task(tasks.getFirst());
        assertThat(first.containers().getFirst().imageDigest()).isEqualTo(ONE);
        assertThat(first.last()).isEqualTo(Status.PENDING);
        assertThat(first.version()).isEqualTo(version + 1);
        assertThat(fixture.task(tasks.getLast()).containers().getFirst().imageDigest())
                .as("what the task itself runs is told as it is")
                .isEqualTo(TWO);

        fixture.updateService(definition, 3, false);
        assertThat(pins(place().getFirst())).as("scaled out").containsEntry("main", ONE);
        StateInvariants.check(fixture.state());
    }

    @Test
    void aPlanMadeBeforeTheDigestCameStillHolds() {
        fixture.createService(definition(container("main", "web")), 1, 0, 200);
        TaskId task = place().getFirst();
        fixture.updateService(fixture.service().primary().taskDefinition(), 2, false);
        var plan = Reconciler.next(fixture.state(), fixture.service(), fixture.ids, fixture.random);
        resolved(task, "main", ONE);
        assertThat(plan).isNotNull();
        if (plan != null) {
            assertThat(fixture.started(fixture.apply(plan))).isNotNull();
        }
    }

    @Test
    void aNewDeploymentOfTheSameDefinitionResolvesAgain() {
        TaskDefinitionKey definition = definition(container("main", "web:latest"));
        fixture.createService(definition, 1, 0, 200);
        TaskId old = place().getFirst();
        resolved(old, "main", ONE);
        fixture.updateService(definition, 1, true);
        TaskId fresh = place().getFirst();
        assertThat(pins(fresh)).isEmpty();

        resolved(old, "main", TWO);
        assertThat(pins(fresh)).as("an older deployment says nothing of it").isEmpty();
        assertThat(pins(old)).isEqualTo(Map.of("main", ONE));

        resolved(fresh, "main", TWO);
        assertThat(pins(fresh)).isEqualTo(Map.of("main", TWO));
        assertThat(pins(old)).isEqualTo(Map.of("main", ONE));
    }

    @Test
    void whatCannotOrMayNotBePinnedIsNot() {
        fixture.createService(
                definition(
                        container("free", "web").versionConsistency("disabled"),
                        container("fixed", "web@" + TWO),
                        container("machine", "host"),
                        container("local", "built:here"),
                        container("odd", "web"),
                        container("strict", "web").versionConsistency("enabled")),
                1,
                0,
                200);
        TaskId task = place().getFirst();
        for (String name : List.of("free", "fixed", "machine", "strict", "unknown")) {
            resolved(task, name, ONE);
        }
        resolved(task, "local", null);
        resolved(task, "odd", "web@" + ONE);
        assertThat(pins(task)).isEqualTo(Map.of("strict", ONE));
    }

    @Test
    void aTaskWithoutServiceIsNotPinned() {
        TaskDefinitionKey definition = definition(container("main", "web"));
        fixture.createService(definition, 1, 0, 200);
        var worker = fixture.state().workers().values().toList().getFirst().id();
        TaskId alone = fixture.started(fixture.apply(fixture.run(definition, worker, null)));
        resolved(alone, "main", ONE);
        assertThat(pins(alone)).isEmpty();
        assertThat(pins(place().getFirst())).isEmpty();
    }

    @Test
    void aStoppedTaskOfADeletedServiceChangesNothing() {
        fixture.createService(definition(container("main", "web")), 1, 0, 200);
        TaskId task = place().getFirst();
        fixture.apply(new ServiceCommand.DeleteService(CoreFixture.WEB, true));
        fixture.report(
                task, Status.STOPPED, null, new ContainerSeen("main", Status.STOPPED, 0, null, null, ONE, null, null));
        assertThat(fixture.service().deployments()).isEmpty();
        assertThat(pins(task)).isEmpty();
    }
}
