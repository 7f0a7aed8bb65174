package io.gantry.control.kernel.resource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.raft.codec.LogCodec;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.Token;
import io.gantry.control.services.logs.core.LogsState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;
import software.amazon.awssdk.services.cloudwatchlogs.model.ResourceAlreadyExistsException;

/** The rules that all plain resources share, shown on log groups. */
class PlainResourcesTest {
    private static final ResourceType<LogGroup> GROUPS = LogsState.GROUPS;

    private final TestNode node = new TestNode();

    private static Resource<LogGroup> group(String name) {
        return Resource.of(name, LogGroup.builder().logGroupName(name).build());
    }

    private Resource<LogGroup> stored(String name) {
        return GROUPS.find(node.log.state(), name);
    }

    private static String code(Reply reply) {
        return ((Reply.Rejected) reply).code();
    }

    @Test
    void regionsAreSeparateAndSurviveASnapshot() throws IOException {
        var ireland = node.client(CloudWatchLogsClient.builder(), "eu-west-1", TestNode.ACCOUNT);
        ireland.createLogGroup(r -> r.logGroupName("/ecs/web"));
        assertThatThrownBy(() -> ireland.createLogGroup(r -> r.logGroupName("/ecs/web")))
                .isInstanceOf(ResourceAlreadyExistsException.class);

        TestNode restored = node.restored();
        assertThat(restored.client(CloudWatchLogsClient.builder())
                        .describeLogGroups()
                        .logGroups())
                .isEmpty();
        assertThat(restored.client(CloudWatchLogsClient.builder(), "eu-west-1", TestNode.ACCOUNT)
                        .describeLogGroups()
                        .logGroups())
                .extracting(LogGroup::logGroupArn)
                .containsExactly("arn:aws:logs:eu-west-1:123456789012:log-group:/ecs/web");
    }

    @Test
    void aRejectedCommandDiscardsItsWrites() {
        node.submit(new PutResource(group("taken")));
        Reply reply =
                node.submit(Command.Atomic.of(List.of(new PutResource(group("new")), new PutResource(group("taken")))));
        assertThat(code(reply)).isEqualTo("ResourceAlreadyExistsException");
        assertThat(stored("new")).isNull();
    }

    @Test
    void anUpdateOfAnOlderVersionIsRejected() {
        node.submit(new PutResource(group("a")));
        Resource<LogGroup> read = stored("a");
        node.submit(new PutResource(read.withTags(Map.of("by", "first"))));
        assertThat(code(node.submit(new PutResource(read.withTags(Map.of("by", "second"))))))
                .isEqualTo("VersionConflict");
        assertThat(stored("a").tags()).containsEntry("by", "first");
    }

    @Test
    void aReferenceNeedsItsTargetAndPreventsItsDeletion() {
        var source = new PutResource(group("source").withReferences(List.of("logs.groups/target")));
        assertThat(code(node.submit(source))).isEqualTo("ResourceNotFoundException");
        node.submit(new PutResource(group("target")));
        node.submit(source);
        assertThat(code(node.submit(GROUPS.deletion("target")))).isEqualTo("ResourceInUseException");
        node.submit(GROUPS.deletion("source"));
        node.submit(GROUPS.deletion("target"));
        assertThat(stored("target")).isNull();
    }

    @Test
    void aRetryGetsTheFirstReplyAlsoAfterASnapshot() throws IOException {
        var call = new Command.Idempotent(new Token("call/create", "1"), new PutResource(group("a")));
        Reply first = node.submit(call);
        assertThat(node.restored().submit(call)).isEqualTo(first).isInstanceOf(ResourceCommands.Stored.class);
    }

    @Test
    void aResourceExpiresUnlessThatIsCancelled() {
        long soon = node.time.nowMillis() + 1_000;
        node.submit(new PutResource(group("expires").expiringAt(soon)));
        node.submit(new PutResource(group("stays").expiringAt(soon)));
        node.submit(new PutResource(stored("stays").expiringAt(0)));
        node.time.advance(Duration.ofSeconds(2));
        assertThat(stored("expires")).isNull();
        assertThat(stored("stays")).isNotNull();
    }

    @Test
    void commandsPassTheLogCodec() {
        Command command = Command.Atomic.of(List.of(new PutResource(group("a").withTags(Map.of("k", "v")))));
        byte[] batch = LogCodec.batch(List.of(LogCodec.encode(command)));
        byte[] entry = LogCodec.entry(1, ByteBuffer.wrap(batch));
        assertThat(LogCodec.decodeEntry(ByteBuffer.wrap(entry)).commands()).containsExactly(command);
    }
}
