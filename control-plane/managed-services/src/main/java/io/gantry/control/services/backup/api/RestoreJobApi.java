package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.INVALID;
import static io.gantry.control.services.backup.api.BackupRequests.PAGING;
import static io.gantry.control.services.backup.api.BackupRequests.between;
import static io.gantry.control.services.backup.api.BackupRequests.passes;
import static io.gantry.control.services.backup.api.BackupResources.onPoint;
import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;
import static io.gantry.control.services.backup.core.AwsBackupState.RESTORE_JOBS;

import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.controller.JobEvents;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import io.gantry.control.services.backup.core.RestoreJobRow;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.DescribeRecoveryPointResponse;
import software.amazon.awssdk.services.backup.model.DescribeRestoreJobRequest;
import software.amazon.awssdk.services.backup.model.DescribeRestoreJobResponse;
import software.amazon.awssdk.services.backup.model.ListRestoreJobsRequest;
import software.amazon.awssdk.services.backup.model.ListRestoreJobsResponse;
import software.amazon.awssdk.services.backup.model.RestoreJobStatus;
import software.amazon.awssdk.services.backup.model.RestoreJobsListMember;
import software.amazon.awssdk.services.backup.model.StartRestoreJobRequest;
import software.amazon.awssdk.services.backup.model.StartRestoreJobResponse;

/** Serves restore jobs. */
public record RestoreJobApi(ResourceDrivers drivers) {
    private static final int MAX_METADATA_LENGTH = 16 << 10;

    public void declare(ServiceApi service) {
        onPoint(service.write(StartRestoreJobRequest.class, this::start))
                .passesRoles(AwsBackupState.SERVICE_PRINCIPAL)
                .restricts("Metadata", "without ItemsToRestore");
        service.read(DescribeRestoreJobRequest.class, RestoreJobApi::describe);
        service.read(ListRestoreJobsRequest.class, RestoreJobApi::list);
    }

    private SdkPojo start(RequestContext context, StartRestoreJobRequest request) {
        BackupRequests.validateRole(request.iamRoleArn());
        Resource<RecoveryPointRow> source = BackupResources.recoveryPoint(context, request);
        DescribeRecoveryPointResponse point =
                RecoveryPointApi.requireAvailable(source.model()).point();
        INVALID.unless(
                passes(request.resourceType(), point.resourceType()),
                "The recovery point is of the resource type " + point.resourceType() + ".");
        var driver = drivers.ofType(point.resourceType());
        Map<String, String> metadata = driver.withFallbacks(
                context.state(),
                context.region().region(),
                source.model(),
                metadata(source.model().restoreMetadata(), request.metadata()));
        driver.validateRestore(context.state(), metadata);
        String id = BackupRequests.id(context, request.idempotencyToken(), source.id());
        RestoreJobsListMember job = RestoreJobsListMember.builder()
                .restoreJobId(id)
                .accountId(context.region().account())
                .recoveryPointArn(source.id())
                .recoveryPointCreationDate(point.creationDate())
                .sourceResourceArn(point.resourceArn())
                .resourceType(point.resourceType())
                .backupVaultArn(point.backupVaultArn())
                .backupSizeInBytes(point.backupSizeInBytes())
                .iamRoleArn(request.iamRoleArn())
                .creationDate(context.node().clock().now())
                .status(RestoreJobStatus.PENDING)
                .percentDone("0.00%")
                .build();
        var row = new RestoreJobRow(
                job,
                LaunchingPrincipals.encode(context.caller().identity()),
                metadata,
                Boolean.TRUE.equals(request.copySourceTagsToRestoredResource()) ? source.tags() : Map.of());
        boolean repeated = context.resources(RESTORE_JOBS).find(id) != null || context.earlierReply() != null;
        Resource<RestoreJobRow> stored = BackupRequests.createOnce(
                context,
                RESTORE_JOBS,
                Resource.of(id, row).withReferences(List.of(RECOVERY_POINTS.reference(source.id()))));
        if (!repeated) {
            new JobEvents(context.node(), context.region()).changed(job);
        }
        return StartRestoreJobResponse.builder().restoreJobId(stored.id()).build();
    }

    /** Clients spell the keys in any letter case. An empty value counts as unset. */
    private static Map<String, String> metadata(Map<String, String> defaults, Map<String, String> given) {
        INVALID.unless(given.toString().length() <= MAX_METADATA_LENGTH, "The metadata may take 16 KiB.");
        var merged = new TreeMap<String, String>();
        for (Map<String, String> each : List.of(defaults, given)) {
            each.forEach((key, value) -> {
                if (value != null && !value.isEmpty()) {
                    merged.put(key.toLowerCase(Locale.ROOT), value);
                }
            });
        }
        return merged;
    }

    private static SdkPojo describe(RequestContext context, DescribeRestoreJobRequest request) {
        var row = context.resources(RESTORE_JOBS).get(request.restoreJobId());
        return ModelCopy.into(DescribeRestoreJobResponse.builder(), row.model().job())
                .build();
    }

    private static SdkPojo list(RequestContext context, ListRestoreJobsRequest request) {
        Stream<RestoreJobsListMember> jobs = context.resources(RESTORE_JOBS)
                .list("")
                .map(row -> row.model().job())
                .filter(job -> matches(request, job));
        var page =
                PAGING.page(request, jobs, job -> BackupRequests.latestFirst(job.creationDate(), job.restoreJobId()));
        return ListRestoreJobsResponse.builder()
                .restoreJobs(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    private static boolean matches(ListRestoreJobsRequest request, RestoreJobsListMember job) {
        return passes(request.byStatusAsString(), job.statusAsString())
                && passes(request.byResourceType(), job.resourceType())
                && passes(request.byAccountId(), job.accountId())
                && passes(request.byParentJobId(), job.parentJobId())
                && request.byRestoreTestingPlanArn() == null
                && between(request.byCreatedAfter(), job.creationDate(), request.byCreatedBefore())
                && between(request.byCompleteAfter(), job.completionDate(), request.byCompleteBefore());
    }
}
