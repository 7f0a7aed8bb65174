package io.gantry.simulator.server;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.cloudformation.core.Status;
import io.gantry.control.services.sqs.SqsModule;
import io.gantry.control.services.sqs.core.MessageStore;
import io.gantry.control.services.sqs.core.SqsState;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.sqs.model.CreateQueueRequest;
import software.amazon.awssdk.services.sqs.model.ListQueuesRequest;
import software.amazon.awssdk.services.sqs.model.ListQueuesResponse;
import software.amazon.awssdk.services.sqs.model.SendMessageRequest;

/** The only queue of SQS. */
record UserQueue(Api api, String name) implements UserServer {
    /** A simulated node has no connections to engines, so a call that would reach one ends with this. */
    private static final String NO_CONNECTION = "The node is starting.";

    @Override
    public @Nullable String serverId(State state) {
        Resource<MessageStore> store = SqsState.store(state);
        return store == null ? null : store.id();
    }

    private List<String> urls() {
        return api.call(SqsModule.class, ListQueuesRequest.builder().build(), ListQueuesResponse.class)
                .queueUrls();
    }

    @Override
    public void ensureExists() {
        if (!urls().isEmpty()) {
            return;
        }
        api.change(SqsModule.class, CreateQueueRequest.builder().queueName(name).build());
    }

    /** A queue has no status, so this is the error of a send. */
    @Override
    public Status status() {
        try {
            String url = urls().stream().findFirst().orElse(name);
            var _ = api.call(
                    SqsModule.class,
                    SendMessageRequest.builder().queueUrl(url).messageBody("x").build(),
                    SdkPojo.class);
            throw new IllegalStateException("a message was sent without an engine");
        } catch (AwsServiceException failed) {
            String message = failed.awsErrorDetails().errorMessage();
            return message.endsWith(NO_CONNECTION) ? new Status(true, "") : new Status(false, message);
        }
    }

    @Override
    public boolean isCalledThroughWorker() {
        return true;
    }
}
