package io.gantry.control.services.ecs.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.HttpReply;
import io.gantry.common.wire.HttpRequest;
import io.gantry.common.wire.Identity;
import io.gantry.common.wire.Json;
import io.gantry.common.wire.Shape.Structure;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.services.ecs.api.common.EcsRequest;
import io.gantry.control.services.ecs.api.task.DescribeTasks;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.ecs.model.DescribeTasksRequest;
import software.amazon.awssdk.services.ecs.model.DescribeTasksResponse;
import software.amazon.awssdk.services.ecs.model.Tag;
import software.amazon.awssdk.services.ecs.model.Task;
import software.amazon.awssdk.services.ecs.model.TaskField;

class DescribeTasksTest {
    private final ApiFixture fixture = new ApiFixture().withCluster("demo");
    private final DescribeTasks.Cache described = new DescribeTasks.Cache();

    /** The answer as its parts make it, which has to be what its model makes. */
    private String described(DescribeTasksRequest request) {
        var caller = new Caller(Identity.ANONYMOUS, Map.<String, String>of()::get);
        var answer = new DescribeTasks(EcsRequest.reading(fixture.context, caller), described, request);
        byte[] written = new HttpReply(200, "", Map.of(), answer.json()).body();
        String text = new String(written, UTF_8);
        assertThat(text).isEqualTo(new String(JsonForm.of(answer.model()), UTF_8));
        return text;
    }

    @Test
    void whatWasWrittenBeforeIsWrittenAnewOnceItChanges() {
        fixture.definition("web");
        String worker = fixture.worker("demo");
        List<String> arns = fixture
                .ecs
                .runTask(r -> r.cluster("demo")
                        .taskDefinition("web")
                        .count(2)
                        .tags(Tag.builder().key("a").value("b").build()))
                .tasks()
                .stream()
                .map(Task::taskArn)
                .toList();
        var all = DescribeTasksRequest.builder().cluster("demo").tasks(arns).build();
        String first = described(all);
        assertThat(first).contains("PENDING").doesNotContain("\"tags\":[{");
        assertThat(described(all)).isEqualTo(first);
        assertThat(described(all.toBuilder().include(TaskField.TAGS).build())).contains("\"tags\":[{");

        fixture.report(arns.getFirst(), "RUNNING");
        assertThat(described(all)).contains("PENDING").contains("\"lastStatus\":\"RUNNING\"");
        fixture.disconnect(worker);
        assertThat(described(all)).contains("DISCONNECTED").doesNotContain("\"CONNECTED\"");
    }

    @Test
    void tasksThatAreNotThereAreFailures() {
        var request = DescribeTasksRequest.builder()
                .cluster("demo")
                .tasks("0".repeat(32))
                .build();
        assertThat(described(request)).contains("\"tasks\":[],\"failures\":[{").contains("MISSING");
    }

    /** Nobody keeps what these clients are told, so they get the model itself. */
    @Test
    void clientsThatSpeakCborAreAnsweredInIt() {
        var request = DescribeTasksRequest.builder()
                .cluster("demo")
                .tasks("0".repeat(32))
                .build();
        var call = new HttpRequest(
                "POST",
                "/service/AmazonEC2ContainerServiceV20141113/operation/DescribeTasks",
                null,
                Map.of("content-type", "application/cbor", "host", "localhost")::get,
                Json.CBOR.write(request, Structure.of(DescribeTasksRequest.class)));
        HttpReply reply = fixture.dispatcher.dispatch(call);
        assertThat(reply.status()).isEqualTo(200);
        var answer = (DescribeTasksResponse) Json.CBOR.read(reply.body(), Structure.of(DescribeTasksResponse.class));
        assertThat(answer.failures().getFirst().reason()).isEqualTo("MISSING");
    }
}
