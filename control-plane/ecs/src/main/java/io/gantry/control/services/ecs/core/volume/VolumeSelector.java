package io.gantry.control.services.ecs.core.volume;

import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.ManagedTasks;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Managed;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.FeatureLevel.Feature;
import io.gantry.control.kernel.state.View;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.EbsVolume.Status;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ebs.core.VolumeEncryption;
import io.gantry.control.services.ebs.core.VolumeStorage;
import io.gantry.control.services.ebs.core.VolumeTypes;
import io.gantry.control.services.ecs.core.state.EcsTables;
import io.gantry.control.services.ecs.core.state.Fencing;
import io.gantry.control.services.ecs.core.state.GantryTag;
import io.gantry.control.services.ecs.core.state.Service;
import io.gantry.control.services.ecs.core.state.ServiceKey;
import io.gantry.control.services.ecs.core.state.Task;
import io.gantry.control.services.ecs.core.state.TaskVolume;
import io.gantry.control.services.ecs.core.state.Worker;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.ec2.model.Volume;

/** Decides which volume a task gets on a worker. The planner and apply both ask it. */
public final class VolumeSelector {
    /**
     * A volume that a task can have now.
     *
     * @param stored null for a new volume
     * @param pinned the worker that has its data; null if any worker can create it, or attach it from Ceph
     * @param restore the snapshot that replaces its current copy
     * @param storage where a new copy is to be
     */
    public record Choice(
            @Nullable Resource<EbsVolume> stored,
            EbsVolume volume,
            int sizeGib,
            @Nullable WorkerId pinned,
            @Nullable Resource<EbsSnapshot> restore,
            VolumeStorage storage) {

        /** Whether the task uses the current copy. */
        public boolean keepsCopy() {
            return restore == null && volume.copy() != null && volume.data().status() != Status.FAILED;
        }

        /** The Ceph pool that has the volume once it is on a worker; null for the worker's disk. */
        public @Nullable String poolOn(Worker worker) {
            if (keepsCopy()) {
                return volume.data().shared() == null
                        ? null
                        : volume.data().shared().pool();
            }
            return storage == VolumeStorage.LOCAL ? null : InstanceHosts.poolOf(worker);
        }

        private boolean suits(Worker worker) {
            if (!keepsCopy()) {
                return storage != VolumeStorage.CEPH || InstanceHosts.poolOf(worker) != null;
            }
            return volume.data().shared() == null
                    || (volume.data().shared().pool().equals(InstanceHosts.poolOf(worker))
                            && (!volume.data().encrypted()
                                    || worker.attributes().containsKey(HostGuarantee.VOLUME_ENCRYPTION.capability())));
        }

        private int addedGib(Worker worker) {
            return poolOn(worker) != null
                    ? 0
                    : pinned == null ? sizeGib : sizeGib - volume.spec().size();
        }

        private boolean needsRestic() {
            return pinned == null
                    && (restore == null
                                    ? volume.data().source()
                                    : restore.model().data())
                            != null;
        }
    }

    /** The reason why a worker cannot give a task its volume. */
    public enum Missing {
        ATTRIBUTE,
        VOLUME,
        ENCRYPTION,
        SPACE
    }

    private final View view;
    private final TaskVolume wanted;
    private final List<Choice> kept = new ArrayList<>();
    private final List<String> obstacles = new ArrayList<>();
    private @Nullable Choice fresh;

    public VolumeSelector(View view, TaskVolume wanted) {
        this.view = view;
        this.wanted = wanted;
        Service service = wanted.service() == null ? null : view.get(EcsTables.SERVICES, wanted.service());
        if (service != null && service.keepsVolumes()) {
            offerKept(service);
        } else {
            offerNew();
        }
    }

    /** Why tasks wait for their volumes, as sentences of service events. */
    public List<String> obstacles() {
        return obstacles;
    }

