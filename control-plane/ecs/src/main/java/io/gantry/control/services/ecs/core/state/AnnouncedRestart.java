package io.gantry.control.services.ecs.core.state;

import static io.gantry.common.acs.WorkerRestart.ATTRIBUTE;

import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.View;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A worker's restart, which lasts from its announcement until the new process connects. */
public final class AnnouncedRestart {
    private static final long MAX_MILLIS = 5 * 60_000;

    /** Precedes the time in the attribute's value once the new process has registered. */
    private static final String REGISTERED = "registered";

    private AnnouncedRestart() {}

    public static boolean isInProgress(View view, Worker worker) {
        return view.has(Feature.ANNOUNCED_RESTARTS) && worker.attributes().containsKey(ATTRIBUTE);
    }

    /** Dates an announcement, and keeps the attribute when the new process registers without it. */
    public static Worker afterRegistration(View view, Worker before, Worker after, long nowMillis) {
        boolean announced = isInProgress(view, after);
        if (!announced && !isInProgress(view, before)) {
            return after;
        }
        var attributes = new TreeMap<>(after.attributes());
        attributes.put(ATTRIBUTE, (announced ? "" : REGISTERED + ':') + nowMillis);
        return after.having(attributes);
    }

    /** Ends the restart, unless it is the old process that has connected again. */
    public static Worker afterConnection(View view, Worker worker) {
        return value(worker).startsWith(REGISTERED) ? ended(view, worker) : worker;
    }

    /** Discards an expired announcement, such as one that committed after the restart had ended. */
    public static Worker afterDisconnection(View view, Worker worker, long nowMillis) {
        String since = value(worker).replace(REGISTERED + ':', "");
        return since.matches("[0-9]{1,18}") && nowMillis - Long.parseLong(since) > MAX_MILLIS
                ? ended(view, worker)
                : worker;
    }

    private static String value(Worker worker) {
        return worker.attributes().getOrDefault(ATTRIBUTE, "");
    }

    private static Worker ended(View view, Worker worker) {
        if (!isInProgress(view, worker)) {
            return worker;
        }
        var attributes = new TreeMap<>(worker.attributes());
        attributes.remove(ATTRIBUTE);
        return worker.having(attributes);
    }

    /** Whether a restart explains this much silence, by the tags of the cluster and the service. */
    public static boolean delaysLoss(
            ClusterState state, Worker worker, String cluster, @Nullable ServiceKey owner, long silentMillis) {
        return isInProgress(state.state(), worker) && silentMillis < limitMillis(state, cluster, owner);
    }

    /** How long a restart may take: 5 minutes, unless a tag sets a shorter delay. */
    private static long limitMillis(ClusterState state, String cluster, @Nullable ServiceKey owner) {
        Long tagged = DisconnectPolicy.tagged(
                state, cluster, owner == null ? List.of() : Fencing.tagsOf(state.state(), owner));
        return tagged == null || tagged == DisconnectPolicy.NEVER ? MAX_MILLIS : Math.min(tagged, MAX_MILLIS);
    }
}
