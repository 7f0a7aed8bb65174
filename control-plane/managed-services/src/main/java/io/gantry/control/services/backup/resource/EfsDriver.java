package io.gantry.control.services.backup.resource;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.gantry.common.check.Check;
import io.gantry.common.model.Arn;
import io.gantry.common.model.FileSystemKey;
import io.gantry.common.wire.Identity;
import io.gantry.control.aws.Authorizer;
import io.gantry.control.aws.RegionLoop.Scope;
import io.gantry.control.aws.ResourcePolicies;
import io.gantry.control.aws.SdkTags;
import io.gantry.control.aws.policy.AttachedPolicy;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.aws.policy.PolicyDocument;
import io.gantry.control.aws.restic.ResticRepositories;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.kernel.resource.ResourceCommands.PutResource;
import io.gantry.control.kernel.state.AccountRegion;
import io.gantry.control.kernel.state.Command;
import io.gantry.control.kernel.state.State;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.core.DirectoryJob;
import io.gantry.control.services.backup.core.DirectoryJob.Kind;
import io.gantry.control.services.backup.core.DirectoryJob.Status;
import io.gantry.control.services.backup.core.DirectoryJobs;
import io.gantry.control.services.backup.core.ProtectableResource;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.core.RestoreJobRow;
import io.gantry.control.services.efs.core.EfsState;
import io.gantry.control.services.efs.core.StoredFileSystem;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.backup.model.RestoreJobsListMember;
import software.amazon.awssdk.services.efs.model.CreateFileSystemRequest;
import software.amazon.awssdk.services.efs.model.CreateFileSystemResponse;
import software.amazon.awssdk.services.efs.model.FileSystemDescription;
import software.amazon.awssdk.services.efs.model.Tag;

/**
 * Backs up and restores a file system through a {@link DirectoryJob}. A restore overwrites nothing: it adds a directory
 * to the root of a new or an existing file system.
 */
