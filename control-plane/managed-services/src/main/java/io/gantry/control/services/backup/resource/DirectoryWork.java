package io.gantry.control.services.backup.resource;

import io.gantry.common.acs.AcsMessage.GantryVolumeStatusMessage;
import io.gantry.common.check.Check;
import io.gantry.common.volume.JobStatus;
import io.gantry.common.volume.VolumeJob;
import io.gantry.control.aws.VolumeWork;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.DirectoryJob;
import io.gantry.control.services.backup.core.DirectoryJobs;
import java.util.ArrayList;
import java.util.List;

/** Tells workers their directory jobs, and stores their reports. */
public record DirectoryWork(ResticRepositories repositories) implements VolumeWork {
    @Override
    @SuppressWarnings("ReferenceEquality") // Tables are immutable, and unchanged ones are shared.
    public boolean changed(State before, State after) {
        return before.get(DirectoryJobs.TYPE.table()) != after.get(DirectoryJobs.TYPE.table());
    }

    @Override
    public List<VolumeJob> jobs(VolumeWork.Scope scope) {
        var jobs = new ArrayList<VolumeJob>();
        for (Resource<DirectoryJob> row : DirectoryJobs.TYPE
                .list(scope.state(), "")
                .filter(row -> isRunningOn(scope, row.model()))
                .toList()) {
            DirectoryJob job = row.model();
            var repository = repositories.access(scope.state(), scope.region(), job.repository(), scope.worker());
            jobs.add(new VolumeJob(
                    row.id(),
                    VolumeJob.Kind.valueOf(job.kind().name()),
                    Check.present(repository, job.repository()),
                    null,
                    job.directory(),
                    job.snapshotId()));
        }
        return jobs;
    }

    @Override
    public List<Command> reported(VolumeWork.Scope scope, GantryVolumeStatusMessage report) {
        var commands = new ArrayList<Command>();
        for (JobStatus job : report.jobs()) {
            var status = new DirectoryJob.Status(
                    job.state() != JobStatus.State.RUNNING,
                    job.state() == JobStatus.State.FAILED,
                    job.snapshotId(),
                    job.bytesProcessed(),
                    job.error());
            Resource<DirectoryJob> row = DirectoryJobs.TYPE.find(scope.state(), job.id());
            if (row != null
                    && isRunningOn(scope, row.model())
                    && !status.equals(row.model().status())) {
                commands.add(new PutResource(row.withModel(row.model().reported(status))));
            }
        }
        return commands;
    }

    private static boolean isRunningOn(VolumeWork.Scope scope, DirectoryJob job) {
        return scope.worker().equals(job.worker()) && !job.isFinished();
    }
}
