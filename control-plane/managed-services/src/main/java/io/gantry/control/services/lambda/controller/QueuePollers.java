package io.gantry.control.services.lambda.controller;

import static io.gantry.control.services.lambda.core.LambdaState.FUNCTIONS;
import static io.gantry.control.services.lambda.core.LambdaState.MAPPINGS;

import io.gantry.common.stream.FunctionCalls;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Destinations;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.lambda.core.FunctionName;
import io.gantry.control.services.lambda.core.FunctionRevision;
import io.gantry.control.services.lambda.core.LambdaState;
import io.gantry.control.services.lambda.runtime.FunctionAccess;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.lambda.model.EventSourceMappingConfiguration;
import software.amazon.awssdk.services.lambda.model.InvokeResponse;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequest;
import software.amazon.awssdk.services.sqs.model.DeleteMessageBatchRequestEntry;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageRequest;
import software.amazon.awssdk.services.sqs.model.ReceiveMessageResponse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Polls the queues of event source mappings. A mapping gains a poller with each step while all of its pollers have
 * messages.
 */
public final class QueuePollers implements RegionLoop.Step {
    private static final Logger log = LoggerFactory.getLogger(QueuePollers.class);
    private static final int WAIT_SECONDS = 2;
    private static final int MAX_RECEIVED = 10;
    private static final int MAX_BATCH_BYTES = FunctionCalls.MAX_PAYLOAD_BYTES - 1_024;
    private static final long BACKOFF_MILLIS = 5_000;

    /**
     * The bytes of the batches in progress on this node, above which no mapping has more than one poller or waits for
     * more messages. At twice that, none polls.
     */
    private static final long MAX_HELD_BYTES = 16 << 20;

    /** The pollers of one mapping. */
    private static final class Pollers {
        final AtomicInteger running = new AtomicInteger();
        final AtomicInteger invoking = new AtomicInteger();
        volatile long notBeforeMillis;
    }

    private final Function<String, Predicate<JsonNode>> filters;
    private final AtomicLong heldBytes;
    private final Map<String, Pollers> mappings = new HashMap<>();

    /** Stops advancing when this node no longer leads. */
    private volatile long steppedAtMillis;

    private QueuePollers(Function<String, Predicate<JsonNode>> filters, AtomicLong heldBytes) {
        this.filters = filters;
        this.heldBytes = heldBytes;
    }

