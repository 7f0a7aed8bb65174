package io.gantry.worker.calls;

import io.gantry.common.stream.FunctionCalls;
import io.gantry.common.stream.FunctionCalls.Invocation;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Hands the invocations of one execution environment to its runtime, one at a time. Its creator has the first claim.
 */
final class Environment {
    private static final Duration MAX_IDLE_TIME = Duration.ofSeconds(90);
    private static final Duration MAX_CLAIM_TIME = Duration.ofSeconds(15);
    private static final Duration MAX_INIT_TIME = Duration.ofSeconds(10);

    /** An invocation, from its arrival to its outcome. */
    record Pending(
            Invocation invocation,
            Body payload,
            CompletableFuture<Instant> delivered,
            CompletableFuture<Outcome> outcome) {}

    private final CompletableFuture<Outcome> ended = new CompletableFuture<>();
    private final CompletableFuture<Boolean> started = new CompletableFuture<>();
    private boolean claimed = true;
    private long expiresNanos = System.nanoTime() + MAX_IDLE_TIME.toNanos();
    private @Nullable Pending pending;

    synchronized String claim() {
        if (ended.isDone()) {
            return FunctionCalls.GONE;
        }
        if (claimed) {
            return FunctionCalls.BUSY;
        }
        claimed = true;
        expiresNanos = System.nanoTime() + MAX_CLAIM_TIME.toNanos();
        return FunctionCalls.OK;
    }

    /** Its container runs. */
    void started() {
        started.complete(true);
    }

    /** The function's timeout counts only once its container runs. */
    Outcome invoke(Invocation invocation, Body payload, Duration maxStartTime) throws InterruptedException {
        var call = new Pending(invocation, payload, new CompletableFuture<>(), new CompletableFuture<>());
        synchronized (this) {
            if (ended.isDone()) {
                return ended.join();
            }
            pending = call;
            notifyAll();
        }
        Duration timeout = Duration.ofSeconds(invocation.timeoutSeconds());
        if (!await(started, maxStartTime)) {
            end(Outcome.of(FunctionCalls.NOT_STARTED));
        } else if (!(await(CompletableFuture.anyOf(call.delivered(), call.outcome()), MAX_INIT_TIME.plus(timeout))
                && await(call.outcome(), timeout))) {
            end(Outcome.of(FunctionCalls.TIMED_OUT));
        }
        synchronized (this) {
            pending = null;
            claimed = false;
            expiresNanos = System.nanoTime() + MAX_IDLE_TIME.toNanos();
        }
        Outcome outcome = call.outcome().join();
        return new Outcome(
                outcome.verb(), call.delivered().getNow(Instant.EPOCH).toString(), outcome.body());
    }

    private static boolean await(CompletableFuture<?> event, Duration limit) throws InterruptedException {
        try {
            event.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException | ExecutionException late) {
            return false;
        }
    }

    /** Waits for an invocation; null once the environment has ended. */
    synchronized @Nullable Pending next() throws InterruptedException {
        while (!ended.isDone()) {
            Pending call = pending;
            if (call != null && call.delivered().complete(Instant.now())) {
                return call;
            }
            wait();
        }
        return null;
    }

    /** False unless that invocation is in progress. */
    synchronized boolean complete(String requestId, Outcome outcome) {
        return pending != null
                && pending.invocation().requestId().equals(requestId)
                && pending.outcome().complete(outcome);
    }

    /** Takes the outcome of an invocation that is in progress or follows. */
    synchronized void end(Outcome outcome) {
        if (pending != null) {
            pending.outcome()
                    .complete(
                            pending.delivered().isDone() && outcome.verb().equals(FunctionCalls.GONE)
                                    ? Outcome.of(FunctionCalls.EXITED)
                                    : outcome);
        }
        ended.complete(outcome);
        started.complete(false);
        notifyAll();
    }

    void onEnd(Runnable action) {
        var _ = ended.thenRunAsync(action, Thread::startVirtualThread);
    }

    /** Blocks until it has ended. That also frees a claim whose node was lost. */
    void endWhenIdle() throws InterruptedException {
        while (!await(ended, Duration.ofSeconds(2))) {
            synchronized (this) {
                if (pending == null && System.nanoTime() - expiresNanos > 0) {
                    end(Outcome.of(FunctionCalls.GONE));
                }
            }
        }
    }
}
