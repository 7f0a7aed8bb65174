package io.gantry.control.services.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gantry.control.TestNode;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.blob.MemoryBlobStore;
import io.gantry.control.kernel.log.LocalLog;
import io.gantry.control.kernel.log.TestStates;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.logs.controller.LogMaintenance;
import io.gantry.control.services.logs.core.Extent;
import io.gantry.control.services.logs.core.LogBlobs;
import io.gantry.control.services.logs.core.LogCommands;
import io.gantry.control.services.logs.core.LogsState;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import software.amazon.awssdk.services.cloudwatchlogs.CloudWatchLogsClient;
import software.amazon.awssdk.services.cloudwatchlogs.model.InputLogEvent;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogGroup;
import software.amazon.awssdk.services.cloudwatchlogs.model.LogStream;
import software.amazon.awssdk.services.cloudwatchlogs.model.ServiceQuotaExceededException;

/** The share of one group in the log quota, and the streams that tasks leave behind. */
class LogGrowthTest {
    private static final int QUOTA = 100_000;
    private static final String TASK = "0123456789abcdef0123456789abcdef";

    private final TestNode node = new TestNode(State.EMPTY, new NodeContext.Storage(new MemoryBlobStore(), QUOTA));
    private final CloudWatchLogsClient logs = node.client(CloudWatchLogsClient.builder());
    private final Random random = new Random(1);

    private void create(String group, String... streams) {
        logs.createLogGroup(r -> r.logGroupName(group));
        for (String stream : streams) {
            logs.createLogStream(r -> r.logGroupName(group).logStreamName(stream));
        }
    }

    /** Stores an event that compresses to a little more than {@code bytes}. */
    private void put(String group, String stream, int bytes) {
        var noise = new byte[bytes];
        random.nextBytes(noise);
        var event = InputLogEvent.builder()
                .timestamp(node.time.nowMillis())
                .message(Base64.getEncoder().encodeToString(noise))
                .build();
        logs.putLogEvents(r -> r.logGroupName(group).logStreamName(stream).logEvents(event));
    }

    @Test
    void aNoisyGroupLeavesRoomForTheOthers() {
        create("noisy", "a", "b");
        create("noisy2", "a");
        put("noisy", "a", 37_000);
        put("noisy", "b", 37_000);
        assertThatThrownBy(() -> put("noisy", "a", 6_000))
                .isInstanceOf(ServiceQuotaExceededException.class)
                .hasMessageContaining("The log group noisy has used its share");

        put("noisy2", "a", 15_000);
        logs.deleteLogStream(r -> r.logGroupName("noisy").logStreamName("b"));
        put("noisy", "a", 6_000);
        assertThat(logs.describeLogGroups().logGroups().getFirst().storedBytes())
                .isBetween(43_000L, 46_000L);
    }

    @Test
    void eventsOfAnEarlierFeatureLevelStayAndCount() {
        var log = new LocalLog(node.time, TestStates.at(FeatureLevel.V2));
        for (Command command : List.of(
                new ResourceCommands.PutResource(
                        Resource.of("g", LogGroup.builder().logGroupName("g").build())),
                new LogCommands.CreateStream("g", "a"),
                new LogCommands.CreateStream("g", "b"),
                append("a", 85_000),
                append("b", 10_000),
                new Command.RaiseLevel(FeatureLevel.LATEST.number()))) {
            assertThat(log.submit(command).join().reply()).isNotInstanceOf(Reply.Rejection.class);
        }
        assertThat(log.submit(append("b", 1)).join().reply()).isInstanceOf(Reply.Rejected.class);
        assertThat(LogsState.storedBytes(log.state())).isEqualTo(95_000);

        log.submit(new LogCommands.DeleteStream("g", "a")).join();
        assertThat(log.submit(append("b", 70_001)).join().reply()).isInstanceOf(Reply.Rejected.class);
        assertThat(log.submit(append("b", 70_000)).join().reply()).isEqualTo(Reply.DONE);
    }

    private Command append(String stream, int bytes) {
        var extent = new Extent(node.context.newBlobId(LogBlobs.IDS), 0, bytes, bytes);
        return new LogCommands.AppendEvents("g", stream, LogCommands.NO_OFFSET, 1, 1, 1, extent, QUOTA);
    }

    @Test
    void withoutARetentionOnlyTheEmptyStreamsOfTasksAreDeleted() throws Exception {
        create("g", "ecs/silent/" + TASK, TASK + TASK, "ecs/app/" + TASK, "audit");
        put("g", "ecs/app/" + TASK, 10);
        try (var maintenance = new LogMaintenance(node.context)) {
            node.time.skip(Duration.ofDays(29));
            maintenance.sweep();
            assertThat(streams()).hasSize(4);
            node.time.skip(Duration.ofDays(2));
            maintenance.sweep();
        }
        assertThat(streams()).containsExactly("audit", "ecs/app/" + TASK);
    }

    private List<String> streams() {
        return logs.describeLogStreams(r -> r.logGroupName("g")).logStreams().stream()
                .map(LogStream::logStreamName)
                .toList();
    }
}
