package io.gantry.control.services.engines;

import io.gantry.control.aws.NodeContext;
import io.gantry.control.aws.RegionLoop;
import io.gantry.control.aws.api.ServiceModule;
import io.gantry.control.kernel.leader.Controller;
import io.gantry.control.services.engines.controller.Prober;
import io.gantry.control.services.engines.controller.ServerController;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.ServerOwner;
import io.gantry.control.services.engines.core.ServerView;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs the servers of its owners.
 *
 * @param images those that the operator has chosen
 * @param delaysStop whether an owner still needs a server that is to stop
 */
public record EnginesModule(
        NodeContext node,
        Prober prober,
        Map<Engine.Version, String> images,
        List<ServerOwner> owners,
        Predicate<ServerView> delaysStop)
        implements ServiceModule {
    private static final Duration PERIOD = Duration.ofMillis(500);

    @Override
    public List<Controller> controllers() {
        return List.of(new RegionLoop(
                node,
                new RegionLoop.Job(
                        node.loops().leader(),
                        PERIOD,
                        state -> owners.stream().anyMatch(owner -> owner.isUsed(state)),
                        false,
                        () -> new ServerController(owners, prober, images, delaysStop))));
    }
}
