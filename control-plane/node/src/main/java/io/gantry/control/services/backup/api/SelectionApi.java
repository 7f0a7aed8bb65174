package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.require;
import static io.gantry.control.services.backup.core.AwsBackupState.PLANS;
import static io.gantry.control.services.backup.core.AwsBackupState.SELECTIONS;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.Launchers;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.Operations;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.core.SelectionRow;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupSelection;
import software.amazon.awssdk.services.backup.model.BackupSelectionsListMember;
import software.amazon.awssdk.services.backup.model.Conditions;
import software.amazon.awssdk.services.backup.model.CreateBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupSelectionResponse;
import software.amazon.awssdk.services.backup.model.DeleteBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.DeleteBackupSelectionResponse;
import software.amazon.awssdk.services.backup.model.GetBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.GetBackupSelectionResponse;
import software.amazon.awssdk.services.backup.model.ListBackupSelectionsRequest;
import software.amazon.awssdk.services.backup.model.ListBackupSelectionsResponse;

/** Serves the selections of backup plans. */
public final class SelectionApi {
    private static final int MAX_ARNS = 500;
    private static final int MAX_PATTERNS = 30;
    private static final int MAX_CONDITIONS = 30;
    private static final int MAX_TEXT_LENGTH = 512;

    private SelectionApi() {}

    public static void serve(Operations operations) {
        operations
                .writes(CreateBackupSelectionRequest.class, SelectionApi::create)
                .writes(
                        DeleteBackupSelectionRequest.class,
                        (context, request) -> {
                            context.resources(SELECTIONS)
                                    .delete(request.backupPlanId() + '/' + request.selectionId());
                            return DeleteBackupSelectionResponse.builder().build();
                        })
                .reads(
                        GetBackupSelectionRequest.class,
                        (context, request) ->
                                context.resources(SELECTIONS)
                                        .get(request.backupPlanId() + '/' + request.selectionId())
                                        .model()
                                        .selection())
                .reads(ListBackupSelectionsRequest.class, SelectionApi::list);
    }

    private static SdkPojo create(RequestContext context, CreateBackupSelectionRequest request) {
        String planId = request.backupPlanId();
        String id = BackupRequests.id(context, request.creatorRequestId(), planId);
        GetBackupSelectionResponse selection =
                ModelCopy.into(GetBackupSelectionResponse.builder(), request)
                        .backupSelection(validated(request.backupSelection()))
                        .selectionId(id)
                        .creationDate(context.node().clock().now())
                        .build();
        Resource<SelectionRow> row =
                Resource.of(
                                planId + '/' + id,
                                new SelectionRow(
                                        selection, Launchers.encode(context.caller().identity())))
                        .withReferences(List.of(PLANS.reference(planId)));
        return ModelCopy.into(
                        CreateBackupSelectionResponse.builder(),
                        BackupRequests.createOnce(context, SELECTIONS, row).model().selection())
                .build();
    }

    private static BackupSelection validated(BackupSelection selection) {
        BackupRequests.validateRole(selection.iamRoleArn());
        require(
                !selection.resources().isEmpty() || !selection.listOfTags().isEmpty(),
                "Either ListOfTags or Resources must be non-empty. For all resources, use \"*\".");
        validateArns(selection.resources());
        validateArns(selection.notResources());
        require(
                selection.resources().stream().noneMatch(arn -> arn.startsWith("arn:aws:s3:")),
                "Gantry backs up EBS volumes and EFS file systems, not S3 buckets.");
        Conditions conditions =
                Objects.requireNonNullElse(selection.conditions(), Conditions.builder().build());
        for (List<? extends SdkPojo> list :
                List.of(
                        selection.listOfTags(),
                        conditions.stringEquals(),
                        conditions.stringNotEquals(),
                        conditions.stringLike(),
                        conditions.stringNotLike())) {
            require(
                    list.size() <= MAX_CONDITIONS,
                    "A selection can have 30 conditions of each kind.");
            require(
                    list.stream()
                            .allMatch(
                                    each ->
                                            each != null
                                                    && hasText(each, "ConditionKey")
                                                    && hasText(each, "ConditionValue")),
                    "Each condition needs a ConditionKey and a ConditionValue of at most 512 characters.");
        }
        return selection.toBuilder().conditions(conditions).build();
    }

    private static boolean hasText(SdkPojo condition, String member) {
        return RequestMembers.valueOf(condition, member) instanceof String text
                && text.length() <= MAX_TEXT_LENGTH;
    }

    private static void validateArns(List<String> arns) {
        for (String arn : arns) {
            require(
                    arn != null && arn.length() <= MAX_TEXT_LENGTH,
                    "An ARN may have 512 characters.");
            require(
                    arn.equals("*")
                            || (arn.startsWith("arn:") && arn.contains("*"))
                            || Arn.parse(arn) != null,
                    "'%s' is not an ARN.".formatted(arn));
        }
        require(
                arns.size() <= MAX_ARNS
                        && arns.stream().filter(arn -> arn.contains("*")).count() <= MAX_PATTERNS,
                "A selection can list 500 ARNs, 30 of them with wildcards.");
    }

    private static SdkPojo list(RequestContext context, ListBackupSelectionsRequest request) {
        String planId = context.resources(PLANS).get(request.backupPlanId()).id();
        var page =
                BackupRequests.page(
                        request,
                        context.resources(SELECTIONS)
                                .list(planId + '/')
                                .map(row -> row.model().selection()),
                        GetBackupSelectionResponse::selectionId);
        return ListBackupSelectionsResponse.builder()
                .backupSelectionsList(
                        page.rows().stream()
                                .map(
                                        each ->
                                                ModelCopy.into(
                                                                ModelCopy.into(
                                                                        BackupSelectionsListMember
                                                                                .builder(),
                                                                        each),
                                                                each.backupSelection())
                                                        .build())
                                .toList())
                .nextToken(page.nextToken())
                .build();
    }
}
