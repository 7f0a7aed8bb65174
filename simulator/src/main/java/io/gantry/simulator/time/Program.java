package io.gantry.simulator.time;

import io.gantry.common.time.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/** A simulated process. While it is paused its tasks are held; when it dies they are dropped. */
public final class Program {
    private static final int MAX_DELAY_NANOS = 100_000;

    private final Host host;
    private final Consumer<Throwable> bugs;
    private final Queue<Runnable> held = new ArrayDeque<>();
    private final Set<Runnable> endListeners = new LinkedHashSet<>();
    private boolean paused;
    private boolean dead;
    private boolean silent;

    /**
     * Starts the process.
     *
     * @param bugs receives any exception that a task throws, which is always a bug
     */
    public Program(Host host, Consumer<Throwable> bugs) {
        this.host = host;
        this.bugs = bugs;
    }

    public Host host() {
        return host;
    }

    public boolean alive() {
        return !dead;
    }

    public boolean paused() {
        return paused;
    }

    /** Registers a task that runs when the program dies. */
    public void onEnd(Runnable task) {
        endListeners.add(task);
    }

    /** Removes a task registered with {@link #onEnd}. */
    public void forget(Runnable task) {
        endListeners.remove(task);
    }

    /** SIGSTOP. */
    public void pause() {
        paused = true;
    }

    /** SIGCONT: runs the held tasks at once. */
    public void resume() {
        paused = false;
        while (!held.isEmpty() && !paused) {
            act(held.remove());
        }
    }

    /** SIGKILL; the machine closes its connections. */
    public void kill() {
        end(false);
    }

    /** The machine has lost power: peers are not notified. */
    public void killSilently() {
        end(true);
    }

    /** Whether it died without its peers being notified. */
    public boolean diedSilently() {
        return silent;
    }

    private void end(boolean silently) {
        if (!dead) {
            dead = true;
            silent = silently;
            held.clear();
            List.copyOf(endListeners).forEach(Runnable::run);
        }
    }

    /** Runs a task now; holds it if the program is paused, and drops it if it is dead. */
    public void act(Runnable task) {
        if (dead) {
            return;
        }
        if (paused) {
            held.add(task);
            return;
        }
        guarded(task);
    }

    /** Runs a task, and reports an exception as a bug. */
    void guarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | AssertionError bug) {
            bugs.accept(bug);
        }
    }

    /**
     * A thread of the program that runs tasks one after the other. Each begins a little later than it could, as on real
     * machines, so that threads get ahead of each other now and then.
     */
    public Timers loop() {
        return new Loop();
    }

    private final class Loop implements Timers {
        private long latestNanos;

        @Override
        public void run(Runnable task) {
            EventQueue eventQueue = host.eventQueue();
            long delay = host.random().nextInt(MAX_DELAY_NANOS);
            latestNanos = Math.max(latestNanos, eventQueue.nowNanos() + delay);
            eventQueue.at(latestNanos, () -> act(task));
        }

        @Override
        public Timer after(Duration delay, Runnable task) {
            return host.eventQueue().after(Math.max(0, delay.toNanos()), () -> act(task))::cancel;
        }
    }
}
