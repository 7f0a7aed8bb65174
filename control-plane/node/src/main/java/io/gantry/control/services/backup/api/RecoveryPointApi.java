package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.passes;
import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;
import static io.gantry.control.services.backup.core.AwsBackupState.VAULTS;

import io.gantry.control.aws.AwsErrors;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.Pages;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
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
import software.amazon.awssdk.services.backup.model.DeleteRecoveryPointResponse;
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

    public static void serve(Operations operations) {
        operations
                .reads(
                        DescribeRecoveryPointRequest.class,
                        (context, request) -> get(context, request).model().point())
                .reads(
                        GetRecoveryPointRestoreMetadataRequest.class,
                        (context, request) -> {
                            RecoveryPointRow row = get(context, request).model();
                            return ModelCopy.into(
                                            GetRecoveryPointRestoreMetadataResponse.builder(),
                                            row.point())
                                    .restoreMetadata(row.restoreMetadata())
                                    .build();
                        })
                .writes(
                        DeleteRecoveryPointRequest.class,
                        (context, request) -> {
                            update(
                                    context,
                                    request,
                                    row ->
                                            row.with(
                                                    point ->
                                                            point.status(
                                                                    RecoveryPointStatus.DELETING)));
                            return DeleteRecoveryPointResponse.builder().build();
                        })
                .writes(
                        UpdateRecoveryPointLifecycleRequest.class,
                        RecoveryPointApi::updateLifecycle)
                .reads(ListRecoveryPointsByBackupVaultRequest.class, RecoveryPointApi::listByVault)
                .reads(ListRecoveryPointsByResourceRequest.class, RecoveryPointApi::listByResource)
                .reads(DescribeProtectedResourceRequest.class, RecoveryPointApi::describeResource)
                .reads(ListProtectedResourcesRequest.class, RecoveryPointApi::listResources);
    }

    /** Rejects a recovery point that is being deleted. */
    static RecoveryPointRow requireAvailable(RecoveryPointRow row) {
        if (row.isDeleting()) {
            throw AwsErrors.of("InvalidRequestException", "The recovery point is being deleted.");
        }
        return row;
    }

    private static Resource<RecoveryPointRow> get(RequestContext context, SdkPojo request) {
        String vault =
                context.resources(VAULTS).get(RequestMembers.text(request, "BackupVaultName")).id();
        Resource<RecoveryPointRow> row =
                context.resources(RECOVERY_POINTS)
                        .get(RequestMembers.text(request, "RecoveryPointArn"));
        if (!row.model().point().backupVaultName().equals(vault)) {
            throw AwsErrors.of(RECOVERY_POINTS.notFound(row.id()));
        }
        return row;
    }

    private static RecoveryPointRow update(
            RequestContext context, SdkPojo request, UnaryOperator<RecoveryPointRow> change) {
        return context.resources(RECOVERY_POINTS)
                .put(
                        () -> {
                            Resource<RecoveryPointRow> row = get(context, request);
                            return row.withModel(change.apply(row.model()));
                        })
                .model();
    }

    private static SdkPojo updateLifecycle(
            RequestContext context, UpdateRecoveryPointLifecycleRequest request) {
        BackupRequests.validateLifecycle(request.lifecycle());
        RecoveryPointRow updated =
                update(
                        context,
                        request,
                        row -> requireAvailable(row).withLifecycle(request.lifecycle()));
        return ModelCopy.into(UpdateRecoveryPointLifecycleResponse.builder(), updated.point())
                .build();
    }

    private static SdkPojo listByVault(
            RequestContext context, ListRecoveryPointsByBackupVaultRequest request) {
        String vault = context.resources(VAULTS).get(request.backupVaultName()).id();
        var page =
                page(
                        request,
                        points(context.resources(RECOVERY_POINTS).list(""))
                                .filter(
                                        point ->
                                                point.backupVaultName().equals(vault)
                                                        && passes(
                                                                request.byResourceArn(),
                                                                point.resourceArn())
                                                        && passes(
                                                                request.byResourceType(),
                                                                point.resourceType())
                                                        && passes(
                                                                request.byBackupPlanId(),
                                                                point.createdBy() == null
                                                                        ? null
                                                                        : point.createdBy()
                                                                                .backupPlanId())
                                                        && request.byParentRecoveryPointArn()
                                                                == null
                                                        && BackupRequests.between(
                                                                request.byCreatedAfter(),
                                                                point.creationDate(),
                                                                request.byCreatedBefore())));
        return ListRecoveryPointsByBackupVaultResponse.builder()
                .recoveryPoints(
                        page.rows().stream()
                                .map(
                                        point ->
                                                ModelCopy.into(
                                                                RecoveryPointByBackupVault
                                                                        .builder(),
                                                                point)
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo listByResource(
            RequestContext context, ListRecoveryPointsByResourceRequest request) {
        var page =
                page(
                        request,
                        points(
                                AwsBackupState.recoveryPointsOf(
                                        context.state(), request.resourceArn())));
        return ListRecoveryPointsByResourceResponse.builder()
                .recoveryPoints(
                        page.rows().stream()
                                .map(
                                        point ->
                                                ModelCopy.into(
                                                                RecoveryPointByResource.builder(),
                                                                point)
                                                        .backupSizeBytes(point.backupSizeInBytes())
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static SdkPojo describeResource(
            RequestContext context, DescribeProtectedResourceRequest request) {
        return protectedResources(
                        AwsBackupState.recoveryPointsOf(context.state(), request.resourceArn()))
                .map(
                        resource ->
                                ModelCopy.into(
                                                DescribeProtectedResourceResponse.builder(),
                                                resource)
                                        .build())
                .findAny()
                .orElseThrow(
                        () ->
                                AwsErrors.of(
                                        "ResourceNotFoundException",
                                        "The resource has no recovery point."));
    }

    private static SdkPojo listResources(
            RequestContext context, ListProtectedResourcesRequest request) {
        var page =
                BackupRequests.page(
                        request,
                        protectedResources(context.resources(RECOVERY_POINTS).list("")),
                        ProtectedResource::resourceArn);
        return ListProtectedResourcesResponse.builder()
                .results(page.rows())
                .nextToken(page.nextToken())
                .build();
    }

    /** Each resource with its latest recovery point. */
    private static Stream<ProtectedResource> protectedResources(
            Stream<Resource<RecoveryPointRow>> rows) {
        return points(rows)
                .collect(
                        Collectors.toMap(
                                DescribeRecoveryPointResponse::resourceArn,
                                point -> point,
                                BinaryOperator.maxBy(
                                        Comparator.comparing(
                                                DescribeRecoveryPointResponse::creationDate))))
                .values()
                .stream()
                .map(
                        point ->
                                ModelCopy.into(ProtectedResource.builder(), point)
                                        .lastBackupTime(point.creationDate())
                                        .lastBackupVaultArn(point.backupVaultArn())
                                        .lastRecoveryPointArn(point.recoveryPointArn())
                                        .build());
    }

    private static Stream<DescribeRecoveryPointResponse> points(
            Stream<Resource<RecoveryPointRow>> rows) {
        return rows.map(row -> row.model().point());
    }

    private static Pages.Page<DescribeRecoveryPointResponse> page(
            SdkPojo request, Stream<DescribeRecoveryPointResponse> points) {
        return BackupRequests.page(
                request,
                points,
                point ->
                        BackupRequests.latestFirst(point.creationDate(), point.recoveryPointArn()));
    }
}
