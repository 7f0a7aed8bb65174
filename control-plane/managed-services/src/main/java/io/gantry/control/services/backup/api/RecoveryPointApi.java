package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.PAGING;
import static io.gantry.control.services.backup.api.BackupRequests.passes;
import static io.gantry.control.services.backup.api.BackupResources.VAULT;
import static io.gantry.control.services.backup.api.BackupResources.onPoint;
import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.RecoveryPointRow;
import java.util.Comparator;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.DeleteRecoveryPointRequest;
import software.amazon.awssdk.services.backup.model.DescribeProtectedResourceRequest;
import software.amazon.awssdk.services.backup.model.DescribeProtectedResourceResponse;
import software.amazon.awssdk.services.backup.model.DescribeRecoveryPointRequest;
import software.amazon.awssdk.services.backup.model.DescribeRecoveryPointResponse;
import software.amazon.awssdk.services.backup.model.GetRecoveryPointRestoreMetadataRequest;
import software.amazon.awssdk.services.backup.model.GetRecoveryPointRestoreMetadataResponse;
import software.amazon.awssdk.services.backup.model.ListProtectedResourcesRequest;
import software.amazon.awssdk.services.backup.model.ListProtectedResourcesResponse;
import software.amazon.awssdk.services.backup.model.ListRecoveryPointsByBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.ListRecoveryPointsByBackupVaultResponse;
import software.amazon.awssdk.services.backup.model.ListRecoveryPointsByResourceRequest;
import software.amazon.awssdk.services.backup.model.ListRecoveryPointsByResourceResponse;
import software.amazon.awssdk.services.backup.model.ProtectedResource;
import software.amazon.awssdk.services.backup.model.RecoveryPointByBackupVault;
import software.amazon.awssdk.services.backup.model.RecoveryPointByResource;
import software.amazon.awssdk.services.backup.model.RecoveryPointStatus;
import software.amazon.awssdk.services.backup.model.UpdateRecoveryPointLifecycleRequest;
import software.amazon.awssdk.services.backup.model.UpdateRecoveryPointLifecycleResponse;

/** Serves recovery points, and the resources that have some. */
public final class RecoveryPointApi {
    private RecoveryPointApi() {}

    public static void declare(ServiceApi service) {
        onPoint(service.read(DescribeRecoveryPointRequest.class, RecoveryPointApi::describe))
                .withoutEffect("BackupVaultAccountId");
        onPoint(service.read(GetRecoveryPointRestoreMetadataRequest.class, RecoveryPointApi::metadata))
                .withoutEffect("BackupVaultAccountId");
        onPoint(service.writeVoid(DeleteRecoveryPointRequest.class, RecoveryPointApi::delete));
        onPoint(service.write(UpdateRecoveryPointLifecycleRequest.class, RecoveryPointApi::updateLifecycle))
                .withoutEffect("Lifecycle.MoveToColdStorageAfterDays");
        service.read(ListRecoveryPointsByBackupVaultRequest.class, RecoveryPointApi::listByVault)
                .on(VAULT)
                .withoutEffect("BackupVaultAccountId");
        service.read(ListRecoveryPointsByResourceRequest.class, RecoveryPointApi::listByResource)
                .withoutEffect("ManagedByAWSBackupOnly");
        service.read(DescribeProtectedResourceRequest.class, RecoveryPointApi::describeResource);
        service.read(ListProtectedResourcesRequest.class, RecoveryPointApi::listResources);
    }

    /** Rejects a recovery point that is being deleted. */
    static RecoveryPointRow requireAvailable(RecoveryPointRow row) {
        if (row.isDeleting()) {
            throw AwsErrors.of("InvalidRequestException", "The recovery point is being deleted.");
        }
        return row;
    }

    private static Resource<RecoveryPointRow> get(RequestContext context, SdkPojo request) {
        String vault = VAULT.get(context, request).id();
        Resource<RecoveryPointRow> row = BackupResources.recoveryPoint(context, request);
        if (!row.model().point().backupVaultName().equals(vault)) {
            throw AwsErrors.of(RECOVERY_POINTS.notFound(row.id()));
        }
        return row;
    }

    private static RecoveryPointRow update(
            RequestContext context, SdkPojo request, UnaryOperator<RecoveryPointRow> change) {
        return context.resources(RECOVERY_POINTS)
                .put(() -> {
                    Resource<RecoveryPointRow> row = get(context, request);
                    return row.withModel(change.apply(row.model()));
                })
                .model();
    }

