package io.gantry.control.services.ecs.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.task.ListTasks;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.ListTasksRequest;
import software.amazon.awssdk.services.ecs.model.ListTasksResponse;
import software.amazon.awssdk.services.ecs.model.Task;

class ListTasksTest {
    private final ApiFixture fixture = new ApiFixture().withCluster("demo");

    /** The answer as it is written, which has to be what its model makes. */
    private ListTasksResponse listed(ListTasksRequest request) {
        var caller = new Caller(Identity.ANONYMOUS, Map.<String, String>of()::get);
        var answer = new ListTasks(EcsRequest.reading(fixture.context, caller), request);
        byte[] written = new HttpReply(200, "", Map.of(), answer.json()).body();
        assertThat(new String(written, UTF_8)).isEqualTo(new String(JsonForm.of(answer.model()), UTF_8));
        return answer.model();
    }

    @Test
    void pagesTogetherAreAllTasksInTheOrderOfTheirIds() {
        fixture.definition("web");
        fixture.worker("demo");
        List<String> arns = fixture
                .ecs
                .runTask(r -> r.cluster("demo").taskDefinition("web").count(5))
                .tasks()
                .stream()
                .map(Task::taskArn)
                .sorted()
                .toList();
        String asked = arns.get(1);
        String gone = arns.get(3);
        fixture.ecs.stopTask(r -> r.cluster("demo").task(asked));
        fixture.ecs.stopTask(r -> r.cluster("demo").task(gone));
        fixture.report(gone, "STOPPED");
        assertThat(listed(ListTasksRequest.builder().cluster("demo").build()).taskArns())
                .containsExactly(arns.getFirst(), arns.get(2), arns.get(4));

        var stopped = ListTasksRequest.builder().cluster("demo").desiredStatus("STOPPED");
        assertThat(listed(stopped.build()).taskArns()).containsExactly(asked, gone);
        ListTasksResponse first = listed(stopped.maxResults(1).build());
        assertThat(first.taskArns()).containsExactly(asked);
        ListTasksResponse rest = listed(stopped.nextToken(first.nextToken()).build());
        assertThat(rest.taskArns()).containsExactly(gone);
        assertThat(rest.nextToken()).isNull();
    }

    @Test
    void aClusterWithoutTasksHasAnEmptyList() {
        assertThat(listed(ListTasksRequest.builder().cluster("demo").build()).taskArns())
                .isEmpty();
    }
}