    public static Controller controller(NodeContext node, Function<String, Predicate<JsonNode>> filters) {
        var held = new AtomicLong();
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofMillis(500),
                        state -> state.get(MAPPINGS.table()).size() > 0,
                        false,
                        () -> new QueuePollers(filters, held)));
    }

    @Override
    public CompletableFuture<?> run(Scope scope) {
        steppedAtMillis = scope.node().clock().nowMillis();
        mappings.keySet().removeIf(id -> MAPPINGS.find(scope.state(), id) == null);
        MAPPINGS.list(scope.state(), "")
                .filter(row -> row.model().state().equals("Enabled"))
                .forEach(row -> {
                    Pollers pollers = mappings.computeIfAbsent(row.id(), _ -> new Pollers());
                    if (pollers.invoking.get() == pollers.running.get()
                            && mayPoll(scope, row, pollers, pollers.running.get() + 1)) {
                        pollers.running.incrementAndGet();
                        scope.node().storage().executor().execute(() -> poll(scope, row, pollers));
                    }
                });
        return CompletableFuture.completedFuture(scope);
    }

    private static State current(Scope scope) {
        return scope.node().replica().state().in(scope.region());
    }

    private boolean mayPoll(Scope scope, Resource<EventSourceMappingConfiguration> row, Pollers pollers, int count) {
        long now = scope.node().clock().nowMillis();
        var function = FUNCTIONS.find(
                current(scope), FunctionName.parse(row.model().functionArn()).name());
        var scaling = row.model().scalingConfig();
        return function != null
                && count <= function.model().concurrency()
                && (scaling == null || count <= scaling.maximumConcurrency())
                && heldBytes.get() < (count == 1 ? 2 : 1) * MAX_HELD_BYTES
                && now >= pollers.notBeforeMillis
                && now - steppedAtMillis < BACKOFF_MILLIS
                && row.equals(MAPPINGS.find(current(scope), row.id()));
    }

    private void poll(Scope scope, Resource<EventSourceMappingConfiguration> row, Pollers pollers) {
        try {
            while (mayPoll(scope, row, pollers, pollers.running.get())) {
                FunctionRevision revision = LambdaState.resolve(
                        current(scope), FunctionName.parse(row.model().functionArn()), 1);
                if (revision == null) {
                    return;
                }
                var source = new Source(
                        scope, row.model(), FunctionAccess.role(scope.node(), scope.region(), revision.config()));
                if (!process(source, row, pollers)) {
                    return;
                }
            }
        } catch (AwsServiceException failure) {
            long now = scope.node().clock().nowMillis();
            if (now - pollers.notBeforeMillis > 12 * BACKOFF_MILLIS) {
                log.atWarn()
                        .addKeyValue("mapping", row.id())
                        .addKeyValue("cause", failure.awsErrorDetails().errorMessage())
                        .log("a queue's messages were not processed");
            }
            pollers.notBeforeMillis = now + BACKOFF_MILLIS;
        } finally {
            pollers.running.decrementAndGet();
        }
    }

    /**
     * Whether there were messages, and all succeeded. It stops at the first failure, which keeps the order of a FIFO
     * queue.
     */
    private boolean process(Source source, Resource<EventSourceMappingConfiguration> row, Pollers pollers) {
        var own = new AtomicLong();
        try {
            var batches = source.receive(
                    RequestMembers.texts(row.model(), "FilterCriteria.Filters.Pattern").stream()
                            .map(filters)
                            .toList(),
                    bytes -> heldBytes.addAndGet(bytes - own.getAndSet(bytes)) < MAX_HELD_BYTES
                            && mayPoll(source.scope(), row, pollers, 1));
            pollers.invoking.incrementAndGet();
            try {
                return !batches.isEmpty() && batches.stream().allMatch(source::invoke);
            } finally {
                pollers.invoking.decrementAndGet();
            }
        } finally {
            heldBytes.addAndGet(-own.get());
        }
    }

    /** A mapping's queue, with the rights of its function. */
    private record Source(Scope scope, EventSourceMappingConfiguration mapping, Identity role) {
        /**
         * One batch, or more if its last messages exceed a payload; none if the queue is empty. Messages that match no
         * filter are deleted.
         */
        List<List<ObjectNode>> receive(List<Predicate<JsonNode>> filters, IntPredicate mayHold) {
            var batches = new ArrayList<List<ObjectNode>>(List.of(new ArrayList<>()));
            long end = scope.node().clock().nowMillis() + 1_000L * mapping.maximumBatchingWindowInSeconds();
            int bytes = 0;
            do {
                var request = ReceiveMessageRequest.builder()
                        .queueUrl(mapping.eventSourceArn())
                        .maxNumberOfMessages(Math.min(
                                MAX_RECEIVED,
                                mapping.batchSize() - batches.getFirst().size()))
                        .waitTimeSeconds(bytes == 0 ? WAIT_SECONDS : 1)
                        .messageSystemAttributeNamesWithStrings("All")
                        .messageAttributeNames("All")
                        .build();
                List<Message> messages = scope.node()
                        .calls()
                        .callBlocking(role, request, ReceiveMessageResponse.class, null)
                        .messages();
                if (messages.isEmpty() && bytes == 0) {
                    return List.of();
                }
                var unwanted = new ArrayList<ObjectNode>();
                for (Message message : messages) {
                    ObjectNode record = QueueRecords.of(message, mapping.eventSourceArn());
                    if (!QueueRecords.matches(record, filters)) {
                        unwanted.add(record);
                        continue;
                    }
                    int size = JsonMapper.shared().writeValueAsBytes(record).length + 1;
                    if (bytes + size > MAX_BATCH_BYTES) {
                        batches.add(new ArrayList<>());
                        bytes = 0;
                    }
                    bytes += size;
                    batches.getLast().add(record);
                }
                delete(unwanted);
            } while (mayHold.test(bytes + (batches.size() - 1) * MAX_BATCH_BYTES)
                    && batches.size() == 1
                    && batches.getFirst().size() < mapping.batchSize()
                    && scope.node().clock().nowMillis() < end);
            return batches;
        }

        /** Whether the function has processed all of them. */
        boolean invoke(List<ObjectNode> records) {
            if (records.isEmpty()) {
                return true;
            }
            var result = scope.node()
                    .calls()
                    .callBlocking(
                            FunctionAccess.service(scope.region()),
                            Destinations.invocation(
                                    mapping.functionArn(),
                                    JsonMapper.shared().writeValueAsString(Map.of("Records", records))),
                            InvokeResponse.class,
                            null);
            List<ObjectNode> done = result.functionError() != null
                    ? List.of()
                    : mapping.functionResponseTypes().isEmpty()
                            ? records
                            : QueueRecords.succeeded(
                                    records, new String(result.payload().asByteArrayUnsafe(), StandardCharsets.UTF_8));
            delete(done);
            return done.size() == records.size();
        }

        private void delete(List<ObjectNode> records) {
            IntStream.range(0, records.size())
                    .mapToObj(i -> DeleteMessageBatchRequestEntry.builder()
                            .id(Integer.toString(i))
                            .receiptHandle(records.get(i).path("receiptHandle").asString())
                            .build())
                    .gather(Gatherers.windowFixed(MAX_RECEIVED))
                    .forEach(this::deleteBatch);
        }

        private void deleteBatch(List<DeleteMessageBatchRequestEntry> entries) {
            var request = DeleteMessageBatchRequest.builder()
                    .queueUrl(mapping.eventSourceArn())
                    .entries(entries)
                    .build();
            scope.node().calls().callBlocking(role, request, SdkPojo.class, null);
        }
    }
}
