package io.gantry.control.services.kms.controller;

import io.gantry.common.wire.Caller;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.RequestContexts;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.kms.api.RotationApi;
import io.gantry.control.services.kms.core.KmsState;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Rotates the keys that are due. As in KMS, that needs no permission beyond enabling it. */
public final class RotationLoop {
    private static final Duration PERIOD = Duration.ofMinutes(10);

    private RotationLoop() {}

    public static Controller controller(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> !KmsState.ROTATIONS.isEmpty(state),
                        false,
                        () -> RotationLoop::run));
    }

    private static CompletableFuture<?> run(RegionLoop.Scope scope) {
        NodeContext node = scope.node();
        var caller = new Caller(Identity.ANONYMOUS, _ -> null);
        var contexts = new RequestContexts(node, false);
        var due = KmsState.ROTATIONS.due(scope.state(), node.clock().nowMillis());
        Consumer<String> rotate = id -> RotationApi.rotateIfDue(contexts.writing(caller, scope.region(), null), id);
        return CompletableFuture.runAsync(
                () -> due.map(Resource::id).forEach(rotate), node.storage().executor());
    }
}
