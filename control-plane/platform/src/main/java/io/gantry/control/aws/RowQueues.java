package io.gantry.control.aws;

import io.gantry.control.kernel.state.AccountRegion;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Runs a node's writes of one row in turn. Of concurrent ones, all but one would be rejected and repeated. */
public final class RowQueues {
    /** Leaves most of a request's timeout for its own write. */
    private static final Duration MAX_WAIT = Duration.ofSeconds(2);

    private static final CompletableFuture<?> NONE = CompletableFuture.allOf();

    private record Row(AccountRegion region, String reference) {}

    private final Map<Row, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    /** Not reentrant. */
    <T> T run(RequestContext context, String reference, Supplier<T> write) {
        var row = new Row(context.region(), reference);
        var ended = new CompletableFuture<Boolean>();
        CompletableFuture<?> previous;
        CompletableFuture<?> both;
        synchronized (this) {
            previous = last.getOrDefault(row, NONE);
            both = CompletableFuture.allOf(previous, ended);
            last.put(row, both);
        }
        var _ = both.thenRun(() -> {
            var _ = last.remove(row, both);
        });
        try {
            if (!previous.isDone() && !context.log().awaitAtMost(previous, MAX_WAIT)) {
                throw AwsErrors.unavailable("The resource is changing too often. Please try again.");
            }
            return write.get();
        } finally {
            ended.complete(true);
        }
    }
}