    /**
     * Why a worker cannot give a task its volume; null if it can.
     *
     * @param planned tasks with such a volume that a plan has given to the worker before
     */
    public @Nullable Missing refusal(Worker worker, int planned) {
        if (!worker.attributes().containsKey(InstanceHosts.VOLUMES)) {
            return Missing.ATTRIBUTE;
        }
        List<Choice> choices = choices(worker).limit(planned + 1L).toList();
        if (choices.size() <= planned) {
            if (offered().anyMatch(each -> each.pinned() == null && !canEncrypt(each, worker))) {
                return Missing.ENCRYPTION;
            }
            return offered().anyMatch(each -> each.pinned() == null && !each.suits(worker))
                    ? Missing.ATTRIBUTE
                    : Missing.VOLUME;
        }
        if (choices.getLast().needsRestic() && !worker.attributes().containsKey(InstanceHosts.SNAPSHOTS)) {
            return Missing.ATTRIBUTE;
        }
        long added = choices.stream().mapToLong(each -> each.addedGib(worker)).sum();
        return added > 0
                        && EbsState.reservedGib(view, worker.id()) + claimedGib(worker) + added
                                > InstanceHosts.capacityGib(worker)
                ? Missing.SPACE
                : null;
    }

    private Stream<Choice> offered() {
        return Stream.concat(kept.stream(), Stream.ofNullable(fresh));
    }

    /** False if the worker would create a copy in plain text that must be encrypted. */
    private boolean canEncrypt(Choice choice, Worker worker) {
        return choice.keepsCopy()
                || VolumeEncryption.isSupported(worker.attributes())
                || !VolumeEncryption.isRequired(
                        view,
                        choice.volume(),
                        choice.stored() == null
                                ? wanted.tags()
                                : choice.stored().tags());
    }

    /** The size of other services' volumes that are on their way to a worker. */
    private long claimedGib(Worker worker) {
        String group = wanted.service() == null ? "" : wanted.service().group();
        return worker.claims().stream()
                .filter(claim -> claim.isMove() && claim.holdsFrom(group, 0, view.nowMillis()))
                .flatMap(claim -> Stream.ofNullable(claim.footprint().volume()))
                .filter(volume -> InstanceHosts.poolOf(worker) == null
                        || VolumeStorage.of(view, volume.tags()) == VolumeStorage.LOCAL)
                .mapToLong(volume -> volume.configuration().sizeInGiB())
                .sum();
    }

    /** The volume for the next task on a worker; null if the worker is refused. */
    public @Nullable Choice select(Worker worker) {
        return refusal(worker, 0) == null ? choices(worker).findFirst().orElseThrow() : null;
    }

    /** Volumes with data come first, so that none is left unused in favour of a new one. */
    private Stream<Choice> choices(Worker worker) {
        Choice next = fresh != null && fresh.suits(worker) && canEncrypt(fresh, worker) ? fresh : null;
        return Stream.concat(
                Stream.concat(
                                kept.stream().filter(each -> worker.id().equals(each.pinned())),
                                kept.stream().filter(each -> each.pinned() == null))
                        .filter(each -> each.suits(worker) && canEncrypt(each, worker)),
                next == null ? Stream.empty() : Stream.generate(() -> next));
    }

    /** Null for a hidden row, unless the task is a managed one. A tag can name a volume before that exists. */
    private <M> @Nullable Resource<M> usable(@Nullable Resource<M> row) {
        ServiceKey service = wanted.service();
        boolean managed = service != null && service.cluster().equals(ManagedTasks.CLUSTER);
        return row == null || managed || Managed.isVisible(row) || !view.has(Feature.HIDDEN_VOLUMES) ? row : null;
    }

    private void offerNew() {
        Volume spec = TaskVolumes.forEc2(wanted.configuration());
        Resource<EbsSnapshot> row = spec.snapshotId() == null ? null : usable(SNAPSHOTS.find(view, spec.snapshotId()));
        EbsSnapshot from = row == null ? null : row.model();
        if (spec.snapshotId() != null && (from == null || !from.completed())) {
            obstacles.add("is unable to create a volume, because (snapshot "
                    + spec.snapshotId()
                    + ") does not exist or is not completed.");
        } else {
            Volume complete = VolumeTypes.complete(spec, from);
            fresh = new Choice(
                    null,
                    EbsVolume.of(complete, from),
                    complete.size(),
                    null,
                    null,
                    VolumeStorage.of(view, wanted.tags()));
        }
    }

