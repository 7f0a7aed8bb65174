package io.gantry.control.services.sqs.postgres;

import io.gantry.control.aws.AwsErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Merges the calls that wait at this node for the same statement into one transaction. They succeed or fail together.
 *
 * @param <E> an entry of a call, such as a message to send
 * @param <R> the result for one entry
 */
final class MergedCalls<E, R> {
    /** That of a full batch of the API, so that merging makes no statement or result larger. */
    static final int MAX_WEIGHT = 10;

    /** While so many statements with one key run, further calls wait for one of them to end. */
    static final int MAX_RUNNING = 2;

    private final Duration maxWait;
    private final Map<List<Object>, Lane> lanes = new HashMap<>();

    private final class Batch {
        final Function<List<E>, List<R>> statement;
        final List<E> entries = new ArrayList<>();
        final CompletableFuture<List<R>> results = new CompletableFuture<>();
        int weight;

        Batch(Function<List<E>, List<R>> statement) {
            this.statement = statement;
        }
    }

    /** The statements of one key. */
    private final class Lane {
        final List<Object> key;
        int running;

        @Nullable Batch waiting;

        Lane(List<Object> key) {
            this.key = key;
        }
    }

    /** A call waits at most so long for others, which may be held up by a lock or a failover. */
    MergedCalls(Duration maxWait) {
        this.maxWait = maxWait;
    }

    /**
     * Returns the results for a call's entries.
     *
     * @param key equal for calls whose statements do the same
     * @param statement returns the results in the order of its entries; it may have none for the last ones
     */
    List<R> call(List<Object> key, List<E> entries, int weight, Function<List<E>, List<R>> statement) {
        Lane lane;
        Batch batch = null;
        int first = 0;
        synchronized (this) {
            lane = lanes.computeIfAbsent(key, Lane::new);
            if (lane.running < MAX_RUNNING || weight >= MAX_WEIGHT) {
                lane.running++;
            } else {
                batch = join(lane, entries, weight, statement);
                first = batch.entries.size() - entries.size();
            }
        }
        if (batch == null) {
            try {
                return statement.apply(entries);
            } finally {
                ended(lane);
            }
        }
        List<R> all = await(lane, batch);
        return all.subList(Math.min(first, all.size()), Math.min(first + entries.size(), all.size()));
    }

    private Batch join(Lane lane, List<E> entries, int weight, Function<List<E>, List<R>> statement) {
        if (lane.waiting != null && lane.waiting.weight + weight > MAX_WEIGHT) {
            start(lane, lane.waiting);
        }
        Batch batch = lane.waiting == null ? new Batch(statement) : lane.waiting;
        lane.waiting = batch;
        batch.entries.addAll(entries);
        batch.weight += weight;
        if (batch.weight == MAX_WEIGHT) {
            start(lane, batch);
        }
        return batch;
    }

    private List<R> await(Lane lane, Batch batch) {
        try {
            try {
                return batch.results.get(maxWait.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException slow) {
                start(lane, batch);
                return batch.results.get();
            }
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(failed);
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
            throw AwsErrors.unavailable("The node is stopping.");
        }
    }

    /** On a thread of its own, so that an interrupted caller does not fail the others. */
    private synchronized void start(Lane lane, Batch batch) {
        if (batch.equals(lane.waiting)) {
            lane.waiting = null;
            lane.running++;
            var _ = batch.results
                    .completeAsync(() -> batch.statement.apply(batch.entries), Thread::startVirtualThread)
                    .whenComplete((_, _) -> ended(lane));
        }
    }

    private synchronized void ended(Lane lane) {
        lane.running--;
        if (lane.waiting != null && lane.running < MAX_RUNNING) {
            start(lane, lane.waiting);
        } else if (lane.running == 0) {
            lanes.remove(lane.key);
        }
    }
}
