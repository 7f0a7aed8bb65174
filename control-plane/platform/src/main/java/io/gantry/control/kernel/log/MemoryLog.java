package io.gantry.control.kernel.log;

import io.gantry.common.time.Clock;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A log and a replica in one, which applies each command at once on the caller's thread. */
public class MemoryLog implements CommandLog, Replica {
    private final Clock clock;
    private final List<Listener> listeners = new ArrayList<>();
    private volatile State state;

    public MemoryLog(Clock clock, State state) {
        this.clock = clock;
        this.state = state;
    }

    @Override
    public synchronized CompletableFuture<Committed> submit(Command command) {
        State before = state;
        Outcome outcome = Transitions.apply(before, command, clock.nowMillis());
        state = outcome.state();
        listeners.forEach(each -> each.appliedEach(before, List.of(outcome.state())));
        listeners.forEach(each -> each.applied(state, outcome.changes()));
        return CompletableFuture.completedFuture(new Committed(state.sequence(), outcome.reply()));
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public long appliedIndex() {
        return state.sequence();
    }

    @Override
    public CompletableFuture<Void> await(long index) {
        return index <= appliedIndex()
                ? CompletableFuture.allOf()
                : CompletableFuture.failedFuture(new LogUnavailable("not applied: " + index));
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return CompletableFuture.allOf();
    }

    @Override
    public synchronized void addListener(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public Role role() {
        return new Role(1, "local", true);
    }

    @Override
    public void addRoleListener(Consumer<Role> listener) {
        listener.accept(role());
    }
}
