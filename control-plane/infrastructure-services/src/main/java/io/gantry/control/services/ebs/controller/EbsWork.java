package io.gantry.control.services.ebs.controller;

import static io.gantry.control.services.ebs.core.EbsState.COPIES;
import static io.gantry.control.services.ebs.core.EbsState.GARBAGE;
import static io.gantry.control.services.ebs.core.EbsState.SNAPSHOTS;
import static io.gantry.control.services.ebs.core.EbsState.VOLUMES;

import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.check.Check;
import io.gantry.common.time.Clock;
import io.gantry.common.volume.DesiredVolume;
import io.gantry.common.volume.DesiredVolume.Intent;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.ResticRepository;
import io.gantry.common.volume.ResticSnapshot;
import io.gantry.common.volume.VolumeJob;
import io.gantry.common.volume.VolumeKey;
import io.gantry.common.volume.VolumePassphrase;
import io.gantry.common.volume.VolumeStatus;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.aws.restic.core.ResticState;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.LostHistory;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.ebs.core.AutomaticSnapshots;
import io.gantry.control.services.ebs.core.EbsSnapshot;
import io.gantry.control.services.ebs.core.EbsState;
import io.gantry.control.services.ebs.core.EbsVolume;
import io.gantry.control.services.ebs.core.EbsVolume.Status;
import io.gantry.control.services.ebs.core.Garbage;
import io.gantry.control.services.ebs.core.SharedCopies;
import io.gantry.control.services.ebs.core.SnapshotData;
import io.gantry.control.services.ebs.core.Snapshots;
import io.gantry.control.services.ebs.core.UnknownImages;
import io.gantry.control.services.ebs.core.VolumeCopy;
import io.gantry.control.services.ebs.core.VolumeHosts;
import io.gantry.control.services.ebs.core.Volumes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates the rows of EBS into a worker's volumes and jobs, and its reports into commands. */
public record EbsWork(ResticRepositories repositories, VolumeHosts hosts, Clock clock, RandomGenerator random)
        implements VolumeWork {
    private static final long GIB = 1L << 30;
    private static final int MAX_ERROR_LENGTH = 1_000;

    @Override
    @SuppressWarnings("ReferenceEquality") // An unchanged table is the same object.
    public boolean changed(State before, State after) {
        return before.get(VOLUMES.table()) != after.get(VOLUMES.table())
                || before.get(SNAPSHOTS.table()) != after.get(SNAPSHOTS.table())
                || before.get(GARBAGE.table()) != after.get(GARBAGE.table())
                || before.get(COPIES) != after.get(COPIES)
                || before.get(UnknownImages.LISTED) != after.get(UnknownImages.LISTED)
                || before.get(LostHistory.TABLE) != after.get(LostHistory.TABLE)
                || before.get(ResticState.REPOSITORIES) != after.get(ResticState.REPOSITORIES);
    }

    @Override
    public List<DesiredVolume> volumes(VolumeWork.Scope scope) {
        var desired = new ArrayList<DesiredVolume>();
        for (VolumeCopy copy : EbsState.copiesOn(scope.state(), scope.worker()).toList()) {
            EbsVolume volume = current(scope, copy.key());
            if (volume != null) {
                VolumePassphrase passphrase = passphrase(scope, copy.key(), volume);
                // Until its repository exists, an encrypted volume is not listed.
                if (passphrase != null || !volume.data().encrypted()) {
                    desired.add(desired(scope, copy, volume, passphrase));
                }
            } else if (copy.role() == VolumeCopy.Role.DELETING && scope.home() && !isBackedUp(scope, copy)) {
                // Home answers for these, as their own region may have no rows left.
                desired.add(new DesiredVolume(
                        keyOf(copy.key()),
                        Intent.DELETE,
                        0,
                        "",
                        null,
                        null,
                        copy.pool() == null ? null : new DesiredVolume.Shared(copy.pool(), 0, null, 0)));
            }
        }
        return desired;
    }

    @Override
    public List<Long> poolRequests(VolumeWork.Scope scope) {
        return scope.home()
                ? UnknownImages.request(scope.state(), scope.worker()).stream().toList()
                : List.of();
    }

    private static boolean isBackedUp(VolumeWork.Scope home, VolumeCopy copy) {
        return home.state()
                .everywhere()
                .flatMap(state -> EbsState.pendingOn(state, home.worker()))
                .anyMatch(snapshot -> copy.key().equals(snapshot.model().copy()));
    }

    private DesiredVolume desired(
            VolumeWork.Scope scope, VolumeCopy copy, EbsVolume volume, @Nullable VolumePassphrase passphrase) {
        EbsVolume.Data data = volume.data();
        boolean existed = data.status() == Status.READY || data.status() == Status.MISSING;
        return new DesiredVolume(
                keyOf(copy.key()),
                existed ? Intent.KEEP : Intent.CREATE,
                volume.spec().size() * GIB,
                Check.present(data.fileSystem(), copy),
                data.source() == null ? null : located(scope, data.source()),
                passphrase,
                shared(volume));
    }

    private static DesiredVolume.@Nullable Shared shared(EbsVolume volume) {
        EbsVolume.Shared shared = volume.data().shared();
        EbsVolume.Attachment attachment = volume.use().attachment();
        return shared == null
                ? null
                : new DesiredVolume.Shared(
                        shared.pool(),
                        shared.epoch(),
                        attachment == null ? null : attachment.task().toString(),
                        volume.use().sinceMillis());
    }

    /** Without a {@code volume}, the copy is a former one, which may be encrypted. */
    private @Nullable VolumePassphrase passphrase(
            VolumeWork.Scope scope, VolumeCopy.Key copy, @Nullable EbsVolume volume) {
        return volume == null || volume.data().encrypted()
                ? repositories.volumePassphrase(scope.state(), scope.region(), copy.volumeId())
                : null;
    }

    @Override
    public List<VolumeJob> jobs(VolumeWork.Scope scope) {
        var jobs = new ArrayList<VolumeJob>();
        for (Resource<EbsSnapshot> snapshot :
                EbsState.pendingOn(scope.state(), scope.worker()).toList()) {
            VolumeCopy.Key copy = Check.present(snapshot.model().copy(), snapshot.id());
            EbsVolume volume = current(scope, copy);
            ResticRepository repository =
                    repositories.access(scope.state(), scope.region(), copy.volumeId(), scope.worker());
            if (repository != null && (volume == null || volume.data().status() != Status.CREATING)) {
                boolean isFinal =
                        volume != null && snapshot.id().equals(volume.use().finalSnapshotId());
                VolumeJob job = isFinal
                        ? VolumeJob.finalSnapshot(snapshot.id(), repository, keyOf(copy))
                        : VolumeJob.snapshotVolume(snapshot.id(), repository, keyOf(copy));
                jobs.add(job.withPassphrase(passphrase(scope, copy, volume)));
            }
        }
        assignedGarbage(scope)
                .forEach(
                        garbage -> jobs.add(VolumeJob.forgetSnapshot(garbage.jobId(), located(scope, garbage.data()))));
        return jobs;
    }

    @Override
    public List<Command> reported(VolumeWork.Scope scope, GantryVolumeStatusMessage report) {
        var commands = new ArrayList<Command>();
        report.volumes().stream()
                .map(status -> reported(scope, status))
                .filter(Objects::nonNull)
                .forEach(commands::add);
        report.volumes().stream()
                .map(status -> reportedShared(scope, status))
                .filter(Objects::nonNull)
                .forEach(commands::add);
        if (scope.home()) {
            Stream.ofNullable(UnknownCopyReports.of(scope.state(), scope.worker(), report.volumes()))
                    .forEach(commands::add);
            Stream.ofNullable(UnknownCopyReports.of(scope.state(), scope.worker(), report.pool()))
                    .forEach(commands::add);
        }
        var ended = new HashMap<String, JobStatus>();
        report.jobs().stream()
                .filter(job -> job.state() != JobStatus.State.RUNNING)
                .forEach(job -> ended.put(job.id(), job));
        EbsState.pendingOn(scope.state(), scope.worker())
                .map(snapshot -> ended.get(snapshot.id()))
                .filter(Objects::nonNull)
                .map(EbsWork::end)
                .forEach(commands::add);
        assignedGarbage(scope)
                .filter(garbage -> succeeded(ended.get(garbage.jobId())))
                .forEach(garbage -> commands.add(GARBAGE.deletion(garbage.data().resticId())));
        AutomaticSnapshots.next(
                        scope.state(), hosts, scope.worker(), onOwnDisk(scope, report), clock.nowMillis(), random)
                .ifPresent(commands::add);
        return commands;
    }

    /** Leaves out the volumes of a worker of release 0.4.0, which stay frozen while they are copied. */
    private static List<AutomaticSnapshots.Reported> onOwnDisk(
            VolumeWork.Scope scope, GantryVolumeStatusMessage report) {
        var volumes = new ArrayList<AutomaticSnapshots.Reported>();
        for (VolumeStatus status : report.volumes()) {
            VolumeStatus.Changes changes =
                    status.local() == null ? null : status.local().changes();
            Resource<EbsVolume> row = VOLUMES.find(scope.state(), status.key().id());
            if (changes != null
                    && row != null
                    && new VolumeCopy.Key(scope.worker(), row.id(), status.key().generation())
                            .equals(row.model().copy())) {
                volumes.add(new AutomaticSnapshots.Reported(row, changes.noneSince()));
            }
        }
        return volumes;
    }

    private static @Nullable Command reported(VolumeWork.Scope scope, VolumeStatus status) {
        var key = new VolumeCopy.Key(
                scope.worker(), status.key().id(), status.key().generation());
        Status reported = switch (status.state()) {
            case CREATING -> Status.CREATING;
            case AVAILABLE -> Status.READY;
            case FAILED -> Status.FAILED;
            case MISSING, DELETED -> Status.MISSING;
        };
        EbsVolume volume = current(scope, key);
        if (volume != null) {
            var command =
                    new Volumes.ReportCopy(key, reported, Math.clamp(status.sizeBytes() / GIB, 0, Integer.MAX_VALUE));
            return Volumes.changes(volume, command) ? command : null;
        }
        VolumeCopy copy = scope.state().get(COPIES, key);
        return scope.home()
                        && copy != null
                        && copy.role() == VolumeCopy.Role.DELETING
                        && status.state() == VolumeStatus.State.DELETED
                ? new Volumes.ForgetCopy(key)
                : null;
    }

    private static @Nullable Command reportedShared(VolumeWork.Scope scope, VolumeStatus status) {
        var key = new VolumeCopy.Key(
                scope.worker(), status.key().id(), status.key().generation());
        EbsVolume volume = current(scope, key);
        var command = new SharedCopies.Report(
                key, Objects.requireNonNullElse(status.releasedAtMillis(), 0L), sanitized(status.error()));
        return volume == null || SharedCopies.reported(volume, command).equals(volume) ? null : command;
    }

    private static @Nullable String sanitized(@Nullable String error) {
        return error == null
                ? null
                : error.substring(0, Math.min(error.length(), MAX_ERROR_LENGTH)).replaceAll("\\p{Cntrl}", " ");
    }

    private static boolean succeeded(@Nullable JobStatus job) {
        return job != null && job.state() == JobStatus.State.SUCCEEDED;
    }

    private static Command end(JobStatus job) {
        return new Snapshots.End(job.id(), succeeded(job) ? job.snapshotId() : null, sanitized(job.error()));
    }

    /** The volume of this region whose current copy it is. */
    private static @Nullable EbsVolume current(VolumeWork.Scope scope, VolumeCopy.Key copy) {
        Resource<EbsVolume> row = VOLUMES.find(scope.state(), copy.volumeId());
        return row != null && copy.equals(row.model().copy()) ? row.model() : null;
    }

    private static Stream<Garbage> assignedGarbage(VolumeWork.Scope scope) {
        return GARBAGE.list(scope.state(), "")
                .map(Resource::model)
                .filter(garbage -> scope.worker().equals(garbage.worker()));
    }

    private ResticSnapshot located(VolumeWork.Scope scope, SnapshotData data) {
        return new ResticSnapshot(
                Check.present(
                        repositories.access(scope.state(), scope.region(), data.repository(), scope.worker()), data),
                data.resticId());
    }

    private static VolumeKey keyOf(VolumeCopy.Key copy) {
        return new VolumeKey(copy.volumeId(), copy.generation());
    }
}
