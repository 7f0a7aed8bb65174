package io.gantry.system;

import io.gantry.common.time.Await;
import io.gantry.system.QueueCall.Content;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageSystemAttributeName;

/** Producers and consumers of queues, each in a thread of its own. */
final class QueueLoad implements AutoCloseable {
    static final int GROUPS = 8;
    private static final Duration PAUSE = Duration.ofMillis(250);

    /** Consumers leave one message in so many, so that its visibility timeout ends. */
    private static final int ABANDON_EVERY = 100;

    /** Longer than an outage, and well within the five minutes for which a FIFO queue deduplicates. */
    private static final Duration REPEAT_AFTER = Duration.ofSeconds(45);

    private static final int REPEAT_EVERY = 10;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> producers = new ArrayList<>();
    private final List<Future<?>> consumers = new ArrayList<>();
    private volatile boolean producing = true;
    private volatile boolean consuming = true;

    private record Repetition(long due, Content content) {}

    /**
     * Starts a producer, which sends to all groups in turn. It sends a FIFO message until that is acknowledged, and
     * some again later, which the queue must discard.
     */
    void produce(RecordedQueue queue) {
        producers.add(threads.submit(() -> {
            var repetitions = new ArrayList<Repetition>();
            for (int number = 0; producing; number++) {
                Content content = queue.newMessage("g" + number % GROUPS);
                long due = RecordedQueue.now() + REPEAT_AFTER.toNanos();
                while (!queue.send(content) && queue.isFifo() && consuming) {
                    Thread.sleep(PAUSE);
                }
                if (queue.isFifo() && number % REPEAT_EVERY == 0) {
                    repetitions.add(new Repetition(due, content));
                }
                while (!repetitions.isEmpty() && repetitions.getFirst().due() < RecordedQueue.now()) {
                    queue.send(repetitions.removeFirst().content());
                }
                Thread.sleep(PAUSE);
            }
            return null;
        }));
    }

    /** Starts a consumer. Once it has not deleted a FIFO message, it leaves the rest of that group in the response. */
    void consume(RecordedQueue queue, Duration visibility) {
        consumers.add(threads.submit(() -> {
            while (consuming) {
                var left = new HashSet<String>();
                for (Message message : queue.receive(10, visibility)) {
                    String group = message.attributes()
                            .getOrDefault(MessageSystemAttributeName.MESSAGE_GROUP_ID, message.body());
                    boolean abandons = producing && ThreadLocalRandom.current().nextInt(ABANDON_EVERY) == 0;
                    if (left.contains(group) || abandons || !queue.delete(message)) {
                        left.add(group);
                    }
                }
                Thread.sleep(PAUSE);
            }
            return null;
        }));
    }

    /** Stops the producers, lets the consumers empty the queues, and stops them too. */
    void drain(List<RecordedQueue> queues) throws Exception {
        producing = false;
        Await.PROCESSES.until("the producers to end", () -> producers.stream().allMatch(Future::isDone));
        for (RecordedQueue queue : queues) {
            Databases.SLOW.until(queue.name + " is empty", queue::isEmpty);
        }
        consuming = false;
        for (Future<?> client :
                Stream.concat(producers.stream(), consumers.stream()).toList()) {
            client.get();
        }
    }

    @Override
    public void close() {
        producing = false;
        consuming = false;
        threads.close();
    }
}
