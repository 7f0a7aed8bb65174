package io.gantry.control.services.ecs.core.volume;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.model.WorkerId;
import io.gantry.control.aws.WorkerAttributes;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.VolumeHosts;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Worker;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Describes container instances as hosts of volumes. */
public final class InstanceHosts implements VolumeHosts {
    /** The attribute of workers that mount volumes. */
    public static final String VOLUMES = "gantry.capability.ebs";

    /** The attribute of workers that take and restore snapshots. */
    public static final String SNAPSHOTS = "gantry.capability.restic";

    /** The attribute that limits the total size of a worker's volumes. */
    public static final String CAPACITY = "gantry.ebs.capacity-gib";

    /** Identifies the Ceph pool that a worker reaches; null if it has none. */
    public static @Nullable String poolOf(Worker worker) {
        String pool = worker.attributes().getOrDefault(AcsMessage.GantryVolumeMessage.CEPH_POOL, "");
        return pool.isEmpty() ? null : pool;
    }

    /** A worker that states no valid capacity has no limit. */
    public static long capacityGib(Worker worker) {
        String value = worker.attributes().getOrDefault(CAPACITY, "");
        return value.matches("[0-9]{1,12}") ? Long.parseLong(value) : Integer.MAX_VALUE;
    }

    /** Whether a worker belongs to this account and region, and is neither deregistered nor revoked. */
    public static boolean isRegistered(View view, WorkerId worker) {
        Worker row = view.get(EcsTables.WORKERS, worker);
        return row != null && !FargatePool.isProxy(row) && row.status() != Worker.Status.INACTIVE;
    }

    /** Implements {@link WorkerAttributes}. */
    public static List<Map<String, String>> attributes(State root, State region) {
        List<Map<String, String>> own = attributes(region);
        return own.isEmpty() ? attributes(root) : own;
    }

    private static List<Map<String, String>> attributes(View view) {
        return view.get(EcsTables.WORKERS)
                .values()
                .filter(worker -> !isLost(worker))
                .map(Worker::attributes)
                .toList();
    }

    static boolean isLost(@Nullable Worker worker) {
        return worker == null || worker.lost() || worker.status() == Worker.Status.INACTIVE;
    }

    @Override
    public boolean isLost(View view, WorkerId worker) {
        return isLost(view.get(EcsTables.WORKERS, worker));
    }

    @Override
    public boolean isDraining(View view, WorkerId worker) {
        Worker row = view.get(EcsTables.WORKERS, worker);
        return row != null && row.status() == Worker.Status.DRAINING;
    }

    @Override
    public boolean keepsVolumes(View view, String service) {
        Service row = view.get(EcsTables.SERVICES, ServiceKey.parse(service));
        return row != null && row.keepsVolumes();
    }

    @Override
    public Stream<WorkerId> reaching(View view, String pool, List<String> attributes) {
        return view.get(EcsTables.WORKERS)
                .values()
                .filter(worker -> worker.connected()
                        && worker.status() == Worker.Status.ACTIVE
                        && worker.attributes().containsKey(VOLUMES)
                        && worker.attributes().keySet().containsAll(attributes)
                        && pool.equals(poolOf(worker)))
                .map(Worker::id);
    }

    @Override
    public Stream<WorkerId> jobRunners(View view) {
        return view.get(EcsTables.WORKERS)
                .values()
                .filter(worker -> worker.connected() && worker.attributes().containsKey(SNAPSHOTS))
                .map(Worker::id);
    }
}
