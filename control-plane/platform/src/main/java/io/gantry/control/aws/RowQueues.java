package io.gantry.control.aws;

import io.gantry.control.kernel.state.AccountRegion;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Runs a node's writes of one row in turn. Of concurrent ones, all but one would be rejected and
 * repeated.
 */
public final class RowQueues {
    private record Row(AccountRegion region, String reference) {}

    private final Map<Row, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    /** Waits within the request's timeout. Not reentrant. */
    <T> T run(RequestContext context, String reference, Supplier<T> write) {
        var row = new Row(context.region(), reference);
        var own = new CompletableFuture<Boolean>();
        CompletableFuture<?> previous = last.put(row, own);
        try {
            if (previous != null) {
                context.log().await(previous);
            }
            return write.get();
        } finally {
            last.remove(row, own);
            own.complete(true);
        }
    }
}