record EfsDriver(Authorizer authorizer) implements ResourceDriver {
    private static final DateTimeFormatter RESTORE_DIRECTORY = DateTimeFormatter.ofPattern(
                    "'aws-backup-restore_'uuuu-MM-dd'T'HH-mm-ss-SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final String NO_WORKER = "No connected worker has both restic and the shared file system (efs-dir).";

    @Override
    public String type() {
        return "EFS";
    }

    @Override
    public boolean handles(Arn arn) {
        return arn.service().equals(EfsState.SERVICE) && arn.resourceType().equals("file-system");
    }

    @Override
    public Stream<ProtectableResource> resources(State state, AccountRegion region) {
        return EfsState.FILE_SYSTEMS.list(state, "").map(EfsDriver::describe);
    }

    @Override
    public @Nullable ProtectableResource find(State state, AccountRegion region, String arn) {
        Resource<StoredFileSystem> row = EfsState.FILE_SYSTEMS.find(state, EfsState.idOf(arn));
        return row != null && row.model().description().fileSystemArn().equals(arn) ? describe(row) : null;
    }

    private static ProtectableResource describe(Resource<StoredFileSystem> row) {
        FileSystemDescription description = row.model().description();
        return new ProtectableResource(
                description.fileSystemArn(),
                row.tags(),
                Map.of(
                        "file-system-id", row.id(),
                        "Encrypted", description.encrypted().toString(),
                        "PerformanceMode", description.performanceModeAsString()));
    }

    @Override
    public @Nullable String obstacle(Scope scope) {
        return DirectoryJobAssigner.workers(scope).isEmpty() ? NO_WORKER : null;
    }

    @Override
    public CompletableFuture<BackupProgress> backUp(Scope scope, BackupJobRow row, Supplier<Identity> role) {
        BackupJob job = row.job();
        String arn = new Arn(
                        "backup",
                        scope.region().region(),
                        scope.region().account(),
                        "recovery-point:" + AwsBackupState.derivedId(job.backupJobId()))
                .toString();
        String id = EfsState.idOf(job.resourceArn());
        // Also once the worker has finished, which may have seen the data half deleted.
        Resource<StoredFileSystem> fileSystem = get(scope.state(), id);
        Resource<DirectoryJob> work = DirectoryJobs.TYPE.find(scope.state(), job.backupJobId());
        if (work != null) {
            Status result = result(work.model());
            return completedFuture(
                    result == null
                            ? running(scope, work.model(), arn)
                            : new BackedUp(
                                    arn, Check.present(result.snapshotId(), arn), result.bytesProcessed(), List.of()));
        }
        authorize(role.get(), "Backup", fileSystem);
        DirectoryJob backup = DirectoryJob.of(Kind.BACK_UP_DIRECTORY, id, directory(scope, id), null);
        return new ResticRepositories(scope.node())
                .create(scope.region(), id)
                .thenApply(_ ->
                        new Running(arn, null, List.of(new PutResource(Resource.of(job.backupJobId(), backup)))));
    }

    @Override
    public CompletableFuture<List<Command>> endBackup(Scope scope, BackupJob job, boolean succeeded) {
        var commands = new ArrayList<>(removal(scope, job.backupJobId()));
        if (!succeeded && DirectoryJobs.TYPE.find(scope.state(), job.backupJobId()) != null) {
            // Its worker may have stored data, or a whole snapshot, which has the job's id as its
            // tag.
            commands.add(forget(scope, job.resourceArn(), job.backupJobId()));
        }
        commands.add(new DirectoryJobs.DeleteUnusedRepository(job.resourceArn()));
        return completedFuture(commands);
    }

    @Override
    public void validateRestore(State state, Map<String, String> metadata) {
        if (!metadata.getOrDefault("itemstorestore", "[]").equals("[]")) {
            throw ResourceDriver.failure(
                    "Gantry does not support ItemsToRestore. Restore the whole file system; it overwrites nothing.");
        }
        if (!metadata.getOrDefault("newfilesystem", "false").matches("(?i)true|false")) {
            throw ResourceDriver.failure("The metadata 'newFileSystem' must be true or false.");
        }
        if (!isNew(metadata)) {
            get(state, existingId(metadata));
        }
    }

    @Override
    public CompletableFuture<RestoreProgress> restore(
            Scope scope, RestoreJobRow row, RecoveryPointRow point, Supplier<Identity> role) {
        RestoreJobsListMember job = row.job();
        String created = job.createdResourceArn();
        if (created == null && isNew(row.metadata())) {
            return create(scope, row, role.get()).thenApply(Running::creating);
        }
        Resource<StoredFileSystem> fileSystem =
                get(scope.state(), created == null ? existingId(row.metadata()) : EfsState.idOf(created));
        String arn = fileSystem.model().description().fileSystemArn();
        Resource<DirectoryJob> work = DirectoryJobs.TYPE.find(scope.state(), job.restoreJobId());
        if (work != null) {
            return completedFuture(
                    result(work.model()) == null ? running(scope, work.model(), arn) : new Restored(arn));
        }
        authorize(role.get(), "Restore", fileSystem);
        DirectoryJob restore = DirectoryJob.of(
                Kind.RESTORE_DIRECTORY,
                EfsState.idOf(point.point().resourceArn()),
                directory(scope, fileSystem.id()) + '/' + RESTORE_DIRECTORY.format(job.creationDate()),
                point.snapshotId());
        return completedFuture(
                new Running(arn, null, List.of(new PutResource(Resource.of(job.restoreJobId(), restore)))));
    }

    /** Creates the file system of a restore job; returns its ARN. */
    private static CompletableFuture<String> create(Scope scope, RestoreJobRow row, Identity role) {
        Map<String, String> metadata = row.metadata();
        String jobId = row.job().restoreJobId();
        String token = metadata.getOrDefault("creationtoken", jobId);
        Resource<StoredFileSystem> earlier = EfsState.FILE_SYSTEMS.findByName(scope.state(), token);
        // An outage may have outlasted the call's token.
        if (earlier != null && token.equals(jobId)) {
            return completedFuture(earlier.model().description().fileSystemArn());
        }
        CreateFileSystemRequest request = CreateFileSystemRequest.builder()
                .creationToken(token)
                .encrypted(Boolean.parseBoolean(metadata.get("encrypted")))
                .kmsKeyId(metadata.get("kmskeyid"))
                .performanceMode(metadata.get("performancemode"))
                .tags(SdkTags.of(row.resourceTags(), Tag::builder))
                .build();
        return scope.node()
                .calls()
                .call(role, request, CreateFileSystemResponse.class, jobId)
                .thenApply(CreateFileSystemResponse::fileSystemArn);
    }

    @Override
    public List<Command> endRestore(Scope scope, String jobId) {
        return removal(scope, jobId);
    }

    private static List<Command> removal(Scope scope, String jobId) {
        return DirectoryJobs.TYPE.find(scope.state(), jobId) == null
                ? List.of()
                : List.of(DirectoryJobs.TYPE.deletion(jobId));
    }

    @Override
    public CompletableFuture<List<Command>> delete(Scope scope, RecoveryPointRow point) {
        String arn = point.point().resourceArn();

        return completedFuture(
                List.of(forget(scope, arn, point.snapshotId()), new DirectoryJobs.DeleteUnusedRepository(arn)));
    }

    private static Command forget(Scope scope, String fileSystemArn, String snapshotId) {
        DirectoryJob job = DirectoryJob.of(Kind.FORGET_SNAPSHOT, EfsState.idOf(fileSystemArn), null, snapshotId);
        return new PutResource(Resource.of(scope.node().ids().uuid().toString(), job));
    }

    /** The report of a job that has succeeded; null while it runs. */
    private static @Nullable Status result(DirectoryJob work) {
        Status status = work.status();
        if (status != null && status.failed()) {
            throw ResourceDriver.failure(String.valueOf(status.error()));
        }
        return work.isFinished() ? status : null;
    }

    private Running running(Scope scope, DirectoryJob work, String arn) {
        return new Running(
                arn, work.status() == null ? obstacle(scope) : work.status().error(), List.of());
    }

    private void authorize(Identity role, String action, Resource<StoredFileSystem> fileSystem) {
        PolicyDocument policy = ResourcePolicies.read(
                "the file system policy", fileSystem.model().policy());
        authorizer.requireWithoutWaiting(
                role,
                Permission.of(
                                EfsState.SERVICE + ':' + action,
                                fileSystem.model().description().fileSystemArn())
                        .withResourceTags(fileSystem.tags())
                        .withPolicy(policy == null ? null : new AttachedPolicy(policy, false, true)));
    }

    private static Resource<StoredFileSystem> get(State state, String id) {
        Resource<StoredFileSystem> row = EfsState.FILE_SYSTEMS.find(state, id);
        if (row == null) {
            throw ResourceDriver.failure("The file system " + id + " does not exist.");
        }
        return row;
    }

    private static boolean isNew(Map<String, String> metadata) {
        return Boolean.parseBoolean(metadata.get("newfilesystem"));
    }

    private static String existingId(Map<String, String> metadata) {
        return Check.present(metadata.get("file-system-id"), "file-system-id");
    }

    private static String directory(Scope scope, String id) {
        return new FileSystemKey(scope.region().account(), scope.region().region(), id).directory();
    }
}
