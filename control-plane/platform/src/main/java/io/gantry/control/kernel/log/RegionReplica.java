package io.gantry.control.kernel.log;

import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A node's copy of what a region and an account have, as if it were all there is. */
record RegionReplica(Replica whole, AccountRegion namespace) implements Replica {

    @Override
    public State state() {
        return whole.state().in(namespace);
    }

    @Override
    public long appliedIndex() {
        return whole.appliedIndex();
    }

    @Override
    public CompletableFuture<Void> await(long index) {
        return whole.await(index);
    }

    @Override
    public CompletableFuture<Void> catchUp() {
        return whole.catchUp();
    }

    @Override
    public void addListener(Listener listener) {
        whole.addListener(new Listener() {
            @Override
            public void applied(State state, Changes changes) {
                listener.applied(state.in(namespace), state.isHome(namespace) ? changes : changes.in(namespace));
            }

            @Override
            public void restored(State state) {
                listener.restored(state.in(namespace));
            }
        });
    }

    @Override
    public Role role() {
        return whole.role();
    }

    @Override
    public void addRoleListener(Consumer<Role> listener) {
        whole.addRoleListener(listener);
    }
}
