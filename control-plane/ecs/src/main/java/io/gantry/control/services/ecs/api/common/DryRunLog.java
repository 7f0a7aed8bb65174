package io.gantry.control.services.ecs.api.common;

import io.gantry.control.kernel.log.CommandLog;
import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Outcome;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Transitions;
import io.gantry.control.services.ecs.core.state.ClusterState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Applies commands to a copy of the state, so that a request of several commands can be tried first: if one would be
 * rejected, none is proposed. Not thread-safe.
 */
public final class DryRunLog implements CommandLog, Replica {
    private ClusterState state;

    public DryRunLog(ClusterState state) {
        this.state = state;
    }

    @Override
    public CompletableFuture<Committed> submit(Command command) {
        Outcome outcome = Transitions.apply(state.state(), command, state.nowMillis());
        state = ClusterState.of(outcome.state());
        return CompletableFuture.completedFuture(new Committed(appliedIndex(), outcome.reply()));
    }

    @Override
    public State state() {
        return state.state();
    }

    @Override
    public long appliedIndex() {
        return state.sequence();
    }

    @Override
    public CompletableFuture<Void> await(long index) {
        return catchUp();
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void addListener(Listener listener) {
        // A dry run notifies no listener.
    }

    @Override
    public Role role() {
        return new Role(0, "", false);
    }

    @Override
    public void addRoleListener(Consumer<Role> listener) {
        listener.accept(role());
    }
}
