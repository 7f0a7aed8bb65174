package io.gantry.control.services.applicationautoscaling.controller;

import io.gantry.control.aws.NodeContext;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The latest result of a query that is repeated in the background. Used on the leader's timers. */
final class Reading<T> {
    private static final Logger log = LoggerFactory.getLogger(Reading.class);
    private static final long MAX_RETRY_MILLIS = 5_000;

    private final NodeContext node;
    private final String subject;
    private final long intervalMillis;
    private @Nullable T value;
    private long dueMillis;
    private boolean failing;

    Reading(NodeContext node, String subject, long intervalMillis) {
        this.node = node;
        this.subject = subject;
        this.intervalMillis = intervalMillis;
    }

    /** Starts the query if it is due. Returns null before the first result and after a failure. */
    @Nullable T get(Supplier<CompletableFuture<T>> query) {
        long now = node.clock().nowMillis();
        if (now >= dueMillis) {
            dueMillis = Long.MAX_VALUE;
            CompletableFuture<T> result = CompletableFuture.completedFuture(now).thenCompose(_ -> query.get());
            Executor executor = result.isDone() ? Runnable::run : node.loops().leader()::run;
            var _ = result.whenCompleteAsync((next, failure) -> completed(now, next, failure), executor);
        }
        return value;
    }

    private void completed(long startedMillis, @Nullable T next, @Nullable Throwable failure) {
        if (failure != null && !failing) {
            log.atWarn()
                    .addKeyValue("subject", subject)
                    .addKeyValue("failure", failure)
                    .log("a scaling metric is unavailable");
        }
        failing = failure != null;
        value = next;
        dueMillis = startedMillis + (failing ? MAX_RETRY_MILLIS : intervalMillis);
    }
}
