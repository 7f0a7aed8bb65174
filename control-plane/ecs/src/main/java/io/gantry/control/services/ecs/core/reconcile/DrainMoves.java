package io.gantry.control.services.ecs.core.reconcile;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.check.Check;
import io.gantry.common.model.HostGuarantee;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ebs.core.VolumeStorage;
import io.gantry.control.services.ecs.core.capacity.Capacity;
import io.gantry.control.services.ecs.core.command.ServiceCommand.Reservation;
import io.gantry.control.services.ecs.core.schedule.Demand;
import io.gantry.control.services.ecs.core.schedule.Fit;
import io.gantry.control.services.ecs.core.schedule.Planner;
import io.gantry.control.services.ecs.core.schedule.Preference;
import io.gantry.control.services.ecs.core.schedule.SplitPlan;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.Footprint;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskDefinitionRow;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import io.gantry.control.services.ecs.core.volume.TaskVolumes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Keeps the tasks of a draining worker running until their replacements have a place. */
public final class DrainMoves {

    /**
     * Where a task's replacement can run once the task has stopped, or why there is no such place.
     *
     * @param obstacle a sentence of a service event
     */
    record Search(@Nullable Reservation place, @Nullable String obstacle) {}

    private DrainMoves() {}

    /**
     * Whether a task may stop only for a replacement that has a place. A drain through ECS's API follows the service's
     * percentages, unless it keeps volumes. An interrupted worker disappears, so its volumes are saved at once.
     */
    public static boolean needsPlace(ClusterState state, ServiceTasks tasks, Task task) {
        Worker worker = state.workers().get(task.worker());
        return worker != null
                && tasks.isDrained(task)
                && ServiceTasks.runs(task)
                && worker.interruptAtMillis() == 0
                && (worker.drain() != null || tasks.service().keepsVolumes());
    }

    /**
     * Looks for the place of a task's replacement.
     *
     * @param lacking how many other tasks of the service need a place first
     */
    static Search search(ClusterState state, ServiceTasks tasks, Task task, int lacking, RandomGenerator random) {
        Service service = tasks.service();
        TaskDefinitionRow definition =
                state.taskDefinitions().get(service.primary().taskDefinition());
        Worker source = state.workers().get(task.worker());
        if (definition == null || source == null) {
            return blocked(task, "its task definition no longer exists.");
        }
        Demand demand = Reconciler.demand(state, service, definition, lacking + 1);
        if (service.keepsVolumes() && demand.footprint().volume() != null) {
            Resource<EbsVolume> row = TaskVolumes.rowOf(state.state(), task);
            boolean shared = row != null && row.model().data().shared() != null;
            if (!shared && !source.attributes().containsKey(InstanceHosts.SNAPSHOTS)) {
                return blocked(task, "that container instance cannot take the snapshot that moves its volume.");
            }
            if (row != null
                    && shared
                    && EbsState.snapshotsOf(state.state(), row.id())
                            .anyMatch(each -> each.model().pending())) {
                return blocked(task, "a snapshot of its volume is in progress.");
            }
            demand = demand.with(withMovedVolume(state, demand.footprint(), row));
        }
        SplitPlan plan = SplitPlan.of(state, demand, Reconciler.split(service, tasks.viable()), random);
        return plan.unplaced() == 0
                ? new Search(new Reservation(task.id(), plan.places().getLast().worker(), demand.footprint()), null)
                : blocked(
                        task,
                        "no other container instance can take it. Reason: "
                                + plan.reason(state, Launches.launchType(service.spec())));
    }

    /**
     * A volume that moves needs what a new one of its size needs, and a worker that reaches its pool or restores
     * snapshots.
     */
    private static Footprint withMovedVolume(
            ClusterState state, Footprint footprint, @Nullable Resource<EbsVolume> row) {
        TaskVolume wanted = Check.present(footprint.volume(), "volume");
        int sizeGib = Math.max(
                row == null ? 1 : row.model().spec().size(),
                Objects.requireNonNullElse(wanted.configuration().sizeInGiB(), 0));
        var configuration = wanted.configuration().toBuilder()
                .snapshotId(null)
                .sizeInGiB(sizeGib)
                .encrypted(
                        row == null
                                ? wanted.configuration().encrypted()
                                : row.model().spec().encrypted())
                .build();
        String storage = row == null ? "" : row.tags().getOrDefault(VolumeStorage.TAG, "");
        var tags = new HashMap<>(Map.of(VolumeStorage.TAG, storage));
        if (row != null && !VolumeEncryption.isRequired(state.state(), row.model(), row.tags())) {
            tags.putAll(VolumeEncryption.OPTIONAL);
        }
        Footprint moved = footprint.with(new TaskVolume(wanted.name(), configuration, tags, null, null));
        EbsVolume.Shared shared = row == null ? null : row.model().data().shared();
        if (row == null || shared == null) {
            return moved.requiring(InstanceHosts.SNAPSHOTS);
        }
        String pool = AcsMessage.GantryVolumeMessage.CEPH_POOL;
        moved = moved.requiring(pool).requiring(pool + '=' + shared.pool());
        return row.model().data().encrypted() ? moved.requiring(HostGuarantee.VOLUME_ENCRYPTION.capability()) : moved;
    }

    private static Search blocked(Task task, String reason) {
        return new Search(
                null,
                "keeps running on the draining (container-instance %s), because %s".formatted(task.worker(), reason));
    }

    /** Why a running task of a service does not leave its draining worker now; null if nothing is in its way. */
    public static @Nullable String obstacle(ClusterState state, Service service, Task task, RandomGenerator random) {
        if (task.isProtected(state.nowMillis())) {
            return "is protected from scale-in.";
        }
        for (Service lane : Lanes.of(service)) {
            var tasks = ServiceTasks.of(state, lane);
            if (tasks.waiting().contains(task.id())) {
                return "waits for its turn at the drain's pace.";
            }
            if (tasks.leaving().contains(task)) {
                String unplaced = tasks.missing() == 0
                        ? null
                        : search(state, tasks, task, 0, random).obstacle();
                return unplaced != null
                        ? unplaced
                        : RolloutBlockers.all(state, tasks).stream().findFirst().orElse(null);
            }
        }
        return null;
    }

    /** Whether a task of no service could be started again: it has a twin or room on an active worker. */
    public static boolean isReplaceable(ClusterState state, Task task, RandomGenerator random) {
        var demand = new Demand(
                task.origin().cluster(),
                task.footprint(),
                1,
                task.group(),
                List.of(),
                List.of(),
                Capacity.of(task),
                Preference.NONE);
        var twins = new ArrayList<Worker>();
        state.eachWorkerFor(demand.cluster(), task.launchType(), worker -> {
            if (worker.groups().of(task.group()) > 0 && Fit.unfit(worker, task.footprint()) == null) {
                twins.add(worker);
            }
        });
        return !twins.isEmpty() || Planner.plan(state, demand, random).unplaced() == 0;
    }
}
