package io.gantry.common.time;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** How code that reads top to bottom waits for what others do. */
@FunctionalInterface
public interface Waiting {

    /** Blocks the thread. */
    Waiting BLOCKING = CompletableFuture::get;

    /**
     * The result of {@code future}, once it is there.
     *
     * @param limit how long to wait at most; 0 for a look
     */
    <T> T await(CompletableFuture<T> future, long limit, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException;

    /** Waits without a limit, as {@link CompletableFuture#join} does. */
    default <T> T join(CompletableFuture<T> future) {
        return future.join();
    }
}
