package io.gantry.control.services.ecs.core.state;

import static io.gantry.common.acs.WorkerRestart.ATTRIBUTE;

import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A worker's restart, which lasts from its announcement until the new process connects. */
public final class AnnouncedRestart {
    private static final int LEVEL = 3;
    private static final long MAX_MILLIS = 5 * 60_000;

    /** The attribute's value once the new process has registered. */
    private static final String REGISTERED = "registered";

    private AnnouncedRestart() {}

    public static boolean isInProgress(View view, Worker worker) {
        return view.level() >= LEVEL && worker.attributes().containsKey(ATTRIBUTE);
    }

    /** Keeps the attribute when the new process registers without it. */
    public static Worker afterRegistration(View view, Worker before, Worker after) {
        if (!isInProgress(view, before) || isInProgress(view, after)) {
            return after;
        }
        var attributes = new TreeMap<>(after.attributes());
        attributes.put(ATTRIBUTE, REGISTERED);
        return after.having(attributes);
    }

    /** Ends the restart, unless it is the old process that has connected again. */
    public static Worker afterConnection(View view, Worker worker) {
        var attributes = new TreeMap<>(worker.attributes());
        return isInProgress(view, worker) && attributes.remove(ATTRIBUTE, REGISTERED)
                ? worker.having(attributes)
                : worker;
    }

    /** How long a restart may take: 5 minutes, unless a tag sets a shorter delay. */
    public static long limitMillis(ClusterState state, String cluster, @Nullable ServiceKey owner) {
        Long tagged =
                DisconnectPolicy.tagged(
                        state,
                        cluster,
                        owner == null ? List.of() : Fencing.tagsOf(state.state(), owner));
        return tagged == null || tagged == DisconnectPolicy.NEVER
                ? MAX_MILLIS
                : Math.min(tagged, MAX_MILLIS);
    }
}