    private static SdkPojo describe(RequestContext context, DescribeRecoveryPointRequest request) {
        return get(context, request).model().point();
    }

    private static SdkPojo metadata(RequestContext context, GetRecoveryPointRestoreMetadataRequest request) {
        RecoveryPointRow row = get(context, request).model();
        return ModelCopy.into(GetRecoveryPointRestoreMetadataResponse.builder(), row.point())
                .restoreMetadata(row.restoreMetadata())
                .build();
    }

    private static void delete(RequestContext context, DeleteRecoveryPointRequest request) {
        update(context, request, row -> row.with(point -> point.status(RecoveryPointStatus.DELETING)));
    }

    private static SdkPojo updateLifecycle(RequestContext context, UpdateRecoveryPointLifecycleRequest request) {
        BackupRequests.validateLifecycle(request.lifecycle());
        RecoveryPointRow updated =
                update(context, request, row -> requireAvailable(row).withLifecycle(request.lifecycle()));
        return ModelCopy.into(UpdateRecoveryPointLifecycleResponse.builder(), updated.point())
                .build();
    }

    private static SdkPojo listByVault(RequestContext context, ListRecoveryPointsByBackupVaultRequest request) {
        String vault = VAULT.get(context, request).id();
        var inVault = points(context.resources(RECOVERY_POINTS).list(""))
                .filter(point -> point.backupVaultName().equals(vault));
        var page = page(request, inVault.filter(point -> matches(request, point)));
        var listed = page.map(point ->
                ModelCopy.into(RecoveryPointByBackupVault.builder(), point).build());
        return ListRecoveryPointsByBackupVaultResponse.builder()
                .recoveryPoints(listed)
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo listByResource(RequestContext context, ListRecoveryPointsByResourceRequest request) {
        var page = page(request, points(AwsBackupState.recoveryPointsOf(context.state(), request.resourceArn())));
        return ListRecoveryPointsByResourceResponse.builder()
                .recoveryPoints(page.map(point -> ModelCopy.into(RecoveryPointByResource.builder(), point)
                        .backupSizeBytes(point.backupSizeInBytes())
                        .build()))
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo describeResource(RequestContext context, DescribeProtectedResourceRequest request) {
        return protectedResources(AwsBackupState.recoveryPointsOf(context.state(), request.resourceArn()))
                .map(resource -> ModelCopy.into(DescribeProtectedResourceResponse.builder(), resource)
                        .build())
                .findAny()
                .orElseThrow(() -> AwsErrors.of("ResourceNotFoundException", "The resource has no recovery point."));
    }

    private static SdkPojo listResources(RequestContext context, ListProtectedResourcesRequest request) {
        var page = PAGING.page(
                request,
                protectedResources(context.resources(RECOVERY_POINTS).list("")),
                ProtectedResource::resourceArn);
        return ListProtectedResourcesResponse.builder()
                .results(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    /** Each resource with its latest recovery point. */
    private static Stream<ProtectedResource> protectedResources(Stream<Resource<RecoveryPointRow>> rows) {
        return points(rows)
                .collect(Collectors.toMap(
                        DescribeRecoveryPointResponse::resourceArn,
                        point -> point,
                        BinaryOperator.maxBy(Comparator.comparing(DescribeRecoveryPointResponse::creationDate))))
                .values()
                .stream()
                .map(point -> ModelCopy.into(ProtectedResource.builder(), point)
                        .lastBackupTime(point.creationDate())
                        .lastBackupVaultArn(point.backupVaultArn())
                        .lastRecoveryPointArn(point.recoveryPointArn())
                        .build());
    }

    private static Stream<DescribeRecoveryPointResponse> points(Stream<Resource<RecoveryPointRow>> rows) {
        return rows.map(row -> row.model().point());
    }

    private static Pages.Page<DescribeRecoveryPointResponse> page(
            SdkPojo request, Stream<DescribeRecoveryPointResponse> points) {
        return PAGING.page(
                request, points, point -> BackupRequests.latestFirst(point.creationDate(), point.recoveryPointArn()));
    }

    private static boolean matches(
            ListRecoveryPointsByBackupVaultRequest request, DescribeRecoveryPointResponse point) {
        return passes(request.byResourceArn(), point.resourceArn())
                && passes(request.byResourceType(), point.resourceType())
                && passes(
                        request.byBackupPlanId(),
                        point.createdBy() == null ? null : point.createdBy().backupPlanId())
                && request.byParentRecoveryPointArn() == null
                && BackupRequests.between(request.byCreatedAfter(), point.creationDate(), request.byCreatedBefore());
    }
}
