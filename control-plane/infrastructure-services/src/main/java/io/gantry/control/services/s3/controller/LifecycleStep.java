package io.gantry.control.services.s3.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.services.s3.api.Setting;
import io.gantry.control.services.s3.core.BucketRow;
import io.gantry.control.services.s3.core.Expiry;
import io.gantry.control.services.s3.core.ObjectCommands;
import io.gantry.control.services.s3.core.S3State;
import io.gantry.control.services.s3.core.UploadCommands;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Deletes what the lifecycle rules of a region's buckets have expired. */
public final class LifecycleStep implements RegionLoop.Step {
    private static final Duration PERIOD = Duration.ofMinutes(10);
    private static final int BATCH_SIZE = 500;

    public static RegionLoop loop(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> state.get(S3State.OBJECTS).size() > 0
                                || state.get(S3State.UPLOADS).size() > 0,
                        false,
                        LifecycleStep::new));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        CompletableFuture<?> done = CompletableFuture.completedFuture(null);
        for (Command command : scope.state()
                .get(S3State.BUCKETS)
                .values()
                .filter(bucket -> bucket.owner().equals(scope.region()))
                .flatMap(bucket -> plan(scope, bucket))
                .toList()) {
            done = done.thenCompose(_ -> scope.commands().submit(command));
        }
        return done;
    }

    private static Stream<Command> plan(RegionLoop.Scope scope, BucketRow bucket) {
        return Setting.LIFECYCLE.of(bucket).stream().flatMap(lifecycle -> {
            var expiry = new Expiry(lifecycle.rules(), scope.node().clock().nowMillis());
            return Stream.<Command>concat(
                    expiry.deletions(scope.state(), bucket.name()).stream()
                            .gather(Gatherers.windowFixed(BATCH_SIZE))
                            .map(batch -> new ObjectCommands.Delete(
                                    bucket.ref(),
                                    batch,
                                    scope.node().ids().uuid().toString().replace("-", ""))),
                    expiry.uploads(scope.state(), bucket.name()).stream().map(UploadCommands.Abort::new));
        });
    }
}
