package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.PAGING;
import static io.gantry.control.services.backup.api.BackupResources.VAULT;
import static io.gantry.control.services.backup.core.AwsBackupState.RECOVERY_POINTS;
import static io.gantry.control.services.backup.core.AwsBackupState.VAULTS;

import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Reference;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.kms.api.KeyMembers;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupVaultListMember;
import software.amazon.awssdk.services.backup.model.CreateBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupVaultResponse;
import software.amazon.awssdk.services.backup.model.DeleteBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.DescribeBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.DescribeBackupVaultResponse;
import software.amazon.awssdk.services.backup.model.ListBackupVaultsRequest;
import software.amazon.awssdk.services.backup.model.ListBackupVaultsResponse;
import software.amazon.awssdk.services.backup.model.VaultType;

/** Serves vaults. */
public final class VaultApi {
    private VaultApi() {}

    public static void declare(ServiceApi service) {
        KeyMembers.onlyManaged(service.write(CreateBackupVaultRequest.class, VaultApi::create), "EncryptionKeyArn")
                .creates(VAULT)
                .tagsIn("BackupVaultTags");
        service.writeVoid(DeleteBackupVaultRequest.class, VAULT::delete).on(VAULT);
        service.read(DescribeBackupVaultRequest.class, VaultApi::describe)
                .on(VAULT)
                .withoutEffect("BackupVaultAccountId");
        service.read(ListBackupVaultsRequest.class, VaultApi::list);
    }

    private static SdkPojo create(RequestContext context, CreateBackupVaultRequest request) {
        String name = request.backupVaultName();
        String token = request.creatorRequestId();
        var row = VAULT.find(context.scope(), name);
        if (row == null || token == null || !token.equals(row.model().creatorRequestId())) {
            var empty = AwsBackupState.newVault(
                    context.region(), name, context.node().clock().now());
            var vault = Resource.of(name, ModelCopy.into(empty, request).build())
                    .withTags(RequestMembers.tags(request, "BackupVaultTags"));
            row = context.resources(VAULTS).create(vault);
        }
        return ModelCopy.into(CreateBackupVaultResponse.builder(), row.model()).build();
    }

    private static SdkPojo describe(RequestContext context, DescribeBackupVaultRequest request) {
        Resource<BackupVaultListMember> row = VAULT.get(context, request);
        return ModelCopy.into(DescribeBackupVaultResponse.builder(), counted(context, row))
                .build();
    }

    private static SdkPojo list(RequestContext context, ListBackupVaultsRequest request) {
        boolean own = !Boolean.TRUE.equals(request.byShared())
                && BackupRequests.passes(request.byVaultTypeAsString(), VaultType.BACKUP_VAULT.toString());
        var page = PAGING.page(request, VAULT.list(context.scope()).filter(_ -> own));
        return ListBackupVaultsResponse.builder()
                .backupVaultList(page.map(row -> counted(context, row)))
                .nextToken(page.nextToken())
                .build();
    }

    private static BackupVaultListMember counted(RequestContext context, Resource<BackupVaultListMember> row) {
        String points = RECOVERY_POINTS.reference("");
        long count = Reference.sourcesOf(context.state(), VAULTS.reference(row.id()))
                .filter(source -> source.startsWith(points))
                .count();
        return row.model().toBuilder().numberOfRecoveryPoints(count).build();
    }
}
