package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.PAGING;
import static io.gantry.control.services.backup.api.BackupRequests.between;
import static io.gantry.control.services.backup.api.BackupRequests.passes;
import static io.gantry.control.services.backup.api.BackupResources.TAGS;
import static io.gantry.control.services.backup.api.BackupResources.VAULT;
import static io.gantry.control.services.backup.core.AwsBackupState.BACKUP_JOBS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.controller.JobEvents;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.BackupJobRow;
import io.gantry.control.services.backup.resource.ResourceDriver;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupJob;
import software.amazon.awssdk.services.backup.model.BackupJobState;
import software.amazon.awssdk.services.backup.model.DescribeBackupJobRequest;
import software.amazon.awssdk.services.backup.model.DescribeBackupJobResponse;
import software.amazon.awssdk.services.backup.model.GetSupportedResourceTypesRequest;
import software.amazon.awssdk.services.backup.model.GetSupportedResourceTypesResponse;
import software.amazon.awssdk.services.backup.model.ListBackupJobsRequest;
import software.amazon.awssdk.services.backup.model.ListBackupJobsResponse;
import software.amazon.awssdk.services.backup.model.StartBackupJobRequest;
import software.amazon.awssdk.services.backup.model.StartBackupJobResponse;
import software.amazon.awssdk.services.backup.model.StopBackupJobRequest;

/** Serves backup jobs. */
public record BackupJobApi(ResourceDrivers drivers) {
    public void declare(ServiceApi service) {
        service.write(StartBackupJobRequest.class, this::start)
                .on(VAULT)
                .passesRoles(AwsBackupState.SERVICE_PRINCIPAL)
                .rejects("LogicallyAirGappedBackupVaultArn")
                .restricts("ResourceArn", ResourceDrivers.SUPPORTED)
                .withoutEffect("BackupOptions", "Index", "Lifecycle.MoveToColdStorageAfterDays");
        service.writeVoid(StopBackupJobRequest.class, BackupJobApi::stop);
        service.read(DescribeBackupJobRequest.class, BackupJobApi::describe);
        service.read(ListBackupJobsRequest.class, BackupJobApi::list).rejects("ByMessageCategory");
        List<String> types = drivers.all().stream().map(ResourceDriver::type).toList();
        service.read(
                GetSupportedResourceTypesRequest.class,
                (_, _) -> GetSupportedResourceTypesResponse.builder()
                        .resourceTypes(types)
                        .build());
    }

    private SdkPojo start(RequestContext context, StartBackupJobRequest request) {
        BackupRequests.validateRole(request.iamRoleArn());
        BackupRequests.validateWindows(request.startWindowMinutes(), request.completeWindowMinutes());
        BackupRequests.validateLifecycle(request.lifecycle());

        String vault = VAULT.get(context, request).id();
        String arn = drivers.get(context.state(), context.region(), request.resourceArn())
                .arn();
        String id = BackupRequests.id(context, request.idempotencyToken(), vault, arn);
        Instant now = context.node().clock().now();
        long startWindow =
                Objects.requireNonNullElse(request.startWindowMinutes(), BackupJobRow.DEFAULT_START_WINDOW_MINUTES);
        BackupJob job = BackupJobRow.created(id, context.region(), vault, now)
                .resourceArn(arn)
                .resourceType(drivers.typeOf(arn))
                .iamRoleArn(request.iamRoleArn())
                .startBy(now.plus(Duration.ofMinutes(startWindow)))
                .recoveryPointLifecycle(request.lifecycle())
                .build();
        var row = new BackupJobRow(
                job,
                LaunchingPrincipals.encode(context.caller().identity()),
                Objects.requireNonNullElse(
                        request.completeWindowMinutes(), BackupJobRow.DEFAULT_COMPLETION_WINDOW_MINUTES),
                TAGS.validate(request, "RecoveryPointTags"),
                Map.of());
        boolean repeated = context.resources(BACKUP_JOBS).find(id) != null || context.earlierReply() != null;
        BackupJob stored = BackupRequests.createOnce(context, BACKUP_JOBS, Resource.of(id, row))
                .model()
                .job();
        if (!repeated) {
            new JobEvents(context.node(), context.region()).changed(stored);
        }
        return ModelCopy.into(StartBackupJobResponse.builder(), stored).build();
    }

    private static void stop(RequestContext context, StopBackupJobRequest request) {
        context.resources(BACKUP_JOBS).update(request.backupJobId(), row -> {
            if (row.model().job().completionDate() != null) {
                throw AwsErrors.of("InvalidRequestException", "The backup job has already finished.");
            }
            return row.withModel(row.model().with(job -> job.state(BackupJobState.ABORTING)));
        });
    }

    private static SdkPojo describe(RequestContext context, DescribeBackupJobRequest request) {
        var row = context.resources(BACKUP_JOBS).get(request.backupJobId());
        return ModelCopy.into(DescribeBackupJobResponse.builder(), row.model().job())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListBackupJobsRequest request) {
        Stream<BackupJob> jobs = context.resources(BACKUP_JOBS)
                .list("")
                .map(row -> row.model().job())
                .filter(job -> matches(request, job));

        var page = PAGING.page(request, jobs, job -> BackupRequests.latestFirst(job.creationDate(), job.backupJobId()));
        return ListBackupJobsResponse.builder()
                .backupJobs(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean matches(ListBackupJobsRequest request, BackupJob job) {
        return passes(request.byResourceArn(), job.resourceArn())
                && passes(request.byStateAsString(), job.stateAsString())
                && passes(request.byBackupVaultName(), job.backupVaultName())
                && passes(request.byResourceType(), job.resourceType())
                && passes(request.byAccountId(), job.accountId())
                && passes(request.byParentJobId(), job.parentJobId())
                && between(request.byCreatedAfter(), job.creationDate(), request.byCreatedBefore())
                && between(request.byCompleteAfter(), job.completionDate(), request.byCompleteBefore());
    }
}
