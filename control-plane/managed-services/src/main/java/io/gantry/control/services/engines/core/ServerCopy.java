package io.gantry.control.services.engines.core;

import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.VpcNetwork;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ebs.core.UnknownCopies;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ec2.core.Ec2Ids;
import io.gantry.control.services.ec2.core.TaskInterface;
import io.gantry.control.services.ec2.core.TaskInterfaces;
import io.gantry.control.services.ecs.core.state.ClusterState;
import io.gantry.control.services.ecs.core.state.FargatePool;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.Worker;
import io.gantry.control.services.ecs.core.volume.InstanceHosts;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One copy of a server's data in a state: its volume, service and task. */
public record ServerCopy(State state, String serverId, int number) {
    /** The attribute of workers. */
    public static final String ARCHITECTURE = "ecs.cpu-architecture";

    /** The tag of volumes and snapshots that names the CPU architecture whose engine wrote their data. */
    public static final String ARCHITECTURE_TAG = "aws:gantry:cpu-architecture";

    public static Map<String, String> architectureTags(@Nullable String architecture) {
        return architecture == null ? Map.of() : Map.of(ARCHITECTURE_TAG, architecture);
    }

    /** Whether a worker has what a member needs. */
    public static boolean canRunOn(Worker worker) {
        return worker.attributes().containsKey(InstanceHosts.VOLUMES)
                && "enforced".equals(worker.attributes().get(VpcNetwork.MODE_ATTRIBUTE));
    }

    /** The workers that take new members of its server, also those that are not connected. */
    Stream<Worker> candidates() {
        boolean encrypts = needsEncryption();
        return ClusterState.of(state)
                .workers()
                .values()
                .filter(worker -> worker.status() == Worker.Status.ACTIVE
                        && FargatePool.contains(state, worker)
                        && canRunOn(worker)
                        && (!encrypts
                                || VolumeEncryption.isSupported(worker.attributes())
                                || all(state, serverId).anyMatch(member -> member.isOn(worker))));
    }

    private boolean isOn(Worker worker) {
        Worker own = worker();
        return own != null && own.id().equals(worker.id());
    }

    private static Stream<ServerCopy> all(State state, String serverId) {
        Resource<Server> row = EngineState.SERVERS.find(state, serverId);
        return (row == null ? Roles.FIRST : row.model().roles())
                .members().stream().map(number -> new ServerCopy(state, serverId, number));
    }

    /** Whether a member of a server has a volume that asks for encryption and is plain text. */
    public static boolean lacksEncryption(State state, String serverId) {
        return all(state, serverId).anyMatch(member -> VolumeEncryption.isMissing(member.volume()));
    }

    /** Whether new copies of its data must be encrypted. */
    public boolean needsEncryption() {
        Resource<EbsVolume> row = EbsState.VOLUMES.find(state, volumeId());
        return row != null && VolumeEncryption.isRequired(state, row.model(), row.tags());
    }

    /** The primary of a server, also of one that has no row yet. */
    public static ServerCopy primaryOf(State state, String serverId) {
        Resource<Server> row = EngineState.SERVERS.find(state, serverId);
        return new ServerCopy(
                state, serverId, (row == null ? Roles.FIRST : row.model().roles()).primary());
    }

    /** The latest member before the standby whose volume still exists. It is kept until the standby is in sync. */
    public static Optional<ServerCopy> formerStandby(State state, String serverId, Roles roles) {
        return IntStream.iterate(roles.standby() - 1, number -> number > 0, number -> number - 1)
                .filter(number -> number != roles.primary())
                .mapToObj(number -> new ServerCopy(state, serverId, number))
                .filter(member -> !member.isEmpty() && !member.isUnusable())
                .findFirst();
    }

    /** Whether the pool has a worker for a standby of this member. A lost one counts, and a draining one does not. */
    public boolean hasSecondWorker() {
        Worker first = worker();
        int needed = first == null ? 2 : 1;
        return candidates()
                        .filter(worker -> first == null || !worker.id().equals(first.id()))
                        .limit(needed)
                        .count()
                == needed;
    }

    public ServiceKey key() {
        return new ServiceKey(ManagedTasks.CLUSTER, serverId + '-' + number);
    }

    public String volumeId() {
        return Ec2Ids.derive("vol", key().name());
    }

    public @Nullable EbsVolume volume() {
        Resource<EbsVolume> row = EbsState.VOLUMES.find(state, volumeId());
        return row == null ? null : row.model();
    }

    /** Null until its data has been on a worker. */
    public @Nullable String architecture() {
        Resource<EbsVolume> row = EbsState.VOLUMES.find(state, volumeId());
        return row == null ? null : row.tags().get(ARCHITECTURE_TAG);
    }

    /** Null unless it is active. */
    public @Nullable Service service() {
        Service service = ClusterState.of(state).services().get(key());
        return service != null && service.active() ? service : null;
    }