    /** Offers the volumes that were detached last, as many as the service lacks tasks. */
    private void offerKept(Service service) {
        List<String> ids = namedVolumes(service);
        String key = service.key().toString();
        var pool = new ArrayList<>(
                ids.isEmpty() ? EbsState.volumesOf(view, key).toList() : List.<Resource<EbsVolume>>of());
        for (String id : ids) {
            Resource<EbsVolume> row = usable(VOLUMES.find(view, id));
            EbsVolume.Attachment attachment =
                    row == null ? null : row.model().use().attachment();
            if (row == null) {
                waitFor(id, "which does not exist");
            } else if (attachment != null && !key.equals(row.model().use().service())) {
                waitFor(id, "which is attached to (task " + attachment.task() + ")");
            } else if (isKeptByAnother(row, key)) {
                waitFor(
                        id,
                        "which (service %s) keeps. Delete that service or change its tag %s"
                                .formatted(row.model().use().service(), GantryTag.VOLUME.key()));
            } else {
                pool.add(row);
            }
        }
        long attached = pool.stream().filter(row -> row.model().attached()).count();
        boolean restores = Fencing.restoresLostVolumes(service);
        pool.forEach(this::waitIfTaskIsLost);
        pool.stream()
                .filter(row -> !row.model().attached())
                .sorted(Comparator.<Resource<EbsVolume>>comparingLong(
                                row -> row.model().use().sinceMillis())
                        .reversed())
                .limit(Math.max(0, service.desiredCount() - attached))
                .forEach(row -> offer(row, restores));
        if (ids.isEmpty() && pool.size() < service.desiredCount()) {
            offerNew();
        } else if (!ids.isEmpty() && ids.size() < service.desiredCount()) {
            obstacles.add("has a desired count above the number of volumes in its tag " + GantryTag.VOLUME.key() + '.');
        }
    }

    /** A task that is not fenced keeps its volume while its worker is lost. */
    private void waitIfTaskIsLost(Resource<EbsVolume> row) {
        EbsVolume.Attachment attachment = row.model().use().attachment();
        Task task = attachment == null ? null : view.get(EcsTables.TASKS, attachment.task());
        if (task != null && task.lost()) {
            offerLost(
                    row,
                    false,
                    "because (container-instance %s) is lost. Its task is not fenced and may still run there"
                            .formatted(task.worker()));
        }
    }

    private static List<String> namedVolumes(Service service) {
        return GantryTag.VOLUME.namesIn(service.tags(), null).stream()
                .filter(name -> name.startsWith("vol-"))
                .toList();
    }

    /** Whether the service that used a volume last is another one, and would use it again. */
    private boolean isKeptByAnother(Resource<EbsVolume> row, String key) {
        String last = row.model().use().service();
        Service other = last == null || last.equals(key) ? null : view.get(EcsTables.SERVICES, ServiceKey.parse(last));
        if (other == null || !other.active() || !other.keepsVolumes()) {
            return false;
        }
        List<String> named = namedVolumes(other);
        return named.isEmpty() || named.contains(row.id());
    }

    private void offer(Resource<EbsVolume> row, boolean restores) {
        EbsVolume volume = row.model();
        VolumeCopy.Key copy = volume.copy();
        if (copy == null || volume.data().status() == Status.FAILED) {
            keep(row, null, null);
            return;
        }
        Worker host = view.get(EcsTables.WORKERS, copy.worker());
        String where = "(container-instance " + copy.worker() + ")";
        Resource<EbsSnapshot> last = Snapshots.finalOf(view, volume);
        long fencedAt = volume.use().fencedAtMillis();
        if (!volume.inError() && isRelocating(row, host)) {
            if (last != null && last.model().completed()) {
                keep(row, null, last);
            } else {
                waitFor(row.id(), "to move to other storage through a final snapshot" + failureOf(last));
            }
        } else if (!volume.inError() && volume.data().shared() != null) {
            offerShared(row, volume.data().shared(), host);
        } else if (host != null && host.connected() && host.status() == Worker.Status.ACTIVE && !volume.inError()) {
            keep(row, host.id(), null);
        } else if (host != null
                && !volume.inError()
                && !isGone(host, fencedAt)
                && host.status() == Worker.Status.ACTIVE) {
            waitFor(row.id(), "because " + where + " is disconnected");
        } else if (fencedAt == EbsVolume.Use.NEVER_FENCED) {
            waitFor(
                    row.id(),
                    "because its last task has no lease and may still run on "
                            + where
                            + ". Stop that machine, create a volume from a snapshot, and name it in the tag "
                            + GantryTag.VOLUME.key());
        } else if (view.nowMillis() < fencedAt) {
            waitFor(row.id(), "until the lease of its last task on " + where + " has expired");
        } else if (last != null && last.model().completed()) {
            keep(row, null, last);
        } else if (host != null && !volume.inError() && !isGone(host, fencedAt)) {

            waitFor(row.id(), "to leave the draining " + where + " through a final snapshot" + failureOf(last));
        } else {
            offerLost(row, restores, "because " + where + (volume.inError() ? " no longer has it" : " is lost"));
        }
    }

