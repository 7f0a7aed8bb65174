package io.gantry.simulator.time;

import io.gantry.common.time.Waiting;
import io.gantry.control.kernel.log.LogUnavailable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs blocking code in virtual time. Each coroutine has its own thread, but only one thread of a simulation runs at
 * any moment: the simulation continues when the coroutine waits or ends. This keeps the order of execution
 * deterministic.
 */
public final class Coroutines implements Waiting {
    private final EventQueue eventQueue;
    private @Nullable Coroutine running;

    public Coroutines(EventQueue eventQueue) {
        this.eventQueue = eventQueue;
    }

    /** Runs {@code body} until it first waits; events resume it later. */
    public void begin(Program program, Runnable body) {
        new Coroutine(program, body).advance();
    }

    @Override
    public <T> T await(CompletableFuture<T> future, long limit, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        Coroutine coroutine = running;
        if (coroutine != null && !future.isDone() && limit > 0) {
            int wait = coroutine.begin();
            EventQueue.Entry timer = eventQueue.after(unit.toNanos(limit), () -> coroutine.wake(wait));
            var _ = future.whenComplete((_, _) -> eventQueue.after(0, () -> coroutine.wake(wait)));
            coroutine.suspend();
            timer.cancel();
        }
        return future.get(0, unit);
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        try {
            return await(future, 1, TimeUnit.DAYS);
        } catch (ExecutionException failed) {
            throw new CompletionException(failed.getCause());
        } catch (InterruptedException | TimeoutException ended) {
            throw new CompletionException(new LogUnavailable("the node has stopped"));
        }
    }

    /** One blocking task and its thread. */
    private final class Coroutine {
        private final Program program;
        private Thread simulation = Thread.currentThread();
        private final Thread thread;
        private final Runnable end = this::end;
        private boolean begun;
        private int waits;
        private boolean waiting;
        private volatile boolean hasControl;

        Coroutine(Program program, Runnable body) {
            this.program = program;
            this.thread = Thread.ofVirtual().unstarted(() -> runBody(body));
            program.onEnd(end);
        }

        private void runBody(Runnable body) {
            program.guarded(body);
            program.forget(end);
            hasControl = false;
            LockSupport.unpark(simulation);
        }

        /** Starts a wait, and returns the number that identifies it to {@link #wake}. */
        int begin() throws InterruptedException {
            if (!program.alive()) {
                throw new InterruptedException("the program has died");
            }
            waiting = true;
            return ++waits;
        }

        void wake(int wait) {
            if (waiting && wait == waits) {
                program.act(() -> resume(wait));
            }
        }

        private void resume(int wait) {
            if (waiting && wait == waits) {
                waiting = false;
                advance();
            }
        }

        /** The program has died: interrupts the coroutine's wait. */
        private void end() {
            if (waiting) {
                waiting = false;
                advance();
            }
        }

        /** On the simulation's thread: runs the coroutine until it waits or ends. */
        void advance() {
            Coroutine before = running;
            running = this;
            simulation = Thread.currentThread();
            hasControl = true;
            if (begun) {
                LockSupport.unpark(thread);
            } else {
                begun = true;
                thread.start();
            }
            while (hasControl) {
                LockSupport.park(this);
            }
            running = before;
        }

        /** On the coroutine's thread: yields to the simulation until it is woken. */
        void suspend() throws InterruptedException {
            hasControl = false;
            LockSupport.unpark(simulation);
            while (!hasControl) {
                LockSupport.park(this);
            }
            if (!program.alive()) {
                throw new InterruptedException("the program has died");
            }
        }
    }
}
