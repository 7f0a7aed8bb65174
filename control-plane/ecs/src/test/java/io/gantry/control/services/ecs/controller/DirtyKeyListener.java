package io.gantry.control.services.ecs.controller;

import io.gantry.control.kernel.log.Replica;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;
import java.util.function.Supplier;

/** Marks the keys that each applied command changes as dirty in the current leader's loop. */
public record DirtyKeyListener(Supplier<ServiceLoop> leader) implements Replica.Listener {
    /** Runs a loop as the leader would. */
    public static void start(Replica replica, ServiceLoop loop) {
        replica.addListener(new DirtyKeyListener(() -> loop));
        loop.start();
    }

    @Override
    public void applied(State state, Changes changes) {
        leader.get().markDirty(DirtyKeys.of(changes));
    }

    @Override
    public void restored(State state) {
        leader.get().markAllDirty();
    }
}
