package io.gantry.control.services.backup.api;

import io.gantry.control.aws.Permissions;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.Scope;
import io.gantry.control.aws.policy.Permission;
import io.gantry.control.services.backup.core.AwsBackupState;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.CreateBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.DeleteRecoveryPointRequest;
import software.amazon.awssdk.services.backup.model.DescribeBackupJobRequest;
import software.amazon.awssdk.services.backup.model.DescribeBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.DescribeProtectedResourceRequest;
import software.amazon.awssdk.services.backup.model.DescribeRecoveryPointRequest;
import software.amazon.awssdk.services.backup.model.DescribeRestoreJobRequest;
import software.amazon.awssdk.services.backup.model.GetBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.GetBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.GetRecoveryPointRestoreMetadataRequest;
import software.amazon.awssdk.services.backup.model.GetSupportedResourceTypesRequest;
import software.amazon.awssdk.services.backup.model.ListBackupJobsRequest;
import software.amazon.awssdk.services.backup.model.ListBackupPlansRequest;
import software.amazon.awssdk.services.backup.model.ListBackupSelectionsRequest;
import software.amazon.awssdk.services.backup.model.ListBackupVaultsRequest;
import software.amazon.awssdk.services.backup.model.ListProtectedResourcesRequest;
import software.amazon.awssdk.services.backup.model.ListRecoveryPointsByBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.ListRecoveryPointsByResourceRequest;
import software.amazon.awssdk.services.backup.model.ListRestoreJobsRequest;
import software.amazon.awssdk.services.backup.model.ListTagsRequest;
import software.amazon.awssdk.services.backup.model.StartBackupJobRequest;
import software.amazon.awssdk.services.backup.model.StartRestoreJobRequest;
import software.amazon.awssdk.services.backup.model.StopBackupJobRequest;
import software.amazon.awssdk.services.backup.model.TagResourceRequest;
import software.amazon.awssdk.services.backup.model.UntagResourceRequest;
import software.amazon.awssdk.services.backup.model.UpdateBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.UpdateRecoveryPointLifecycleRequest;

/** Declares the permissions of AWS Backup's operations. */
public final class BackupPermissions {
    private BackupPermissions() {}

    public static Permissions declare() {
        Permissions all =
                new Permissions()
                        .withoutResource(
                                ListBackupVaultsRequest.class,
                                ListBackupPlansRequest.class,
                                DescribeBackupJobRequest.class,
                                ListBackupJobsRequest.class,
                                StopBackupJobRequest.class,
                                DescribeRestoreJobRequest.class,
                                ListRestoreJobsRequest.class,
                                ListRecoveryPointsByResourceRequest.class,
                                DescribeProtectedResourceRequest.class,
                                ListProtectedResourcesRequest.class,
                                GetSupportedResourceTypesRequest.class);
        declare(
                all,
                (scope, request) ->
                        AwsBackupState.vaultArn(
                                scope.region(), RequestMembers.text(request, "BackupVaultName")),
                List.of(
                        CreateBackupVaultRequest.class,
                        DescribeBackupVaultRequest.class,
                        DeleteBackupVaultRequest.class,
                        ListRecoveryPointsByBackupVaultRequest.class,
                        StartBackupJobRequest.class));
        declare(
                all,
                (scope, request) ->
                        scope.arn(
                                "backup",
                                "backup-plan:"
                                        + (request instanceof CreateBackupPlanRequest
                                                ? "*"
                                                : RequestMembers.text(request, "BackupPlanId"))),
                List.of(
                        CreateBackupPlanRequest.class,
                        UpdateBackupPlanRequest.class,
                        GetBackupPlanRequest.class,
                        DeleteBackupPlanRequest.class,
                        CreateBackupSelectionRequest.class,
                        GetBackupSelectionRequest.class,
                        DeleteBackupSelectionRequest.class,
                        ListBackupSelectionsRequest.class));
        declare(
                all,
                (_, request) -> RequestMembers.text(request, "RecoveryPointArn", "ResourceArn"),
                List.of(
                        DescribeRecoveryPointRequest.class,
                        DeleteRecoveryPointRequest.class,
                        UpdateRecoveryPointLifecycleRequest.class,
                        GetRecoveryPointRestoreMetadataRequest.class,
                        StartRestoreJobRequest.class,
                        TagResourceRequest.class,
                        UntagResourceRequest.class,
                        ListTagsRequest.class));
        return all;
    }

    private static void declare(
            Permissions all,
            BiFunction<Scope, SdkPojo, String> arnOf,
            List<Class<? extends SdkPojo>> types) {
        types.forEach(
                type ->
                        all.all(
                                type,
                                (scope, request) ->
                                        needs(scope, request, arnOf.apply(scope, request))));
    }

    private static List<Permission> needs(Scope scope, SdkPojo request, String arn) {
        Permission own =
                scope.on(arn).withResourceTags(TagApi.tagsOf(scope.state(), scope.region(), arn));
        return switch (request) {
            case CreateBackupVaultRequest create -> creating(own, create.backupVaultTags());
            case CreateBackupPlanRequest create -> creating(own, create.backupPlanTags());
            case TagResourceRequest tag -> List.of(RequestMembers.withTagsOf(tag, own));
            case UntagResourceRequest untag ->
                    List.of(
                            own.with(
                                    Map.of(
                                            "aws:TagKeys",
                                            RequestMembers.texts(untag, "TagKeyList"))));
            default ->
                    Stream.concat(
                                    Stream.of(own),
                                    RequestMembers.roles(request).stream()
                                            .map(
                                                    role ->
                                                            Permission.of("iam:PassRole", role)
                                                                    .with(
                                                                            "iam:PassedToService",
                                                                            AwsBackupState
                                                                                    .SERVICE_PRINCIPAL)))
                            .toList();
        };
    }

    private static List<Permission> creating(Permission create, Map<String, String> tags) {
        return RequestMembers.creating(
                TagResourceRequest.builder().tags(tags).build(), create, "backup:TagResource");
    }
}