    private static String failureOf(@Nullable Resource<EbsSnapshot> snapshot) {
        String failure = snapshot == null ? null : snapshot.model().spec().stateMessage();
        return failure == null ? "" : ", which has failed: " + failure;
    }

    /** A tag that asks for Ceph has no effect while no worker has a pool. */
    private boolean isRelocating(Resource<EbsVolume> row, @Nullable Worker host) {
        return VolumeStorage.isMisplaced(view, row)
                && (row.model().data().shared() != null
                        || (host != null
                                && host.connected()
                                && view.get(EcsTables.WORKERS)
                                        .values()
                                        .anyMatch(
                                                worker -> worker.connected() && InstanceHosts.poolOf(worker) != null)));
    }

    /**
     * Any worker can fence the last one, but that would discard the writes and snapshots which a live one has yet to
     * complete.
     */
    private void offerShared(Resource<EbsVolume> row, EbsVolume.Shared shared, @Nullable Worker host) {
        boolean busy = !shared.released()
                || EbsState.snapshotsOf(view, row.id())
                        .anyMatch(each -> each.model().pending());
        if (host == null || !busy || isGone(host, row.model().use().fencedAtMillis())) {
            keep(row, null, null);
        } else if (host.connected()
                && host.status() == Worker.Status.ACTIVE
                && shared.pool().equals(InstanceHosts.poolOf(host))) {
            keep(row, host.id(), null);
        } else {
            waitFor(
                    row.id(),
                    "until (container-instance %s) has %s"
                            .formatted(host.id(), shared.released() ? "completed its snapshot" : "unmounted it"));
        }
    }

    /** A task can be given up, by its service's tag, before its container instance is. */
    private static boolean isGone(Worker host, long fencedAtMillis) {
        return InstanceHosts.isLost(host) || (!host.connected() && fencedAtMillis > host.disconnectedAtMillis());
    }

    private void offerLost(Resource<EbsVolume> row, boolean restores, String why) {
        Resource<EbsSnapshot> latest = Snapshots.latestOf(view, row);
        if (latest == null) {
            waitFor(row.id(), why + ". The volume has no snapshot to start from");
        } else if (restores) {
            keep(row, null, latest);
        } else {
            String advice = "%s. To start from (snapshot %s) of %s instead, tag the service with %s=%s"
                    .formatted(
                            why,
                            latest.id(),
                            Instant.ofEpochSecond(latest.createdAtMillis() / 1000),
                            GantryTag.VOLUME_LOST.key(),
                            GantryTag.LATEST_SNAPSHOT);
            waitFor(row.id(), advice);
        }
    }

    /** A volume grows to the size of the service's configuration. */
    private void keep(Resource<EbsVolume> row, @Nullable WorkerId pinned, @Nullable Resource<EbsSnapshot> restore) {
        int size = Math.max(
                row.model().spec().size(),
                Objects.requireNonNullElse(wanted.configuration().sizeInGiB(), 0));
        kept.add(new Choice(row, row.model(), size, pinned, restore, VolumeStorage.of(view, row.tags())));
    }

    private void waitFor(String id, String why) {
        obstacles.add("is waiting for (volume " + id + "), " + why + '.');
    }
}
