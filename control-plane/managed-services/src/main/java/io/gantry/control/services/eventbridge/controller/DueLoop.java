package io.gantry.control.services.eventbridge.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.DueIndex;
import io.gantry.control.kernel.resource.Resource;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Fires the due rows of an index each second. */
public final class DueLoop {
    /** Fires one row. */
    public interface Action<M> {
        CompletableFuture<?> fire(RegionLoop.Scope scope, Resource<M> row, long nowMillis);
    }

    private DueLoop() {}

    public static <M> Controller create(NodeContext node, DueIndex<M> index, int maxPerStep, Action<M> action) {
        RegionLoop.Step step = scope -> {
            long now = node.clock().nowMillis();
            return CompletableFuture.allOf(index.due(scope.state(), now)
                    .limit(maxPerStep)
                    .map(row -> action.fire(scope, row, now))
                    .toArray(CompletableFuture<?>[]::new));
        };
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(1),
                        state -> !index.isEmpty(state),
                        false,
                        () -> step));
    }
}
