package io.gantry.control.services.rds;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.engines.core.EngineState;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerView;
import io.gantry.control.services.rds.core.DatabaseLifecycle;
import java.time.Duration;

/** Stands in for the first report of engines, on a node that has no workers. */
public final class TestServers {
    private TestServers() {}

    public static void initialize(TestNode node) {
        node.time.advance(Duration.ofSeconds(2));
        EngineState.SERVERS
                .list(node.context.replica().state(), "")
                .filter(row -> !row.model().initialized())
                .forEach(row -> {
                    Server old = row.model();
                    node.submit(new ResourceCommands.PutResource(
                            row.withModel(new Server(old.roles(), old.revision(), old.told(), true, 0, old.status()))));
                });
        node.time.advance(Duration.ofSeconds(1));
    }

    public static boolean areInitialized(TestNode node) {
        State state = node.context.replica().state();
        return new DatabaseLifecycle()
                .specs(state)
                .allMatch(spec -> new ServerView(state, spec).server().initialized());
    }
}