    /** The task that has not stopped, if any. */
    public @Nullable Task task() {
        return ClusterState.of(state).aliveOf(key()).findFirst().orElse(null);
    }

    public @Nullable TaskInterface networkInterface() {
        Task task = task();
        return task == null ? null : TaskInterfaces.of(state, task.id().toString());
    }

    public @Nullable String address() {
        TaskInterface found = networkInterface();
        return found == null ? null : found.privateIp();
    }

    /** Whether its data is in Ceph, and so outlives its worker. */
    public boolean isShared() {
        EbsVolume volume = volume();
        return volume != null && volume.data().shared() != null;
    }

    /** The worker that has its data; for data in Ceph, that of its task. */
    public @Nullable Worker worker() {
        EbsVolume volume = volume();
        var copy = volume == null || (isShared() && !volume.attached()) ? null : volume.copy();
        return copy == null ? null : ClusterState.of(state).workers().get(copy.worker());
    }

    /** Whether its data is gone, or its worker has been lost since before a time. */
    public boolean isLost(long beforeMillis) {
        Worker worker = worker();
        return volume() == null
                || isMissing()
                || isDeregistered()
                || (worker != null && !isShared() && worker.lost() && worker.lostAtMillis() <= beforeMillis);
    }

    /** Whether its worker was deregistered, or no longer has its data, and no final snapshot has that. */
    public boolean isUnusable() {
        return (isDeregistered() || isMissing()) && !hasFinalSnapshot();
    }

    /** Whether its worker was given up, and no final snapshot has its data. A missing volume may yet return. */
    public boolean isGone() {
        return isDeregistered() && !hasFinalSnapshot();
    }

    private boolean isMissing() {
        EbsVolume volume = volume();
        return volume != null && volume.data().status() == EbsVolume.Status.MISSING;
    }

    /** Whether a snapshot has all of its data. */
    public boolean hasFinalSnapshot() {
        EbsVolume volume = volume();
        Resource<EbsSnapshot> last = volume == null ? null : Snapshots.finalOf(state, volume);
        return last != null && last.model().completed();
    }

    /** Its data on a worker, if it was created in a history that is lost. */
    public Optional<VolumeCopy.Key> unknownCopy() {
        String id = volumeId();
        return unknownCopies(state, serverId)
                .filter(key -> key.volumeId().equals(id))
                .max(Comparator.comparingLong(VolumeCopy.Key::generation));
    }

    /** The unknown copies that a server has not passed over. A backup can date from its previous verification. */
    static Stream<VolumeCopy.Key> unknownCopies(State state, String serverId) {
        Resource<Server> row = EngineState.SERVERS.find(state, serverId);
        long changedAtMillis = row == null ? Long.MAX_VALUE : row.model().revision();
        return UnknownCopies.foundAfter(state, Math.min(LostHistory.lastBeginMillis(state), changedAtMillis))
                .filter(key -> ClusterState.of(state).workers().get(key.worker()) != null);
    }

    private boolean isDeregistered() {
        Worker worker = worker();
        return !isEmpty() && !isShared() && (worker == null || worker.status() == Worker.Status.INACTIVE);
    }

    /** Whether its volume has never been on a worker. */
    public boolean isEmpty() {
        EbsVolume volume = volume();
        return volume == null || (volume.copy() == null && !isShared());
    }

    /** What is wrong with its volume in Ceph; null if nothing is known. */
    public @Nullable String problem() {
        EbsVolume volume = volume();
        return volume == null || volume.problem() == null
                ? null
                : "It waits for its volume, because " + volume.problem() + '.';
    }

    /** Why it has no running task; null if nothing is known. */
    public @Nullable String obstacle() {
        Worker worker = worker();
        Service service = service();
        Task task = task();
        if (worker != null && !worker.connected() && isShared()) {
            return "Its worker %s is not connected. It moves to another one once that counts as lost."
                    .formatted(worker.id());
        }
        String problem = problem();
        if (problem != null) {
            return problem;
        }
        if (worker != null && !worker.connected()) {
            return "Its data is on the worker %s, which is not connected.".formatted(worker.id());
        }
        if (service == null || (task != null && task.last() == Task.Status.RUNNING)) {
            return null;
        }
        Optional<String> unplaced = service.events().stream()
                .max(Comparator.comparingLong(Service.Event::createdAtMillis))
                .map(Service.Event::message)
                .filter(message -> message.contains("unable to place") || message.contains("is waiting"));
        return unplaced.or(() -> ClusterState.of(state)
                        .tasksOf(key())
                        .filter(each -> !each.alive())
                        .max(Comparator.comparingLong(each -> each.times().createdAt()))
                        .map(Task::stoppedReason))
                .orElse(null);
    }
}
