package io.gantry.control.services.ebs.core;

import static io.gantry.control.services.ebs.core.EbsState.COPIES;
import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.check.Check;
import io.gantry.common.model.WorkerId;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.Reply;
import io.gantry.control.kernel.state.State;
import io.gantry.control.kernel.state.Tx;
import io.gantry.control.services.ebs.core.EbsVolume.Shared;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands about copies in Ceph. Such a copy belongs to one worker at a time, and keeps its generation when it goes
 * to another.
 */
public final class SharedCopies {

    /** Gives a copy that no task uses to another worker, which takes its snapshots or deletes it. */
    public record Reassign(VolumeCopy.Key copy, WorkerId worker) implements Command {}

    /**
     * Stores what a worker reports about its copy.
     *
     * @param releasedAtMillis the {@link EbsVolume.Use#sinceMillis} of a detached volume that it has closed; else 0
     */
    public record Report(
            VolumeCopy.Key copy,
            long releasedAtMillis,
            @Nullable String problem) implements Command {}

    private SharedCopies() {}

    static Reply reassign(Tx tx, Reassign reassign) {
        VolumeCopy copy = tx.get(COPIES, reassign.copy());
        if (copy == null || copy.pool() == null) {
            return Reply.DONE;
        }
        Resource<EbsVolume> row = VOLUMES.find(tx, copy.key().volumeId());
        if (copy.role() == VolumeCopy.Role.DELETING) {
            rekey(tx, copy, reassign.worker());
        } else if (row != null
                && copy.key().equals(row.model().copy())
                && !row.model().attached()) {
            EbsVolume moved = row.model().with(handOver(tx, row.model(), reassign.worker(), false));
            VOLUMES.put(tx, row.withModel(moved));
        }
        return Reply.DONE;
    }

    /**
     * Begins a new epoch, in which a worker fences all earlier writers.
     *
     * @param writes whether a task gets the volume, after which no other worker's snapshot could have its point in time
     */
    static EbsVolume.Data handOver(Tx tx, EbsVolume volume, WorkerId worker, boolean writes) {
        VolumeCopy.Key old = Check.present(volume.copy(), "copy");
        Shared shared = Check.present(volume.data().shared(), old);
        VolumeCopy.Key next = rekey(tx, Check.present(tx.get(COPIES, old), old), worker);
        for (Resource<EbsSnapshot> row :
                EbsState.snapshotsOf(tx, old.volumeId()).toList()) {
            if (!row.model().pending() || !old.equals(row.model().copy()) || old.equals(next)) {
                continue;
            }
            if (!writes && hasUnchangedData(volume, row)) {
                SNAPSHOTS.put(tx, row.withModel(row.model().of(next)));
            } else {
                Snapshots.end(tx, new Snapshots.End(row.id(), null, "The volume has moved to another worker."));
            }
        }
        return volume.data()
                .in(next, new Shared(shared.pool(), Math.max(shared.epoch() + 1, tx.nowMillis()), false, null));
    }

    /** Whether no task has had a volume since a snapshot of it was requested. */
    static boolean hasUnchangedData(EbsVolume volume, Resource<EbsSnapshot> snapshot) {
        return !volume.attached() && snapshot.createdAtMillis() >= volume.use().sinceMillis();
    }

    private static VolumeCopy.Key rekey(Tx tx, VolumeCopy copy, WorkerId worker) {
        var key = new VolumeCopy.Key(worker, copy.key().volumeId(), copy.key().generation());
        tx.remove(COPIES, copy.key());
        tx.put(COPIES, new VolumeCopy(key, copy.sizeGib(), copy.capacityGib(), copy.role(), copy.pool()));
        return key;
    }

    /** The volume after a report; the same if that tells nothing new. */
    public static EbsVolume reported(EbsVolume volume, Report report) {
        Shared shared = volume.data().shared();
        if (shared == null || !report.copy().equals(volume.copy())) {
            return volume;
        }
        boolean released = shared.released()
                || (!volume.attached()
                        && report.releasedAtMillis() == volume.use().sinceMillis());
        return volume.with(
                volume.data().in(report.copy(), new Shared(shared.pool(), shared.epoch(), released, report.problem())));
    }

    static Reply report(Tx tx, Report report) {
        Resource<EbsVolume> row = VOLUMES.find(tx, report.copy().volumeId());
        return row == null ? Reply.DONE : VOLUMES.put(tx, row.withModel(reported(row.model(), report)));
    }

    /**
     * The commands that have other workers delete the copies of lost ones. Copies are the same in all regions, so ask
     * it of home.
     */
    public static Stream<Command> deletions(State home, VolumeHosts hosts) {
        return home.get(COPIES)
                .values()
                .filter(copy -> copy.role() == VolumeCopy.Role.DELETING && copy.pool() != null)
                .filter(copy -> home.everywhere()
                        .allMatch(state -> hosts.isLost(state, copy.key().worker())
                                && EbsState.pendingOn(state, copy.key().worker())
                                        .findAny()
                                        .isEmpty()))
                .flatMap(copy -> hosts.reaching(home, Check.present(copy.pool(), copy), List.of())
                        .limit(1)
                        .map(worker -> new Reassign(copy.key(), worker)));
    }
}
