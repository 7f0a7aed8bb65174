package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;
import static io.gantry.control.services.backup.core.AwsBackupState.VAULTS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.core.AwsBackupState;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupVaultListMember;
import software.amazon.awssdk.services.backup.model.CreateBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupVaultResponse;
import software.amazon.awssdk.services.backup.model.DeleteBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupVaultResponse;
import software.amazon.awssdk.services.backup.model.DescribeBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.DescribeBackupVaultResponse;
import software.amazon.awssdk.services.backup.model.ListBackupVaultsRequest;
import software.amazon.awssdk.services.backup.model.ListBackupVaultsResponse;
import software.amazon.awssdk.services.backup.model.VaultType;

/** Serves vaults. */
public final class VaultApi {
    private VaultApi() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateBackupVaultRequest.class, VaultApi::create)
                .writes(
                        DeleteBackupVaultRequest.class,
                        (context, request) -> {
                            context.resources(VAULTS).delete(request.backupVaultName());
                            return DeleteBackupVaultResponse.builder().build();
                        })
                .reads(DescribeBackupVaultRequest.class, VaultApi::describe)
                .reads(ListBackupVaultsRequest.class, VaultApi::list);
    }

    private static SdkPojo create(RequestContext context, CreateBackupVaultRequest request) {
        String name = request.backupVaultName();
        Resource<BackupVaultListMember> row = context.resources(VAULTS).find(name);
        if (row == null
                || request.creatorRequestId() == null
                || !request.creatorRequestId().equals(row.model().creatorRequestId())) {
            BackupVaultListMember vault =
                    ModelCopy.into(
                                    AwsBackupState.newVault(
                                            context.region(), name, context.node().clock().now()),
                                    request)
                            .build();
            row =
                    context.resources(VAULTS)
                            .create(
                                    Resource.of(name, vault)
                                            .withTags(
                                                    BackupRequests.tags(
                                                            request.backupVaultTags())));
        }
        return ModelCopy.into(CreateBackupVaultResponse.builder(), row.model()).build();
    }

    private static SdkPojo describe(RequestContext context, DescribeBackupVaultRequest request) {
        Resource<BackupVaultListMember> row =
                context.resources(VAULTS).get(request.backupVaultName());
        return ModelCopy.into(DescribeBackupVaultResponse.builder(), counted(context, row)).build();
    }

    private static SdkPojo list(RequestContext context, ListBackupVaultsRequest request) {
        boolean own =
                !Boolean.TRUE.equals(request.byShared())
                        && BackupRequests.passes(
                                request.byVaultTypeAsString(), VaultType.BACKUP_VAULT.toString());
        var page =
                BackupRequests.page(
                        request, context.resources(VAULTS).list("").filter(_ -> own), Resource::id);
        return ListBackupVaultsResponse.builder()
                .backupVaultList(page.rows().stream().map(row -> counted(context, row)).toList())
                .nextToken(page.nextToken())
                .build();
    }

    private static BackupVaultListMember counted(
            RequestContext context, Resource<BackupVaultListMember> row) {
        String points = RECOVERY_POINTS.reference("");
        long count =
                Reference.sourcesOf(context.state(), VAULTS.reference(row.id()))
                        .filter(source -> source.startsWith(points))
                        .count();
        return row.model().toBuilder().numberOfRecoveryPoints(count).build();
    }
}
