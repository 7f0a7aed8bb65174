package io.gantry.control.services.cloudformation.types;

import io.gantry.control.services.cloudformation.resource.Properties;
import io.gantry.control.services.cloudformation.resource.ResourceContext;
import io.gantry.control.services.cloudformation.resource.ResourceHandler;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import software.amazon.awssdk.services.backup.model.CreateBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupPlanResponse;
import software.amazon.awssdk.services.backup.model.CreateBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupSelectionResponse;
import software.amazon.awssdk.services.backup.model.CreateBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupVaultResponse;
import software.amazon.awssdk.services.backup.model.DeleteBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupVaultRequest;
import software.amazon.awssdk.services.backup.model.TagResourceRequest;
import software.amazon.awssdk.services.backup.model.UntagResourceRequest;
import software.amazon.awssdk.services.backup.model.UpdateBackupPlanRequest;
import software.amazon.awssdk.services.backup.model.UpdateBackupPlanResponse;

/** The resource types of AWS Backup. */
final class BackupTypes {
    private static final String NOT_FOUND = "ResourceNotFoundException";

    private BackupTypes() {}

    static List<ResourceHandler> all() {
        return List.of(vault(), plan(), selection());
    }

    private static ResourceHandler vault() {
        return ResourceHandler.of("AWS::Backup::BackupVault")
                .model(CreateBackupVaultRequest::builder)
                .name("BackupVaultName", 50)
                .required("BackupVaultName")
                .tags("BackupVaultTags")
                .create(context -> {
                    var created = context.call(
                            context.request(CreateBackupVaultRequest.builder()).creatorRequestId(requestId(context)),
                            CreateBackupVaultResponse.class);
                    context.setAttribute("BackupVaultArn", created.backupVaultArn());
                    context.setAttribute("BackupVaultName", created.backupVaultName());
                    return created.backupVaultName();
                })
                .configure(context -> updateTags(context, "BackupVaultTags", context.attribute("BackupVaultArn")))
                .delete(
                        context ->
                                context.call(DeleteBackupVaultRequest.builder().backupVaultName(context.id())),
                        NOT_FOUND)
                .build();
    }

    private static ResourceHandler plan() {
        return ResourceHandler.of("AWS::Backup::BackupPlan")
                .model(CreateBackupPlanRequest::builder)
                .tags("BackupPlanTags")
                .normalize(BackupTypes::normalizePlan)
                .create(context -> {
                    var created = context.call(
                            context.request(CreateBackupPlanRequest.builder()).creatorRequestId(requestId(context)),
                            CreateBackupPlanResponse.class);
                    context.setAttribute("BackupPlanArn", created.backupPlanArn());
                    context.setAttribute("BackupPlanId", created.backupPlanId());
                    context.setAttribute("VersionId", created.versionId());
                    return created.backupPlanId();
                })
                .configure(BackupTypes::configurePlan)
                .delete(
                        context ->
                                context.call(DeleteBackupPlanRequest.builder().backupPlanId(context.id())),
                        NOT_FOUND)
                .build();
    }

    private static Properties normalizePlan(Properties properties) {
        return properties.change(
                "BackupPlan",
                plan -> plan.change(
                                "BackupPlanRule", rule -> rule.renamed("TargetBackupVault", "TargetBackupVaultName"))
                        .renamed("BackupPlanRule", "Rules"));
    }

    private static void configurePlan(ResourceContext context) {
        if (context.isUpdate() && context.changed("BackupPlan")) {
            var updated = context.call(
                    context.request(UpdateBackupPlanRequest.builder()).backupPlanId(context.id()),
                    UpdateBackupPlanResponse.class);
            context.setAttribute("VersionId", updated.versionId());
        }
        updateTags(context, "BackupPlanTags", context.attribute("BackupPlanArn"));
    }

    private static ResourceHandler selection() {
        return ResourceHandler.of("AWS::Backup::BackupSelection")
                .model(CreateBackupSelectionRequest::builder)
                .create(context -> {
                    var created = context.call(
                            context.request(CreateBackupSelectionRequest.builder())
                                    .creatorRequestId(requestId(context)),
                            CreateBackupSelectionResponse.class);
                    String id = created.selectionId() + '_' + created.backupPlanId();
                    context.setAttribute("BackupPlanId", created.backupPlanId());
                    context.setAttribute("SelectionId", created.selectionId());
                    context.setAttribute("Id", id);
                    return id;
                })
                .delete(
                        context -> context.call(DeleteBackupSelectionRequest.builder()
                                .backupPlanId(context.attribute("BackupPlanId"))
                                .selectionId(context.attribute("SelectionId"))),
                        NOT_FOUND)
                .build();
    }

    /** A CreatorRequestId has at most 50 characters. */
    private static String requestId(ResourceContext context) {
        return UUID.nameUUIDFromBytes(context.token().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    private static void updateTags(ResourceContext context, String property, String arn) {
        context.updateTags(
                property,
                tags -> TagResourceRequest.builder().resourceArn(arn).tags(tags.map(property)),
                keys -> UntagResourceRequest.builder().resourceArn(arn).tagKeyList(keys));
    }
}
