package io.gantry.control.services.elasticache;

import io.gantry.control.TestNode;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.elasticache.core.CacheState;
import io.gantry.control.services.engines.core.Roles;
import io.gantry.control.services.engines.core.Server;
import io.gantry.control.services.engines.core.ServerView;
import java.time.Duration;
import java.util.List;

/** Stands in for the reports of caches, on a node that has no workers. */
public final class TestCaches {
    private TestCaches() {}

    /** Until time passes, all caches are available and in sync. */
    public static void makeAvailable(TestNode node) {
        if (servers(node).stream().anyMatch(view -> view.row() == null)) {
            node.time.advance(Duration.ofSeconds(2));
        }
        for (ServerView view : servers(node)) {
            Server old = view.server();
            var next = new Server(
                    old.roles().with(Roles.Replication.IN_SYNC),
                    old.revision(),
                    old.told(),
                    true,
                    view.spec().intent().failovers(),
                    new Server.Status(view.spec().fingerprint(), null, null, false, true, 0, false, 0, false));
            if (view.row() != null && !next.equals(old)) {
                node.submit(new ResourceCommands.PutResource(view.row().withModel(next)));
            }
        }
    }

    static List<ServerView> servers(TestNode node) {
        State state = node.context.replica().state();
        return new CacheState()
                .specs(state)
                .map(spec -> new ServerView(state, spec))
                .toList();
    }
}
