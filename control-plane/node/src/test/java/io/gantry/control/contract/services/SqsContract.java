package io.gantry.control.contract.services;

import io.gantry.control.contract.Example;
import io.gantry.control.contract.Instance;
import io.gantry.control.contract.ResourceContract;
import io.gantry.control.contract.ServiceContract;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ChangeMessageVisibilityBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.SendMessageBatchRequestEntry;

final class SqsContract extends ServiceContract<SqsClient> {
    private final ResourceContract<SqsClient> queue = resource("sqs:queue", this::createQueue)
            .notFound("AWS.SimpleQueueService.NonExistentQueue")
            .quota("sqs.queues", "OverLimit")
            .delete((c, it) -> c.deleteQueue(r -> r.queueUrl(it.name())))
            .policy(
                    (c, it, policy) -> c.setQueueAttributes(
                            r -> r.queueUrl(it.name()).attributesWithStrings(Map.of("Policy", policy))),
                    "sqs:(.etQueueAttributes|GetQueueUrl)")
            .tags(
                    (c, it, tags) -> c.tagQueue(r -> r.queueUrl(it.name()).tags(tags)),
                    (c, it, keys) -> c.untagQueue(r -> r.queueUrl(it.name()).tagKeys(keys)),
                    (c, it) -> c.listQueueTags(r -> r.queueUrl(it.name())).tags());

    SqsContract() {
        super("sqs", SqsClient.class);
        write(c -> c.createQueue(r -> r.queueName("new").tags(Map.of("team", "blue"))))
                .creates(queue, arn("new"));
        write(c ->
                c.setQueueAttributes(r -> r.queueUrl(queue.name()).attributesWithStrings(Map.of("DelaySeconds", "1"))));
        write(c -> c.purgeQueue(r -> r.queueUrl(queue.name())));
        read(c -> c.getQueueAttributes(r -> r.queueUrl(queue.name()).attributeNamesWithStrings("QueueArn")));
        read(c -> c.getQueueUrl(r -> r.queueName(queue.name().replaceFirst(".*/", ""))))
                .target(queue);
        read(c -> c.listQueues(_ -> {})).lists(queue).otherFilter("QueueNamePrefix", "q");
        read(c -> {
            for (String name : List.of("a", "b")) {
                client().createQueue(r -> r.queueName(name)
                        .attributesWithStrings(
                                Map.of("RedrivePolicy", "{\"deadLetterTargetArn\":\"" + queue.arn() + "\"}")));
            }
            c.listDeadLetterSourceQueues(r -> r.queueUrl(queue.name()));
        });
        exempt("retry.invocation", "SendMessage.*", "a standard queue stores a repeated message twice");
        messages();
        moveTasks();
        exempt("audit.record", "(Send|Delete|Change)Message.*", "CloudTrail records data events only on request");
    }

    private Instance createQueue(int n) {
        String url = client().createQueue(r -> r.queueName("queue" + n)).queueUrl();
        node().time.advance(Duration.ofMillis(200));
        return new Instance(url, arn("queue" + n));
    }

    private void moveTasks() {
        readsAndDeletes(write(c -> c.startMessageMoveTask(r -> r.sourceArn(deadLetterQueue()))))
                .needs("sqs:SendMessage", () -> arn("a"))
                .notFound("ResourceNotFoundException");
        readsAndDeletes(write(c -> c.cancelMessageMoveTask(
                        r -> r.taskHandle(client().startMessageMoveTask(it -> it.sourceArn(deadLetterQueue()))
                                .taskHandle()))))
                .target(queue)
                .notFound("ResourceNotFoundException");
        read(c -> c.listMessageMoveTasks(r -> r.sourceArn(queue.arn())))
                .needs("sqs:GetQueueAttributes", queue::arn)
                .notFound("ResourceNotFoundException");
    }

    private Example readsAndDeletes(Example example) {
        return example.needs("sqs:ReceiveMessage", queue::arn)
                .needs("sqs:DeleteMessage", queue::arn)
                .needs("sqs:GetQueueAttributes", queue::arn);
    }

    private String deadLetterQueue() {
        client().createQueue(r -> r.queueName("a")
                .attributesWithStrings(Map.of("RedrivePolicy", "{\"deadLetterTargetArn\":\"" + queue.arn() + "\"}")));
        return queue.arn();
    }

    private void messages() {
        read(c -> c.receiveMessage(r -> r.queueUrl(queue.name())));
        write(c -> c.sendMessage(r -> r.queueUrl(queue.name()).messageBody(secret("the message"))));
        write(c -> c.sendMessageBatch(r -> r.queueUrl(queue.name())
                        .entries(List.of(SendMessageBatchRequestEntry.builder()
                                .id("a")
                                .messageBody("b")
                                .build()))))
                .action("sqs:SendMessage");
        write(c -> c.deleteMessage(r -> r.queueUrl(queue.name()).receiptHandle(receipt())));
        write(c -> c.deleteMessageBatch(r -> r.queueUrl(queue.name())
                        .entries(DeleteMessageBatchRequestEntry.builder()
                                .id("a")
                                .receiptHandle(receipt())
                                .build())))
                .action("sqs:DeleteMessage");
        write(c -> c.changeMessageVisibility(
                r -> r.queueUrl(queue.name()).receiptHandle(receipt()).visibilityTimeout(900)));
        write(c -> c.changeMessageVisibilityBatch(r -> r.queueUrl(queue.name())
                        .entries(ChangeMessageVisibilityBatchRequestEntry.builder()
                                .id("a")
                                .receiptHandle(receipt())
                                .visibilityTimeout(900)
                                .build())))
                .action("sqs:ChangeMessageVisibility");
    }

    private String receipt() {
        client().sendMessage(r -> r.queueUrl(queue.name()).messageBody("b"));
        return client().receiveMessage(r -> r.queueUrl(queue.name()))
                .messages()
                .getFirst()
                .receiptHandle();
    }
}
