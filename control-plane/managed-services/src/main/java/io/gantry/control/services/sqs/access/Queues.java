package io.gantry.control.services.sqs.access;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.metric.MetricRecorder;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.services.ecs.stream.TaskCommands;
import io.gantry.control.services.engines.client.EngineSettings;
import io.gantry.control.services.sqs.core.QueueRow;
import io.gantry.control.services.sqs.elasticmq.QueueEngine;
import io.gantry.control.services.sqs.postgres.Database;
import io.gantry.control.services.sqs.postgres.LongPolls;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** What all queues of a node share: the engines, the long polls, and the limit on each queue's concurrent calls. */
public final class Queues {
    /** Fewer than a node's connections, so that other queues always find one. */
    private static final int MAX_CALLS_PER_QUEUE = 12;

    /** Longer than a call waits for its engine, whose error says more. */
    private static final long MAX_QUEUED_SECONDS = Database.MAX_WAIT.toSeconds() + 2;

    private record Slots(Semaphore free, int users) {}

    private final NodeContext node;
    private final QueueEngine elasticMq;
    private final Database database;
    private final Map<AccountRegion, LongPolls> polls = new ConcurrentHashMap<>();
    private final Map<String, Slots> slots = new ConcurrentHashMap<>();

    public Queues(NodeContext node, TaskCommands tasks, EngineSettings settings) {
        this.node = node;
        elasticMq = new QueueEngine(node, tasks, settings.queues());
        database = new Database(node, tasks, settings.queueDatabase());
    }

    public QueueEngine elasticMq() {
        return elasticMq;
    }

    public Database database() {
        return database;
    }

    public LongPolls polls(AccountRegion region) {
        return polls.computeIfAbsent(region, _ -> new LongPolls(database, region));
    }

    public MetricRecorder metrics(AccountRegion region, String name) {
        return new MetricRecorder(
                node.metrics(), region, "AWS/SQS", node.clock().nowMillis(), List.of(List.of("QueueName", name)));
    }

    /** Makes a call once it is its turn among those of its queue. */
    <T> T limited(QueueRow queue, Supplier<T> call) {
        Semaphore free = slots.compute(
                        queue.engineName(),
                        (_, known) -> known == null
                                ? new Slots(new Semaphore(MAX_CALLS_PER_QUEUE, true), 1)
                                : new Slots(known.free(), known.users() + 1))
                .free();
        try {
            if (!free.tryAcquire(MAX_QUEUED_SECONDS, TimeUnit.SECONDS)) {
                throw AwsErrors.of("RequestThrottled", "The queue has more calls than its engine completes.");
            }
            try {
                return call.get();
            } finally {
                free.release();
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw AwsErrors.unavailable("The node is stopping.");
        } finally {
            slots.computeIfPresent(
                    queue.engineName(), (_, known) -> known.users() == 1 ? null : new Slots(free, known.users() - 1));
        }
    }
}
