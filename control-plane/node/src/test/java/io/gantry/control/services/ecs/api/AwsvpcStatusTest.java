package io.gantry.control.services.ecs.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.control.services.ecs.core.event.EcsEvent;
import io.gantry.control.services.ecs.core.event.EventDeriver;
import io.gantry.control.services.ecs.core.event.EventId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.Task;
import tools.jackson.databind.json.JsonMapper;

@SuppressWarnings("unchecked") // builders of the SDK take several lambdas as an array
class AwsvpcStatusTest extends AwsvpcFixture {

    private final List<String> events = new ArrayList<>();

    /** Records the task events of a step. */
    private void step(Runnable step) {
        var before = fixture.log.ecs();
        step.run();
        var after = fixture.log.ecs();
        for (var happening : EventDeriver.between(before, after)) {
            if (happening instanceof EcsEvent.TaskChanged) {
                var event = new EventForm(after).of(new EventId(after.sequence(), 0), happening);
                var detail = JsonMapper.shared().readTree(event.json()).path("detail");
                events.add(detail.path("version")
                        + " "
                        + detail.path("lastStatus").asString()
                        + " "
                        + detail.at("/attachments/0/status").asString());
            }
        }
    }

    private void report(Task task, String status, String containerStatus) {
        step(() -> ecs.submitTaskStateChange(r -> r.cluster("demo")
                .task(task.taskArn())
                .status(status)
                .pullStartedAt(Instant.ofEpochSecond(1_000))
                .containers(c -> c.containerName("main").status(containerStatus))));
    }

    @Test
    void aTaskPassesTheStatesOfEcs() {
        worker("us-east-1a");
        step(() ->
                assertThat(run(1, in(A)).tasks()).extracting(Task::lastStatus).containsExactly("PROVISIONING"));
        Task task = tasks().getFirst();
        report(task, "PENDING", "PENDING");
        assertThat(describe(task).lastStatus()).isEqualTo("PENDING");
        report(task, "RUNNING", "RUNNING");
        report(task, "RUNNING", "STOPPED");
        assertThat(describe(task).lastStatus()).isEqualTo("DEPROVISIONING");
        assertThat(holdsAddress(task)).isTrue();
        report(task, "STOPPED", "STOPPED");
        assertThat(holdsAddress(task)).isFalse();
        assertThat(events)
                .containsExactly(
                        "1 PROVISIONING PRECREATED",
                        "2 PENDING ATTACHED",
                        "3 RUNNING ATTACHED",
                        "4 DEPROVISIONING DETACHING",
                        "5 STOPPED DELETED");
    }

    @Test
    void aBridgeTaskSkipsThem() {
        worker("us-east-1a");
        fixture.definition("bridged");
        Task task = ecs.runTask(r -> r.cluster("demo").taskDefinition("bridged"))
                .tasks()
                .getFirst();
        assertThat(task.lastStatus()).isEqualTo("PENDING");
        report(task, "RUNNING", "STOPPED");
        assertThat(describe(task).lastStatus()).isEqualTo("RUNNING");
    }

    @Test
    void anImageFallbackIsAnAttributeAndNoReason() {
        worker("us-east-1a");
        Task task = run(1, in(A)).tasks().getFirst();
        ecs.submitTaskStateChange(r -> r.cluster("demo")
                .task(task.taskArn())
                .status("RUNNING")
                .containers(
                        c -> c.containerName("main").status("RUNNING"),
                        c -> c.containerName("main").reason("gantry.cached-image.unreachable")));
        report(task, "STOPPED", "STOPPED");

        assertThat(describe(task).attributes())
                .extracting(each -> each.name() + '=' + each.value())
                .contains("gantry.cached-image.unreachable=main");
        assertThat(describe(task).containers().getFirst().reason()).isNull();
    }
}
