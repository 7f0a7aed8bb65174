package io.gantry.control.kernel.raft.transport;

import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.apache.ratis.util.IOUtils;

/**
 * Waits for a blocking call only while its result is needed, and interrupts it otherwise. It takes a thread, because
 * connecting blocks too.
 */
final class CancellableCall {
    private static final long POLL_MILLIS = 10;

    private CancellableCall() {}

    static <T> T run(Callable<T> call, BooleanSupplier needed) throws IOException {
        var task = new FutureTask<>(call);
        Thread.ofPlatform()
                .daemon()
                .name(Thread.currentThread().getName() + "-call")
                .start(task);
        try {
            while (true) {
                try {
                    return task.get(POLL_MILLIS, TimeUnit.MILLISECONDS);
                } catch (TimeoutException pending) {
                    if (!needed.getAsBoolean()) {
                        throw new IOException("the reply is no longer needed", pending);
                    }
                }
            }
        } catch (ExecutionException failed) {
            throw IOUtils.toIOException(failed);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw IOUtils.toInterruptedIOException("waiting for a reply", interrupted);
        } finally {
            task.cancel(true);
        }
    }
}
