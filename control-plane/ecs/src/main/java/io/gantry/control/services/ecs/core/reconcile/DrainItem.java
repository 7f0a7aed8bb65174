package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.check.Check;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ebs.core.Volumes;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.elb.core.BalancerNodes;
import io.gantry.control.services.elb.core.Placement;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Something that switching a worker off would interrupt or lose.
 *
 * @param name the group of a task, the id of a volume, or the ARN of a load balancer
 * @param service the service of a task or volume
 * @param status what it is doing or waits for, as a sentence without its subject
 * @param blocked whether it stays until someone acts
 */
public record DrainItem(
        AccountRegion region,
        Kind kind,
        String name,
        @Nullable ServiceKey service,
        String status,
        boolean blocked) {

    /** The kinds of things on a worker. */
    public enum Kind {
        SERVICE,
        DAEMON,
        TASK,
        FUNCTION,
        VOLUME,
        LOAD_BALANCER
    }

    /** Everything on a worker, in all clusters, regions and accounts, with one item for each task. */
    public static List<DrainItem> on(State root, WorkerId worker, RandomGenerator random) {
        var items = new ArrayList<DrainItem>();
        for (ClusterState state : FargatePool.statesOf(root, worker)) {
            state.aliveOn(worker).forEach(task -> items.add(of(state, task, random)));
            Volumes.unsavedOn(state.state(), worker).forEach(volume -> items.add(of(state, volume)));
        }
        Worker row = ClusterState.of(root).workers().get(worker);
        long deadline = row == null || row.drain() == null ? 0 : row.drain().deadlineAtMillis();
        // A load balancer that cannot move serves until the machine is switched off.
        balancersOn(root, worker)
                .filter(item -> !item.blocked() || deadline == 0 || deadline > root.nowMillis())
                .forEach(items::add);
        return items;
    }

    private static AccountRegion regionOf(ClusterState state) {
        return Check.present(state.state().realm(), "realm").home();
    }

    private static DrainItem of(ClusterState state, Task task, RandomGenerator random) {
        Kind kind = kindOf(state, task);
        String obstacle = obstacle(state, task, kind, random);
        String progress = !task.wanted()
                ? task.mustStop() ? "is stopping." : "waits for its deregistration delay."
                : switch (kind) {
                    case DAEMON -> "stops after the other tasks.";
                    case FUNCTION -> "stops once it is idle.";
                    default -> "waits for its replacement.";
                };
        return new DrainItem(
                regionOf(state),
                kind,
                task.group(),
                task.service(),
                Objects.requireNonNullElse(obstacle, progress),
                obstacle != null);
    }

    private static Kind kindOf(ClusterState state, Task task) {
        ServiceKey key = task.service();
        if (key == null) {
            return task.origin().cluster().equals(ManagedTasks.CLUSTER) ? Kind.FUNCTION : Kind.TASK;
        }
        return key.isDaemon() || state.daemons().get(key) != null ? Kind.DAEMON : Kind.SERVICE;
    }

    private static @Nullable String obstacle(ClusterState state, Task task, Kind kind, RandomGenerator random) {
        Worker worker = state.workers().get(task.worker());
        if (worker == null || !worker.connected()) {
            return "may still run, and its worker is not connected.";
        }
        if (!task.wanted()) {
            return null;
        }
        Service service = task.service() == null ? null : state.services().get(task.service());
        return switch (kind) {
            case TASK -> "belongs to no service, so it runs until it exits or is stopped.";
            case FUNCTION ->
                DrainMoves.isReplaceable(state, task, random)
                        ? null
                        : "keeps running, because no other worker has room for it.";
            case SERVICE ->
                service == null || !service.active() ? null : DrainMoves.obstacle(state, service, task, random);
            default -> null;
        };
    }

    private static DrainItem of(ClusterState state, String volumeId) {
        Resource<EbsVolume> volume = EbsState.VOLUMES.find(state.state(), volumeId);
        Resource<EbsSnapshot> last = volume == null ? null : Snapshots.finalOf(state.state(), volume.model());
        String failure = last == null || last.model().pending()
                ? null
                : last.model().spec().stateMessage();
        String service = volume == null ? null : volume.model().use().service();
        return new DrainItem(
                regionOf(state),
                Kind.VOLUME,
                volumeId,
                service == null ? null : ServiceKey.parse(service),
                volume != null
                                && volume.model().data().shared() != null
                                && !volume.model().data().shared().released()
                        ? "is being unmounted."
                        : failure == null
                                ? "waits for a snapshot of its data."
                                : "waits for a snapshot of its data, which has failed: " + failure,
                failure != null);
    }

    /** The load balancers that have a node on a worker. */
    public static Stream<DrainItem> balancersOn(State root, WorkerId worker) {
        return BalancerNodes.placements(root)
                .flatMap(placement ->
                        Stream.ofNullable(placement.nodeOn(worker)).map(node -> of(root, placement, node)));
    }

    private static DrainItem of(State root, Placement placement, Placement.Node node) {
        boolean moves = node.retired()
                || placement.nodes().stream()
                        .filter(other -> !other.equals(node))
                        .flatMap(other -> Stream.ofNullable(
                                ClusterState.of(root).workers().get(other.worker())))
                        .anyMatch(other -> other.status() == Worker.Status.ACTIVE && other.connected());
        String status = !moves
                ? "keeps serving, because no other active worker hosts it."
                : node.retired() ? "finishes its requests." : "waits until other workers serve it.";
        return new DrainItem(placement.region(), Kind.LOAD_BALANCER, placement.balancerArn(), null, status, !moves);
    }
}
