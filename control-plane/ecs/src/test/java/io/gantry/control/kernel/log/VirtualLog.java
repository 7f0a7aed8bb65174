package io.gantry.control.kernel.log;

import io.gantry.common.time.VirtualTime;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.StateInvariants;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A log and its only replica in virtual time; commands are delayed, and can be made to fail. */
public final class VirtualLog implements CommandLog, Replica {
    private static final Duration DELAY = Duration.ofMillis(3);

    private final VirtualTime time;
    private final List<Listener> listeners = new ArrayList<>();
    private final List<Consumer<Role>> roleListeners = new ArrayList<>();
    private final List<Command> applied = new ArrayList<>();
    private State state;
    private Role role = new Role(1, "n1", true);
    private boolean failing;

    public VirtualLog(VirtualTime time) {
        this(time, TestStates.current());
    }

    public VirtualLog(VirtualTime time, State state) {
        this.time = time;
        this.state = state;
    }

    /** Everything applied so far, in order. */
    public List<Command> applied() {
        return applied;
    }

    /** Sets whether submitted commands are lost. */
    public void fail(boolean now) {
        failing = now;
    }

    public void become(Role next) {
        role = next;
        roleListeners.forEach(listener -> listener.accept(next));
    }

    @Override
    public CompletableFuture<Committed> submit(Command command) {
        var done = new CompletableFuture<Committed>();
        time.after(DELAY, () -> {
            if (failing) {
                done.completeExceptionally(new LogUnavailable("no quorum"));
            } else {
                done.complete(apply(command));
            }
        });
        return done;
    }

    /** Applies at once. */
    public Committed apply(Command command) {
        Outcome outcome = Transitions.apply(state, command, time.nowMillis());
        state = outcome.state();
        StateInvariants.check(ClusterState.of(state));
        applied.add(command);
        listeners.forEach(listener -> listener.applied(state, outcome.changes()));
        return new Committed(applied.size(), outcome.reply());
    }

    /** The ECS tables of the current state. */
    public ClusterState ecs() {
        return ClusterState.of(state());
    }

    @Override
    public State state() {
        return state;
    }

    @Override
    public long appliedIndex() {
        return applied.size();
    }

    @Override
    public CompletableFuture<Void> await(long index) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return failing
                ? CompletableFuture.failedFuture(new LogUnavailable("no quorum"))
                : CompletableFuture.completedFuture(null);
    }

    @Override
    public void addListener(Listener listener) {
        listeners.add(listener);
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public void addRoleListener(Consumer<Role> listener) {
        roleListeners.add(listener);
    }
}
