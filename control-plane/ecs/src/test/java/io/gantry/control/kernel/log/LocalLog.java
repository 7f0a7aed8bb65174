package io.gantry.control.kernel.log;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** An in-memory log with fault injection. */
public final class LocalLog extends MemoryLog {
    private final Queue<Command> before = new ArrayDeque<>();

    private volatile boolean available = true;
    private volatile boolean leading = true;

    /** Receives each command before it is applied. */
    public Consumer<Command> observer = _ -> {};

    /** If set, this replica shows it until the next read barrier or command. */
    public volatile State lagging;

    public LocalLog(Clock clock) {
        this(clock, TestStates.current());
    }

    /** Starts from an existing state. */
    public LocalLog(Clock clock, State state) {
        super(clock, state);
    }

    /** Whether there is a quorum. */
    public void setAvailable(boolean now) {
        available = now;
    }

    /** Changes the role without telling the controllers. */
    public void setLeading(boolean now) {
        leading = now;
    }

    /** Applies a competing command just before the next one that is submitted. */
    public void insertBeforeNext(Command command) {
        before.add(command);
    }

    @Override
    public synchronized CompletableFuture<Committed> submit(Command command) {
        if (!available) {
            return CompletableFuture.failedFuture(LogUnavailable.noQuorum("in this test"));
        }
        lagging = null;
        Command first = before.poll();
        if (first != null) {
            var _ = apply(first);
        }
        return apply(command);
    }

    private CompletableFuture<Committed> apply(Command command) {
        observer.accept(command);
        return super.submit(command);
    }

    /** The ECS tables of the current state. */
    public ClusterState ecs() {
        return ClusterState.of(state());
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        lagging = null;
        return available
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(LogUnavailable.noQuorum("in this test"));
    }

    @Override
    public Role role() {
        return new Role(1, "local", leading);
    }

    @Override
    public State state() {
        State stale = lagging;
        return stale != null ? stale : super.state();
    }
}
