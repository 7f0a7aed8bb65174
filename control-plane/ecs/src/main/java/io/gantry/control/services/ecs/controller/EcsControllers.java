package io.gantry.control.services.ecs.controller;

import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Changes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.transition.DirtyKeys;

/** The controllers of ECS for one account and region. */
public record EcsControllers(
        ServiceLoop services, SessionMonitor sessions, FailureDetector failures, HookLoop hooks, JobLoop jobs)
        implements Controller {
    @Override
    public EcsControllers in(AccountRegion region) {
        return new EcsControllers(
                services.in(region), sessions.in(region), failures.in(region), hooks.in(region), jobs.in(region));
    }

    @Override
    public void start() {
        services.start();
        sessions.start();
        failures.start();
        hooks.start();
        jobs.start();
    }

    @Override
    public void stop() {
        services.stop();
        sessions.stop();
        failures.stop();
        hooks.stop();
        jobs.stop();
    }

    @Override
    public void changed(State state, Changes changes) {
        DirtyKeys dirty = DirtyKeys.of(changes);
        services.markDirty(dirty);
        hooks.markDirty(ClusterState.of(state), dirty);
        jobs.markDirty(ClusterState.of(state), dirty);
    }

    @Override
    public void resync() {
        services.markAllDirty();
        hooks.markAllDirty();
        jobs.markAllDirty();
    }
}
