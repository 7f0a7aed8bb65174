package io.gantry.control.services.rds.core;

import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.engines.core.Engine;
import io.gantry.control.services.engines.core.ServerCopy;
import io.gantry.control.services.engines.core.ServerSpec;
import io.gantry.control.services.engines.core.ServerView;
import java.util.Map;

/** Decides which standby a database gets. */
public final class Standbys {
    private static final String TAG = "gantry:standby";

    private Standbys() {}

    static ServerSpec.Recovery recovery(State state, Resource<Database> holder, ClusterMembers members) {
        Database database = holder.model();
        if (database.settings().multiAZ() || members.reader() != null) {
            return ServerSpec.Recovery.STANDBY;
        }
        ServerCopy primary = ServerCopy.primaryOf(state, database.serverId());
        return isWanted(primary, holder.tags())
                        && canReplicate(primary, database.engine().program())
                ? ServerSpec.Recovery.SMALL_STANDBY
                : ServerSpec.Recovery.WAIT;
    }

    private static boolean isWanted(ServerCopy primary, Map<String, String> tags) {
        return FeatureLevel.V5.isIn(primary.state().level())
                && !"off".equals(tags.get(TAG))
                && !primary.isShared()
                && primary.hasSecondWorker();
    }

    /** Whether only a restart keeps it from getting a standby. */
    static boolean awaitsRestart(ServerView server) {
        return !canReplicate(server) && isWanted(server.primary(), server.spec().ownerTags());
    }

    /** False while it has the script of a release in which its engine had no standby. */
    public static boolean canReplicate(ServerView server) {
        return canReplicate(server.primary(), server.spec().version().engine());
    }

    private static boolean canReplicate(ServerCopy primary, Engine engine) {
        return engine == Engine.POSTGRES || scriptHas(primary, "replication_configuration");
    }

    /** False while it has the script of a release whose standby serves no reads. */
    public static boolean canServeReads(ServerView server) {
        return server.spec().version().engine() == Engine.POSTGRES
                ? scriptHas(server.primary(), "hot_standby_options")
                : canReplicate(server);
    }

    private static boolean scriptHas(ServerCopy member, String function) {
        var service = member.service();
        var row = service == null
                ? null
                : ClusterState.of(member.state())
                        .taskDefinitions()
                        .get(service.primary().taskDefinition());
        return row == null
                || row.definition().containerDefinitions().getFirst().environment().stream()
                        .anyMatch(variable -> variable.value().contains(function));
    }
}
