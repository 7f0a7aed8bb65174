package io.gantry.simulator.time;

import io.gantry.common.time.Waiting;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Runs code that reads top to bottom and waits, in virtual time. Each piece has a thread of its own, but of all threads
 * of a simulation only one runs at any moment: the simulation goes on when the piece waits or ends. So everything
 * happens in the same order each time.
 */
public final class Strands implements Waiting {
    private final Agenda agenda;
    private @Nullable Strand running;

    public Strands(Agenda agenda) {
        this.agenda = agenda;
    }

    /** Runs {@code body} until it waits for the first time; the rest follows by itself. */
    public void begin(Program program, Runnable body) {
        new Strand(program, body).advance();
    }

    @Override
    public <T> T await(CompletableFuture<T> future, long limit, TimeUnit unit)
            throws InterruptedException, ExecutionException, TimeoutException {
        Strand strand = running;
        if (strand != null && !future.isDone() && limit > 0) {
            int wait = strand.begin();
            Agenda.Entry timer = agenda.after(unit.toNanos(limit), () -> strand.wake(wait));
            var _ = future.whenComplete((_, _) -> agenda.after(0, () -> strand.wake(wait)));
            strand.giveWay();
            timer.cancel();
        }
        return future.get(0, unit);
    }

    /** One piece of code on its way. */
    private final class Strand {
        private final Program program;
        private final Thread simulation = Thread.currentThread();
        private final Thread thread;
        private final Runnable end = this::end;
        private boolean begun;
        private int waits;
        private boolean waiting;
        private volatile boolean mine;

        Strand(Program program, Runnable body) {
            this.program = program;
            this.thread = Thread.ofVirtual().unstarted(() -> live(body));
            program.onEnd(end);
        }

        private void live(Runnable body) {
            program.guarded(body);
            program.forget(end);
            mine = false;
            LockSupport.unpark(simulation);
        }

        /** Begins to wait; returns by what {@link #wake} knows this wait from others. */
        int begin() throws InterruptedException {
            if (!program.alive()) {
                throw new InterruptedException("the program has died");
            }
            waiting = true;
            return ++waits;
        }

        void wake(int wait) {
            if (waiting && wait == waits) {
                program.act(() -> goOn(wait));
            }
        }

        private void goOn(int wait) {
            if (waiting && wait == waits) {
                waiting = false;
                advance();
            }
        }

        /** The program has died: the piece ends where it waits. */
        private void end() {
            if (waiting) {
                waiting = false;
                advance();
            }
        }

        /** On the simulation's thread: lets the piece run until it waits or ends. */
        void advance() {
            Strand before = running;
            running = this;
            mine = true;
            if (begun) {
                LockSupport.unpark(thread);
            } else {
                begun = true;
                thread.start();
            }
            while (mine) {
                LockSupport.park(this);
            }
            running = before;
        }

        /** On the piece's own thread: lets the simulation go on until somebody wakes the piece. */
        void giveWay() throws InterruptedException {
            mine = false;
            LockSupport.unpark(simulation);
            while (!mine) {
                LockSupport.park(this);
            }
            if (!program.alive()) {
                throw new InterruptedException("the program has died");
            }
        }
    }
}
