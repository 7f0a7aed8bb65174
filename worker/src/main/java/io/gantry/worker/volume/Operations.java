package io.gantry.worker.volume;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs at most one operation for each key, each on its own thread, and remembers failures. */
final class Operations<K> {
    private static final Logger log = LoggerFactory.getLogger(Operations.class);
    private static final Duration MAX_STOP_TIME = Duration.ofSeconds(1);

    private final Map<K, Thread> running = new HashMap<>();
    private final Map<K, Failure> failures = new HashMap<>();
    private final Runnable onEnd;

    /** Blocks, and can be interrupted. */
    interface Operation {
        void run() throws IOException, InterruptedException;
    }

    Operations(Runnable onEnd) {
        this.onEnd = onEnd;
    }

    /** Starts the operation, unless it runs or has failed too recently. */
    synchronized void start(K key, Operation operation) {
        Failure failure = failures.get(key);
        if (!running.containsKey(key) && (failure == null || failure.retryAt().compareTo(now()) <= 0)) {
            running.put(
                    key, Thread.ofPlatform().daemon().name("volume-operation").start(() -> run(key, operation)));
        }
    }

    private void run(K key, Operation operation) {
        Duration started = now();
        Exception failure = null;
        try {
            operation.run();
        } catch (InterruptedException cancelled) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException failed) {
            failure = failed;
        } finally {
            end(key, started, Thread.currentThread().isInterrupted() ? null : failure);
        }
        onEnd.run();
    }

    private synchronized void end(K key, Duration started, @Nullable Exception cause) {
        running.remove(key);
        Failure previous = failures.remove(key);
        if (cause != null) {
            Failure failure =
                    Failure.after(previous == null ? null : previous.withAttemptOf(now().minus(started)), cause, now());
            failures.put(key, failure);
            if (previous == null || !previous.message().equals(failure.message())) {
                log.atWarn()
                        .addKeyValue("operation", key)
                        .addKeyValue("error", failure.message())
                        .log("volume operation failed");
            }
        }
    }

    synchronized boolean isRunning(K key) {
        return running.containsKey(key);
    }

    synchronized @Nullable Failure failure(K key) {
        return failures.get(key);
    }

    /** Interrupts these operations and forgets their failures. */
    synchronized void cancel(Predicate<K> which) {
        failures.keySet().removeIf(which);
        running.forEach((key, thread) -> {
            if (which.test(key)) {
                thread.interrupt();
            }
        });
    }

    /** Interrupts all operations, and waits briefly for their programs to end. */
    void stop() throws InterruptedException {
        List<Thread> threads;
        synchronized (this) {
            threads = List.copyOf(running.values());
        }
        threads.forEach(Thread::interrupt);
        for (Thread thread : threads) {
            thread.join(MAX_STOP_TIME);
        }
    }

    private static Duration now() {
        return Duration.ofNanos(System.nanoTime());
    }
}
