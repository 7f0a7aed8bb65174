package io.gantry.control.services.sqs.migration;

import io.gantry.common.stream.CallFrame;
import io.gantry.control.aws.AwsErrors;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.client.EngineClient;
import io.gantry.control.services.engines.client.EngineReply;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.core.SqsState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/**
 * Finds the ElasticMQ servers that hold the messages of an account and region.
 *
 * @param external a client of the server in the setting sqs-engine, if there is one
 */
public record ImportSources(
        String node, TaskCommands tasks, @Nullable EngineClient external) {
    private static final Logger log = LoggerFactory.getLogger(ImportSources.class);

    /** A task whose worker the operator has deregistered is given up. */
    List<ElasticMq> of(AccountRegion region, State state, Resource<MessageStore> store) {
        var sources = new ArrayList<ElasticMq>();
        if (external != null) {
            sources.add(new ElasticMq(external::post));
        }
        ServerCopy engine = ImportPlan.engine(state);
        if (ImportPlan.hasUsedTask(state, store)) {
            if (engine.service() != null && !engine.isEmpty() && !engine.isGone()) {
                sources.add(new ElasticMq((target, body) -> post(region, engine, target, body)));
            }
        } else if (external == null) {
            ImportPlan.oldQueues(state).findFirst().ifPresent(queue -> {
                throw AwsErrors.unavailable(
                        "The node %s lacks the setting sqs-engine. Set it again, or purge the queue %s to give up its messages."
                                .formatted(node, queue.id()));
            });
        }
        return sources;
    }

    /**
     * Deletes messages that were received from ElasticMQ, so that their FIFO queue need not wait for their visibility
     * timeout. If that fails, the store's record of the deletion still keeps them from being imported.
     */
    public void delete(AccountRegion region, State state, QueueRow queue, List<String> receipts) {
        Resource<MessageStore> store = SqsState.store(state);
        if (store == null) {
            return;
        }
        try {
            of(region, state, store).forEach(source -> source.delete(queue, receipts));
        } catch (AwsServiceException unavailable) {
            log.atInfo().addKeyValue("cause", unavailable.getMessage()).log("a message was not deleted in ElasticMQ");
        }
    }

    private EngineReply post(AccountRegion region, ServerCopy engine, String target, byte[] body) throws IOException {
        Task task = engine.task();
        String obstacle = engine.obstacle();
        if (task == null || task.last() != Task.Status.RUNNING || obstacle != null) {
            throw new IOException(Objects.requireNonNullElse(obstacle, "It is starting."));
        }
        var answer = tasks.channel(region, task).call(CallFrame.POST, target, body, EngineClient.TIMEOUT);
        return EngineReply.parse(Integer.parseInt(answer.verb()), answer.body());
    }
}
