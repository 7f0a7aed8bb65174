package io.gantry.control.services.backup.api;

import static io.gantry.control.services.backup.api.BackupRequests.INVALID;
import static io.gantry.control.services.backup.api.BackupRequests.PAGING;
import static io.gantry.control.services.backup.api.BackupResources.PLAN;
import static io.gantry.control.services.backup.core.AwsBackupState.PLANS;
import static io.gantry.control.services.backup.core.AwsBackupState.SELECTIONS;

import io.gantry.common.model.Arn;
import io.gantry.control.aws.LaunchingPrincipals;
import io.gantry.control.aws.ModelCopy;
import io.gantry.control.aws.RequestContext;
import io.gantry.control.aws.RequestMembers;
import io.gantry.control.aws.api.ServiceApi;
import io.gantry.control.kernel.resource.Resource;
import io.gantry.control.services.backup.core.AwsBackupState;
import io.gantry.control.services.backup.core.SelectionRow;
import io.gantry.control.services.backup.resource.ResourceDrivers;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.SdkPojo;
import software.amazon.awssdk.services.backup.model.BackupSelection;
import software.amazon.awssdk.services.backup.model.BackupSelectionsListMember;
import software.amazon.awssdk.services.backup.model.Conditions;
import software.amazon.awssdk.services.backup.model.CreateBackupSelectionRequest;
import software.amazon.awssdk.services.backup.model.CreateBackupSelectionResponse;
import software.amazon.awssdk.services.backup.model.DeleteBackupSelectionRequest;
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

    public static void declare(ServiceApi service) {
        service.write(CreateBackupSelectionRequest.class, SelectionApi::create)
                .on(PLAN)
                .passesRoles(AwsBackupState.SERVICE_PRINCIPAL)
                .restricts("BackupSelection", "without S3 buckets");
        service.writeVoid(DeleteBackupSelectionRequest.class, SelectionApi::delete)
                .on(PLAN);
        service.read(GetBackupSelectionRequest.class, SelectionApi::get).on(PLAN);
        service.read(ListBackupSelectionsRequest.class, SelectionApi::list).on(PLAN);
    }

    private static SdkPojo create(RequestContext context, CreateBackupSelectionRequest request) {
        String planId = PLAN.get(context, request).id();
        String id = BackupRequests.id(context, request.creatorRequestId(), planId);
        GetBackupSelectionResponse selection = ModelCopy.into(GetBackupSelectionResponse.builder(), request)
                .backupSelection(validated(request.backupSelection()))
                .selectionId(id)
                .creationDate(context.node().clock().now())
                .build();
        Resource<SelectionRow> row = Resource.of(
                        planId + '/' + id,
                        new SelectionRow(
                                selection,
                                LaunchingPrincipals.encode(context.caller().identity())))
                .withReferences(List.of(PLANS.reference(planId)));
        return ModelCopy.into(
                        CreateBackupSelectionResponse.builder(),
                        BackupRequests.createOnce(context, SELECTIONS, row)
                                .model()
                                .selection())
                .build();
    }

    private static BackupSelection validated(BackupSelection selection) {
        BackupRequests.validateRole(selection.iamRoleArn());
        INVALID.unless(
                !selection.resources().isEmpty() || !selection.listOfTags().isEmpty(),
                "Either ListOfTags or Resources must be non-empty. For all resources, use \"*\".");
        validateArns(selection.resources());
        validateArns(selection.notResources());
        INVALID.unless(
                selection.resources().stream().noneMatch(arn -> arn.startsWith("arn:aws:s3:")),
                "Gantry backs up " + ResourceDrivers.SUPPORTED + ", not S3 buckets.");
        Conditions conditions = Objects.requireNonNullElse(
                selection.conditions(), Conditions.builder().build());
        for (List<? extends SdkPojo> list : List.of(
                selection.listOfTags(),
                conditions.stringEquals(),
                conditions.stringNotEquals(),
                conditions.stringLike(),
                conditions.stringNotLike())) {
            INVALID.unless(list.size() <= MAX_CONDITIONS, "A selection can have 30 conditions of each kind.");
            INVALID.unless(
                    list.stream()
                            .allMatch(each ->
                                    each != null && hasText(each, "ConditionKey") && hasText(each, "ConditionValue")),
                    "Each condition needs a ConditionKey and a ConditionValue of at most 512 characters.");
        }
        return selection.toBuilder().conditions(conditions).build();
    }

    private static boolean hasText(SdkPojo condition, String member) {
        return RequestMembers.valueOf(condition, member) instanceof String text && text.length() <= MAX_TEXT_LENGTH;
    }

    private static void validateArns(List<String> arns) {
        for (String arn : arns) {
            INVALID.unless(arn != null && arn.length() <= MAX_TEXT_LENGTH, "An ARN may have 512 characters.");
            INVALID.unless(
                    arn.equals("*") || (arn.startsWith("arn:") && arn.contains("*")) || Arn.parse(arn) != null,
                    "'%s' is not an ARN.".formatted(arn));
        }
        INVALID.unless(
                arns.size() <= MAX_ARNS
                        && arns.stream().filter(arn -> arn.contains("*")).count() <= MAX_PATTERNS,
                "A selection can list 500 ARNs, 30 of them with wildcards.");
    }

    private static void delete(RequestContext context, DeleteBackupSelectionRequest request) {
        context.resources(SELECTIONS).delete(() -> PLAN.get(context, request).id() + '/' + request.selectionId());
    }

    private static SdkPojo get(RequestContext context, GetBackupSelectionRequest request) {
        String id = PLAN.get(context, request).id() + '/' + request.selectionId();
        return context.resources(SELECTIONS).get(id).model().selection();
    }

    private static SdkPojo list(RequestContext context, ListBackupSelectionsRequest request) {
        String planId = PLAN.get(context, request).id();
        var page = PAGING.page(request, context.resources(SELECTIONS).list(planId + '/'));
        return ListBackupSelectionsResponse.builder()
                .backupSelectionsList(page.map(row -> summary(row.model().selection())))
                .nextToken(page.nextToken())
                .build();
    }

    private static BackupSelectionsListMember summary(GetBackupSelectionResponse selection) {
        var summary = ModelCopy.into(BackupSelectionsListMember.builder(), selection);
        return ModelCopy.into(summary, selection.backupSelection()).build();
    }
}
