package io.gantry.control.services.sqs.elasticmq;

import io.gantry.common.stream.CallFrame;
import io.gantry.common.wire.Api;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.JsonForm;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.client.EngineClient;
import io.gantry.control.services.engines.client.EngineReply;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkPojo;

/** Reaches the engine of an account and region: the operator's, or the task that Gantry runs. */
public final class QueueEngine {
    private static final Duration MAX_WAIT = Duration.ofSeconds(25);
    private static final Duration RETRY = Duration.ofMillis(250);

    final NodeContext node;
    private final TaskCommands tasks;
    private final @Nullable EngineClient external;

    public QueueEngine(NodeContext node, TaskCommands tasks, EngineSettings.@Nullable Endpoint endpoint) {
        this.node = node;
        this.tasks = tasks;
        external = endpoint == null ? null : new EngineClient(endpoint, "sqs");
    }

    /** Takes whether calls wait for an engine that is starting. */
    public EngineQueue open(AccountRegion region, Resource<QueueRow> row, boolean waits) {
        return new EngineQueue(this, region, row, waits);
    }

    /** Deletes a queue that has no row any more; returns whether it is gone. */
    public boolean drop(AccountRegion region, String engineName) {
        return open(region, Resource.of("", new QueueRow(engineName, Map.of(), 0, false)), false)
                .drop();
    }

    /** Whether it holds the messages of an account and region, and gets all calls. */
    public boolean serves(State state) {
        Resource<MessageStore> store = SqsState.store(state);
        return store != null
                ? store.model().phase() == MessageStore.Phase.PREPARING
                : external != null || EngineTask.isWanted(state);
    }

    EngineReply call(AccountRegion region, SdkPojo request, boolean waits) {
        String target = "AmazonSQS." + Api.operationName(request.getClass().getSimpleName());
        byte[] body = JsonForm.of(request);
        long deadline = System.nanoTime() + (waits && tasks.isBound() ? MAX_WAIT.toNanos() : 0);
        while (true) {
            try {
                return external != null ? external.post(target, body) : post(region, target, body);
            } catch (IOException failure) {
                if (System.nanoTime() - deadline >= 0 || Thread.currentThread().isInterrupted()) {
                    throw AwsErrors.unavailable("The queue engine is not available. " + failure.getMessage());
                }
                LockSupport.parkNanos(RETRY.toNanos());
            }
        }
    }

    private EngineReply post(AccountRegion region, String target, byte[] body) throws IOException {
        ServerCopy member = EngineTask.member(node.replica().state().in(region));
        Task task = member.task();
        if (task == null || task.last() != Task.Status.RUNNING) {
            throw new IOException(Objects.requireNonNullElse(member.obstacle(), "It is starting."));
        }
        var answer = tasks.channel(region, task).call(CallFrame.POST, target, body, EngineClient.TIMEOUT);
        return EngineReply.parse(Integer.parseInt(answer.verb()), answer.body());
    }
}
