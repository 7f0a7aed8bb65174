package io.gantry.control.services.ecr.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.core.ImageCommands;
import io.gantry.control.services.ecr.core.RepositoryId;
import io.gantry.control.services.ecr.core.RepositoryRow;
import io.gantry.control.services.ecr.document.LifecyclePolicy;
import io.gantry.control.services.ecr.store.TaskImages;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;

/** Deletes the images that lifecycle policies expire, except those that ECS uses. */
public final class LifecycleLoop {
    private static final Duration PERIOD = Duration.ofMinutes(1);
    private static final int MAX_DELETIONS = 500;

    private LifecycleLoop() {}

    public static RegionLoop of(NodeContext node, Function<State, Stream<String>> targets) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().patrol(),
                        PERIOD,
                        state -> state.get(EcrState.IMAGES).size() > 0,
                        false,
                        () -> scope -> step(scope, targets)));
    }

    private static CompletableFuture<?> step(RegionLoop.Scope scope, Function<State, Stream<String>> targets) {
        List<ImageCommands.ExpireImage> expired = EcrState.REPOSITORIES
                .list(scope.state(), "")
                .flatMap(repository -> expired(scope, repository))
                .toList();
        Set<TaskImages.Use> inUse = expired.isEmpty()
                ? Set.of()
                : TaskImages.inUse(scope.node().replica().state(), targets);
        List<ImageCommands.ExpireImage> unused = expired.stream()
                .filter(image -> {
                    var repository = new RepositoryId(scope.region(), image.repository());
                    return Stream.concat(Stream.of(image.digest()), image.tags().stream())
                            .noneMatch(reference -> inUse.contains(new TaskImages.Use(repository, reference)));
                })
                .limit(MAX_DELETIONS)
                .toList();
        return unused.isEmpty()
                ? CompletableFuture.completedFuture(Reply.DONE)
                : scope.commands().submit(Command.Atomic.of(unused));
    }

    private static Stream<ImageCommands.ExpireImage> expired(
            RegionLoop.Scope scope, Resource<RepositoryRow> repository) {
        String policy = repository.model().lifecyclePolicy();
        return policy == null
                ? Stream.empty()
                : LifecyclePolicy.parse(policy)
                        .expired(
                                EcrState.rows(scope.state(), EcrState.IMAGES, repository.id(), ""),
                                scope.node().clock().nowMillis())
                        .stream()
                        .map(image -> new ImageCommands.ExpireImage(
                                repository.id(), repository.version(), image.digest(), image.tags()));
    }
}
