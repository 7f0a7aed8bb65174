package io.gantry.control.services.ebs.core;

import static io.gantry.control.services.ebs.core.EbsState.GARBAGE;
import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.acs.AcsMessage;
import io.gantry.common.check.Check;
import io.gantry.common.model.HostGuarantee;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.View;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which snapshots to start, fail or delete, and which data to remove, in one account and region. */
public final class SnapshotPlan {
    /** Marks the snapshots that Gantry takes to move a volume. */
    public static final String FINAL_TAG = "gantry:final-snapshot";

    private static final long RETRY_MILLIS = 60_000;
    private static final long REASSIGN_MILLIS = 3_600_000;

    private final View view;
    private final VolumeHosts hosts;
    private final long nowMillis;
    private final Set<SnapshotData> used = new HashSet<>();
    private final Set<String> repositories = new HashSet<>();

    public SnapshotPlan(View view, VolumeHosts hosts, long nowMillis) {
        this.view = view;
        this.hosts = hosts;
        this.nowMillis = nowMillis;
        VOLUMES.list(view, "").forEach(row -> use(row.id(), row.model().data().source()));
        SNAPSHOTS
                .list(view, "")
                .forEach(row -> use(row.model().spec().volumeId(), row.model().data()));
    }

    private void use(String volumeId, @Nullable SnapshotData data) {
        repositories.add(volumeId);
        if (data != null) {
            used.add(data);
            repositories.add(data.repository());
        }
    }

    /** Whether a volume or snapshot needs a repository. Once none does, none can again. */
    public boolean usesRepository(String name) {
        return repositories.contains(name);
    }

    /** The commands that cancel the jobs on a repository, to be applied with its deletion. */
    public Stream<Command> garbageDeletions(String repository) {
        return GARBAGE.list(view, "")
                .filter(row -> row.model().data().repository().equals(repository))
                .map(row -> GARBAGE.deletion(row.id()));
    }

    public List<Command> commands(RandomGenerator random) {
        var commands = new ArrayList<Command>();
        SNAPSHOTS
                .list(view, "")
                .filter(row -> row.model().pending()
                        && row.model().copy() != null
                        && hosts.isLost(view, row.model().copy().worker()))
                .forEach(row -> commands.add(afterLoss(row)));
        finalSnapshots(random).forEach(commands::add);
        AutomaticSnapshots.deletions(view).forEach(commands::add);
        List<Resource<Garbage>> garbage = GARBAGE.list(view, "")
                .filter(row -> !used.contains(row.model().data())
                        && usesRepository(row.model().data().repository()))
                .toList();
        List<WorkerId> runners =
                garbage.isEmpty() ? List.of() : hosts.jobRunners(view).toList();
        for (Resource<Garbage> row : garbage) {
            Garbage old = row.model();
            boolean assigned = old.worker() != null
                    && runners.contains(old.worker())
                    && nowMillis < old.assignedAtMillis() + REASSIGN_MILLIS;
            if (!assigned && !runners.isEmpty()) {
                commands.add(new ResourceCommands.PutResource(row.withModel(
                        new Garbage(old.data(), runners.get(random.nextInt(runners.size())), nowMillis))));
            }
        }
        return commands;
    }

    /** Another worker can take the snapshot of a volume in Ceph that has not changed. */
    private Command afterLoss(Resource<EbsSnapshot> snapshot) {
        Resource<EbsVolume> row = VOLUMES.find(view, snapshot.model().spec().volumeId());
        EbsVolume.Shared shared = row == null ? null : row.model().data().shared();
        VolumeCopy.Key copy = Check.present(snapshot.model().copy(), snapshot.id());
        var needs = new ArrayList<>(List.of(AcsMessage.GantryVolumeMessage.BACKUP_CAPABILITY));
        if (row != null && row.model().data().encrypted()) {
            needs.add(HostGuarantee.VOLUME_ENCRYPTION.capability());
        }
        boolean unchanged =
                row != null && copy.equals(row.model().copy()) && SharedCopies.hasUnchangedData(row.model(), snapshot);
        return (shared != null && unchanged ? hosts.reaching(view, shared.pool(), needs) : Stream.<WorkerId>empty())
                .<Command>map(worker -> new SharedCopies.Reassign(copy, worker))
                .findFirst()
                .orElse(new Snapshots.End(snapshot.id(), null, "The worker of the volume is lost."));
    }

    public Stream<Command> finalSnapshots(RandomGenerator random) {
        return VOLUMES.list(view, "").filter(row -> needsFinalSnapshot(row)).map(row -> finalSnapshot(row, random));
    }

    /** A volume can leave a worker's disk, or Ceph, only through a snapshot that has all of its writes. */
    private boolean needsFinalSnapshot(Resource<EbsVolume> row) {
        EbsVolume volume = row.model();
        boolean local = volume.data().shared() == null;
        VolumeCopy.Key copy = volume.copy();
        if (copy == null
                || volume.attached()
                || volume.inError()
                || !(VolumeStorage.isMisplaced(view, row) || (local && hosts.isDraining(view, copy.worker())))
                || (local && hosts.isLost(view, copy.worker()))) {
            return false;
        }
        Resource<EbsSnapshot> last = Snapshots.finalOf(view, volume);
        return last == null
                || (last.model().failed()
                        && nowMillis >= last.model().spec().completionTime().toEpochMilli() + RETRY_MILLIS);
    }

    /** Replaces the last attempt, so that failures do not accumulate. */
    private Command finalSnapshot(Resource<EbsVolume> volume, RandomGenerator random) {
        var start = new Snapshots.Start(
                Snapshots.newId(random),
                volume.id(),
                "Final snapshot of " + volume.id()
                        + (VolumeStorage.isMisplaced(view, volume)
                                ? " before it moves to other storage"
                                : " on a draining container instance"),
                Map.of(FINAL_TAG, "true"));
        Resource<EbsSnapshot> failed = Snapshots.finalOf(view, volume.model());
        return failed == null || !failed.tags().containsKey(FINAL_TAG)
                ? start
                : Command.Atomic.of(List.of(new Snapshots.Delete(failed.id()), start));
    }
}
