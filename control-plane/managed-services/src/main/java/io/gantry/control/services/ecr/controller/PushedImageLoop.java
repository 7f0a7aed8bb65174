package io.gantry.control.services.ecr.controller;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.ecr.core.EcrState;
import io.gantry.control.services.ecr.store.TaskImages;
import io.gantry.control.services.ecs.core.command.ResumeStarts;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Lets a service that waits after failed starts try again at once when one of its images is pushed. */
public final class PushedImageLoop implements RegionLoop.Step {
    /** The images with which each service was last resumed. A new leader resumes it once more. */
    private final Map<ServiceKey, List<String>> tried = new ConcurrentHashMap<>();

    private PushedImageLoop() {}

    public static Controller of(NodeContext node) {
        return new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        Duration.ofSeconds(2),
                        state -> state.get(EcrState.IMAGES).size() > 0
                                && state.get(EcsTables.SERVICES).size() > 0,
                        false,
                        PushedImageLoop::new));
    }

    @Override
    public CompletableFuture<?> run(RegionLoop.Scope scope) {
        ClusterState state = ClusterState.of(scope.state());
        long now = scope.node().clock().nowMillis();
        tried.keySet().removeIf(key -> state.services().get(key) == null);
        var writes = new ArrayList<CompletableFuture<?>>();
        state.services().forEach((key, service) -> {
            List<String> images = service.deployments().stream()
                    .filter(each -> each.notBeforeMillis() > now)
                    .flatMap(each -> Stream.ofNullable(state.taskDefinitions().get(each.taskDefinition())))
                    .flatMap(row -> TaskImages.pushed(scope.node().replica().state(), scope.region(), row).stream())
                    .toList();
            if (!images.isEmpty() && !images.equals(tried.get(key))) {
                writes.add(scope.commands().submit(new ResumeStarts(key)).thenRun(() -> tried.put(key, images)));
            }
        });
        return CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new));
    }
}
