package io.gantry.control.services.ecs.core.state;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.common.table.SortedTable;
import io.gantry.control.kernel.state.Present;
import java.util.Comparator;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Key of the indexes that find the active workers of a zone, without those that are lost. */
public record WorkerInZone(String cluster, String zone, WorkerId worker) implements Comparable<WorkerInZone> {
    /** The attribute of a worker's zone. */
    public static final String ATTRIBUTE = "ecs.availability-zone";

    private static final Comparator<WorkerInZone> ORDER = Comparator.comparing(WorkerInZone::cluster)
            .thenComparing(WorkerInZone::zone)
            .thenComparing(WorkerInZone::worker);

    static @Nullable WorkerInZone ofCluster(Worker worker) {
        return of(worker.cluster(), worker);
    }

    /** Workers of all clusters that ask to join the Fargate pool. */
    static @Nullable WorkerInZone ofPool(Worker worker) {
        return worker.attributes().containsKey(FargatePool.ATTRIBUTE) ? of(FargatePool.PROXY_CLUSTER, worker) : null;
    }

    private static @Nullable WorkerInZone of(String cluster, Worker worker) {
        String zone = worker.attributes().get(ATTRIBUTE);
        return zone != null && worker.status() == Worker.Status.ACTIVE && !worker.lost()
                ? new WorkerInZone(cluster, zone, worker.id())
                : null;
    }

    /**
     * The zones that have an indexed worker which {@linkplain ClusterState#serves serves} a cluster and matches. The
     * search of a zone ends at its first match.
     */
    public static SortedSet<String> zones(
            ClusterState state, String cluster, String launchType, Predicate<Worker> matches) {
        var zones = new TreeSet<String>();
        Predicate<WorkerId> usable = id -> {
            Worker worker = Check.present(state.workers().get(id), id);
            return state.serves(worker, cluster, launchType) && matches.test(worker);
        };
        addZones(state.state().get(EcsTables.WORKERS_BY_ZONE), cluster, usable, zones);
        if (launchType.equals("FARGATE")) {
            addZones(state.state().get(EcsTables.POOL_BY_ZONE), FargatePool.PROXY_CLUSTER, usable, zones);
        }
        return zones;
    }

    private static void addZones(
            SortedTable<WorkerInZone, Present> index, String cluster, Predicate<WorkerId> usable, Set<String> zones) {
        var entries = index.from(first(cluster, ""));
        while (entries.hasNext()) {
            WorkerInZone key = entries.next().getKey();
            if (!key.cluster.equals(cluster)) {
                return;
            }
            if (zones.contains(key.zone) || usable.test(key.worker)) {
                zones.add(key.zone);
                // The smallest name after this zone's.
                entries = index.from(first(cluster, key.zone + '\0'));
            }
        }
    }

    private static WorkerInZone first(String cluster, String zone) {
        return new WorkerInZone(cluster, zone, new WorkerId(0, 0));
    }

    @Override
    public int compareTo(WorkerInZone other) {
        return ORDER.compare(this, other);
    }
}
